/**
 * Which peers a tab dials and which it serves. Whoever has a seat or would take one dials every seat: a full mesh. It may
 * know only validators who have all left (P28), so with few of them it dials others too. An observer keeps up to LINKS_WANTED
 * links, to seats as long as they have room, else to other observers. Candidates are ranked by failures, then by a hash of
 * both session keys, which spreads observers evenly without coordination.
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import type { Member } from "./roster";

/** Every node tries to have this many links. An observer dials no more, unless it links with all seats. */
export const LINKS_WANTED = 3;
/** Peers of each {@link PeerClass} without a seat that one tab accepts links from. */
export const SERVED_MAX = 8;

/**
 * What a peer is to this tab. A newcomer claims a key that has no seat, as far as this tab knows. It needs links with a
 * quorum to get a seat (P31), so observers do not share its places or its dials. Anyone can claim a key, so newcomers that
 * a validator has vouched for do not share them either.
 */
export type PeerClass = "seat" | "vouched" | "newcomer" | "observer";

export interface Self {
  readonly session: SessionId;
  /** The key by which it has a seat or would take one; null for an observer. */
  readonly seatKey: PublicKey | null;
  /**
   * For an observer: also link with every seat. A proposer sends its proposal and its certificates only over its own links
   * (P35), so without a link an observer has to fetch that proposer's blocks afterwards. An observer with a key always
   * does, because strangers that have nothing to forward could otherwise take its few links (P42).
   */
  readonly linksWithAll?: boolean;
}

/** What is known of the other members' links. */
interface Known {
  /** Whether there is a link or a dial that this tab started. */
  readonly isLinked: (session: SessionId) => boolean;
  /** Whether there is a working link. */
  readonly isUp: (session: SessionId) => boolean;
  /** Whether the peer is not in backoff. */
  readonly mayTry: (member: Member) => boolean;
  /** Dials that failed since the last stable link. */
  readonly failures: (member: Member) => number;
}

/**
 * The peers that this tab should have links with.
 * @param members the members present, see `current`
 */
export function wanted(self: Self, members: readonly Member[], known: Known): Member[] {
  const others = members.filter(({ session, seatKey }) => session !== self.session && !isOwnSeat(self, seatKey));
  return self.seatKey === null ? wantedByObserver(self, others, known) : wantedBySeat(self, others, known);
}

function wantedBySeat(self: Self, others: readonly Member[], known: Known): Member[] {
  const seats = others.filter(({ seatKey }) => seatKey !== null);
  const reached = seats.filter((member) => known.isLinked(member.session) || known.failures(member) === 0);
  // Whoever claims a key may have got a seat in a change that has not been heard of here.
  const strangers = others.filter(
    ({ seatKey, claimedKey }) => seatKey === null && claimedKey !== null && claimedKey !== self.seatKey,
  );
  const kept = strangers.filter(({ session }) => known.isLinked(session));
  const room = LINKS_WANTED - reached.length - kept.length;
  return [...seats, ...kept, ...(room > 0 ? candidatesOf(self, strangers, known).slice(0, room) : [])];
}

function wantedByObserver(self: Self, others: readonly Member[], known: Known): Member[] {
  const kept = others.filter(({ session }) => known.isLinked(session));
  const ranked = candidatesOf(self, others, known);
  const seats = ranked.filter(({ seatKey }) => seatKey !== null);
  const watchers = ranked.filter(({ seatKey }) => seatKey === null);
  // A full seat does not answer. Once a dial to a seat has failed, try one seat at a time and observers besides: in a
  // crowded room all seats are full, but after an outage only seats may be reachable.
  const isCrowded = others.some((member) => member.seatKey !== null && known.failures(member) > 0);
  const first = kept.some(({ seatKey, session }) => seatKey !== null && !known.isUp(session)) ? 0 : 1;
  const inTurn = isCrowded ? [...seats.slice(0, first), ...watchers, ...seats.slice(first)] : [...seats, ...watchers];
  const added = inTurn.slice(0, Math.max(0, LINKS_WANTED - kept.length));
  // The first link comes first: unanswered dials to many full seats would leave no room for a dial to an observer.
  const wantsAll = self.linksWithAll && kept.some(({ session }) => known.isUp(session));
  return [...kept, ...new Set(wantsAll ? [...added, ...seats] : added)];
}

/** Those who lack a link and may be tried, in the order in which to try them. */
const candidatesOf = (self: Self, others: readonly Member[], { isLinked, mayTry, failures }: Known): Member[] =>
  others
    .filter((member) => !isLinked(member.session) && mayTry(member))
    .map((member) => ({ member, failed: failures(member), rank: rankOf(self.session, member.session) }))
    .sort((a, b) => a.failed - b.failed || (a.rank < b.rank ? -1 : 1))
    .map(({ member }) => member);

/**
 * Whether to accept a link that only the other side wants. Only peers without a seat are served: links between seats are
 * wanted by both.
 * @param served peers of the same standing that are served already
 * @param reachesSeat whether this tab is a seat or has a link to one; otherwise it has nothing to forward
 */
export const serves = (self: Self, other: Member, served: number, reachesSeat: boolean): boolean =>
  other.session !== self.session && other.seatKey === null && served < SERVED_MAX && reachesSeat;

/** The tab with the smaller session key makes the offer, so that never both do. */
export const offers = (self: SessionId, other: SessionId): boolean => self < other;

/** Whether `seatKey` is this tab's own: two tabs of one seat have no link. */
export const isOwnSeat = (self: Self, seatKey: PublicKey | null): boolean =>
  seatKey !== null && seatKey === self.seatKey;

const rankOf = (self: SessionId, other: SessionId): string =>
  toHex(taggedHash("rt/observer-rank/v1", fromHex(self), fromHex(other)));
