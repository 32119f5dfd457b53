/** What a run about the bridge adds to a run about signed states. */
import type { Hex } from "ox/Hex";
import type { Deposit } from "@/extras/bridge/format/deposit";
import type { Output } from "@/extras/bridge/format/output";
import type { StateRun } from "@/extras/simulator/ethereum/types";
import type { Host } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";

export interface BridgeRun extends StateRun {
  readonly l1: L1;
  /** Fewer than a quorum. Their endpoints tell the same lies, and they withhold votes. */
  readonly liars: readonly Host[];
  /** The digest and the signer of every signature by a bridge key. */
  readonly signatures: Map<Hex, { readonly digest: Hex; readonly signer: Hex }>;
  /** The messages that seats have submitted. */
  readonly sent: { readonly host: Host; readonly payload: Bytes }[];
  readonly books: Books;
}

export interface L1 {
  readonly inbox: { readonly deposit: Deposit; readonly atMs: number; readonly hash: Hex }[];
  /** Seats report only what is this old, and no reorg reaches that far. */
  readonly depthMs: number;
  portal: Portal;
  /** An output that the portal has taken from a chain with the same keys, after `portal.newest`. */
  foreign: { readonly atMs: number; readonly output: Output } | null;
  /** Every state of the portal, for endpoints that lag. */
  readonly history: { readonly atMs: number; readonly portal: Portal }[];
}

export interface Portal {
  readonly newest: Output | null;
  readonly isFrozen: boolean;
}

/** What the oracle knows of the reference's bridge. */
interface Books {
  /** The JSON of its view after each table height. */
  readonly views: string[];
  executed: number;
  /** A portal that gets every certified output at once. */
  portal: Portal;
}
