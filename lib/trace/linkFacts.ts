/** What the trace reports of a link: why it ended, and its traffic. */
import type { PeerId } from "@/lib/base/peer";

export type LinkDownCode =
  /** The other side, its browser or the network ended it. */
  | "closed"
  /** No connection came about in time. */
  | "unreachable"
  /** Connected, but the other side did not prove to be the session that was dialled. */
  | "handshake"
  /** Nothing was heard for SILENT_MS, or for SUSPECT_MS before the connection ended. */
  | "silent"
  /** The peer accepted nothing for STALLED_MS while messages were waiting. Slowness is no protocol fault. */
  | "slow"
  /** The queue of urgent messages was full. The link is closed, because a vote must not be dropped silently. */
  | "overflow"
  /** Replaced by a newer link to the same peer, or to a newer session of its seat. */
  | "replaced"
  /** The peer provably broke the protocol. */
  | "fault"
  /** This page closed it. */
  | "shutdown";

/** Totals are since the link came up. */
export interface LinkStats {
  readonly peer: PeerId;
  /** Of the last ping; null before the first response. */
  readonly rttMs: number | null;
  readonly bytesIn: number;
  readonly bytesOut: number;
  /** Waiting to be sent. */
  readonly queuedBytes: number;
  /** Messages dropped because their queue was full; never control messages or votes. */
  readonly dropped: number;
  /** Nothing heard for SUSPECT_MS; a replacement is being dialled. */
  readonly suspect: boolean;
}
