/** Encodes and decodes messages: a version byte, then the message. The decoder rejects bytes in any other format. */

import { type Bytes, concatBytes, equalBytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { type CertificateParts, certificateParts } from "@/lib/protocol/chain/certificate";
import {
  bytesUpTo,
  codec,
  listUpTo,
  literal,
  nullable,
  type Part,
  refine,
  struct,
  textUpTo,
  u8,
  u32,
  u64,
  union,
} from "@/lib/protocol/chain/codec";
import { type ChainConfig, isChanging } from "@/lib/protocol/chain/genesis";
import { headerPart } from "@/lib/protocol/chain/header";
import { blockIdPart, txIdPart } from "@/lib/protocol/chain/ids";
import { logPartOf } from "@/lib/protocol/chain/logPart";
import { consensusMembers, txIdsPart } from "@/lib/protocol/chain/messages";
import { namePart, roomCodePart } from "@/lib/protocol/chain/names";
import { pack } from "@/lib/protocol/chain/packing";
import { PARAMS } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { seatMembers } from "@/lib/protocol/chain/seatChange";
import { seatStepPart } from "@/lib/protocol/chain/seatStep";
import { signedGenesisPart } from "@/lib/protocol/chain/signedGenesis";
import { standingPart } from "@/lib/protocol/chain/standing";
import { submitterProofPart } from "@/lib/protocol/chain/submitter";
import { transactionPart } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import {
  ANCHOR_STEPS_MAX,
  EDGE_TILE_BYTES_MAX,
  EDGE_TILES_MAX,
  EXECUTOR_BYTES_MAX,
  HEADERS_MAX,
  IDS_PER_MESSAGE_MAX,
  MESSAGE_BYTES_MAX,
  OUTLINE_IDS_MAX,
  RANGE_BLOCKS_MAX,
  TXS_PER_MESSAGE_MAX,
} from "./limits";
import type {
  AnchorStart,
  BlockMessage,
  CertifiedHeader,
  ExecutorMessage,
  Level,
  LobbyMessage,
  Predecessor,
  RangeBlock,
  TransactionMessage,
  TransactionsMessage,
  UpgradeNotice,
  WireMessage,
} from "./message";

export const WIRE_VERSION = 1;

const EXECUTOR_TAG = 80;

/** Recognizes a message between executors without decoding it. */
export const isForExecutor = (bytes: Uint8Array): boolean => bytes[1] === EXECUTOR_TAG;

export interface Wire {
  encode(message: WireMessage): Bytes;
  decode(bytes: Uint8Array): Result<WireMessage, Rejection>;
}

/**
 * Returns the codec for a table's messages. The encoding depends on the number of seats. If the validator set can
 * change, the codec always assumes `SEATS_MAX` seats, so that a node can decode a message before it knows which set the
 * message refers to. Before the genesis is signed, only `hello` can be used.
 */
export const wireOf = (table: ChainConfig): Wire => createWire(isChanging(table) ? SEATS_MAX : table.n);

/** The codec for a validator set of n seats. The size of a certificate's signer bitmap depends on n. */
export function createWire(n: number): Wire {
  const parts = certificateParts(n);
  const message = union<Encoded>({
    ...consensusMembers(parts),
    hello: [16, struct<LobbyMessage>({ type: literal("hello"), sealed: nullable(signedGenesisPart) })],
    ...transactionMembers,
    ...blockMembers(parts),
    ...seatMembers,
    standing: [67, standingPart],
    executor: [
      EXECUTOR_TAG,
      struct<ExecutorMessage>({ type: literal("executor"), bytes: bytesUpTo(EXECUTOR_BYTES_MAX) }),
    ],
  });
  const versioned = codec("message", struct<{ version: number; message: Encoded }>({ version: versionPart, message }));
  return {
    encode: (message) =>
      message.type === "upgrade"
        ? UPGRADE_NOTICE.slice()
        : versioned.encode({ version: WIRE_VERSION, message: toEncoded(message) }),
    decode(bytes) {
      if (bytes.length > MESSAGE_BYTES_MAX)
        return err(reject("oversize", `got ${bytes.length} bytes, want at most ${MESSAGE_BYTES_MAX}`));
      if (equalBytes(bytes, UPGRADE_NOTICE)) return ok({ type: "upgrade" });
      const decoded = versioned.decode(bytes);
      return decoded.ok ? { ok: true, value: fromEncoded(decoded.value.message) } : decoded;
    },
  };
}

/**
 * The messages that are encoded under their own type tag. The other two types are disguised as older messages. `level`
 * is sent as an empty `range` message from height 0, where no block exists. `upgrade` is sent as the fixed bytes
 * `UPGRADE_NOTICE`.
 */
type Encoded = Exclude<WireMessage, Level | UpgradeNotice>;

const toEncoded = (message: Exclude<WireMessage, UpgradeNotice>): Encoded =>
  message.type === "level" ? { type: "range", from: 0, blocks: [], prunedBelow: message.level } : message;

const fromEncoded = (message: Encoded): WireMessage =>
  message.type === "range" && message.from === 0 && message.blocks.length === 0
    ? { type: "level", level: message.prunedBelow }
    : message;

const versionPart: Part<number> = refine(u8, (version) =>
  version === WIRE_VERSION ? undefined : `got wire version ${version}, want ${WIRE_VERSION}`,
);

const idsPart = listUpTo(IDS_PER_MESSAGE_MAX, txIdPart);

type Member<M extends { type: string }, K extends M["type"]> = Extract<M, { type: K }>;

// A `transactions` message is encoded as its transactions, followed by up to three optional fields (P19):
// 1. `after`: for each transaction, the transaction that must come before it.
// 2. `pendingAt`: the sender's log size, in 8 bytes.
// 3. `toAll`: a flag, encoded as the single byte 1.
// The decoder can tell whether field 2 is present from the number of bytes that remain.

/**
 * A transaction's predecessor (the transaction that must come first) is either an ID or one of these special values. A
 * special value is encoded as one byte, its index in this list. An ID is encoded as the byte `NAMED.length`, followed
 * by the ID.
 */
const NAMED: readonly Predecessor[] = ["none", "previous", "unknown"];

const predecessorPart: Part<Predecessor> = {
  write(writer, value) {
    const isNamed = value === "none" || value === "previous" || value === "unknown";
    u8.write(writer, isNamed ? NAMED.indexOf(value) : NAMED.length);
    if (!isNamed) txIdPart.write(writer, value);
  },
  read(reader) {
    const tag = u8.read(reader);
    if (tag > NAMED.length) throw new RangeError(`got kind ${tag} of predecessor, want at most ${NAMED.length}`);
    return NAMED[tag] ?? txIdPart.read(reader);
  },
};

const TO_ALL = 1;

const txsPart = listUpTo(TXS_PER_MESSAGE_MAX, transactionPart);
const afterPart = listUpTo(TXS_PER_MESSAGE_MAX, predecessorPart);

/**
 * The encoding of a `transactions` message. The fields after the transactions are optional, because a node of the
 * previous release may omit them. Such a node sends those fields only to a peer that has sent it an empty `hello`.
 */
const transactionsPart: Part<TransactionsMessage> = refine<TransactionsMessage>(
  {
    write(writer, { txs, after, pendingAt, toAll }) {
      txsPart.write(writer, txs);
      if (after !== undefined) afterPart.write(writer, after);
      if (pendingAt !== undefined) u64.write(writer, pendingAt);
      if (toAll) u8.write(writer, TO_ALL);
    },
    read(reader) {
      const txs = txsPart.read(reader);
      if (reader.at === reader.bytes.length) return { type: "transactions", txs };
      const after = afterPart.read(reader);
      const pendingAt = reader.bytes.length - reader.at > 1 && { pendingAt: u64.read(reader) };
      if (reader.at === reader.bytes.length) return { type: "transactions", txs, after, ...pendingAt };
      const flag = u8.read(reader);
      if (flag !== TO_ALL) throw new RangeError(`got flag ${flag}, want ${TO_ALL}`);
      return { type: "transactions", txs, after, ...pendingAt, toAll: true };
    },
  },
  errorOf,
);

function errorOf({ txs, after, pendingAt, toAll }: TransactionsMessage): string | undefined {
  if (after === undefined && toAll) return "got a flag without predecessors";
  if (after === undefined) return pendingAt === undefined ? undefined : "got a log size without predecessors";
  if (after.length !== txs.length) return `got ${after.length} predecessors, want ${txs.length}`;
  return after[0] === "previous" ? "got a first transaction that follows the previous one" : undefined;
}

const transactionMembers = {
  announce: [32, struct<Member<TransactionMessage, "announce">>({ type: literal("announce"), ids: idsPart })],
  want: [33, struct<Member<TransactionMessage, "want">>({ type: literal("want"), ids: idsPart })],
  transactions: [34, transactionsPart],
  submitter: [35, submitterProofPart],
} as const;

const blockMembers = ({ finality }: CertificateParts) => {
  const rangeBlock = struct<RangeBlock>({
    header: headerPart,
    body: listUpTo(PARAMS.maxBlockTxs.max, transactionPart),
    certificate: nullable(finality),
  });
  const certified = { header: headerPart, certificate: finality };
  return {
    wantBlock: [48, struct<Member<BlockMessage, "wantBlock">>({ type: literal("wantBlock"), blockId: blockIdPart })],
    block: [
      49,
      struct<Member<BlockMessage, "block">>({ type: literal("block"), header: headerPart, txIds: txIdsPart }),
    ],
    wantRange: [50, struct<Member<BlockMessage, "wantRange">>({ type: literal("wantRange"), from: u64, count: u32 })],
    range: [
      51,
      struct<Member<BlockMessage, "range">>({
        type: literal("range"),
        from: u64,
        blocks: listUpTo(RANGE_BLOCKS_MAX, rangeBlock),
        prunedBelow: u64,
      }),
    ],
    outline: [
      52,
      struct<Member<BlockMessage, "outline">>({
        type: literal("outline"),
        from: u64,
        skipped: logPartOf(OUTLINE_IDS_MAX),
        last: rangeBlock,
      }),
    ],
    wantAnchor: [
      53,
      struct<Member<BlockMessage, "wantAnchor">>({ type: literal("wantAnchor"), from: u64, logSizeMin: u64 }),
    ],
    anchor: [
      54,
      struct<Member<BlockMessage, "anchor">>({
        type: literal("anchor"),
        from: u64,
        steps: listUpTo(ANCHOR_STEPS_MAX, seatStepPart(finality)),
        start: nullable(
          struct<AnchorStart>({
            head: struct<CertifiedHeader>(certified),
            block: rangeBlock,
            edge: listUpTo(EDGE_TILES_MAX, bytesUpTo(EDGE_TILE_BYTES_MAX)),
          }),
        ),
      }),
    ],
    wantHeaders: [
      55,
      struct<Member<BlockMessage, "wantHeaders">>({ type: literal("wantHeaders"), from: u64, count: u32 }),
    ],
    headers: [
      56,
      struct<Member<BlockMessage, "headers">>({
        type: literal("headers"),
        from: u64,
        headers: listUpTo(HEADERS_MAX, headerPart),
        prunedBelow: u64,
      }),
    ],
  } as const;
};

/**
 * The bytes of the `upgrade` message, which tells a peer that its software is too old for the table. Old software
 * cannot decode a new message type, so the message is disguised as a `hello`. The `hello` has a genesis with one
 * unknown parameter, and that parameter's name is the advice to upgrade.
 *
 * Nodes of the previous release may send these bytes even to an up-to-date peer. The decoder therefore recognizes them,
 * instead of rejecting them as a malformed `hello`.
 */
const UPGRADE_NOTICE = concatBytes(
  // The four bytes mean: wire version 1, type `hello`, a genesis follows, genesis version 3.
  Uint8Array.of(1, 16, 1, 3),
  pack(roomCodePart, "00000000"),
  pack(namePart, "-"),
  // The next 33 bytes set all fixed-position genesis parameters to zero. A list of named parameters follows. It has one
  // entry, with an empty value.
  new Uint8Array(33),
  Uint8Array.of(0, 0, 0, 1),
  pack(textUpTo(32), "amended: upgrade Roundtable"),
  Uint8Array.of(0, 0, 0, 0),
);
