/**
 * Decides when a node is catching up. After a start or a pause it reads old messages, and each of them looks like the table's
 * present. The node has caught up once it has fresh news from enough peers, and has reached their height.
 */
import { BEHIND_MIN, isStandingStill } from "./phase";
import type { EventOf, TraceEvent } from "./trace";
import type { CatchUpView, DraftView, PeerView, View } from "./view";

/** A message that arrived at most this long ago tells where its sender is now. */
const FRESH_MS = 500;
/** If no old message was read for this long, none is left. A table without a quorum, or in idle mode, sends no fresh ones. */
const QUIET_MS = 2_000;
/** The first links of a tab mostly stand after a second, on a busy machine after three. */
export const LINKING_MS = 5_000;
/** A node that gets no link, or no missing block, for this long is not catching up. It spans two timeouts of sync (P22). */
const STALLED_MS = 15_000;

/** @param view the view with the event already applied to all other fields */
export function followCatchUp(view: DraftView, event: TraceEvent, before: Pick<View, "mode" | "tip">): void {
  if (event.type === "message") noteLateness(view, event);
  if (view.catchUp === undefined && !isReturn(view, event, before)) return;
  const known = view.catchUp ?? {
    from: view.tip.height + 1,
    hasMissed: false,
    activeAt: event.at,
    isStalled: false,
    news: [],
  };
  if (view.caughtUp !== undefined) view.caughtUp = undefined;
  view.catchUp = advanced(known, view, event, before);
  settle(view);
}

/** The view at a later time, for a page that gets no events meanwhile. */
export function passTime(before: View, at: number): View {
  const view = { ...before, at: Math.max(before.at, at) };
  settle(view);
  return view;
}

function isReturn(view: View, event: TraceEvent, before: Pick<View, "mode">): boolean {
  switch (event.type) {
    case "began":
      // The founders of a table start together.
      return event.seat === null || event.tip.height > 0 || event.at - event.table.genesisTimeMs > LINKING_MS;
    case "entered":
      // A founder that has restarted at once. A revival has the same cause, but interrupts no node.
      return event.cause === "restart" && view.tip.height === 0;
    case "mode":
      return before.mode.type === "paused";
    case "behind":
    case "unserved":
    case "pruned":
      return event.by >= BEHIND_MIN;
    case "message":
      return isLate(view, event) && areEnough(view, (peer) => peer.isLate === true);
    default:
      return false;
  }
}

/** An overloaded node falls behind without a sign in its rounds, because it reads all messages in their order. */
const isLate = ({ table }: View, event: EventOf<"message">): boolean =>
  waitedMs(event) > Math.max(QUIET_MS, table?.params.roundMs ?? 0);

const waitedMs = ({ at, recvAt }: EventOf<"message">): number => at - (recvAt ?? at);

function noteLateness(view: DraftView, event: EventOf<"message">): void {
  if (!tellsHeight(event)) return;
  const late = isLate(view, event);
  const isNews = (it: PeerView) => it.peer === event.peer && (it.isLate ?? false) !== late;
  if (view.peers.some(isNews)) view.peers = view.peers.map((it) => (isNews(it) ? { ...it, isLate: late } : it));
}

/** A commitment is sent ahead of its height (P5). A certificate may be the response to an old Status (P13). */
const tellsHeight = ({ direction, kind, verified }: EventOf<"message">): boolean =>
  direction === "in" && verified !== false && (kind === "vote" || kind === "status" || kind === "proposal");

function advanced(known: CatchUpView, view: View, event: TraceEvent, before: Pick<View, "mode" | "tip">): CatchUpView {
  const active = { ...known, activeAt: event.at };
  switch (event.type) {
    case "mode":
      return before.mode.type === "paused" ? { ...active, resumedAt: event.at } : known;
    case "peerUp":
      return view.peers.length === 1 ? active : known;
    case "message": {
      if (!tellsHeight(event)) return known;
      const { peer, at, recvAt } = event;
      const latest = { peer, height: event.height ?? 0, arrivedAt: recvAt ?? at };
      // A vote that is sent again for a lower height does not tell where its sender is now.
      const higher = known.news.find((it) => it.peer === peer && it.height > latest.height);
      const others = known.news.filter((it) => it.peer !== peer && view.peers.some((link) => link.peer === it.peer));
      const news = [...others, higher ?? latest];
      return { ...(waitedMs(event) > FRESH_MS ? active : known), news };
    }
    case "final": {
      const isMissed = event.synced || known.news.some(({ arrivedAt }) => event.at - arrivedAt > FRESH_MS);
      // P22: a node that is far behind skips the oldest blocks.
      const from = event.block.height > before.tip.height + 1 ? event.block.height : known.from;
      return isMissed || known.isStalled ? { ...active, from, hasMissed: true } : known;
    }
    default:
      return known;
  }
}

/** Ends the state if the node is level with its peers, or if no peer says otherwise. */
function settle(view: DraftView): void {
  const { catchUp, at, tip, peers } = view;
  if (catchUp === undefined || isStandingStill(view)) return;
  const haveTold = (holds: (news: CatchUpView["news"][number]) => boolean) =>
    areEnough(view, ({ peer }) => catchUp.news.some((it) => it.peer === peer && holds(it)));
  const isLone = view.seat !== null && view.table?.n === 1;
  const lacksBlocks = view.behindBy > 0 || view.height <= tip.height || haveTold(({ height }) => height > view.height);
  const isLinking = Math.abs(at - (view.beganAt ?? 0)) < LINKING_MS;
  // The first peer of an observer may be behind too, unless every block needs that peer's vote.
  const hasSurePeer = view.table?.f === 0 && peers.some(({ seat }) => seat !== null);
  const awaitsPeers = isLinking && peers.length < 2 && !hasSurePeer;
  const isLevel =
    isLone || (!awaitsPeers && haveTold((it) => it.height <= view.height && isFresh(it.arrivedAt, at, catchUp)));
  // The wall clock may have been set back.
  const idleMs = Math.abs(at - catchUp.activeAt);
  const isQuiet = idleMs >= QUIET_MS && !isLinking;
  if (!lacksBlocks && (isLevel || (isQuiet && peers.length > 0))) {
    if (catchUp.hasMissed) view.caughtUp = { from: catchUp.from, to: tip.height, at };
    view.catchUp = undefined;
    return;
  }
  const isStalled = view.unserved || idleMs >= STALLED_MS || (catchUp.isStalled && peers.length === 0);
  if (isStalled !== catchUp.isStalled) view.catchUp = { ...catchUp, isStalled };
}

/** A message from the last moments of a pause is recent, but more of them may be waiting behind it. */
function isFresh(arrivedAt: number, at: number, { resumedAt = 0 }: CatchUpView): boolean {
  const wasHeld = arrivedAt < resumedAt && resumedAt <= at;
  return !wasHeld && at - arrivedAt <= FRESH_MS;
}

/** Whether it holds for f + 1 validators, of which one is honest. An observer goes by the few links that it has. */
function areEnough({ table, seat, peers }: View, holds: (peer: PeerView) => boolean): boolean {
  const seated = peers.filter((it) => it.seat !== null);
  const asksObservers = seated.length === 0 && seat === null;
  const witnesses = asksObservers ? peers : seated;
  // An observer may be behind even where no validator can be.
  const wanted = Math.max((table?.f ?? 0) + 1, asksObservers ? 2 : 1);
  const needed = Math.min(wanted, seat === null ? witnesses.length : Number.POSITIVE_INFINITY);
  return new Set(witnesses.filter(holds).map((it) => it.seat ?? it.peer)).size >= Math.max(1, needed);
}
