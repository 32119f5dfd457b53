/** Conditions and values that steps of several scenarios read from the scene. */
import { withSeat } from "@/lib/base/format";
import type { ActiveFault } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import type { FailedRoundView, View } from "@/lib/trace/view";
import type { Act, Scene, Sent } from "./scenario";

export const always = (): boolean => true;

/** How many heights became final since the step began. */
export const finalSince = ({ view, before }: Scene): number => view.tip.height - before.tip.height;

/** Rounds that failed since the play began, oldest first. A round that had a vote to give it up by then does not count. */
export function failedRounds({ view, first }: Scene): readonly FailedRoundView[] {
  const now = currentRound(view)?.round ?? 0;
  const here = view.rounds
    .filter(({ round, enteredAt }) => enteredAt > 0 && round < now)
    .map((round) => ({ ...round, height: view.height }));
  const { round: begun = 0, nullified = [] } = currentRound(first) ?? {};
  const from = nullified.length === 0 ? begun : begun + 1;
  return [...view.failed, ...here].filter(
    ({ height, round }) => height > first.height || (height === first.height && round >= from),
  );
}

/**
 * The first of these rounds that a seat nullified for this reason (P10) and that `isMeant` accepts. A skipped round shows no
 * timeout, so it counts only at a table that skips round 0 too (P44).
 */
export const failedFor = (
  scene: Scene,
  reason: number,
  isMeant: (round: FailedRoundView) => boolean = always,
): FailedRoundView | undefined =>
  failedRounds(scene)
    .filter(({ round, skipped }) => skipped === undefined || round === 0)
    .find((round) => isMeant(round) && round.nullified.some((vote) => vote.reason === reason));

/** "Ada (seat 2)", in words for a sentence. The mark of practice validators is left out. */
export function name({ view }: Scene, seat: number | null | undefined): string {
  if (seat == null) return "nobody";
  return withSeat(view.table?.validators[seat]?.name.replace(/ \(practice\)$/, "") ?? `seat ${seat}`, seat);
}

/** The height in which a transaction of the play is final; null until a view shows it. */
export const finalAt = ({ places }: Scene, { id }: Pick<Sent, "id">): number | null =>
  places.get(id)?.[0]?.height ?? null;

/** Whether all transactions of the play are final; false if there are none. */
export const allFinal = (scene: Scene): boolean =>
  scene.sent.length > 0 && scene.sent.every((sent) => finalAt(scene, sent) !== null);

/** Whether each transaction of the play has exactly one place in the log. */
export function isEachOnce({ sent, places }: Scene): boolean {
  const ids = new Set(sent.map(({ id }) => id));
  const taken = [...ids].flatMap((id) => places.get(id)?.map(({ index }) => index) ?? []);
  return taken.length === ids.size && new Set(taken).size === ids.size;
}

/** The faults that the play injected; null unless all are active. */
export function atWork({ told, views }: Scene): readonly ActiveFault[] | null {
  const active = [...views.values()].flatMap(({ faults }) => faults);
  const asked = told.flatMap((act) => (act.type === "inject" ? [act] : []));
  const found = asked.map(({ seat, fault }) => active.find((it) => it.seat === seat && it.fault.type === fault.type));
  const all = found.filter((it) => it !== undefined);
  return all.length === 0 || all.length < found.length ? null : all;
}

/** Whether all validators have the same block at the lowest of their tips, and none lags far behind. */
export function agree({ view, views }: Scene): boolean {
  const tip = Math.min(...[...views.values()].map((it) => it.tip.height));
  const ids = [...views.values()].map((it) => blockId(it, tip));
  return view.tip.height - tip <= LAG_MAX && new Set(ids.filter((id) => id !== null)).size <= 1;
}

/** Views are read one after the other while the table goes on, so their tips may differ this much. */
const LAG_MAX = 3;

function blockId(view: View, height: number): string | null {
  if (view.tip.height === height) return view.tip.id;
  return view.blocks.find((block) => block.height === height)?.id ?? null;
}

/** A block that was proposed in one round and finalized in a later one, at a height that began during the play. */
export const carriedBlock = ({ view, first }: Scene) =>
  view.blocks.find(
    ({ height, proposedRound, finalRound }) =>
      height > first.height && finalRound !== null && finalRound > proposedRound,
  );

/** Whether the validator in the seat `holder` has got evidence against the seat `accused` since the play began. */
export function hasNewEvidence({ views, firstViews, first }: Scene, holder: number, accused: number): boolean {
  const evidenceIn = (view: View | undefined): number => view?.seats[accused]?.evidence ?? 0;
  return evidenceIn(views.get(holder)) > evidenceIn(firstViews.get(holder) ?? first);
}

/** Whether no validator has halted over a fork, and no honest seat was accused since the play began. */
export const isSafe = (scene: Scene): boolean =>
  [...scene.views].every(
    ([holder, { halt, seats }]) =>
      halt === null && seats.every((_, seat) => scene.liars.includes(seat) || !hasNewEvidence(scene, holder, seat)),
  );

/** The first seats of the cast. */
export const some = ({ cast }: Pick<Scene, "cast">, count: number): readonly number[] => cast.slice(0, count);

/** Least time until the table reaches a height ahead, in milliseconds, so that all seats get their faults before. */
const AHEAD_MS = 3_000;
/** Least time of an empty block, whatever the parameters say. */
const BLOCK_MS = 50;
/** The observer's view may be a little old. */
const AHEAD_MIN = 2;

/** A height so far ahead that every seat gets its fault before the table reaches it. */
export const ahead = ({ view }: Scene): number =>
  view.height + Math.max(AHEAD_MIN, Math.ceil(AHEAD_MS / Math.max(BLOCK_MS, view.table?.params.idleMs ?? 0)));

/** One transaction from each of these seats. */
export const submitEach = (seats: readonly number[], text: string): Act[] =>
  seats.map((seat) => ({ type: "submit", seat, text: `${text} ${seat}` }));

/** A text that no earlier play has submitted, since equal bytes are one transaction (P19). A tile labels it by its ending. */
export const fresh = ({ first }: Scene, text: string): string => `${text}, play ${first.seq}`;
