/** P23: bounds on the size of messages and of what one request may ask for. */

const KIB = 1024;
const MIB = KIB * KIB;

/** The largest message a link accepts: a range with one block of maximal size (P1), its header and its certificate. */
export const MESSAGE_BYTES_MAX = 4 * MIB + 256 * KIB;
/** The maximum number of IDs in one announcement or request: 128 KiB. */
export const IDS_PER_MESSAGE_MAX = 4_096;
/**
 * The approximate size up to which transactions are packed into one message. A single transaction may be larger, if the
 * genesis allows it. The limit is low because a receiver sees only whole messages: while a large message crosses a slow
 * link, the sender seems unresponsive.
 */
export const BODIES_PER_MESSAGE_BYTES = 64 * KIB;
/** The maximum number of transactions in one message. It bounds the time to decode a message of tiny transactions. */
export const TXS_PER_MESSAGE_MAX = 4_096;
/** The maximum number of blocks in one range. */
export const RANGE_BLOCKS_MAX = 256;
/**
 * The maximum number of blocks that one request can ask for, which is the largest value of its `count` field. The
 * response to a large request is an outline, which has only the transaction IDs of most blocks.
 */
export const REQUEST_BLOCKS_MAX = 2 ** 32 - 1;
/** A range ends at about this size, so that it fits into a message even if its last block is large. */
export const RANGE_BYTES = 1.5 * MIB;
/**
 * The maximum number of transaction IDs in one outline: 1 MiB. The IDs, the heights of their blocks and one whole block
 * must fit into one message together.
 */
export const OUTLINE_IDS_MAX = 32 * KIB;
/** The maximum number of headers in one response to `wantHeaders`: about 600 KiB. */
export const HEADERS_MAX = 2_048;
/** The maximum number of validator set changes in one response to `wantAnchor`: about 1 MiB with 64 seats. */
export const ANCHOR_STEPS_MAX = 64;
/**
 * The maximum number of Merkle tiles (stored parts of the transaction log's tree) in one `anchor` message: one for each
 * tier of the largest possible log.
 */
export const EDGE_TILES_MAX = 7;
/** The maximum size of one tile in an anchor. A full Merkle tile has 10,880 bytes. */
export const EDGE_TILE_BYTES_MAX = 11 * KIB;
/**
 * The maximum size of a message between executors (E17). One response to a request for pieces of a state snapshot fits
 * into this size.
 */
export const EXECUTOR_BYTES_MAX = 320 * KIB;
/**
 * Transactions up to this size are pushed to the other validators without a request. Larger ones are announced by ID.
 */
export const PUSHED_TX_BYTES_MAX = KIB;
/**
 * Like {@link PUSHED_TX_BYTES_MAX}, for the node to which the transaction was submitted. The limit is higher because no
 * other node can have the transaction yet.
 */
export const OWN_PUSHED_TX_BYTES_MAX = 16 * KIB;

/**
 * The wire level, which tells a peer which of the newer messages a node can decode. Every node announces its level on
 * every link. No node of this release reads the level, but a node of the previous release does: it sends its `standing`
 * message, and the blocks of a table whose parameters have changed, only to peers that have announced this level.
 */
export const WIRE_LEVEL = 2;
