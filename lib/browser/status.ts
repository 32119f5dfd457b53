/** An app's view of a session's state. */

import type { RoundtableError } from "@/lib/client/error";
import { identityText } from "@/lib/protocol/chain/checkpoint";
import { BEHIND_MIN } from "@/lib/trace/phase";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import { isSilent } from "@/lib/trace/selectors/seatSummary";
import { isPassing } from "@/lib/trace/texts/userError";
import type { TabState } from "@/lib/validator/session/state";
import type { TableStatus } from "./api";
import { errorWith } from "./errors";

/**
 * @param server the origin of the table's link
 * @param linked the sessions that count as online only while their link is up. This function keeps the set.
 */
export function statusOf(state: TabState, server: string, linked: Set<string>): TableStatus {
  const { view, room, self, roomCode, networkId } = state;
  const { table, peers } = view;
  // The room still lists a player who has gone without a word. Only a spectator gives up a good link.
  for (const { seat, session, state: link } of peers)
    if (seat !== null && (view.seat !== null || link !== "connected")) linked.add(session);
  const seats = table === null ? lobbySeatsOf(state) : seatsOf(state, linked);
  const isInTouch = seats.some(({ seat, isOnline }) => isOnline && (seat !== view.seat || table?.n === 1));
  const isCurrent = view.catchUp === undefined && view.behindBy < BEHIND_MIN && view.missing === 0;
  const identity = networkId && identityText({ networkId, checkpoint: view.checkpoint ?? state.checkpoint });
  return {
    stage: view.mode.type === "halted" ? "halted" : table === null && networkId === null ? "lobby" : "running",
    seat: table === null ? (seats.find(({ key }) => key === self?.signingKey)?.seat ?? null) : view.seat,
    isSecondTab: self?.why === "seat-in-use",
    seats,
    freeSeats: networkId === null && room?.phase === "open" ? room.seatsMax - seats.length : 0,
    hasQuorum: table !== null && seats.filter(({ isOnline }) => isOnline).length >= table.q,
    isCaughtUp: table !== null && isInTouch && isCurrent,
    link: `${server}/r/${roomCode}${identity === null ? "" : `#${identity}`}`,
    error: errorIn(state, table !== null && view.seat === null && peers.length === 0 && !hasPlayer(state)),
  };
}

const lobbySeatsOf = ({ lobbySeats, members }: TabState): TableStatus["seats"] =>
  lobbySeats.map((key, seat) => {
    const member = members.find(({ seatKey }) => seatKey === key);
    return { seat, key, name: member?.name ?? "", isOnline: member !== undefined };
  });

/** Without a link of its own to a player, a tab hears the player through its peers, if the room lists the player. */
function seatsOf({ view, members, online }: TabState, linked: ReadonlySet<string>): TableStatus["seats"] {
  const isLinked = view.peers.some(({ seat, state }) => seat !== null && state === "connected");
  return (view.table?.validators ?? []).map(({ name, signingKey: key }, seat) => {
    const peer = view.peers.find((each) => each.seat === seat);
    const isListed = online === true && members.some(({ seatKey, session }) => seatKey === key && !linked.has(session));
    // A page answers the link's heartbeat also while its validator is paused or dead.
    const isHeard = peer ? peer.state === "connected" && !isSilent(view, seat) : isLinked && isListed;
    const isOnline = seat === view.seat ? view.mode.type !== "stopped" : isHeard;
    return { seat, key, name, isOnline };
  });
}

const hasPlayer = ({ view, members }: TabState): boolean =>
  view.table?.validators.some(({ signingKey }) => members.some(({ seatKey }) => seatKey === signingKey)) === true;

function errorIn({ view, trouble, room, online }: TabState, isAlone: boolean): RoundtableError | null {
  if (view.halt !== null && isOnLostBranch(view.halt))
    return errorWith("lost-branch", lostBranchText(view.halt.height));
  if (view.halt !== null) return errorWith("halted", `the table has two final blocks at height ${view.halt.height}`);
  if (trouble !== null && !isPassing({ trouble, room, view })) return errorWith(trouble.code, trouble.detail);
  if (view.storageFull) return errorWith("storage-full", "this tab takes no moves");
  // Blocks are also unserved when the peers that have them have left.
  if (view.unserved && view.peers.some(({ seat }) => seat !== null))
    return errorWith("pruned", `no peer sends block ${view.tip.height + 1}`);
  if (online === false) return errorWith("unreachable", "the server's event stream has broken off");
  return isAlone ? errorWith("no-peer", "no player is online, so this tab may lack the newest moves") : null;
}
