/** The result of one step of a verification, in the form that the web UI displays. */
export interface CheckStep {
  readonly name: CheckName;
  readonly ok: boolean;
  /** A description of the check's result, for the user. If the check failed, it reads "got X, want Y". */
  readonly found: string;
  readonly tookMs: number;
}

export type CheckName =
  | "acknowledgements"
  | "validators"
  | "block id"
  | "parent link"
  | "vrf proof"
  | "proposer"
  | "certificate"
  | "signatures"
  | "log root"
  | "transaction id"
  | "inclusion"
  | "place"
  | "answers"
  | "opening"
  | "network"
  | "own chain"
  | "older block"
  | "newer block"
  | "consistency";

export type Finding = { readonly ok: boolean; readonly found: string };

/** Runs checks in order, calls `emit` after each, and stops at the first that fails. True if all passed. */
export async function runChecks(
  checks: readonly (readonly [CheckName, () => Finding | Promise<Finding>])[],
  nowMs: () => number,
  emit: (step: CheckStep) => void,
): Promise<boolean> {
  for (const [name, check] of checks) {
    const fromMs = nowMs();
    const finding = await check();
    emit({ name, ...finding, tookMs: nowMs() - fromMs });
    if (!finding.ok) return false;
  }
  return true;
}

export const holds = (found: string): Finding => ({ ok: true, found });
export const fails = (found: string): Finding => ({ ok: false, found });
