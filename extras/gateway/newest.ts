/**
 * The height of a table's newest final block, as far as the gateway can know it. An observer that has just started reports
 * that it is not behind, so its view counts only once it has reached the heights that the validators first reported.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { View } from "@/lib/trace/view";
import type { Observer } from "./observer";

export interface NewestDeps {
  readonly observer: Observer;
  /** Whether a validator is present; null if the gateway cannot tell. */
  hasSeat(): boolean | null;
  /** Whether other gateways write into the same archive. */
  readonly isShared: boolean;
}

export interface Newest {
  /** Whether the observer's present session has caught up with validators. */
  hasCaughtUp(): boolean;
  /** Null while a validator may have blocks that the gateway has yet to hear of. */
  height(): Height | null;
  /** When the observer last saw a new block, by `performance.now()`, and how many validators were connected then. */
  lastBlock(): { readonly atMs: number; readonly connected: number } | null;
}

/** A gateway that reaches neither the web server nor a validator answers from its archive after this time. */
const ALONE_MS = 10_000;
/** The time for further validators to report, if f or fewer have. Those could all be behind themselves. */
const REPORTS_MS = 1_000;

export function trackNewest({ observer, hasSeat, isShared }: NewestDeps): Newest {
  const startMs = performance.now();
  /** The final height in each peer's first Status. It may be unverified, if a later validator set has signed it (P33). */
  const reports = new Map<string, { readonly height: Height; readonly atMs: number }>();
  /** The observer's height when it had caught up; infinite before that. */
  let levelHeight = Number.POSITIVE_INFINITY;
  let stopListening = (): void => {};
  let lastBlock: ReturnType<Newest["lastBlock"]> = null;

  function hasCaughtUp(): boolean {
    if (!observer.isRunning()) return false;
    if (Number.isFinite(levelHeight)) return true;
    const { peers, table, tip } = observer.view();
    const heard = peers.flatMap(({ peer, seat }) => (seat === null ? [] : (reports.get(peer) ?? [])));
    const reached = heard.filter(({ height }) => height <= tip.height);
    const isUncontested =
      reached.length === heard.length && heard.some(({ atMs }) => performance.now() - atMs >= REPORTS_MS);
    if (table === null || (reached.length <= table.f && !isUncontested)) return false;
    levelHeight = tip.height;
    // The observer records every message while it has a listener, which costs CPU time.
    stopListening();
    return true;
  }

  observer.onGenesis(() => {
    stopListening();
    reports.clear();
    levelHeight = Number.POSITIVE_INFINITY;
    stopListening = observer.on("message", ({ kind, direction, peer, height }) => {
      if (hasCaughtUp() || kind !== "status" || direction !== "in" || height === null || reports.has(peer)) return;
      if (observer.view().peers.length < reports.size) forgetGone();
      reports.set(peer, { height: height - 1, atMs: performance.now() });
    });
  });

  observer.on("final", ({ block }) => {
    // The blocks with which the observer catches up may be old.
    if (hasCaughtUp() && block.height > levelHeight)
      lastBlock = { atMs: performance.now(), connected: connectedIn(observer.view()) };
  });

  function forgetGone(): void {
    const linked = new Set(observer.view().peers.map(({ peer }) => peer));
    for (const peer of reports.keys()) if (!linked.has(peer)) reports.delete(peer);
  }

  function isAwaitingValidators(): boolean {
    if (isShared && (!observer.isInRoom() || observer.error() !== null)) return false;
    return hasSeat() ?? performance.now() - startMs < ALONE_MS;
  }

  return {
    hasCaughtUp,
    lastBlock: () => lastBlock,
    height() {
      if (!hasCaughtUp() && isAwaitingValidators()) return null;
      const { tip, behindBy } = observer.view();
      return tip.height + behindBy;
    },
  };
}

export const connectedIn = ({ peers }: View): number =>
  new Set(peers.flatMap(({ seat, state }) => (seat !== null && state === "connected" ? [seat] : []))).size;
