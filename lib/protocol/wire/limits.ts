/** P23: bounds on the size of messages and of what one request may ask for. */

const KIB = 1024;
const MIB = KIB * KIB;

/**
 * The largest message that a link accepts. It fits a `range` message (a sync response) with one block of the maximum
 * size (P1), including the block's header and certificate.
 */
export const MESSAGE_BYTES_MAX = 4 * MIB + 256 * KIB;
/** The maximum number of transaction IDs in one announcement or request. That many IDs take 128 KiB. */
export const IDS_PER_MESSAGE_MAX = 4_096;
/**
 * The approximate size up to which transactions are packed into one message. A single transaction may be larger, if the
 * genesis allows it. The limit is low because a receiver sees only whole messages: while a large message crosses a slow
 * link, the sender seems unresponsive.
 */
export const BODIES_PER_MESSAGE_BYTES = 64 * KIB;
/** The maximum number of transactions in one message. It bounds the time to decode a message of tiny transactions. */
export const TXS_PER_MESSAGE_MAX = 4_096;
/** The maximum number of blocks in one `range` message, which is the response to a sync request. */
export const RANGE_BLOCKS_MAX = 256;
/**
 * The maximum number of blocks that one sync request can ask for: the largest value of its `count` field. A peer
 * responds to a large request with an outline, which has the transactions of the last block, and only the transaction
 * IDs of the other blocks.
 */
export const REQUEST_BLOCKS_MAX = 2 ** 32 - 1;
/**
 * The approximate limit on the bytes of transactions in one `range` message. The first block is always sent, even if it
 * is larger.
 */
export const RANGE_BYTES = 1.5 * MIB;
/**
 * The maximum number of transaction IDs in one `outline` message, a sync response that lists the IDs of many blocks.
 * That many IDs take 1 MiB. The rest of the message is needed for the block heights, and for one whole block.
 */
export const OUTLINE_IDS_MAX = 32 * KIB;
/** The maximum number of headers in one response to `wantHeaders`: about 600 KiB. */
export const HEADERS_MAX = 2_048;
/** The maximum number of validator set changes in one response to `wantAnchor`: about 1 MiB with 64 seats. */
export const ANCHOR_STEPS_MAX = 64;
/**
 * The maximum number of Merkle tiles in one `anchor` message. A tile holds 8 levels of the log's Merkle tree, and the
 * message has at most one tile per 8 levels. Seven tiles cover the tallest possible tree, which has 53 levels above its
 * leaves.
 */
export const EDGE_TILES_MAX = 7;
/** The maximum size of one Merkle tile in an `anchor` message. A completely filled tile has 10,880 bytes. */
export const EDGE_TILE_BYTES_MAX = 11 * KIB;
/**
 * The maximum size of a message between executors, the parts of the nodes that derive the Ethereum chain (E17). It is
 * large enough for one response with pieces of a state snapshot.
 */
export const EXECUTOR_BYTES_MAX = 320 * KIB;
/**
 * Transactions up to this size are pushed to the other validators without a request. Larger ones are announced by ID.
 */
export const PUSHED_TX_BYTES_MAX = KIB;
/**
 * A node pushes its own clients' transactions to its peers up to this size, and announces larger ones by ID. The limit
 * is higher than {@link PUSHED_TX_BYTES_MAX}, because no peer can have such a transaction yet. A node with a large
 * backlog uses the lower limit instead (`ownPushedBytesMax`).
 */
export const OWN_PUSHED_TX_BYTES_MAX = 16 * KIB;

/**
 * The protocol level that a node announces on every link. Only peers that run the previous release read the number.
 * Until such a peer has received this node's level, the peer withholds two things from this node:
 * - the `standing` message, which reports the peer's software version and its operator's requests
 * - the blocks of a table whose parameters have changed
 */
export const WIRE_LEVEL = 2;
