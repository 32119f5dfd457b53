/**
 * Explains one round to several validators at once. One validator's trace supplies the sentences. Every trace gets its own moment
 * for each step, and the moments of a step are consistent (selectors/consistentCut.ts).
 *
 * The traces are aligned by stage, not by time: votes take milliseconds, so one instant would show arbitrary differences.
 * A step is thus a state that could have occurred.
 */
import { type Cut, deliveriesIn, laterOf, withoutUnsent, withSenders } from "@/lib/page/selectors/consistentCut";
import { paymentName } from "@/lib/page/selectors/roundPayment";
import { type RoundStep, STAGES } from "@/lib/page/selectors/roundSteps";
import type { History } from "@/lib/trace/history";
import { atStart } from "@/lib/trace/selectors/names";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { finalIdAt, storedByOneRound } from "@/lib/trace/selectors/weakerRule";
import type { View } from "@/lib/trace/view";
import {
  type Explained,
  endOfHeight,
  eventsBetween,
  explainRound,
  type PaymentReader,
  readPayment,
  readProposed,
  stepAt,
} from "./explainRound";
import type { RoundPlace } from "./looks";

export interface Recording {
  readonly history: History;
  readonly payments: PaymentReader;
}

export type Moment = Pick<RoundStep, "seq" | "atMs">;

export interface Together {
  readonly explained: Explained;
  /** The index of the recording that supplies the sentences. */
  readonly narrator: number;
  /** By step, then by recording. Null if the recording does not have that step. */
  readonly moments: readonly (readonly (Moment | null)[])[];
  /** False while a validator may still record more of the round. */
  readonly isSettled: boolean;
}

/**
 * Null if no recording has the round.
 * @param recordings null for a validator that runs elsewhere, or not at all
 * @param named the payment that an earlier explanation of this round has named
 */
export async function explainTogether(
  recordings: readonly (Recording | null)[],
  of: RoundPlace,
  named: Explained["payment"] = null,
): Promise<Together | null> {
  const narrator = await narratorOf(recordings, of);
  const told = recordings[narrator];
  if (!told) return null;
  const typed = recordings.flatMap((it) => it?.payments.typed() ?? []);
  const payment =
    named ??
    (await strandedPayment(recordings, told, of)) ??
    (await readPayment(told.history, of, { ...told.payments, typed: () => typed }));
  const histories = recordings.map((it) => it?.history ?? null);
  const accounts = await Promise.all(histories.map((it) => it && explainRound(it, of, payment)));
  const explained = accounts[narrator];
  if (!explained) return null;
  const wanted = await Promise.all(
    explained.steps.map((step) =>
      Promise.all(histories.map((it, at) => (at === narrator ? step : it && momentOf(it, accounts[at], step, of)))),
    ),
  );
  const moments = await consistent(histories, wanted, narrator);
  const name = await nameIn(told.history, explained);
  const steps = await Promise.all(
    explained.steps.map(async (step, at) => {
      const views = await Promise.all(histories.map((history, trace) => viewAt(history, moments[at]?.[trace]?.seq)));
      const paused = step.stage === "failure" && !step.text.includes("had paused") ? describePaused(views) : "";
      const text = describeByPaper(explained, step, views) ?? step.text;
      return { ...step, text: text.replace(/this tab/gi, () => name) + paused };
    }),
  );
  const isOver = async (history: History | null, at: number): Promise<boolean> => {
    const view = await viewAt(history, moments.at(-1)?.[at]?.seq);
    return view === null || view.mode.type === "paused" || view.tip.height >= of.height;
  };
  const isSettled = !explained.isOpen && (await Promise.all(histories.map(isOver))).every(Boolean);
  return { explained: { ...explained, steps }, narrator, moments, isSettled };
}

const viewAt = async (history: History | null | undefined, seq: number | undefined): Promise<View | null> =>
  history && seq !== undefined ? history.load(seq) : null;

/** The payment that only the proposer had, if a fault let the attestations reach only that validator. */
async function strandedPayment(recordings: readonly (Recording | null)[], narrator: Recording, of: RoundPlace) {
  if ((await explainRound(narrator.history, of))?.lone === undefined) return null;
  const payments = await Promise.all(recordings.map((it) => it && readProposed(it.history, of, it.payments)));
  return payments.find((it) => it !== null) ?? null;
}

/** The text of a step at which the whitepaper's rule and ours differ, by the votes that each validator has counted. */
function describeByPaper({ lone, of, payment }: Explained, step: RoundStep, views: readonly (View | null)[]) {
  const view = views.find((it) => lone !== undefined && it?.seat === lone);
  const stored = view && storedByOneRound(view, of.height);
  if (!view || !stored || lone === undefined || stored === finalIdAt(view, of.height)) return null;
  const name = seatName(view, lone);
  if (step.stage === "failure")
    return `Only ${name} got the attestations for its block, and was then cut off. By the paper's rule, that block #${of.height} is now final there.`;
  if (step.stage !== "final") return null;
  const loss = payment === null ? "" : `, and ${paymentName(payment)} is taken back`;
  return `The others finalized another block #${of.height}, and the links returned. By the paper's rule, the chain has forked${loss}. By ours, ${name} had stored nothing, and the payment still waits.`;
}

