/**
 * P42: on a table with readers, turns strangers away before they cost a connection, and ends the links of peers that may no
 * longer read. The state machine decides what a linked peer is sent. This file only keeps the places free for the readers.
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import { dropOldest } from "@/lib/base/recent";
import type { Readers } from "@/lib/network/meshPort";
import { ROOM_SESSIONS_MAX } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { quorum } from "@/lib/protocol/chain/quorum";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { drop } from "./connections";
import { postpone } from "./dials";
import { chance, connectionsTo, isSeat, isStranger, keyOf, liveConnections, type PeerSet, seatCount } from "./peerSet";
import { NO_CONNECTION, type SignalPath } from "./ports";
import { current, type Member } from "./roster";
import { LINKS_WANTED } from "./topology";

/** A notice is an `answer` that names no connection. A node ignores a notice that it does not know. */
const NOT_READER = "not-reader";
const KEY_NOTICE = /^key ([0-9a-f]{64}) ([0-9a-f]{128})$/;

/** The proof of a key may arrive after the dial that it was sent before. */
const PENDING_DIAL_MS = 400;
/** Refusals in one pulse. Strangers must not use up the 10 messages a second that the server carries for a session. */
const REFUSALS_AT_ONCE = 2;
/** A vouch ends when its newcomer gets the seat, and this node may learn of the seat a little later. */
export const GRACE_MS = 5_000;
/** A peer that was turned away dials the same node again after half to all of this time. */
export const TURNED_AWAY_MS = 20_000;

/** Sends the proof of this observer's key ahead of each dial and answer. A node that is behind cannot know that it is needed. */
export function withProof(path: SignalPath, proof: SubmitterProof | undefined): SignalPath {
  if (proof === undefined) return path;
  return {
    send(to, kind, connectionId, body) {
      const isDial = kind === "poke" ? connectionId === NO_CONNECTION : connectionId !== NO_CONNECTION;
      if (isDial && kind !== "candidate")
        path.send(to, "answer", NO_CONNECTION, `key ${proof.key} ${toHex(proof.signature)}`);
      path.send(to, kind, connectionId, body);
    },
  };
}

export function onNotice(set: PeerSet, member: Member, body: string): void {
  if (body === NOT_READER) return onTurnedAway(set, member);
  const [, key, signature] = KEY_NOTICE.exec(body) ?? [];
  if (key === undefined || signature === undefined || member.provenKey !== null) return;
  const signed = submitterBytes(member.session as string as PublicKey);
  void set.deps.keys.verify(fromHex(signature), signed, fromHex(key)).then((isValid) => {
    if (!isValid || set.isClosed) return;
    member.provenKey ??= key as PublicKey;
    admitPendingDials(set);
  });
}

/** Keeps a stranger's newest dial until it is refused. @param retry handles the dial again */
export function holdDial({ pendingDials, deps }: PeerSet, member: Member, retry: () => void): void {
  pendingDials.set(member, { sinceMs: pendingDials.get(member)?.sinceMs ?? deps.world.nowMs(), retry });
  dropOldest(pendingDials, ROOM_SESSIONS_MAX);
}

/** The members that this node may dial. */
export function dialable(set: PeerSet): Member[] {
  const members = current(set.roster);
  return set.readers === null || mayBeBehind(set) ? members : members.filter((member) => !isStranger(set, member));
}

export function restrict(set: PeerSet, readers: Readers | null): void {
  if (set.readers === null) for (const each of set.connections.values()) each.neededAtMs = set.deps.world.nowMs();
  set.readers = readers;
}

/** Call on every pulse. */
export function turnStrangersAway(set: PeerSet): void {
  if (set.readers === null && set.pendingDials.size === 0) return;
  const { deps, pendingDials } = set;
  const nowMs = deps.world.nowMs();
  admitPendingDials(set);
  const due = [...pendingDials].filter(([, { sinceMs }]) => nowMs - sinceMs >= PENDING_DIAL_MS);
  for (const [member] of due.slice(0, REFUSALS_AT_ONCE)) {
    pendingDials.delete(member);
    deps.path.send(member.session, "answer", NO_CONNECTION, NOT_READER);
  }
  const isSure = !mayBeBehind(set);
  for (const connection of [...set.connections.values()]) {
    const isNeeded = !isStranger(set, connection.member) || (!isSure && connection.purpose === "wanted");
    if (isNeeded) connection.neededAtMs = nowMs;
    else if (nowMs - connection.neededAtMs >= GRACE_MS)
      drop(set, connection, { code: "shutdown", detail: "the peer is not among the table's readers" });
  }
}

function admitPendingDials(set: PeerSet): void {
  for (const [member, { retry }] of [...set.pendingDials]) {
    if (isStranger(set, member)) continue;
    set.pendingDials.delete(member);
    if (set.roster.members.get(member.session) === member) retry();
  }
}

/** A node with few links to its validators may know only former ones, so any stranger may be a present validator. */
function mayBeBehind(set: PeerSet): boolean {
  const linked = new Set(liveConnections(set).map(({ member }) => member.seatKey));
  linked.delete(null);
  const n = seatCount(set);
  return isSeat(set) ? linked.size + 1 < quorum(n) : linked.size < Math.min(n, LINKS_WANTED);
}

function onTurnedAway(set: PeerSet, member: Member): void {
  const { deps, dials, asked } = set;
  const attempts = connectionsTo(set, member.session).filter(({ peerLink }) => !peerLink.isLive);
  // A validator that many strangers dial may refuse a dial after it has timed out.
  if (!asked.delete(member.session) && attempts.length === 0 && member.seatKey === null) return;
  for (const attempt of attempts)
    drop(set, attempt, { code: "shutdown", detail: "the peer has turned this node away" });
  postpone(dials, keyOf(member), deps.world.nowMs() + (TURNED_AWAY_MS * (1 + chance(deps.world))) / 2);
  // A peer that is behind may turn a reader away, which then has links to other validators.
  if (member.claimedKey !== null && liveConnections(set).every((each) => each.member.seatKey === null))
    deps.emit({ type: "turnedAway", key: member.claimedKey });
}
