/** What the tests of key files share. */
import { ok, type Result } from "@/lib/base/result";

export const IS_WINDOWS = process.platform === "win32";

export const given = (passphrase: string) => async () => ok(passphrase);

export function valueOfResult<T>(result: Result<T, string>): T {
  if (!result.ok) throw new Error(result.error);
  return result.value;
}