/** A sentence with a space before it; empty if no validator was paused. */
function describePaused(views: readonly (View | null)[]): string {
  const names = views.flatMap((it) => (it?.mode.type === "paused" && it.seat !== null ? [seatName(it, it.seat)] : []));
  return names.length === 0 ? "" : ` ${atStart(formatList(names))} ${names.length === 1 ? "was" : "were"} paused.`;
}

async function nameIn(history: History, { steps }: Explained): Promise<string> {
  const view = await viewAt(history, steps[0]?.seq);
  return view?.seat == null ? "this tab" : seatName(view, view.seat);
}

/** The recording with the most steps, if possible of a validator that took part when the round happened. -1 if there is none. */
async function narratorOf(recordings: readonly (Recording | null)[], of: RoundPlace): Promise<number> {
  const scores = await Promise.all(
    recordings.map(async (recording) => {
      const { steps = [], lone } = (recording && (await explainRound(recording.history, of, null))) ?? {};
      const [first, last] = await Promise.all([0, -1].map((at) => viewAt(recording?.history, steps.at(at)?.seq)));
      if (!first || !last) return 0;
      const wasThere = first.catchUp === undefined && last.interruptedAt === first.interruptedAt;
      // At a split table, the half that has the block can say more.
      const hasBlock = last.rounds.some(({ round, proposal }) => round === of.round && proposal !== null);
      // The validator that alone got the attestations has not seen the round fail.
      const sawFailure = lone === undefined ? 0 : 2;
      return (
        steps.length +
        Number(hasBlock) +
        sawFailure +
        (wasThere && last.mode.type !== "paused" ? Object.keys(STAGES).length : 0)
      );
    }),
  );
  const best = Math.max(...scores);
  return best > 0 ? scores.indexOf(best) : -1;
}

/**
 * A validator's own moment for the narrator's step. The clock decides only for a validator that was away, because such a
 * validator may read the round much later.
 */
async function momentOf(
  history: History,
  own: Explained | null | undefined,
  { stage, atMs }: RoundStep,
  { height }: RoundPlace,
): Promise<Moment | null> {
  const then = await viewAt(history, seqAt(history, atMs));
  if (then === null) return null;
  if (then.mode.type === "paused" && then.height <= height) return { seq: then.seq, atMs: then.at };
  const step = own?.steps[stepAt(own, stage)];
  if (step !== undefined) return step;
  const capped = await viewAt(history, Math.min(then.seq, endOfHeight(history, height)));
  return capped === null || capped.height > height ? null : { seq: capped.seq, atMs: capped.at };
}

/** The last event up to that time; undefined if the validator started later. */
function seqAt(history: History, atMs: number): number | undefined {
  const isReached = (seq: number): boolean => (history.stateAt(seq)?.at ?? 0) <= atMs;
  let [low, high] = [history.opening(), history.range().last];
  if (history.stateAt(low)?.table === null || !isReached(low)) return undefined;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((history.eventAt(middle)?.at ?? 0) <= atMs) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The narrator keeps its moments, so that the sentences hold. Another validator shows less if its senders are not that far. */
async function consistent(
  histories: readonly (History | null)[],
  wanted: Together["moments"],
  narrator: number,
): Promise<Together["moments"]> {
  const firsts = await Promise.all(
    histories.map((history, at) => viewAt(history, wanted.find((step) => step[at])?.[at]?.seq)),
  );
  const heights = firsts.flatMap((view) => (view === null ? [] : [view.height]));
  const traces = await Promise.all(
    histories.map(async (history, at) => {
      const seat = firsts[at]?.seat ?? null;
      if (history === null || seat === null) return { seat, events: [] };
      // The rows show the votes for the block before.
      const from = Math.max(history.opening(), endOfHeight(history, Math.min(...heights) - 2));
      return {
        seat,
        events: (await eventsBetween(history, from + 1, endOfHeight(history, Math.max(...heights)))) ?? [],
      };
    }),
  );
  const deliveries = deliveriesIn(traces);
  const openings = histories.map((history) => history?.opening() ?? null);
  let before: Cut = openings;
  return wanted.map((moments) => {
    const cut = moments.map((it) => it?.seq ?? null);
    const least = cut.map((seq, at) => (seq === null || at === narrator ? seq : (openings[at] ?? null)));
    before = laterOf(withoutUnsent(cut, deliveries), withSenders(laterOf(least, before), deliveries));
    return before.map((seq, at) => {
      if (seq === null) return null;
      const own = moments[at];
      return { seq, atMs: seq === own?.seq ? own.atMs : (histories[at]?.eventAt(seq)?.at ?? 0) };
    });
  });
}
