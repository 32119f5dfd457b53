/** A plain `unverified` transport keeps history readable where proofs fall short, so its caller trusts the gateway with history. */
import { hasCode } from "@/lib/sdk/retry";

const WARNINGS = {
  pruned: "the gateway says that it lacks the first blocks, so reads from `earliest` may be incomplete",
  old: "the gateway's newest certificate is old, so the newest blocks, receipts and logs may be missing",
  unproven: "some blocks, receipts and logs are not verified, because their proofs are missing or large",
};

/** Accepts a shortfall. Null if shortfalls are refused. */
export type OnGap = ((gap: keyof typeof WARNINGS) => void) | null;

/** Warns once for each kind of shortfall. */
export function createGapWarnings(): OnGap {
  const warned = new Set<string>();
  return (gap) => {
    if (warned.has(gap)) return;
    warned.add(gap);
    // biome-ignore lint/suspicious/noConsole: the console is the one channel that Node and browsers share.
    console.warn(`roundtable-sdk: ${WARNINGS[gap]}. To refuse such reads, name the methods of \`unverified\`.`);
  };
}

const NO_PROOF = ["stale", "unverifiable", "no-certificates", "rate-limited"];

/** Whether a failed read may be repeated without a proof. A response that contradicts a proof is never excused. */
export function excuse(fault: unknown, onGap: OnGap): boolean {
  if (onGap === null || !NO_PROOF.some((code) => hasCode(fault, code))) return false;
  onGap("unproven");
  return true;
}
