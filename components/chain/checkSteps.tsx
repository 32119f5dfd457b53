/** The steps of a verification while it runs, each with its result and duration. */
import { Glyph } from "@/components/glyphs/glyph";
import { Tick } from "@/components/glyphs/provenance";
import { cn } from "@/components/ui/cn";
import type { PageStep } from "./checking";

const WORDS: Readonly<Record<PageStep["name"], string>> = {
  acknowledgements: "Every seat signed the genesis",
  validators: "Validator set changes",
  "block id": "Block id is the header's hash",
  "parent link": "Parent link",
  "vrf proof": "VRF proof",
  proposer: "Proposer = β mod n",
  certificate: "Certificate: enough distinct seats",
  signatures: "Signatures",
  "log root": "Log root",
  "transaction id": "Transaction id is its hash",
  inclusion: "In the signed log",
  place: "Position in its block",
  answers: "The answers are final",
  opening: "The shares open the payload",
  network: "Belongs to this table",
  "own chain": "Matches this tab's chain",
  "older block": "This block is signed",
  "newer block": "The newest block is signed",
  consistency: "The older log is a prefix of the newer one",
};

export interface CheckProps {
  readonly steps: readonly PageStep[];
  /** Null while the verification runs. */
  readonly holds: boolean | null;
  /** The block is a sandbox's, so no real signature was checked. */
  readonly isSimulated?: boolean;
}

export interface CheckStepsProps extends CheckProps {
  readonly label: string;
}

export const CheckSteps = ({ label, steps, ...verdict }: CheckStepsProps) => (
  <div>
    <Verdict steps={steps} {...verdict} />
    <StepList label={label} steps={steps} />
  </div>
);

/** The result in one line. It stands above the steps, which may need more room than there is. */
export function Verdict({ steps, holds, isSimulated = false }: CheckProps) {
  const isUnknown = steps.some((it) => it.isUnknown);
  return (
    <p
      role="status"
      className={cn("mb-1 flex items-center gap-2 font-medium", holds === false && !isUnknown && "text-fail")}
    >
      {isUnknown ? (
        <Tick of="unknown" className="size-4" />
      ) : (
        holds !== null && <Glyph kind={holds ? "final" : "failed"} />
      )}
      {holds && isSimulated ? "Valid in this sandbox" : describeVerdict(steps, holds)}
    </p>
  );
}

function describeVerdict(steps: readonly PageStep[], holds: boolean | null): string {
  if (holds === null) return "Checking…";
  const failed = steps.find(({ ok }) => !ok);
  if (failed?.isUnknown) return `This tab cannot tell: it could not check “${WORDS[failed.name]}”`;
  if (!holds) return failed === undefined ? "Not valid" : `Not valid: the check failed at “${WORDS[failed.name]}”`;
  return `Verified in this tab in ${steps.reduce((sum, { tookMs }) => sum + tookMs, 0).toFixed(0)} ms`;
}

export const StepList = ({ label, steps }: Pick<CheckStepsProps, "label" | "steps">) => (
  <ol aria-label={label} className="flex flex-col divide-y divide-line text-sm">
    {steps.map(({ name, ok, isUnknown, found, tookMs }) => (
      <li key={name} className="flex items-start gap-2.5 py-2">
        {isUnknown ? <Tick of="unknown" className="mt-0.5 size-4" /> : <Mark isOk={ok} />}
        <span className="min-w-0 flex-1">
          <span className={cn("font-medium", !ok && !isUnknown && "text-fail")}>{WORDS[name]}</span>
          <span className={cn("block break-words font-mono text-xs", ok || isUnknown ? "text-muted" : "text-fail")}>
            {found}
          </span>
        </span>
        <span className="shrink-0 font-mono text-muted text-xs">{`${tookMs < 10 ? tookMs.toFixed(1) : Math.round(tookMs)} ms`}</span>
      </li>
    ))}
  </ol>
);

const Mark = ({ isOk }: { readonly isOk: boolean }) => (
  <svg
    role="img"
    aria-label={isOk ? "holds" : "fails"}
    viewBox="0 0 16 16"
    className={cn("mt-0.5 size-4 shrink-0", isOk ? "text-final" : "text-fail")}
  >
    <circle cx="8" cy="8" r="7" fill="currentColor" />
    <path
      d={isOk ? "m4.6 8.3 2.3 2.3L11.4 6" : "m5.4 5.4 5.2 5.2m0-5.2-5.2 5.2"}
      fill="none"
      stroke="var(--page)"
      strokeWidth="1.8"
      strokeLinecap="round"
    />
  </svg>
);
