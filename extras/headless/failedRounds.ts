/** Follows a headless validator's rounds, to say whose fault a failed round is (events.ts). */
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { faultyMax } from "@/lib/protocol/chain/quorum";
import { NULLIFY_REASONS } from "@/lib/protocol/chain/votes";
import type { TraceEvent, ValidatorView } from "@/lib/trace/trace";

export interface RoundFailed {
  readonly event: "round-failed";
  readonly height: Height;
  readonly round: Round;
  readonly reasons: Readonly<Record<string, Seat[]>>;
  /** True if the round ended at once, because `waitedFor` had been silent before (P44). */
  readonly skipped: boolean;
  /** The validator whose commitment or proposal did not arrive. */
  readonly waitedFor?: Member;
  /**
   * The proposer whose block more than f voters have rejected, or this node, which then adds the cause. With the code
   * `wrong-proposer`, only the detail names the seat.
   */
  readonly rejected?: Partial<Member> & { readonly code?: string; readonly detail?: string };
}

export interface Member extends ValidatorView {
  readonly seat: Seat;
}

/** What names the validators in an event. The store's view is not enough, because events arrive before it changes. */
export interface Known {
  validators: readonly ValidatorView[];
  /** The first height that `validators` decide. */
  from: Height;
  /** The seat whose message the current round is waiting for, and the reason that voters give if it does not arrive. */
  leader: { readonly height: Height; readonly round: Round; readonly seat: Seat; readonly reason: string } | null;
  /** The draws of the newest height. A draw can come before its round is entered, and out of order (P44). */
  draws: readonly Extract<TraceEvent, { type: "drawn" }>[];
  skipped: Extract<TraceEvent, { type: "skipped" }> | null;
  /** The newest proposal, and the newest one that this node has rejected. */
  proposed: Extract<TraceEvent, { type: "proposed" }> | null;
  refused: Extract<TraceEvent, { type: "refused" }> | null;
}

export const nothingKnown = (): Known => ({
  validators: [],
  from: 1,
  leader: null,
  draws: [],
  skipped: null,
  proposed: null,
  refused: null,
});

export function learn(known: Known, event: TraceEvent): void {
  if (event.type === "drawn") known.draws = [...known.draws.filter(({ height }) => height === event.height), event];
  if (event.type === "skipped") known.skipped = event;
  if (event.type === "proposed") [known.proposed, known.refused] = [event, null];
  // Any seat can send a proposal out of turn, which must not count against the round's proposer.
  if (event.type === "refused" && !(event.code === "wrong-proposer" && isAt(known.proposed, event)))
    known.refused = event;
  if (event.type === "began") [known.validators, known.from] = [event.table.validators, 1];
  else if (event.type === "sets") known.from = event.from;
  else if (event.type === "seated") [known.validators, known.from] = [event.validators, event.from];
  else if (event.type === "entered" && event.cause !== "roused") known.leader = leaderAtEntry(known, event);
  else if (event.type === "drawn" && isAt(known.leader, event))
    known.leader = { height: event.height, round: event.round, seat: event.proposer, reason: "no-proposal" };
  else if (event.type === "proposed" && isAt(known.leader, event)) known.leader = null;
}

function leaderAtEntry({ draws }: Known, entered: Extract<TraceEvent, { type: "entered" }>): Known["leader"] {
  const { height, round } = entered;
  const draw = draws.find((each) => isAt(each, entered));
  return draw === undefined
    ? { height, round, seat: entered.committer, reason: "no-commitment" }
    : { height, round, seat: draw.proposer, reason: "no-proposal" };
}

export function failedRound(
  certificate: Extract<TraceEvent, { type: "certified" }>["certificate"],
  known: Known,
): RoundFailed | null {
  if (certificate.type !== "nullify") return null;
  const { height, round, signers } = certificate;
  const reasons: Record<string, Seat[]> = {};
  for (const [i, seat] of signers.entries()) {
    const reason = certificate.reasons[i];
    const word = reason === undefined ? "unknown" : NULLIFY_REASONS[reason];
    reasons[word] = [...(reasons[word] ?? []), seat];
  }
  // A node that has just connected lacks messages that the voters received, and must not blame their sender.
  const leader = isAt(known.leader, certificate) ? known.leader : null;
  const skipped = isAt(known.skipped, certificate);
  const waitedFor = membersOf(known.validators).find(({ seat }) =>
    skipped ? seat === known.skipped?.seat : seat === leader?.seat && leader.reason in reasons,
  );
  // Up to f voters may give a false reason.
  const isRejected = (reasons["invalid-proposal"]?.length ?? 0) > faultyMax(Math.max(1, known.validators.length));
  const rejected = rejectedIn(known, certificate, isRejected);
  return {
    event: "round-failed",
    height,
    round,
    reasons,
    skipped,
    ...(waitedFor && { waitedFor }),
    ...(rejected && { rejected }),
  };
}

function rejectedIn(known: Known, slot: { readonly height: Height; readonly round: Round }, isRejected: boolean) {
  const { validators, proposed, refused } = known;
  const cause = refused && { code: refused.code, detail: refused.detail };
  if (proposed === null || !isAt(proposed, slot))
    return refused?.height === slot.height && refused.round === slot.round && cause;
  const member = membersOf(validators).find(({ seat }) => seat === proposed.proposer);
  return refused?.blockId === proposed.blockId ? { ...member, ...cause } : isRejected && member;
}

export const membersOf = (validators: readonly ValidatorView[]): readonly Member[] =>
  validators.map(({ name, signingKey }, seat) => ({ seat, name, signingKey }));

interface Slot {
  readonly height: Height;
  readonly round: Round;
}

const isAt = (event: Slot | null, { height, round }: Slot): boolean =>
  event?.height === height && event.round === round;
