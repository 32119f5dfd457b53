/**
 * P22: a validator that is far behind requests the newest blocks first, so that its UI can show them. These blocks are
 * not stored. Sync downloads them again when it reaches their heights.
 */
import { doubled } from "@/lib/base/doubled";
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Range } from "@/lib/protocol/wire/message";
import { FAR_BEHIND } from "./gaps";
import { ask, type Due, freePeers, type Sync } from "./sync";

/** The number of newest blocks to request, which is as many as the UI shows in a wide browser window. */
const NEWEST_MAX = 24;
/**
 * The minimum time between two requests for the newest blocks. The time doubles with each request, until a response has
 * been verified.
 */
const NEWEST_PAUSE_MS = 2_000;

/**
 * Returns the request for the newest blocks, if one is due. Call this before `requestsDue`, which may leave no idle
 * peer to ask.
 *
 * The request goes to one peer, and ends at the height that this peer claims to have. A peer that lies about its height
 * therefore cannot spoil a request to another peer.
 */
export function newestDue(sync: Sync, tipHeight: Height, nowMs: number): readonly Due[] {
  if (sync.heads.size === 0) return []; // Fast path for the usual case.
  if (Math.max(...sync.heads.values()) <= tipHeight + FAR_BEHIND) {
    sync.newest = null;
    return [];
  }
  const { askedAtMs = Number.NEGATIVE_INFINITY, pauseMs = NEWEST_PAUSE_MS / 2, shown = 0 } = sync.newest ?? {};
  const isOpen = [...sync.requests.values()].some(({ from }) => from === sync.newest?.from);
  if (isOpen || nowMs - askedAtMs < pauseMs) return [];
  const [peer] = freePeers(sync, tipHeight + FAR_BEHIND + 1);
  const head = peer === undefined ? 0 : (sync.heads.get(peer) as Height);
  const from = Math.max(head - NEWEST_MAX, shown) + 1;
  const due = head < from ? null : ask(sync, { from, count: head - from + 1 }, nowMs);
  if (due === null) return [];
  sync.newest = { from, askedAtMs: nowMs, pauseMs: doubled(pauseMs, Number.POSITIVE_INFINITY), shown };
  return [due];
}

/** Removes and returns the newest blocks, if they were requested and have arrived. */
export function takeNewest({ newest, ranges }: Sync): { readonly peer: PeerId; readonly range: Range } | null {
  const { peer, range } = (newest && ranges.get(newest.from)) ?? {};
  if (!newest || peer === undefined || range?.type !== "range") return null;
  ranges.delete(newest.from);
  return { peer, range };
}

/** Records that the newest blocks have been verified up to this height. */
export function noteNewest(sync: Sync, shown: Height): void {
  if (sync.newest !== null) sync.newest = { ...sync.newest, pauseMs: NEWEST_PAUSE_MS, shown };
}
