/**
 * The JSON of the gateway's answers and requests: the schemas that parse requests, describe the interface in
 * OpenAPI, and check answers in tests. Bytes are lower-case hexadecimal. Answers may get more fields later, so whoever
 * reads them ignores those it does not know.
 */
import { z } from "@hono/zod-openapi";
import { DATABASE_STATES } from "@/lib/network/server/shared/health";
import { PARAM_RANGES } from "@/lib/protocol/chain/params";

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
    height,
    round: count,
    parentId: hash,
    timestampMs: count,
    proposer: count,
    commitmentProof: hex(80),
    seedAfter: hash,
    txCount: count,
    logSize: count,
    logRoot: hash,
    /** Null in networks of version 1. */
    namespaceCount: count.nullable(),
    namespaceRoot: hash.nullable(),
    seatsAfter: hash.nullable(),
  })
  .openapi("Header");

export const certificateSchema = z
  .object({
    type: z.literal("finality"),
    height,
    round: count,
    signers: z.array(count),
    signatures: z.array(hex(64)),
    blockId: hash,
  })
  .openapi("Certificate");

export const transactionSchema = z
  .object({ version: count, namespace: count, salt: anyHex, payload: anyHex })
  .openapi("Transaction");

/** Later headers, each the child of the one before, up to the one that `certificate` names. */
const descent = z.array(headerSchema);

export const headSchema = z
  .object({ header: headerSchema, blockId: hash, certificate: certificateSchema, descent })
  .openapi("Head");

const blockFields = {
  header: headerSchema,
  blockId: hash,
  txIds: z.array(hash),
  body: z.array(transactionSchema).nullable(),
};
const listed = { descent, certificate: z.union([certificateSchema, z.null()]), next: height };

export const blockSchema = z
  .object({
    ...blockFields,
    certificate: certificateSchema,
    parent: z.union([headerSchema, z.null()]),
    rangeBefore: z.array(hash),
    descent,
  })
  .openapi("Block");
export const headersSchema = z.object({ headers: z.array(headerSchema), ...listed }).openapi("HeaderList");
export const blocksSchema = z
  .object({ blocks: z.array(z.object(blockFields).openapi("ListedBlock")), ...listed })
  .openapi("BlockList");

/** What shows that a list of a namespace's transactions is complete. */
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

/** The data of one event of `stream/blocks`; `proof` where a namespace was asked for. */
export const streamedBlockSchema = z.object({
  ...blockFields,
  descent,
  certificate: certificateSchema,
  proof: namespaceProofSchema.optional(),
});

export const tableSchema = z
  .object({
    networkId: hash,
    roomCode: z.string(),
    name: z.string(),
    params: z.object({
      roundMs: count,
      clearingMs: count,
      idleMs: count,
      maxDriftMs: count,
      maxTxBytes: count,
      maxBlockBytes: count,
      maxBlockTxs: count,
      maxLogSize: count,
      delegation: z.enum(["fair", "whitepaper"]),
      awayMs: count.optional(),
    }),
    genesisTimeMs: count,
    n: count,
    f: count,
    q: count,
    validators: z.array(z.object({ name: z.string(), signingKey: hash })),
    /** The sealed record in its canonical encoding. */
    sealed: anyHex,
    tip: z.object({ height, id: hash }),
    /** Transactions so far. */
    final: count,
  })
  .openapi("Table");

export const receiptSchema = z
  .object({
    format: z.literal("roundtable-receipt/2"),
    networkId: hash,
    txId: hash,
    height,
    index: count,
    position: count,
    sealed: anyHex,
    steps: z.array(
      z.object({ header: headerSchema, certificate: certificateSchema, seats: anyHex }).openapi("SeatChange"),
    ),
    tx: transactionSchema,
    path: z.array(hash),
    headers: z.array(headerSchema).min(1).max(16),
    certificate: certificateSchema,
  })
  .openapi("Receipt");

