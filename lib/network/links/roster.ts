/**
 * The known sessions, from verified presences. A seat is identified by its key and represented by its newest session.
 * When the server reports that a session left, this tab stops dialling it but closes no link and still accepts its
 * dial messages: the server is not trusted.
 */
import { ROOM_SESSIONS_MAX, type SessionId } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { MeshPresence } from "./ports";
import { createReplayWindow, type ReplayWindow } from "./replay";

/** Twice the sessions of a full room, because a tab that reloads gets a new session. */
const MEMBERS_MAX = 2 * ROOM_SESSIONS_MAX;

export interface Member {
  readonly session: SessionId;
  /** The key by which it has a seat at present, or asks for one in the lobby; null for everybody else. */
  seatKey: PublicKey | null;
  /** The key that its presence claims, which may get a seat (P31). */
  readonly claimedKey: PublicKey | null;
  /** The key that an observer has proved in a notice (readers.ts). */
  provenKey: PublicKey | null;
  /** Time of the session's first presence; later presences do not change it. */
  readonly sinceMs: number;
  readonly dialMessages: ReplayWindow;
  isPresent: boolean;
}

export interface Roster {
  /** Least recently announced first. */
  readonly members: Map<SessionId, Member>;
}

export const createRoster = (): Roster => ({ members: new Map() });

/**
 * Adds or renews a member.
 * @param isInUse whether a session has a connection and must not be evicted
 * @param seatKey the claimed key if it has a seat, else null
 */
export function admit(
  roster: Roster,
  presence: MeshPresence,
  isInUse: (session: SessionId) => boolean,
  seatKey = presence.seatKey,
): void {
  const { session, seatKey: claimedKey, issuedAtMs } = presence;
  const known = roster.members.get(session);
  const isSame = known !== undefined && known.claimedKey === claimedKey;
  const dialMessages = known?.dialMessages ?? createReplayWindow();
  const member: Member = isSame
    ? known
    : {
        session,
        seatKey,
        claimedKey,
        provenKey: null,
        sinceMs: issuedAtMs,
        dialMessages,
        isPresent: true,
      };
  member.seatKey = seatKey;
  member.isPresent = true;
  roster.members.delete(session);
  roster.members.set(session, member);
  if (roster.members.size <= MEMBERS_MAX) return;
  // Anyone can make up sessions, so they must not displace the session of a seat that has no link yet.
  const unused = [...roster.members.values()].filter((each) => each.session !== session && !isInUse(each.session));
  const seats = unused.filter((each) => each.seatKey !== null);
  const isSpare = (each: Member): boolean => each.seatKey === null || seats.some((other) => supersedes(other, each));
  const oldest = unused.find(isSpare) ?? unused[0];
  if (oldest !== undefined) roster.members.delete(oldest.session);
}

export function dismiss(roster: Roster, session: SessionId): void {
  const member = roster.members.get(session);
  if (member !== undefined) member.isPresent = false;
}

/** The members present: every observer, and for each seat its newest session. */
export function current(roster: Roster): Member[] {
  const present = [...roster.members.values()].filter(({ isPresent }) => isPresent);
  return present.filter((member) => !present.some((other) => supersedes(other, member)));
}

/** Whether `other` is a newer session of the same seat. Ties are broken by session key, so all tabs agree. */
export function supersedes(other: Member, member: Member): boolean {
  if (other.seatKey === null || other.seatKey !== member.seatKey || other.session === member.session) return false;
  return other.sinceMs === member.sinceMs ? other.session > member.session : other.sinceMs > member.sinceMs;
}
