/**
 * Decides when a node is catching up. After a start or a pause it reads old messages, and each of them looks like the table's
 * present. Every sign of a lag starts or prolongs the state, and a short time without a sign ends it.
 */
import { BEHIND_MIN, isAtStandstill } from "./phase";
import { isLongSilence } from "./silence";
import type { EventOf, TraceEvent } from "./trace";
import type { CatchUpView, DraftView, PeerView, View } from "./view";

/** Long enough for a peer's Status to arrive and prove a lag, or for the next old message to be read. */
const QUIET_MS = 1_000;
/**
 * A node cannot verify the Status of a later validator set, so it has only its peers' word for the lag. It then waits this
 * long for each next block, which leaves sync the time to ask a second peer.
 */
const UNPROVEN_MS = 4_000;
/** The first links of a tab mostly stand after a second, on a busy machine after three. */
export const LINKING_MS = 5_000;
/** A node that gets no link, or no missing block, for this long is not catching up. It spans two timeouts of sync (P22). */
const STALLED_MS = 15_000;

interface Before extends Pick<View, "tip" | "behindBy"> {
  /** True if the node was paused or frozen until this event. */
  readonly hasWoken: boolean;
}

/** @param view the view with the event already applied to all other fields */
export function followCatchUp(view: DraftView, event: TraceEvent, before: Before): void {
  if (event.type === "message") noteLateness(view, event);
  if (isSignOfLag(view, event, before)) {
    const known = view.catchUp ?? { from: view.tip.height + 1, hasMissed: false, news: [] };
    const resumedAt = resumedAtAfter(view.catchUp?.resumedAt, event, before);
    view.catchUp = { ...known, activeAt: event.at, isStalled: false, resumedAt };
    if (view.caughtUp !== undefined) view.caughtUp = undefined;
  }
  if (view.catchUp !== undefined && event.type === "final" && (event.synced || areMostLate(view))) {
    // P22: a node that is far behind skips the oldest blocks.
    const from = event.block.height > before.tip.height + 1 ? event.block.height : view.catchUp.from;
    view.catchUp = { ...view.catchUp, from, hasMissed: true };
  }
  if (event.type === "message") noteNews(view, event);
  settle(view);
}

/** Returns `resumedAt` after a sign of a lag. It is cleared once all links are new, because no old message can then arrive. */
function resumedAtAfter(resumedAt: number | undefined, event: TraceEvent, before: Before): number | undefined {
  // A restart also leaves a gap in the trace, but all links are then new.
  if (before.hasWoken && event.type !== "began") return event.at;
  // Only the first link is a sign of a lag. If it is reported right after a freeze, it may have opened during the freeze.
  const isRelinked = event.type === "peerUp" && resumedAt !== undefined && event.at - resumedAt >= QUIET_MS;
  return isRelinked ? undefined : resumedAt;
}

/** Whether this event ends a pause, or a freeze by the browser or the device, which leaves only a gap in the trace. */
export function wakesAt(view: View, event: TraceEvent): boolean {
  if (view.mode.type === "paused") return event.type === "mode";
  return view.peers.length > 0 && isLongSilence(view, view.at, event.at);
}

/** The view at a later time, for a page that gets no events meanwhile. */
export function passTime(before: View, at: number): View {
  const view = { ...before, at: Math.max(before.at, at) };
  settle(view);
  return view;
}

function isSignOfLag(view: View, event: TraceEvent, before: Before): boolean {
  const lackedBlocks = before.behindBy >= BEHIND_MIN;
  // The end of a proven lag counts too, because the table may have gone on since the proof.
  if (before.hasWoken || lackedBlocks !== view.behindBy >= BEHIND_MIN) return true;
  switch (event.type) {
    case "began":
      // The founders of a table start together.
      return event.seat === null || event.tip.height > 0 || event.at - event.table.genesisTimeMs > LINKING_MS;
    case "entered":
      // A founder that has restarted at once. A revival has the same cause, but its node has links, and has missed nothing.
      return event.cause === "restart" && view.tip.height === 0 && view.peers.length === 0;
    case "peerUp":
      // The first link may bring the proof of a lag. A link that keeps breaking must not prolong the state for ever.
      return view.catchUp !== undefined && view.peers.length === 1 && !isLevelByNews(view, view.catchUp);
    case "final":
      return lackedBlocks || (event.synced && areMostAhead(view, before.tip));
    case "message":
      return isAboutRounds(event) && isLate(view, event) && areMostLate(view);
    default:
      return false;
  }
}

