"use client";

/** The Learn view: explains the protocol with the current round, the symbols, the terms, and this tab's checks. */

import { useState } from "react";
import { Face } from "@/components/glyphs/face";
import { Glyph, type GlyphKind, SIGNS } from "@/components/glyphs/glyph";
import { Hash } from "@/components/glyphs/hash";
import type { Provenance } from "@/components/glyphs/provenance";
import { Tick } from "@/components/glyphs/provenance";
import { phaseCards } from "@/components/learn/selectors/phaseCards";
import { Sentence } from "@/components/live/sentence";
import { useRoutes } from "@/components/navigation/routes";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { cn } from "@/components/ui/cn";
import { Scroller } from "@/components/ui/scroller";
import { Segmented } from "@/components/ui/segmented";
import { countOf } from "@/lib/base/format";
import { GLOSSARY, PAPER_COMPARISON, PAPER_TERMS } from "@/lib/page/state/display/glossary";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { usePhase, useView } from "@/lib/page/state/useTab";
import type { Phase } from "@/lib/trace/phase";
import type { CheckedView } from "@/lib/trace/view";
import { Questions } from "./questions";

export const LearnView = () => (
  <Scroller label="Learn" className="min-h-0 flex-1 overflow-y-auto p-4">
    <div className="mx-auto flex max-w-4xl flex-col gap-10 pb-8">
      <div>
        <h2 className="font-semibold text-xl">How a block becomes final, live</h2>
        <Sentence className="my-2 max-w-none!" />
        <Phases />
      </div>
      <Questions />
      <PaperTerms />
      <Checked />
      <Legend />
      <Glossary />
    </div>
  </Scroller>
);

