/**
 * The JSON schemas of the gateway's requests and responses. They parse requests, generate the OpenAPI document, and check
 * responses in tests. Bytes are lower-case hexadecimal. Later releases may add fields to a response, so clients must
 * ignore unknown fields.
 */
import { z } from "@hono/zod-openapi";
import { DATABASE_STATES } from "@/extras/postgres/client/health";
import { mapParams, PARAMS, type Params } from "@/lib/protocol/chain/params";
import { RECEIPT_FORMAT, WIDE_RECEIPT_FORMAT } from "@/lib/protocol/lightClient/receipt";
import { DISK_STATES } from "@/lib/server/http/diskHealth";

export const HEIGHT_MAX = Number.MAX_SAFE_INTEGER;
export const NAMESPACE_MAX = 2 ** 32 - 1;
/** Blocks in one list. */
export const LIST_MAX = 256;
/** Transactions in one batch. */
export const BATCH_MAX = 1_000;

const hex = (bytes: number) =>
  z.string().regex(new RegExp(`^[0-9a-f]{${2 * bytes}}$`), `want ${2 * bytes} digits 0-9a-f`);
const anyHex = z.string().regex(/^([0-9a-f]{2})*$/, "want pairs of digits 0-9a-f");
const count = z.int().min(0);
const height = z.int().min(0).max(HEIGHT_MAX);
const hash = hex(32);

export const headerSchema = z
  .object({
    version: z.literal(3).optional().describe("3, or absent with genesis versions 1 and 2. See `seatsAfter`."),
    height: height.describe("The position of the block in the chain. The first block has height 1."),
    round: count.describe("The consensus round in which the block was first proposed."),
    parentId: hash.describe("The ID of the previous block."),
    timestampMs: count.describe("The time on the proposer's clock, in milliseconds since the Unix epoch."),
    proposer: count.describe("The seat of the validator that proposed the block."),
    commitmentProof: hex(80).describe("The VRF proof whose random output selected the proposer."),
    seedAfter: hash.describe("The random seed for the next height."),
    txCount: count.describe("The number of transactions in this block."),
    logSize: count.describe("The number of transactions in the log after this block."),
    logRoot: hash.describe("The Merkle root (RFC 9162) of the log after this block."),
    namespaceCount: count.nullable().describe("The number of namespaces in this block. Null with genesis version 1."),
    namespaceRoot: hash
      .nullable()
      .describe("The Merkle root over this block's namespaces. Null with genesis version 1."),
    seatsAfter: hash
      .nullable()
      .describe("The hash of the validator set for the next height. Null with genesis version 1."),
  })
  .openapi("Header");

export const certificateSchema = z
  .object({
    type: z.literal("finality").describe("Always `finality`."),
    height: height.describe("The height of the certified block."),
    round: count.describe("The round in which the validators signed."),
    signers: z.array(count).describe("The seats that signed. Together they form a quorum."),
    signatures: z.array(hex(64)).describe("The Ed25519 signatures (ZIP 215), in the same order as `signers`."),
    blockId: hash.describe("The ID of the certified block."),
  })
  .openapi("Certificate");

export const transactionSchema = z
  .object({
    version: count.describe("The version of the transaction format."),
    namespace: count.describe("The number that an application uses to select its own transactions."),
    salt: anyHex.describe("Up to 16 bytes that distinguish transactions with the same payload."),
    payload: anyHex.describe("The submitted bytes. For a sealed transaction, these are the encrypted envelope."),
  })
  .openapi("Transaction");

const descent = z
  .array(headerSchema)
  .describe("Up to 15 later headers that lead to the certified block. Empty if the block has its own certificate.");

export const headSchema = z
  .object({ header: headerSchema, blockId: hash, certificate: certificateSchema, descent })
  .openapi("Head");

const blockFields = {
  header: headerSchema,
  blockId: hash.describe("The ID of the block, which is the hash of its header."),
  txIds: z.array(hash).describe("The IDs of the transactions, in log order."),
  body: z
    .array(transactionSchema)
    .nullable()
    .describe("The transactions, in log order. Null unless they were requested."),
};
const listed = {
  descent,
  certificate: z.union([certificateSchema, z.null()]),
  next: height.describe("The value of `from` for the next page."),
};

