"use client";
import { KeyRound, Lock, LockOpen } from "lucide-react";
import type { ReactNode } from "react";
/** The progress of the newest own transaction, with the time of each step since it was submitted. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { Tick } from "@/components/glyphs/provenance";
import { useSelection } from "@/components/navigation/address";
import { cn } from "@/components/ui/cn";
import { useIsTile } from "@/components/ui/useWide";
import { describeShares, describeVoid } from "@/lib/page/selectors/envelopeText";
import { describeStatus } from "@/lib/page/selectors/txText";
import { usePayments } from "@/lib/page/state/hooks/usePayments";
import { useOwnEnvelope } from "@/lib/page/state/hooks/useSealing";
import { type Submission, stepReached, TX_STEPS, type TxStep } from "@/lib/page/state/transactions/submissions";
import { useOwnTransactions, useTab, useView } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import type { OwnEnvelope } from "@/lib/validator/session/ownEnvelopes";

const SIGNS: Readonly<Record<TxStep, GlyphKind | null>> = {
  stored: null,
  sent: null,
  proposed: "propose",
  attested: "attest",
  final: "final",
};

export function Tracker() {
  const isPaying = usePayments().isOn;
  const isTile = useIsTile();
  // Sample payments would replace the user's transaction within seconds.
  // A tile lists only what was typed in it: its blocks show all other transactions.
  const submissions = useOwnTransactions().filter(({ text }) => text !== null || !(isPaying || isTile));
  const [newest] = submissions;
  const [, select] = useSelection();
  const isRestricted = useView(({ table, seat }) => table?.params.submitters !== undefined && seat === null);
  if (isTile)
    return newest && <Brief submission={newest} onOpen={() => select({ type: "transaction", id: newest.id })} />;
  if (newest === undefined)
    return (
      <p
        className={cn(
          "flex h-12 items-center text-muted text-sm low:md:h-10",
          !isRestricted && "upright:hidden low:@max-[54rem]:hidden",
        )}
      >
        {isRestricted
          ? "This table takes transactions only from its validators and its listed submitters."
          : "Submit a transaction and follow it: stored, sent to peers, proposed, attested, final."}
      </p>
    );
  const more = submissions.slice(1).filter(({ status }) => status.type !== "final" && status.type !== "refused").length;
  return (
    <div className="@container flex min-h-18 min-w-0 flex-col gap-1 md:justify-center md:pointer-fine:h-12 md:pointer-fine:min-h-0">
      <div className="flex items-baseline gap-2 text-sm">
        <button
          type="button"
          onClick={() => select({ type: "transaction", id: newest.id })}
          className="touchable min-w-0 truncate text-left font-medium hover:underline"
        >
          {titleOf(newest)}
        </button>
        {more > 0 && <span className="shrink-0 text-faint text-xs">{`and ${more} more pending`}</span>}
      </div>
      <Steps
        submission={newest}
        className="md:flex-nowrap md:overflow-x-auto md:[scrollbar-width:none] @max-[48rem]:text-xs"
      />
    </div>
  );
}

const titleOf = ({ text, id }: Submission): string => text ?? `Transaction ${shortHash(id)}`;

const useOthers = (): number => useView(({ table, seat }) => (table === null ? 0 : table.n - (seat === null ? 0 : 1)));

/** One line, with only the step that the transaction has reached. */
function Brief({ submission, onOpen }: { readonly submission: Submission; readonly onOpen: () => void }) {
  const step = submission.status.type === "refused" ? null : stepReached(submission);
  const others = useOthers();
  return (
    <button type="button" onClick={onOpen} className="flex h-6 min-w-0 items-center gap-1.5 text-sm hover:underline">
      <span className="truncate font-medium">{titleOf(submission)}</span>
      <span className={cn(step === null ? "truncate" : "shrink-0", step === "final" ? "text-final" : "text-muted")}>
        {step === null ? describeStatus(submission.status) : wordsOf(step, submission, others)}
      </span>
    </button>
  );
}

export interface StepsProps {
  readonly submission: Submission;
  readonly className?: string;
}

export function Steps({ submission, className }: StepsProps) {
  const reached = stepReached(submission);
  const others = useOthers();
  const envelope = useOwnEnvelope(submission.id);
  // The time of the submission is not stored.
  const isTimed = useView(({ transactions }) => !transactions.some((it) => it.restored && it.id === submission.id));
  if (submission.status.type === "refused")
    return (
      <p className={cn("text-muted text-sm first-letter:uppercase", className)}>{describeStatus(submission.status)}</p>
    );
  if (envelope !== null)
    return <SealedSteps submission={submission} envelope={envelope} isTimed={isTimed} className={className} />;
  return (
    <ol
      aria-label="Progress"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: Where long figures need more room than there is, it scrolls.
      tabIndex={0}
      className={cn("flex flex-wrap items-center gap-x-3 gap-y-0.5 text-sm", className)}
    >
      {TX_STEPS.map((step, at) => {
        const isDone = reached !== null && TX_STEPS.indexOf(step) <= TX_STEPS.indexOf(reached);
        const doneAt = submission.doneAt[step];
        return (
          <li
            key={step}
            aria-current={step === reached ? "step" : undefined}
            className={cn("flex shrink-0 items-center gap-1.5", !isDone && "text-faint")}
          >
            {at > 0 && (
              <span aria-hidden className={cn("hidden h-px w-3 @min-[52rem]:block", isDone ? "bg-edge" : "bg-line")} />
            )}
            <StepSign step={step} isDone={isDone} />
            <span>{wordsOf(step, submission, others)}</span>
            {isTimed && doneAt !== undefined && (
              <span
                className={cn("text-muted text-xs tabular-nums", step !== reached && "md:@max-[43rem]:hidden")}
              >{`${Math.max(0, Math.round(doneAt - submission.submittedAt))} ms`}</span>
            )}
          </li>
        );
      })}
    </ol>
  );
}

function StepSign({ step, isDone }: { readonly step: TxStep; readonly isDone: boolean }) {
  const sign = SIGNS[step];
  if (sign !== null) return <Glyph kind={sign} className={cn("size-4", !isDone && "opacity-35 grayscale")} />;
  // Peers do not confirm that they received it; only a block shows it.
  return isDone ? <Tick of={step === "sent" ? "reported" : "verified"} className="size-4" /> : <Dot />;
}

const Dot = () => <span aria-hidden className="mx-1 size-2 rounded-full border border-edge" />;

function wordsOf(step: TxStep, { status, sentTo }: Submission, others: number): string {
  switch (step) {
    case "stored":
      return "Stored";
    case "sent":
      return sentTo.length === 0 ? "Sent" : `Sent to ${sentTo.length}/${others}`;
    case "proposed":
      return status.type === "proposed" || status.type === "attested" ? `Proposed, round ${status.round}` : "Proposed";
    case "attested":
      return "Attested";
    case "final":
      return status.type === "final" ? `Final in #${status.height}` : "Final";
  }
}

interface SealedStepsProps {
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

/** The stages of an own sealed transaction: sealed, final, shares arriving, and opened or void. */
function SealedSteps({ submission, envelope, isTimed, className }: SealedStepsProps) {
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
