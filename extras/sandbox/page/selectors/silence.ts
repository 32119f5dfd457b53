/** What becomes of a validator's silence: the round that needs it fails, and a later one decides. */
import { currentRound, type Phase } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { failedRounds, seatName } from "@/lib/trace/selectors/rounds";
import type { RoundView, View } from "@/lib/trace/view";

/** A seat that was silenced, and the round at that time. */
export interface Silence {
  readonly seat: number;
  readonly height: number;
  readonly round: number;
}

export type SilenceStage =
  /** Its turn has not come yet. */
  | { readonly type: "before"; readonly who: string }
  /** The round waits for it. */
  | { readonly type: "awaited"; readonly who: string }
  /** A round has failed, and its height is not decided. */
  | { readonly type: "failed"; readonly height: number; readonly why: string }
  /** A later round has decided that height. */
  | { readonly type: "decided"; readonly height: number; readonly why: string };

/**
 * The seat whose silence has an effect soonest: it commits at the next height, or at the one after that if this would be
 * the seat through which the page looks (P4). The committer of the current height may have done its duty already.
 */
export function nextToSilence({ table, height, seat }: View): number | null {
  if (table === null || table.n < 2) return null;
  const next = height % table.n;
  return next === seat ? (next + 1) % table.n : next;
}

export const silenceOf = (view: View, seat: number): Silence => ({
  seat,
  height: view.height,
  round: currentRound(view)?.round ?? 0,
});

export function silenceStage(view: View, silence: Silence): SilenceStage {
  const failure = failureSince(view, silence);
  const who = seatName(view, silence.seat);
  if (failure === undefined) return { type: isAwaited(currentRound(view), silence.seat) ? "awaited" : "before", who };
  const { height, round } = failure;
  const { seat, words } = failureOf(view, round);
  const why = seat === silence.seat ? `${who} was paused` : words;
  return { type: view.tip.height < height ? "failed" : "decided", height, why };
}

/** Whether the silence has made a round fail. */
export const hasFailed = ({ type }: SilenceStage): boolean => type === "failed" || type === "decided";

interface Failed {
  readonly height: number;
  readonly round: RoundView;
}

function failureSince(view: View, since: Silence): Failed | undefined {
  const before = view.failed.map((round): Failed => ({ height: round.height, round }));
  const here = failedRounds(view).map((round): Failed => ({ height: view.height, round }));
  return [...before, ...here].find(
    ({ height, round }) => height > since.height || (height === since.height && round.round >= since.round),
  );
}

const isAwaited = (round: RoundView | undefined, seat: number): boolean =>
  round !== undefined &&
  ((round.committer === seat && round.drawn === null) ||
    (round.drawn?.proposer === seat && round.proposal === null && !round.certificates.attest));

/** The phases of a round in words that need no explanation. */
export const PLAIN_PHASES: Readonly<Record<Phase, string>> = {
  lobby: "waiting",
  clearing: "beginning",
  commit: "drawing",
  rest: "idle",
  propose: "proposing",
  attest: "signing",
  finalize: "signing",
  givenUp: "failed",
  overdue: "failed",
};