export const blockSchema = z
  .object({
    ...blockFields,
    certificate: certificateSchema,
    parent: z
      .union([headerSchema, z.null()])
      .describe("The header of the previous block. Null for the archive's first block."),
    rangeBefore: z.array(hash).describe("The Merkle subtree roots that cover the log before this block."),
    descent,
  })
  .openapi("Block");
export const headersSchema = z.object({ headers: z.array(headerSchema), ...listed }).openapi("HeaderList");
export const blocksSchema = z
  .object({ blocks: z.array(z.object(blockFields).openapi("ListedBlock")), ...listed })
  .openapi("BlockList");

/** The proof that a block's transactions of one namespace are complete. */
const namespaceProofSchema = z
  .discriminatedUnion("type", [
    z.object({ type: z.literal("present"), index: count, path: z.array(hash) }).openapi("NamespacePresent"),
    z
      .object({
        type: z.literal("absent"),
        neighbours: z.array(z.object({ index: count, namespace: count, count, root: hash, path: z.array(hash) })),
      })
      .openapi("NamespaceAbsent"),
    z
      .object({ type: z.literal("whole"), body: z.array(transactionSchema), rangeBefore: z.array(hash) })
      .openapi("WholeBlock"),
  ])
  .openapi("NamespaceProof");
const namespaceBlock = z.object({ ...blockFields, proof: namespaceProofSchema }).openapi("NamespaceBlock");
export const namespaceBlocksSchema = z
  .object({ blocks: z.array(namespaceBlock), ...listed })
  .openapi("NamespaceBlockList");

/** The data of one event of `stream/blocks`; `proof` is present if a namespace was requested. */
export const streamedBlockSchema = z.object({
  ...blockFields,
  descent,
  certificate: certificateSchema,
  proof: namespaceProofSchema.optional(),
});

const evmSchema = z.object({
  namespace: count,
  fork: z.enum(["osaka"]),
  gasLimit: count,
  blockSeconds: count,
  faucet: z.boolean(),
  accounts: z.array(z.object({ address: z.string(), balance: z.string() })),
  rules: z
    .object({
      chainId: count,
      workPerSecond: count,
      idleSeconds: count,
      keyless: z.boolean(),
      development: z.boolean(),
      alloc: z.array(hash).optional(),
    })
    .optional(),
  carriedFrom: z
    .object({ networkId: hash, height: count, logRoot: hash, blockNumber: count })
    .extend({ blockHash: hash, stateRoot: hash, remainderHash: hash })
    .optional(),
  l1: z.object({ chainId: count, deadlineSeconds: count, portal: z.literal(2).optional() }).optional(),
});

const paramsSchema = z.object(
  mapParams((spec) => {
    const field: z.ZodType =
      spec.type === "choice"
        ? z.enum(spec.choices)
        : { integer: count, keys: z.array(hash), evm: evmSchema }[spec.type];
    return spec.isOptional ? field.optional() : field;
  }),
) as z.ZodType as z.ZodType<Params>;

export const tableSchema = z
  .object({
    networkId: hash.describe("The hash of the genesis, which identifies the table."),
    roomCode: z.string().describe("The 8-character code in the table's link."),
    name: z.string().describe("The display name of the table."),
    params: paramsSchema.describe("The present parameters, including amendments. `seats` has their proof."),
    genesisTimeMs: count.describe("The time of the genesis, in milliseconds since the Unix epoch."),
    n: count.describe("The number of validators in the genesis."),
    f: count.describe("The number of faulty validators that the table tolerates."),
    q: count.describe("The number of validators that form a quorum."),
    validators: z
      .array(z.object({ name: z.string(), signingKey: hash }))
      .describe("The initial validators, in seat order."),
    signedGenesis: anyHex.describe(
      "The genesis with the signatures of all initial validators, in its binary encoding.",
    ),
    first: height.describe("The first height in the gateway's archive: 1, unless all peers had pruned older blocks."),
    tip: z.object({ height, id: hash }).describe("The newest final block in the gateway's archive."),
    final: count.describe("The number of final transactions in the log."),
  })
  .openapi("Table");

