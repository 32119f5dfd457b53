/**
 * Checks a trace file. The recorded inputs must produce the same decisions again (replay.ts), and the trace must show
 * exactly those decisions in the same order. A failure names the first event or step that was altered, added or
 * omitted. Link and clock events, and events before the recording, cannot be checked; the result says which events
 * were.
 */

import { canonicalText } from "@/lib/base/plainText";
import { validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { SignatureCheck, SignedMessage } from "@/lib/protocol/chain/votes";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { factOf, haltedFact } from "./describe";
import type { Step } from "./recorder";
import { replayRecording, type Verdict } from "./replay";

interface Verifier {
  verifyAll(checks: readonly SignatureCheck[]): Promise<boolean>;
}

export interface Trace {
  /** Numbered without gaps. */
  readonly events: readonly TraceEvent[];
  readonly recording: readonly string[];
}

export interface Covered {
  /** The number of events that the replay confirmed. */
  readonly events: number;
  /** Between the events `from` and `until`, the decisions in the trace are complete and correct. */
  readonly from: number;
  readonly until: number;
  /** The last event that the steps account for; those after it are unchecked. */
  readonly ends: number;
  /** The number of replayed decisions that come after the last event in the trace. */
  readonly left: number;
}

export type Checked =
  | (Verdict & { readonly ok: true } & Covered)
  | (Verdict & { readonly ok: false })
  /** The replay succeeded, but this event does not match it. */
  | { readonly ok: false; readonly event: number; readonly detail: string };

/** Events that follow from the validator's steps; the others come from links and clocks. */
const DECIDED: readonly TraceEvent["type"][] = [
  ...(["entered", "drawn", "proposed", "counted", "certified", "silent", "skipped", "heardAgain"] as const),
  ...(["refused", "final", "accused", "behind", "unserved", "pruned", "halted"] as const),
];

/** Like {@link checkTrace}, and checks that accused seats have signed what they are accused of (P18, P24). */
export async function checkSignedTrace(trace: Trace, verifier: Verifier): Promise<Checked> {
  const accusations: Accusation[] = [];
  const checked = checkTrace(trace, (accusation) => accusations.push(accusation));
  if (!checked.ok) return checked;
  for (const { event, checks } of accusations)
    if (checks === null || !(await verifier.verifyAll(checks)))
      return { ok: false, event, detail: "got an accusation without the signatures of those it names" };
  return checked;
}

interface Accusation {
  /** The first event after the accusing step. */
  readonly event: number;
  /** Null if the certificates are not valid for this network. */
  readonly checks: readonly SignatureCheck[] | null;
}

export function checkTrace({ events, recording }: Trace, accused: (it: Accusation) => void = () => {}): Checked {
  const comparison = compare(events);
  let last: Decided | null = null;
  const verdict = replayRecording(recording, {
    begun: comparison.begin,
    decided(node, step) {
      if (last !== null) comparison.take(last, step.seq);
      for (const checks of accusationsIn(node, step)) accused({ event: step.seq + 1, checks });
      last = { after: step.seq, facts: factsOf(node, step) };
    },
  });
  if (!verdict.ok) return verdict;
  comparison.take(last ?? { after: 0, facts: [] }, Number.POSITIVE_INFINITY);
  const { wrong, covered } = comparison.end();
  return wrong === null ? { ...verdict, ...covered } : { ok: false, ...wrong };
}

/** The decisions of one step, which follows the event numbered `after`. */
interface Decided {
  readonly after: number;
  readonly facts: readonly TraceFact[];
}

interface Wrong {
  readonly event: number;
  readonly detail: string;
}

function compare(events: readonly TraceEvent[]) {
  const decisions = events.filter(({ type }) => DECIDED.includes(type));
  const [first, last] = [events[0]?.seq ?? 1, events.at(-1)?.seq ?? 0];
  let at = 0;
  let begun = 0;
  let matched = 0;
  let until = last;
  let ends = 0;
  let left = 0;
  let wrong: Wrong | null = null;
  /** Consumes the trace's decision events up to this sequence number. */
  function takeUntil(seq: number): readonly TraceEvent[] {
    const from = at;
    while (at < decisions.length && (decisions[at] as TraceEvent).seq <= seq) at++;
    return decisions.slice(from, at);
  }
  return {
    begin(seq: number): void {
      begun = seq;
      takeUntil(seq);
    },
    /** Compares a step's decisions with the events up to the next step. */
    take({ after, facts }: Decided, next: number): void {
      const shown = takeUntil(next);
      // If the trace begins or ends in the middle of a step, it shows only some of that step's decisions.
      const found = misfit(shown, facts, { before: first > after + 1, after: last < next });
      if (found !== null) wrong ??= { event: found.event ?? Math.min(next, last), detail: found.detail };
      matched += shown.length;
      ends = shown.at(-1)?.seq ?? after;
      if (last >= next || shown.length >= facts.length) return;
      until = Math.min(until, after);
      left += facts.length - shown.length;
    },
    end: (): { readonly wrong: Wrong | null; readonly covered: Covered } => ({
      wrong,
      covered: { events: matched, from: Math.max(begun + 1, first), until, ends, left },
    }),
  };
}

interface Misfit {
  /** Null if the mismatch is a missing event. */
  readonly event: number | null;
  readonly detail: string;
}

/** @param cut the ends at which the trace was cut, where missing facts are allowed */
function misfit(
  shown: readonly TraceEvent[],
  facts: readonly TraceFact[],
  cut: { readonly before: boolean; readonly after: boolean },
): Misfit | null {
  const whole = firstMisfit(shown, facts, cut.after);
  if (whole === null || !cut.before) return whole;
  return facts.some((_, i) => firstMisfit(shown, facts.slice(i + 1), cut.after) === null) ? null : whole;
}

function firstMisfit(shown: readonly TraceEvent[], facts: readonly TraceFact[], isCut: boolean): Misfit | null {
  for (const [i, event] of shown.entries()) {
    const fact = facts[i];
    if (fact !== undefined && sameFact(event, fact)) continue;
    return { event: event.seq, detail: `got ${event.type}, want ${fact === undefined ? "no decision" : brief(fact)}` };
  }
  const missing = facts[shown.length];
  return missing === undefined || isCut
    ? null
    : { event: null, detail: `got no ${missing.type}, want ${brief(missing)}` };
}

const brief = (fact: TraceFact): string => canonicalText(fact).slice(0, 120);

function factsOf(node: NodeState, { effects, now }: Step): TraceFact[] {
  const facts: TraceFact[] = [];
  for (const effect of effects) {
    // P24: a validator that halts does nothing more.
    if (effect.type === "halt") return [...facts, haltedFact(effect.certificates)];
    if (effect.type !== "trace" || effect.note.type === "pooled") continue;
    const fact = factOf(node, effect.note, now.wallMs);
    if (DECIDED.includes(fact.type)) facts.push(fact);
  }
  return facts;
}

/** The signature checks that prove the accusations made in this step. */
function* accusationsIn(node: NodeState, { effects }: Step): Generator<readonly SignatureCheck[] | null> {
  const signedBy = (messages: readonly SignedMessage[], table: ChainConfig) =>
    messages.every(({ seat }) => seat < table.n) ? signatureChecks(messages, table) : null;
  for (const effect of effects) {
    if (effect.type === "write")
      for (const { first, second } of effect.batch.evidence ?? [])
        yield signedBy([first, second], finalTableAt(node, first.height));
    if (effect.type !== "halt") continue;
    for (const certificate of effect.certificates) {
      const table = finalTableAt(node, certificate.height);
      yield validateCertificate(certificate, table) === undefined ? signedBy(votesIn(certificate), table) : null;
    }
  }
}

/** Compares an event with a fact, ignoring sequence numbers and recording times. */
function sameFact({ seq, at, causeSeq, ...shown }: TraceEvent, fact: TraceFact): boolean {
  return canonicalText(timeless(shown)) === canonicalText(timeless(fact));
}

const timeless = (fact: object): object =>
  "block" in fact ? { ...fact, block: { ...(fact.block as object), finalAtMs: 0 } } : fact;
