/** P23: bounds on the size of messages and of what one request may ask for. */

const KIB = 1024;
const MIB = KIB * KIB;

/** The largest message a link accepts: a range with one block of maximal size (P1), its header and its certificate. */
export const MESSAGE_BYTES_MAX = 4 * MIB + 256 * KIB;
/** Ids in one announcement or request: 128 KiB. */
export const IDS_PER_MESSAGE_MAX = 4_096;
/**
 * Transactions are packed into one message up to about this size; a single one may be larger, as the genesis allows. A
 * receiver sees progress only in whole messages, and on a thin link it would take a larger one for silence.
 */
export const BODIES_PER_MESSAGE_BYTES = 64 * KIB;
/** Bounds the time that decoding one message of tiny transactions takes. */
export const TXS_PER_MESSAGE_MAX = 4_096;
/** Blocks in one range. */
export const RANGE_BLOCKS_MAX = 256;
/** Blocks that one request can ask for, as an outline of them: the largest number that its field holds. */
export const REQUEST_BLOCKS_MAX = 2 ** 32 - 1;
/** A range ends at about this size, so that it fits into a message even if its last block is large. */
export const RANGE_BYTES = 1.5 * MIB;
/** Transaction ids in one outline: 1 MiB. With the heights of their blocks and one whole block it fits into a message. */
export const OUTLINE_IDS_MAX = 32 * KIB;
/** Headers in one response to `wantHeaders`: about 600 KiB. */
export const HEADERS_MAX = 2_048;
/** Validator set changes in one response to `wantAnchor`: about 1 MiB with 64 seats. */
export const ANCHOR_STEPS_MAX = 64;
/** Merkle tiles in one anchor: one for each tier of the largest log. */
export const EDGE_TILES_MAX = 7;
/** A full Merkle tile has 10,880 bytes. */
export const EDGE_TILE_BYTES_MAX = 11 * KIB;
/** One message between executors (E17): the pieces of a snapshot in one response. */
export const EXECUTOR_BYTES_MAX = 320 * KIB;
/** Transactions up to this size are sent to the other seats unasked; larger ones are announced. */
export const PUSHED_TX_BYTES_MAX = KIB;
/** The same for the node that a transaction was submitted to, since no peer can have it yet. */
export const OWN_PUSHED_TX_BYTES_MAX = 16 * KIB;

/**
 * The level that a node announces on every link. No node of this release reads it, but the last release sends its standing
 * and the blocks of an amended table only to a peer that has announced this level.
 */
export const WIRE_LEVEL = 2;
