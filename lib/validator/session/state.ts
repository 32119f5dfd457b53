/**
 * The state of one tab: its room as signaling reports it, and its validator as the worker reports it.
 */

import type { RelayUse } from "@/lib/network/links/ports";
import type { Linkage } from "@/lib/network/signaling/links";
import type { Presence } from "@/lib/network/signaling/presence";
import type { RoomView } from "@/lib/network/signaling/signalingEvents";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { BlockId, NetworkId, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { emptyView } from "@/lib/trace/reduce";
import type { UserError } from "@/lib/trace/texts/userError";
import type { ObserverReason } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

export interface TabState {
  readonly roomCode: string;
  readonly name: string;
  /** How far joining has come, and how long each step took. */
  readonly steps: readonly JoinStep[];
  readonly self: Self | null;
  /** The room as the server last told it; null while it has not. */
  readonly room: RoomView | null;
  readonly members: readonly Presence[];
  /** Signing keys in seat order, before the table starts. */
  readonly lobbySeats: readonly PublicKey[];
  /** Seats that have acknowledged the draft under way; null when there is none. */
  readonly acknowledged: readonly Seat[] | null;
  /** Which seats lack a link with each other, before the table starts; null until the server reports it. */
  readonly linkage: Linkage | null;
  /** Whose silence or leaving ended the last draft; null if none was ended. */
  readonly freed: Freed | null;
  /** Milliseconds by which this clock was ahead of the server's at the last joining, at least; null before. */
  readonly clockOffMs: number | null;
  readonly networkId: NetworkId | null;
  /** The checkpoint in the link that opened the session (P34). */
  readonly checkpoint: Checkpoint | null;
  /** The genesis signed by all seats (P25), from which this page's own checks start. Null in the lobby. */
  readonly record: SignedGenesis | null;
  /** Whether signaling is connected; the mesh works without it. Null before the first attempt. */
  readonly online: boolean | null;
  /** Which links go through the server's relay, or why none can. */
  readonly relayUse: RelayUse;
  /** What went wrong last, and what still works. */
  readonly trouble: UserError | null;
  /** P42: the validators turn this node away. `key` is what they would have to list; null if the node has no key. */
  readonly unlisted: { readonly key: PublicKey | null } | null;
  /** How many of those refusals came from validators that this node knows. Any stranger can send the others. */
  readonly refusalCount: number;
  readonly view: View;
  readonly left: boolean;
}

export interface Freed {
  readonly names: readonly string[];
  readonly reason: "silent" | "left";
}

export interface Self {
  readonly session: string;
  readonly signingKey: PublicKey | null;
  readonly purpose: "seat" | "practice" | "observer";
  /** Why it only watches, if it does. */
  readonly why: ObserverReason | null;
  readonly durable: boolean;
  /** The seat's key lies in this browser's storage as readable bytes. */
  readonly isKeyReadable?: boolean;
  /** The store had the signed genesis when it was opened. `record` follows once the validator has started. */
  readonly hasStoredTable?: boolean;
  /** The page came over plain http: it may have been changed on its way, and the browser withholds some APIs. */
  readonly overPlainHttp: boolean;
}

export const STEPS = ["keys", "rendezvous", "table", "peers", "validating"] as const;
export type Step = (typeof STEPS)[number];

export interface JoinStep {
  readonly step: Step;
  /** Milliseconds since the tab began to join; null while it is not done. */
  readonly doneAtMs: number | null;
}

export const initialState = (roomCode: string, name: string, networkId: NetworkId | null): TabState => ({
  roomCode,
  name,
  steps: STEPS.map((step) => ({ step, doneAtMs: null })),
  self: null,
  room: null,
  members: [],
  lobbySeats: [],
  acknowledged: null,
  linkage: null,
  freed: null,
  clockOffMs: null,
  networkId,
  checkpoint: null,
  record: null,
  online: null,
  relayUse: { sessions: [], error: null },
  trouble: null,
  unlisted: null,
  refusalCount: 0,
  view: emptyView(null, null, { height: 0, id: "" as BlockId }),
  left: false,
});

/** The table's present parameters (P40), as far as the tab knows them. */
export const paramsIn = ({ view, record }: Pick<TabState, "view" | "record">): Params | undefined =>
  view.table?.params ?? record?.genesis.params;