export const receiptSchema = z
  .object({
    format: z
      .enum([RECEIPT_FORMAT, WIDE_RECEIPT_FORMAT])
      .describe("`roundtable-receipt/2`, or `roundtable-receipt/3` with genesis version 3."),
    networkId: hash.describe("The network ID of the table."),
    txId: hash.describe("The ID of the transaction."),
    height: height.describe("The height of the block that contains the transaction."),
    index: count.describe("The position of the transaction in the whole log, starting at 0."),
    position: count.describe("The position of the transaction in its block, starting at 0."),
    sealed: anyHex.describe("The signed genesis, which names the initial validators."),
    steps: z
      .array(
        z
          .object({
            header: headerSchema,
            certificate: certificateSchema,
            seats: anyHex.describe("The new set, encoded as a `ValidatorSet`: its first height, then its validators."),
            params: anyHex
              .optional()
              .describe(
                "On an amended table: all parameters after this block, in their binary encoding. A receipt has them only where they decide whether its transaction is sealed.",
              ),
          })
          .openapi("SeatChange"),
      )
      .describe("The changes of the validator set, each certified by the previous set."),
    tx: transactionSchema,
    path: z.array(hash).describe("The Merkle inclusion proof from the transaction to the `logRoot` of its block."),
    headers: z
      .array(headerSchema)
      .min(1)
      .max(16)
      .describe("Consecutive headers, newest first, from the certified block to the transaction's block."),
    certificate: certificateSchema,
  })
  .openapi("Receipt");

export const transactionStateSchema = z
  .discriminatedUnion("type", [
    z
      .object({
        id: hash,
        type: z.literal("unknown"),
        first: height
          .optional()
          .describe(
            "Only if the archive lacks the oldest blocks: its first height. The transaction may be final below it.",
          ),
      })
      .openapi("UnknownTransaction"),
    z.object({ id: hash, type: z.literal("pooled"), own: z.boolean() }).openapi("PooledTransaction"),
    z.object({ id: hash, type: z.enum(["proposed", "attested"]), height, round: count }).openapi("ProposedTransaction"),
    z
      .object({ id: hash, type: z.literal("final"), height, index: count, receipt: receiptSchema })
      .openapi("FinalTransaction"),
    z
      .object({ id: hash, type: z.literal("refused"), code: z.string(), detail: z.string() })
      .openapi("RefusedTransaction"),
  ])
  .openapi("TransactionState");

export const inclusionSchema = z
  .object({
    ...headSchema.shape,
    txId: hash,
    index: count.describe("The position of the transaction in the log, starting at 0."),
    path: z.array(hash).describe("The RFC 9162 inclusion proof, which leads to `header.logRoot`."),
  })
  .openapi("InclusionProof");
export const consistencySchema = z
  .object({
    older: headSchema,
    newer: headSchema,
    proof: z.array(hash).describe("The RFC 9162 consistency proof between the two logs."),
  })
  .openapi("ConsistencyProof");
export const seatsSchema = z
  .object({
    steps: receiptSchema.shape.steps,
    next: height.describe("The first height that this response does not cover."),
  })
  .openapi("SeatChangeList");

const vote = z.looseObject({ type: z.string(), height, round: count, seat: count, signature: hex(64) }).openapi("Vote");
export const evidenceSchema = z
  .object({
    evidence: z.array(
      z.object({
        first: vote,
        second: vote,
        signingKey: hex(32)
          .nullable()
          .describe("The key that signed both messages. `seat` is its number at that height."),
      }),
    ),
  })
  .openapi("EvidenceList");

/** The request body for one transaction. */
export const submissionSchema = z
  .strictObject({
    payload: anyHex
      .max(2 * PARAMS.maxTxBytes.max)
      .optional()
      .describe("The content as hexadecimal bytes. Give either `payload` or `text`."),
    text: z
      .string()
      .max(PARAMS.maxTxBytes.max)
      .optional()
      .describe("The content as a string, which is encoded as UTF-8."),
    namespace: z.int().min(0).max(NAMESPACE_MAX).optional().describe("An integer from 0 to 2^32 - 3. Default: 0."),
    salt: anyHex
      .max(32)
      .optional()
      .describe(
        "Up to 16 hexadecimal bytes. Use different salts to submit the same payload more than once. Default: empty.",
      ),
  })
  .refine(({ payload, text }) => (payload === undefined) !== (text === undefined), "want either payload or text")
  .openapi("Submission");
