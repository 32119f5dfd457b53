/** Submits a typed text in a sandbox. As at a live table, the same text twice makes two transactions (P19). */
import { toHex } from "@/lib/base/bytes";
import { freshSalt } from "@/lib/page/state/transactions/draft";
import type { Sandbox } from "./sandboxClient";

/** Only a repeated text gets a random salt, so that the same steps otherwise give the same run. */
export async function submitAnew(sandbox: Sandbox, seat: number, text: string): ReturnType<Sandbox["submit"]> {
  const first = await sandbox.submit(seat, text);
  return first.duplicate ? sandbox.submit(seat, text, { salt: toHex(freshSalt()) }) : first;
}
