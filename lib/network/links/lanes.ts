/**
 * The lanes of a link, one for each kind of message, and their limits (P23). Four belong to the validator; `mesh` carries
 * the messages of the pages, and `forwarded` what neighbours say to each other through this tab (transports.ts). A lane's window is how many bytes a sender may have sent that the receiver has not
 * consumed yet. The windows together bound the memory that one neighbour can occupy in a tab.
 */
import type { Priority } from "@/lib/network/meshPort";

export type Lane = PageLane | Priority;

/** They never go over the data channel that belongs to the validator. */
export type PageLane = "mesh" | "forwarded";

export const isOfPages = (lane: Lane): lane is PageLane => lane === "mesh" || lane === "forwarded";

export interface LaneLimits {
  /** The lane's number in a frame. */
  readonly code: number;
  readonly messageBytesMax: number;
  /** The window is the largest message plus this; credit is returned in quarters of this. */
  readonly aheadBytes: number;
  /** Messages that may be interleaved, so that a small one need not wait for the end of a large one. */
  readonly startedMax: number;
  readonly queueBytesMax: number;
  readonly queueMessagesMax: number;
  /** When the queue is full: a block is dropped and can be requested again; for a lost vote the link is closed. */
  readonly whenFull: "drop" | "disconnect";
}

const KIB = 1024;
const MIB = KIB * KIB;

/** In order of urgency. Only `sync` carries whole blocks, of 4 MiB at most, with their proofs. */
export const LANES = {
  mesh: {
    code: 0,
    messageBytesMax: 64 * KIB,
    aheadBytes: 64 * KIB,
    startedMax: 1,
    queueBytesMax: 256 * KIB,
    queueMessagesMax: 64,
    whenFull: "drop",
  },
  control: {
    code: 1,
    messageBytesMax: 256 * KIB,
    aheadBytes: 256 * KIB,
    startedMax: 1,
    queueBytesMax: MIB,
    queueMessagesMax: 1_024,
    whenFull: "disconnect",
  },
  votes: {
    code: 2,
    messageBytesMax: 4 * MIB,
    aheadBytes: 512 * KIB,
    startedMax: 2,
    queueBytesMax: 8 * MIB,
    queueMessagesMax: 4_096,
    whenFull: "disconnect",
  },
  blocks: {
    code: 3,
    messageBytesMax: 4 * MIB,
    aheadBytes: MIB,
    // Transactions must arrive in order, because their receiver takes an overtaken one for lost (P19).
    startedMax: 1,
    queueBytesMax: 8 * MIB,
    queueMessagesMax: 1_024,
    whenFull: "drop",
  },
  sync: {
    code: 4,
    messageBytesMax: 4 * MIB + 256 * KIB,
    aheadBytes: MIB,
    startedMax: 2,
    queueBytesMax: 9 * MIB,
    // An executor may send 128 votes at once (E17).
    queueMessagesMax: 256,
    whenFull: "drop",
  },
  /** A frame of an encrypted link in each message. 63 neighbours have 80 KiB each under way, and wait for the other end then. */
  forwarded: {
    code: 5,
    messageBytesMax: 64 * KIB,
    aheadBytes: 256 * KIB,
    startedMax: 1,
    queueBytesMax: 8 * MIB,
    queueMessagesMax: 16_384,
    whenFull: "drop",
  },
} as const satisfies Record<Lane, LaneLimits>;

export const LANE_NAMES = Object.keys(LANES) as readonly Lane[];

export const windowBytes = ({ messageBytesMax, aheadBytes }: LaneLimits): number => messageBytesMax + aheadBytes;

/** The least credit worth a frame. Withholding less than this never keeps a sender from starting a message. */
export const creditBytes = ({ aheadBytes }: LaneLimits): number => aheadBytes / 4;

export const LANE_BY_CODE = new Map<number | undefined, Lane>(LANE_NAMES.map((lane) => [LANES[lane].code, lane]));

/** A value for each lane. */
export const perLane = <T>(make: (lane: Lane) => T): Record<Lane, T> => ({
  mesh: make("mesh"),
  control: make("control"),
  votes: make("votes"),
  blocks: make("blocks"),
  sync: make("sync"),
  forwarded: make("forwarded"),
});
