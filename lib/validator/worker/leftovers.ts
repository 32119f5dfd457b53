/** Deletes the databases of practice seats that no page will open again. Each database holds a whole chain. */
import { listSeats, purposeOf } from "@/lib/validator/storage/seats";
import type { Seats } from "./seats";

/** @param kept the signing keys of the practice seats that return with their page */
export async function removeLeftovers(
  { hold, remove }: Pick<Seats, "hold" | "remove">,
  kept: readonly string[],
): Promise<void> {
  for (const { name, signingKey } of await listSeats()) {
    if (kept.includes(signingKey)) continue;
    // One that does not open may be in the middle of being deleted by another tab.
    if ((await purposeOf(name).catch(() => undefined)) !== "practice") continue;
    const release = await hold(name, 0);
    if (release === null) continue;
    await remove?.(name).catch(() => undefined);
    release();
  }
}