export const submittedSchema = z
  .object({
    id: hash.describe("The ID of the transaction."),
    duplicate: z.boolean().describe("True if the gateway already had the same transaction."),
    type: z.enum(["final", "pending"]).optional().describe("Present only with `wait=final`."),
    height: height.optional().describe("The height of the transaction's block, if `type` is `final`."),
    index: count.optional().describe("The position of the transaction in the log, if `type` is `final`."),
    /** The proof of `height` and `index`; not in a batch. */
    receipt: receiptSchema.optional(),
  })
  .openapi("Submitted");

export const problemSchema = z
  .object({
    type: z.string().describe("A URN that ends with the error code."),
    title: z.string().describe("A short description of the error code."),
    status: z.int().describe("The HTTP status."),
    code: z.string().describe("The stable error code. Programs should match on this field."),
    detail: z
      .string()
      .describe("A description of this occurrence for humans. The wording may change between releases."),
    retryable: z.boolean().describe("True if the same request may succeed later."),
    limit: z.int().optional().describe("The limit that was exceeded, in the unit that `detail` names."),
    retryAfterMs: z.int().optional().describe("How long to wait before retrying, in milliseconds."),
    first: z.int().optional().describe("Only with `pruned`: the first height in the gateway's archive."),
    deserted: z
      .boolean()
      .optional()
      .describe("Only from `/ready`: true if no validator is present and the archive has every known block."),
    archived: z
      .boolean()
      .optional()
      .describe("Only from `/ready`: true if the archive is current, but another job fails."),
    height: z.int().optional().describe("Only from `/ready`: the last height in the gateway's archive."),
  })
  .openapi("Problem");

export const batchSchema = z.strictObject({ transactions: z.array(z.unknown()).min(1).max(BATCH_MAX) });
export const batchResponseSchema = z
  .object({ results: z.array(z.union([submittedSchema, problemSchema])) })
  .openapi("BatchResults");

export const poolSchema = z
  .object({
    waiting: count.describe("The number of transactions in the gateway's mempool."),
    own: count.describe("The number of those transactions that were submitted to this gateway."),
  })
  .openapi("Pool");
export const healthSchema = z
  .object({
    status: z.enum(["ok", "degraded"]).describe("`degraded` while `database` or `disk` is not `ok`."),
    version: z.string().describe("The release of Roundtable."),
    tables: count.describe("The number of tables that the gateway has loaded."),
    database: z.enum(DATABASE_STATES).describe("The state of the archive's database."),
    disk: z.enum(DISK_STATES).describe("The state of the gateway's folder. While `full`, submissions are refused."),
  })
  .openapi("Health");
export const readySchema = z.object({ ready: z.literal(true) }).openapi("Ready");
export const limitsSchema = z
  .object({
    requestsPerSecond: count.describe("Sustained request rate from one IP address."),
    requestsAtOnce: count.describe("Burst of requests from one IP address."),
    keyFactor: count.describe("Factor by which an API key raises the request rate and the burst."),
    bodyBytes: count.describe("Size of the request body for one transaction."),
    batchBytes: count.describe("Size of the request body for a batch."),
    batchTransactions: count.describe("Transactions in one batch."),
    listBlocks: count.describe("Blocks or headers in one list."),
    streamsPerAddress: count.describe("Open streams from one IP address."),
    streams: count.describe("Open streams in total."),
    waitMs: count.describe("Time that a request waits for room in the mempool and for finality."),
    memoryBytesPerClient: count.describe(
      "Memory for one client's waiting submissions. Unread responses have a second budget of this size.",
    ),
    memoryBytes: count.describe(
      "Memory for all waiting submissions. Unread responses have a second budget of this size.",
    ),
  })
  .openapi("Limits");

export type HeaderJson = z.output<typeof headerSchema>;
export type CertificateJson = z.output<typeof certificateSchema>;
export type BlockJson = z.output<typeof blockSchema>;
export type ReceiptJson = z.output<typeof receiptSchema>;
export type Submission = z.output<typeof submissionSchema>;
export type TransactionJson = z.output<typeof transactionSchema>;
export type TransactionStateJson = z.output<typeof transactionStateSchema>;
