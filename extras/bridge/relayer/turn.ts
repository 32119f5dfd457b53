/** B5: lets one of several relayers work. */
import type { Hex } from "ox/Hex";
import type { Call } from "@/extras/bridge/l1/call";
import { receiptOf } from "@/extras/bridge/user/sender";

/** More replacements than the fee cap allows. */
const HASHES_MAX = 16;

/**
 * Of two relayers that submit the same output, one pays for a revert. A relayer that sees another's output therefore
 * stands by, until the portal has lacked an output for twice the patience.
 */
export function createTurn(l1: Call, timeoutMs: number) {
  let hashes: readonly Hex[] = [];
  let seen: number | null = null;
  let [isStandby, hasSent, hadJob] = [false, false, false];
  let calmMs = 0;
  return {
    note(hash: Hex): Hex {
      hashes = [...hashes.slice(1 - HASHES_MAX), hash];
      hasSent = true;
      return hash;
    },
    /** How long the present job has been due. */
    waitedMs: (): number => (hadJob ? Date.now() - calmMs : 0),
    async isOurs(outputNumber: number, hasJob: boolean): Promise<boolean> {
      const hasAdvanced = seen !== null && outputNumber > seen;
      if (hasAdvanced) {
        const receipts = (await Promise.all(hashes.map((hash) => receiptOf(l1, hash)))).filter((it) => it !== null);
        // A lagging node has no receipt yet, so only a revert shows that another relayer was first.
        isStandby = !hasSent || (receipts.length > 0 && receipts.at(-1)?.status !== "0x1");
        // A transaction without a receipt may still revert.
        hashes = receipts.length > 0 ? [] : hashes.slice(-1);
        hasSent = false;
      }
      seen = outputNumber;
      if (hasAdvanced || !hadJob) calmMs = Date.now();
      hadJob = hasJob;
      return !isStandby || Date.now() > calmMs + 2 * timeoutMs;
    },
  };
}