/** The glossary, in plain or technical terms. */
function Glossary() {
  const [way, setWay] = useState<"plain" | "technical">("plain");
  return (
    <div>
      <div className="flex flex-wrap items-center justify-between gap-3">
        <h2 className="font-semibold text-xl">Glossary</h2>
        <Segmented
          label="Glossary"
          value={way}
          onChange={setWay}
          options={[
            { value: "plain", label: "Plain" },
            { value: "technical", label: "Technical" },
          ]}
          className="w-56"
        />
      </div>
      <dl className="mt-3 flex flex-col divide-y divide-line">
        {GLOSSARY.map((term) => (
          <div key={term.word} className="grid gap-x-6 gap-y-1 py-2.5 sm:grid-cols-[11rem_1fr]">
            <dt className="font-medium">{term.word}</dt>
            <dd className="max-w-prose text-muted">
              <RuleLinks text={term[way]} />
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

const ROWS: readonly (readonly [keyof CheckedView, string, string])[] = [
  ["messages", "messages with valid signatures", "Each is verified before it is processed (P26)."],
  [
    "votes",
    "votes from other validators counted",
    "Each signature is verified, and each seat counts once per round and kind.",
  ],
  ["draws", "random values verified", "Each VRF proof is checked against the committer’s key (P3)."],
  [
    "certificates",
    "certificates completed or received",
    "Each needs valid signatures from a quorum of distinct seats.",
  ],
  ["blocks", "blocks made final by votes", "Fully checked: parent link, draw, bodies and log root (P20)."],
  [
    "synced",
    "blocks fetched from peers",
    "Parent links, bodies and log root checked; final by their own certificate or a later one (P22).",
  ],
];

/** Counts of what this tab has verified since the page was opened. */
function Checked() {
  const { checked, mode } = useThrottledView();
  return (
    <div>
      <h2 className="font-semibold text-xl">What did this validator verify?</h2>
      <p className="mt-1 text-muted text-sm">
        {mode.type === "validating"
          ? "It votes only for what it has verified. Since it started:"
          : "It is not voting, but verifies each vote and block that it accepts. Since it started:"}
      </p>
      <dl className="mt-3 grid gap-x-6 gap-y-3 sm:grid-cols-2 lg:grid-cols-3">
        {ROWS.map(([key, what, how]) => (
          <div key={key} className="flex flex-col">
            <dt className="order-2 text-sm">
              {what}
              <span className="block text-muted text-xs">
                <RuleLinks text={how} />
              </span>
            </dt>
            <dd className="order-1 flex items-center gap-2 font-mono text-2xl">
              {checked[key]} <Tick of="verified" className="size-4" />
            </dd>
          </div>
        ))}
      </dl>
      <p className="mt-3 flex items-center gap-2 text-muted text-sm">
        {checked.refused === 0 ? <Tick of="verified" className="size-4" /> : <Glyph kind="failed" />}
        {checked.refused === 0
          ? "No message was refused."
          : `${countOf(checked.refused, "message was", "messages were")} refused because a check failed.`}
      </p>
    </div>
  );
}

const MEANINGS: Readonly<Record<GlyphKind, string>> = {
  wait: "Clearing: the round accepts only votes so far.",
  commit: "A round's random value and its proof. Dashed ring: the committer.",
  propose: "A block is proposed. Thick ring: the proposer.",
  attest: "A seat checked the block and signed it.",
  finality: "A seat saw a quorum of attestations and voted to finalize the block.",
  block: "A block that is not final yet.",
  final: "A final block: it has a finality certificate.",
  failed: "A round that was given up, or a failed check.",
  fault: "A fault that was injected on purpose.",
  carried: "A block carried over from a round that did not finalize it in time.",
};

const SOURCES: Readonly<Record<Provenance, string>> = {
  verified: "Verified by this tab.",
  reported: "Reported by others, not verified here.",
  unknown: "Unknown to this tab.",
};

/** Every symbol of the page with its meaning. Hash and pattern are examples from this table. */
function Legend() {
  return (
    <div>
      <h2 className="font-semibold text-xl">Legend</h2>
      <dl className="mt-3 grid gap-x-8 gap-y-2.5 text-sm sm:grid-cols-2">
        {(Object.keys(MEANINGS) as GlyphKind[]).map((kind) => (
          <div key={kind} className="flex items-start gap-3">
            <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
              <Glyph kind={kind} /> {SIGNS[kind].word}
            </dt>
            <dd className="text-muted">{MEANINGS[kind]}</dd>
          </div>
        ))}
        {(Object.keys(SOURCES) as Provenance[]).map((of) => (
          <div key={of} className="flex items-start gap-3">
            <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
              <Tick of={of} className="size-4" /> {of}
            </dt>
            <dd className="text-muted">{SOURCES[of]}</dd>
          </div>
        ))}
        <OfThisTable />
      </dl>
    </div>
  );
}

function OfThisTable() {
  const tip = useView((view) => view.tip.id);
  const validator = useView(({ table }) => table?.validators[0] ?? null);
  return (
    <>
      <div className="flex items-start gap-3">
        <dt className="w-36 shrink-0 font-medium">{tip === "" ? "hash" : <Hash hash={tip} />}</dt>
        <dd className="text-muted">
          The newest block. Its colour is derived from its hash, so a fork is easy to spot.
        </dd>
      </div>
      {validator !== null && (
        <div className="flex items-start gap-3">
          <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
            <Face signingKey={validator.signingKey} head={tip === "" ? null : tip} className="size-5" /> face
          </dt>
          <dd className="text-muted">
            A pattern derived from a validator’s key, in the colour of the last block it voted to finalize.
          </dd>
        </div>
      )}
    </>
  );
}

/** The whitepaper's terms, with what the page calls them. */
function PaperTerms() {
  const hasManual = useRoutes() !== null;
  return (
    <div>
      <div className="flex flex-wrap items-baseline justify-between gap-3">
        <h2 className="font-semibold text-xl">The whitepaper's terms</h2>
        {hasManual && (
          <a
            href={PAPER_COMPARISON}
            target="_blank"
            rel="noreferrer"
            className="touchable inline-flex items-center text-muted underline underline-offset-2 hover:text-ink"
          >
            Comparison with the whitepaper
          </a>
        )}
      </div>
      <dl className="mt-3 flex flex-col divide-y divide-line">
        {PAPER_TERMS.map(({ word, here, meaning }) => (
          <div key={word} className="grid gap-x-6 gap-y-1 py-2.5 sm:grid-cols-[11rem_1fr]">
            <dt className="font-medium">{word}</dt>
            <dd className="max-w-prose text-muted">
              <span className="text-ink">{`${here}. `}</span>
              <RuleLinks text={meaning} />
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

interface Step {
  readonly phase: Phase;
  readonly sign: GlyphKind;
  readonly title: string;
  readonly text: string;
}

const STEPS: readonly Step[] = [
  {
    phase: "clearing",
    sign: "wait",
    title: "Clearing",
    text: "A short wait, so that slower validators can catch up.",
  },
  {
    phase: "commit",
    sign: "commit",
    title: "Commit",
    text: "One seat publishes a random value that it cannot choose.",
  },
  {
    phase: "propose",
    sign: "propose",
    title: "Propose",
    text: "The seat selected by that value proposes the next block.",
  },
  {
    phase: "attest",
    sign: "attest",
    title: "Attest",
    text: "Every seat checks the block and signs at most one per round.",
  },
  {
    phase: "finalize",
    sign: "finality",
    title: "Finalize",
    text: "After a quorum has attested, a quorum of finality votes makes the block final.",
  },
];

/** The five steps of a round, with the current one marked. */
function Phases() {
  const phase = usePhase();
  const { step, notes, failed } = useShown((round, view) => phaseCards(round, view, phase));
  return (
    <>
      <ol aria-label="Phases of a round" className="grid gap-2 sm:grid-cols-5">
        {STEPS.map(({ phase: own, sign, title, text }) => (
          <li
            key={own}
            aria-current={own === step ? "step" : undefined}
            className={cn(
              "flex flex-col gap-1 rounded-md border p-3",
              own === step ? "border-ink bg-raised" : "border-line",
            )}
          >
            <span className="flex items-center gap-2 font-medium">
              <Glyph kind={sign} /> {title}
            </span>
            <span className="text-muted text-sm">{text}</span>
            <span className="mt-auto min-h-6 truncate pt-1 font-medium text-xs">{notes[own] ?? ""}</span>
          </li>
        ))}
      </ol>
      <p className="mt-3 flex items-center gap-2 text-sm">
        <Glyph kind="failed" />
        <span className="text-muted">
          {step === "overdue" && "The round timed out: the seats vote to give it up, and each gives a reason. "}
          {step === "givenUp" && "Enough seats have voted to give up this round, so the others follow. "}
          {failed === null
            ? "If a round times out, a quorum can give it up, and the next round has a new draw. Transactions stay in the mempool."
            : `Round ${failed.round} of block ${failed.height} failed: ${failed.words}.`}
        </span>
      </p>
    </>
  );
}
