/** `roundtable.status()`: a summary of a tab's state. `npm run docs` copies the docstrings into docs/reference/window-roundtable.md. */
import type { BlockId, Height, NetworkId, Seat } from "@/lib/protocol/chain/ids";
import { currentRound, type Phase, phaseOf } from "@/lib/trace/phase";
import type { UserError } from "@/lib/trace/texts/userError";
import { isPassing } from "@/lib/trace/texts/userError";
import type { Mode, ObserverReason } from "@/lib/trace/trace";
import type { TabState } from "./state";

/** The result of `status()`. */
export interface Status {
  /** The table's network ID. Null in the lobby, unless the link included the ID. */
  readonly networkId: NetworkId | null;
  /** The table's 8-character code. */
  readonly room: string;
  /** This tab's seat, or null for an observer. */
  readonly seat: Seat | null;
  /** What this tab is doing, such as `validating` or `observing`. */
  readonly role: Mode["type"] | "joining" | "left";
  /** The reason why this tab is an observer, or null if `role` is not `observing`. */
  readonly why: ObserverReason | null;
  /** The height that the validators are currently deciding. */
  readonly height: Height;
  /** The current round at that height. */
  readonly round: number;
  /** The step that the current round has reached. */
  readonly phase: Phase;
  /** The newest final block. */
  readonly tip: { readonly height: Height; readonly id: BlockId };
  /** The number of older blocks that this tab still has to backfill. Voting does not wait for them. */
  readonly missing: number;
  /** The number of final transactions in the log. */
  readonly final: number;
  /** The number of transactions in this tab's mempool. */
  readonly pool: number;
  /** The connections to other validators and observers. `rttMs` is the round-trip time in milliseconds. */
  readonly peers: readonly {
    readonly seat: Seat | null;
    readonly name: string;
    readonly state: string;
    readonly rttMs: number | null;
    /** True if there is no direct path, and the server relays the link's encrypted packets. */
    readonly isThroughServer: boolean;
  }[];
  /** True if the signaling server is reachable. */
  readonly online: boolean;
  /** The most recent error as `{ code, detail, title, text, action }`, or null if there is none. */
  readonly trouble: UserError | null;
}

export function statusOf(state: TabState): Status {
  const { roomCode, view, online, left, networkId, members, trouble } = state;
  const nameOf = (seat: Seat | null, session: string) =>
    (seat === null ? members.find((member) => member.session === session)?.name : view.table?.validators[seat]?.name) ??
    "";
  return {
    networkId,
    room: roomCode,
    seat: view.seat,
    role: left ? "left" : isJoining(state) ? "joining" : view.mode.type,
    why: view.mode.type === "observing" ? view.mode.why : null,
    height: view.height,
    round: currentRound(view)?.round ?? 0,
    phase: phaseOf(view, Date.now()),
    tip: view.tip,
    missing: view.missing,
    final: view.final,
    pool: view.pool.waiting,
    peers: view.peers.map(({ seat, session, state: link, rttMs }) => ({
      seat,
      name: nameOf(seat, session),
      state: link,
      rttMs,
      isThroughServer: state.relayUse.sessions.some((each) => each === session),
    })),
    online: online === true,
    trouble,
  };
}

/** An observer counts as joining until it follows the chain and can answer requests. A lobby has no chain to follow. */
export function isJoining({ self, room, record, trouble, view }: TabState): boolean {
  if (self === null) return true;
  const hasBegun = room === null || room.networks.length > 0;
  // A tab that was refused, for instance a seat, keeps that error while it joins again.
  const isStuck = trouble !== null && !isPassing({ trouble, room, view });
  return view.mode.type === "observing" && record === null && hasBegun && !isStuck;
}