export const transactionStateSchema = z
  .discriminatedUnion("type", [
    z.object({ id: hash, type: z.literal("unknown") }).openapi("UnknownTransaction"),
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
  .object({ ...headSchema.shape, txId: hash, index: count, path: z.array(hash) })
  .openapi("InclusionProof");
export const consistencySchema = z
  .object({ older: headSchema, newer: headSchema, proof: z.array(hash) })
  .openapi("ConsistencyProof");
export const seatsSchema = z.object({ steps: receiptSchema.shape.steps, next: height }).openapi("SeatChangeList");

const vote = z.looseObject({ type: z.string(), height, round: count, seat: count, signature: hex(64) }).openapi("Vote");
export const evidenceSchema = z
  .object({ evidence: z.array(z.object({ first: vote, second: vote })) })
  .openapi("EvidenceList");

/** A payload as bytes or as a text, which counts as its UTF-8. */
export const submissionSchema = z
  .strictObject({
    payload: anyHex.max(2 * PARAM_RANGES.maxTxBytes[1]).optional(),
    text: z.string().max(PARAM_RANGES.maxTxBytes[1]).optional(),
    namespace: z.int().min(0).max(NAMESPACE_MAX).optional().describe("Default: 0."),
    salt: anyHex.max(32).optional().describe("Makes the same payload another transaction. Default: none."),
  })
  .refine(({ payload, text }) => (payload === undefined) !== (text === undefined), "want either payload or text")
  .openapi("Submission");
export const submittedSchema = z
  .object({
    id: hash,
    duplicate: z.boolean(),
    type: z.enum(["final", "pending"]).optional().describe("Only with `wait=final`."),
    height: height.optional().describe("Only if `type` is `final`."),
    index: count.optional().describe("Only if `type` is `final`."),
    /** The proof of `height` and `index`; not in a batch. */
    receipt: receiptSchema.optional(),
  })
  .openapi("Submitted");

export const problemSchema = z
  .object({
    type: z.string(),
    title: z.string(),
    status: z.int(),
    code: z.string(),
    detail: z.string(),
    /** Whether the same request may succeed later. */
    retryable: z.boolean(),
    limit: z.int().optional(),
    retryAfterMs: z.int().optional(),
    deserted: z.boolean().optional(),
  })
  .openapi("Problem");

export const batchSchema = z.strictObject({ transactions: z.array(z.unknown()).min(1).max(BATCH_MAX) });
export const batchAnswerSchema = z
  .object({ results: z.array(z.union([submittedSchema, problemSchema])) })
  .openapi("BatchResults");

export const poolSchema = z.object({ waiting: count, own: count }).openapi("Pool");
export const healthSchema = z
  .object({
    /** `degraded` while the database is in any state but `ok`. */
    status: z.enum(["ok", "degraded"]),
    version: z.string(),
    tables: count,
    database: z.enum(DATABASE_STATES),
  })
  .openapi("Health");
export const readySchema = z.object({ ready: z.literal(true) }).openapi("Ready");
export const limitsSchema = z
  .object({
    requestsPerSecond: count,
    requestsAtOnce: count,
    /** How many times more the holder of a key may ask. */
    keyFactor: count,
    bodyBytes: count,
    batchBytes: count,
    batchTransactions: count,
    listBlocks: count,
    streamsPerAddress: count,
    streams: count,
    waitMs: count,
    /** For waiting submissions, and as much again for unread responses. */
    memoryBytesPerClient: count,
    memoryBytes: count,
  })
  .openapi("Limits");

export type HeaderJson = z.output<typeof headerSchema>;
export type CertificateJson = z.output<typeof certificateSchema>;
export type BlockJson = z.output<typeof blockSchema>;
export type ReceiptJson = z.output<typeof receiptSchema>;
export type Submission = z.output<typeof submissionSchema>;
export type TransactionJson = z.output<typeof transactionSchema>;
export type TransactionStateJson = z.output<typeof transactionStateSchema>;