function settle(view: DraftView): void {
  const { catchUp, at, tip, peers } = view;
  if (catchUp === undefined || isAtStandstill(view)) return;
  // The wall clock may have been set back.
  const quietMs = Math.abs(at - catchUp.activeAt);
  const isLone = view.seat !== null && view.table?.n === 1;
  const mayLack = !isLone && areMostAhead(view, tip);
  const isInTouch = peers.length > 0 || isLevelByNews(view, catchUp);
  if (isLone || (quietMs >= (mayLack ? UNPROVEN_MS : QUIET_MS) && isInTouch && view.behindBy < BEHIND_MIN)) {
    if (catchUp.hasMissed && !mayLack) view.caughtUp = { from: catchUp.from, to: tip.height, at };
    view.catchUp = undefined;
  } else if (!catchUp.isStalled && (view.unserved || quietMs >= STALLED_MS))
    view.catchUp = { ...catchUp, isStalled: true };
}

/**
 * An overloaded node falls behind without a sign in its rounds, because it reads all messages in their order. To start the
 * state, a message must have waited much longer than to prolong it, so that a busy page does not flicker.
 */
const isLate = ({ table, catchUp }: View, { at, recvAt }: EventOf<"message">): boolean =>
  at - (recvAt ?? at) > (catchUp === undefined ? Math.max(2 * QUIET_MS, table?.params.roundMs ?? 0) : QUIET_MS / 2);

/** Transactions have a lower priority, and wait under load although the node keeps up with the rounds. */
const isAboutRounds = ({ direction, kind }: EventOf<"message">): boolean =>
  direction === "in" && (kind === "vote" || kind === "status" || kind === "proposal");

function noteLateness(view: DraftView, event: EventOf<"message">): void {
  if (!isAboutRounds(event)) return;
  const late = isLate(view, event);
  const hasChanged = (it: PeerView) => it.peer === event.peer && (it.isLate ?? false) !== late;
  if (view.peers.some(hasChanged)) view.peers = view.peers.map((it) => (hasChanged(it) ? { ...it, isLate: late } : it));
}

function noteNews(view: DraftView, event: EventOf<"message">): void {
  const { catchUp, peers } = view;
  if (catchUp === undefined || !isAboutRounds(event) || event.verified === false) return;
  const latest = { peer: event.peer, height: event.height ?? 0, arrivedAt: event.recvAt ?? event.at };
  const higher = catchUp.news.find((it) => it.peer === latest.peer && it.height > latest.height);
  const others = catchUp.news.filter((it) => it.peer !== latest.peer && peers.some(({ peer }) => peer === it.peer));
  view.catchUp = { ...catchUp, news: [...others, higher ?? latest] };
}

/**
 * Whether most peers that have named a height claim several blocks more than `tip`. Until a witness has named one, every claim
 * counts: the validators of a later set look like observers, and a new link is silent at first.
 */
function areMostAhead(view: View, tip: View["tip"]): boolean {
  const asked = witnessesOf(view).map(({ peer }) => peer);
  const all = view.catchUp?.news ?? [];
  const witnessed = all.filter(({ peer }) => asked.includes(peer));
  const news = witnessed.length > 0 ? witnessed : all;
  return 2 * news.filter(({ height }) => height - 1 - tip.height >= BEHIND_MIN).length > news.length;
}

/** Whether peers have spoken since the last sign of a lag, and most of them are not ahead. */
const isLevelByNews = (view: View, catchUp: CatchUpView): boolean =>
  hasFreshNews(catchUp) && !areMostAhead(view, view.tip);

/** Whether a peer has spoken since the last sign of a lag. After a freeze, old messages also seem to have just arrived. */
const hasFreshNews = ({ news, activeAt, resumedAt }: CatchUpView): boolean =>
  resumedAt === undefined && news.some(({ arrivedAt }) => arrivedAt >= activeAt);

/** One peer's messages also wait if that peer floods this node. */
function areMostLate(view: View): boolean {
  const asked = witnessesOf(view);
  return 2 * asked.filter((it) => it.isLate).length > asked.length;
}

/** An observer needs no seat, so the page counts observers only if no validator is linked. */
function witnessesOf({ peers }: View): readonly PeerView[] {
  const seated = peers.filter(({ seat }) => seat !== null);
  return seated.length > 0 ? seated : peers;
}
