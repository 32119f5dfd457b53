"use client";
/** The stages of an own sealed transaction: sealed, final, shares arriving, and opened or void. */
import { KeyRound, Lock, LockOpen } from "lucide-react";
import type { ReactNode } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { describeShares, describeVoid } from "@/lib/page/selectors/envelopeText";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { useTab } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import type { OwnEnvelope } from "@/lib/validator/session/ownEnvelopes";

export interface SealedStepsProps {
  readonly submission: Submission;
  readonly envelope: OwnEnvelope;
  readonly isTimed: boolean;
  readonly className?: string | undefined;
}

interface Stage {
  readonly name: string;
  readonly sign: ReactNode;
  readonly words: string;
  readonly isReached: boolean;
  readonly doneAt?: number | undefined;
}

export function SealedSteps({ submission, envelope, isTimed, className }: SealedStepsProps) {
  const { isSandbox } = useTab();
  const ending = endingOf(envelope);
  if (ending !== null) return <p className={cn("text-sm text-warn", className)}>{ending}</p>;
  // A sandbox has a virtual clock, and `changedAt` is real time.
  const stages = stagesOf(submission, envelope, isSandbox ? undefined : envelope.changedAt);
  const current = stages.findLast(({ isReached }) => isReached);
  return (
    <ol
      aria-label="Progress"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: The list scrolls if its figures need more room than it has.
      tabIndex={0}
      className={cn("flex flex-wrap items-center gap-x-3 gap-y-0.5 text-sm", className)}
    >
      {stages.map(({ name, sign, words, isReached, doneAt }, at) => (
        <li
          key={name}
          aria-current={name === current?.name ? "step" : undefined}
          className={cn("flex shrink-0 items-center gap-1.5", !isReached && "text-faint")}
        >
          {at > 0 && (
            <span aria-hidden className={cn("hidden h-px w-3 @min-[52rem]:block", isReached ? "bg-edge" : "bg-line")} />
          )}
          <span aria-hidden className={cn("flex [&_svg]:size-4", !isReached && "opacity-35 grayscale")}>
            {sign}
          </span>
          <span>{words}</span>
          {isTimed && isReached && doneAt !== undefined && (
            <span className="text-muted text-xs tabular-nums">
              {`${Math.max(0, Math.round(doneAt - submission.submittedAt))} ms`}
            </span>
          )}
        </li>
      ))}
    </ol>
  );
}

/** Null unless the envelope is void, or this tab cannot follow it. */
function endingOf({ status, successor, error }: OwnEnvelope): string | null {
  if (status.type !== "resolved") return error === undefined ? null : `This tab cannot follow the envelope: ${error}.`;
  if (status.opening.state === "opened") return null;
  const reason = describeVoid(status.opening.reason);
  if (error !== undefined) return `${reason} This tab could not seal it again: ${error}.`;
  return successor === undefined ? reason : `${reason} Sealed again as ${shortHash(successor)}.`;
}

function stagesOf({ status: tx, doneAt }: Submission, { status }: OwnEnvelope, openedAt?: number): readonly Stage[] {
  const isFinal = tx.type === "final";
  const opening = status.type === "resolved" && status.opening.state === "opened" ? status.opening : null;
  const used = opening === null ? null : { shares: opening.answers.length, needed: opening.answers.length };
  const counted = status.type === "waiting" ? status : used;
  return [
    { name: "sealed", sign: <Lock />, words: "Sealed", isReached: true, doneAt: doneAt.stored },
    {
      name: "final",
      sign: <Glyph kind="final" />,
      words: isFinal ? `Final in #${tx.height}` : "Final",
      isReached: isFinal,
      doneAt: doneAt.final,
    },
    {
      name: "shares",
      sign: <KeyRound />,
      words: isFinal && counted !== null ? `Shares ${describeShares(counted)}` : "Shares",
      isReached: isFinal,
    },
    { name: "opened", sign: <LockOpen />, words: "Opened", isReached: isFinal && opening !== null, doneAt: openedAt },
  ];
}
