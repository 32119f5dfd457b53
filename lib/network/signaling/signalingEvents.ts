/** The events of the signaling client. All signatures in them have been verified by this tab. */
import type { ProvenRecord } from "./checks";
import type { DialMessage } from "./dialMessage";
import type { RoomEvent } from "./events";
import type { SessionId } from "./fields";
import type { IceServers } from "./ice";
import type { Linkage } from "./links";
import type { Draft, RoomSnapshot } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import type { Path } from "./signalingPort";

/**
 * A room as the server describes it. Members and networks are verified; name, parameters, seats and phase are the
 * server's unverified statement until a genesis contains them.
 */
export interface RoomView extends Omit<RoomSnapshot, "records"> {
  /**
   * Started networks under this code, the room's own first. If the page's link names none, the server decides the order.
   */
  readonly networks: readonly ProvenRecord[];
}

export interface Joined {
  readonly room: RoomView;
  /** The seat the presence holds; null for an observer. */
  readonly seat: number | null;
  readonly iceServers: IceServers;
  /** Since it was asked for. The server has read its clock in this time, nobody knows when. */
  readonly tookMs: number;
}

type OfRoom<T extends RoomEvent["type"]> = Omit<RoomEvent & { type: T }, "room" | "revision">;

export type SignalingEvent =
  /** The session is in the room, for the first time or again after a reconnect. Later events apply to this state. */
  | { readonly type: "joined"; readonly joined: Joined }
  /** Events were missed; replaces the state. */
  | { readonly type: "snapshot"; readonly room: RoomView }
  /** A session joined or changed. `seq` is greater than in all earlier presences of that session. */
  | { readonly type: "presence"; readonly presence: Presence; readonly path: Path }
  /**
   * The server reports that a session left or, with path `local`, a tab of this browser closed. Its links may still
   * work.
   */
  | {
      readonly type: "left";
      readonly session: SessionId;
      readonly reason: "left" | "expired" | "replaced";
      readonly path: Path;
    }
  /** Signing keys in seat order, before the table starts. */
  | { readonly type: "seats"; readonly seats: RoomSnapshot["seats"] }
  /** Which seats lack a link, before the table starts; only for a session that reports its own. */
  | { readonly type: "linkage"; readonly linkage: Linkage }
  /** Addressed to this session. May come twice, late or out of order: see (from, connectionId, seq). */
  | { readonly type: "envelope"; readonly envelope: DialMessage; readonly path: Path }
  /** The seat must check it before it acknowledges (P25). Repeated after `joined` and `snapshot` while it is open. */
  | { readonly type: "draft"; readonly draft: Draft }
  | OfRoom<"acknowledged">
  | OfRoom<"freed">
  /** Once for each network under the room's code, also for those found by joining. */
  | { readonly type: "sealed"; readonly network: ProvenRecord; readonly path: Path }
  /** Whether the server can be reached. Events of local tabs come in either case. */
  | { readonly type: "online" }
  | { readonly type: "offline" }
  /**
   * A request was refused for good. About `join` with `stale` or `foreign-session`: this presence is refused from now on.
   * Sign a newer one and `refresh` it. After `replaced`, a session that has been in the room keeps trying to join.
   */
  | { readonly type: "problem"; readonly about: ProblemSubject; readonly problem: Problem };

export type ProblemSubject = "join" | "presence" | "envelope" | "acknowledge" | "sealed" | "server";
