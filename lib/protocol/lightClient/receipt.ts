/**
 * Verifies, reads and writes receipts. A receipt proves the exact position of a transaction, offline (P21). A
 * certificate proves that some block is final. Parent links lead from that block down to the transaction's block. A
 * Merkle path then leads from the transaction's ID to the log root in that block's header.
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { codec } from "@/lib/protocol/chain/codec";
import { hasUnboundedLog } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { unboundedParamsPart } from "@/lib/protocol/chain/paramsCodec";
import type { Receipt, SeatStep } from "@/lib/protocol/chain/proof";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { type ValidatorSet, validatorSetCodec } from "@/lib/protocol/chain/validatorSet";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";
import { checkForm, checkSignatures, openRecord } from "./certificate";
import { certificateForm, headerForm, height, pathForm, transactionForm } from "./chainForms";
import { bytesUpTo, type Form, fields, id, integer, list, Misformed, orNull, refuseForm, word } from "./forms";
import { toJson } from "./json";
import { parseSaved } from "./savedJson";
import { type Placed, sealingStep } from "./sealing";
import { afterStep, checkDescent, decidingSet, firstSet, lastSet } from "./sets";
import { type CheckStep, type Finding, fails, holds, runChecks } from "./steps";

export const RECEIPT_FORMAT = "roundtable-receipt/2";
/**
 * The format of receipts for tables with genesis version 3. It has the same fields as {@link RECEIPT_FORMAT}, but the
 * transaction's index in the log can exceed 32 bits.
 */
export const WIDE_RECEIPT_FORMAT = "roundtable-receipt/3";
export const receiptFormatOf = ({ genesis }: SignedGenesis) =>
  hasUnboundedLog(genesis.params) ? WIDE_RECEIPT_FORMAT : RECEIPT_FORMAT;
export const RECEIPT_BYTES_MAX = 1024 * 1024;
/** The maximum number of headers in a receipt: the certified block and up to 15 blocks before it. */
const HEADERS_MAX = 16;

/**
 * A signed genesis that `openRecord` has already verified. Every receipt of a table contains the same genesis. If a
 * receipt's genesis has exactly these bytes, the functions of this file skip decoding, encoding and verifying it.
 */
export interface KnownGenesis {
  readonly sealed: SignedGenesis;
  readonly hex: string;
  readonly table: ChainConfig;
}

export const genesisHexOf = (signedGenesis: SignedGenesis): string => toHex(signedGenesisCodec.encode(signedGenesis));

/** Verifies a receipt. Resolves to true if all of its claims are valid. Calls `emit` after each step. */
export async function verifyReceipt(
  receipt: Receipt,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
  known?: KnownGenesis,
): Promise<boolean> {
  const { sealed: signedGenesis, tx, txId, index, path, headers, certificate, networkId, steps } = receipt;
  const opened = signedGenesis === known?.sealed ? ok(known.table) : await openRecord(signedGenesis, verifier);
  if (!opened.ok) return runChecks([["acknowledgements", () => fails(opened.error)]], nowMs, emit);
  const table = opened.value;
  const [certified] = headers as readonly [Header];
  const own = headers.at(-1) as Header;
  let sets = firstSet(table);
  const decided = (): ChainConfig => decidingSet(sets, certified) ?? lastSet(sets);
  return runChecks(
    [
      [
        "acknowledgements",
        () =>
          table.networkId === networkId
            ? holds(`all ${countOf(table.n, "seat")} signed the genesis of network ${networkId}`)
            : fails(`got network ${networkId}, want ${table.networkId}, the ID of the signed genesis`),
      ],
      [
        "validators",
        async () => {
          for (const step of steps) {
            const next = await afterStep(sets, step, verifier, "optional");
            if (!next.ok) return fails(next.error);
            sets = next.value;
          }
          if (decidingSet(sets, certified) === undefined)
            return fails(
              `got no change to validator set ${certified.seatsAfter}, want all changes up to height ${certified.height}`,
            );
          const needed = sealingStep(receipt);
          if (needed !== undefined && needed.params === undefined)
            return fails(
              `got no parameters for block ${receipt.height}, want them to tell whether the transaction is sealed`,
            );
          return holds(steps.length === 0 ? "the genesis validator set" : `after ${countOf(steps.length, "change")}`);
        },
      ],
      ["certificate", () => checkForm(certificate, decided(), certified.height, blockIdOf(certified))],
      ["signatures", () => checkSignatures(certificate, decided(), verifier)],
      ["parent link", () => checkDescent(headers, sets)],
      [
        "transaction id",
        () => {
          const got = txIdOf(networkId, tx);
          return got === txId ? holds(got) : fails(`got ${txId}, want ${got}`);
        },
      ],
      [
        "inclusion",
        () => {
          const included = verifyInclusion(leafHash(fromHex(txId)), index, own.logSize, path, fromHex(own.logRoot));
          return included.ok ? holds(`entry ${index} of ${own.logSize}`) : fails(included.error.detail);
        },
      ],
      ["place", () => checkPlace(receipt, own)],
    ],
    nowMs,
    emit,
  );
}

/**
 * Checks two claims of the receipt: the height of the transaction's block, and the transaction's position in that
 * block. `own` is that block's header. After the block, the log has `own.logSize` entries, and the last `own.txCount`
 * entries are the block's transactions.
 */
function checkPlace({ height, index, position }: Receipt, own: Header): Finding {
  if (height !== own.height) return fails(`got height ${height}, want ${own.height}`);
  const first = own.logSize - own.txCount;
  if (index < first)
    return fails(`got entry ${index}, want an entry of block ${height}: ${first} to ${own.logSize - 1}`);
  if (position !== index - first) return fails(`got position ${position}, want ${index - first}`);
  return holds(`transaction ${position} of ${own.txCount} in block ${height}`);
}

/**
 * Converts a receipt's validator set changes to JSON. Omits the table parameters (`params`), unless a verifier needs
 * them to tell whether the transaction is sealed. At most one change keeps its parameters for that purpose.
 */
export function receiptStepsJson(receipt: Placed) {
  const needed = sealingStep(receipt);
  const without = ({ params: _, ...step }: SeatStep): SeatStep => step;
  return stepsJson(receipt.steps.map((step) => (step === needed ? step : without(step))));
}

/** Serializes a receipt as one line of JSON. */
export const receiptToText = (receipt: Receipt, known?: KnownGenesis): string => {
  const { networkId, txId, height, index, position, sealed: signedGenesis, tx, path, headers, certificate } = receipt;
  return JSON.stringify({
    format: receiptFormatOf(signedGenesis),
    networkId,
    txId,
    height,
    index,
    position,
    sealed: signedGenesis === known?.sealed ? known.hex : genesisHexOf(signedGenesis),
    steps: receiptStepsJson(receipt),
    tx: toJson(tx),
    path: toJson(path),
    headers: toJson(headers),
    certificate: toJson(certificate),
  });
};

/**
 * Converts validator set changes to JSON. Each set and its parameters are written as the hex of their binary encoding,
 * because the hashes in a header are computed from that encoding.
 */
export const stepsJson = (steps: readonly SeatStep[]) =>
  steps.map(({ header, certificate, seats, params }) => ({
    header: toJson(header),
    certificate: toJson(certificate),
    seats: toHex(validatorSetCodec.encode({ from: header.height + 1, seats })),
    ...(params && { params: toHex(amendedParamsCodec.encode(params)) }),
  }));

/** Parses a receipt from JSON with any formatting. An unknown or repeated field gives an error that names the field. */
export function receiptFromText(file: string): Result<Receipt, string> {
  const saved = parseSaved(file, RECEIPT_BYTES_MAX, "a receipt");
  return saved.ok ? receiptFromJson(saved.value) : saved;
}

export function receiptFromJson(json: unknown, known?: KnownGenesis): Result<Receipt, string> {
  try {
    const { format, ...receipt } = receiptForm(known)(json, "", "refused");
    const want = receiptFormatOf(receipt.sealed);
    if (format !== want) return err(`got format ${format}, want ${want} for this table's genesis version`);
    return receipt.headers.length === 0 ? err("got no headers, want 1 to 16") : ok(receipt);
  } catch (error) {
    if (error instanceof Misformed) return err(error.message);
    throw error;
  }
}

const SIGNED_GENESIS_BYTES_MAX = 64 * 1024;

export const signedGenesisForm: Form<SignedGenesis> = (value, at, unknownFields) => {
  const decoded = signedGenesisCodec.decode(bytesUpTo(SIGNED_GENESIS_BYTES_MAX)(value, at, unknownFields));
  return decoded.ok ? decoded.value : refuseForm(at, value, `a signed genesis: ${decoded.error.detail}`);
};

const setForm: Form<ValidatorSet> = (value, at, unknownFields) => {
  const decoded = validatorSetCodec.decode(bytesUpTo(SIGNED_GENESIS_BYTES_MAX)(value, at, unknownFields));
  return decoded.ok ? decoded.value : refuseForm(at, value, `a validator set: ${decoded.error.detail}`);
};

const amendedParamsCodec = codec("parameters", unboundedParamsPart);

const paramsForm: Form<Params> = (value, at, unknownFields) => {
  const decoded = amendedParamsCodec.decode(bytesUpTo(SIGNED_GENESIS_BYTES_MAX)(value, at, unknownFields));
  return decoded.ok ? decoded.value : refuseForm(at, value, `parameters: ${decoded.error.detail}`);
};

/** The maximum number of validator set changes to parse. A receipt with this many would exceed its size limit. */
const STEPS_MAX = 1_000;

const givenStep = fields<
  Pick<SeatStep, "header" | "certificate"> & { readonly seats: ValidatorSet; readonly params: Params | null }
>({
  header: headerForm,
  certificate: certificateForm,
  seats: setForm,
  params: orNull(paramsForm),
});
const stepForm: Form<SeatStep> = (value, at, unknownFields) => {
  const { header, certificate, seats, params } = givenStep(value, at, unknownFields);
  if (seats.from !== header.height + 1)
    refuseForm(`${at}.seats`, `a set from height ${seats.from}`, `a set from height ${header.height + 1}`);
  return { header, certificate, seats: seats.seats, ...(params && { params }) };
};
export const stepsForm = list(STEPS_MAX, stepForm);

const receiptForm = (known: KnownGenesis | undefined) =>
  fields<Receipt & { readonly format: string }>({
    format: word(RECEIPT_FORMAT, WIDE_RECEIPT_FORMAT),
    networkId: id<NetworkId>(),
    txId: id<TxId>(),
    height,
    index: integer(0, Number.MAX_SAFE_INTEGER),
    position: integer(0, 2 ** 32 - 1),
    sealed: (value, ...rest) => (known && value === known.hex ? known.sealed : signedGenesisForm(value, ...rest)),
    steps: stepsForm,
    tx: transactionForm,
    path: pathForm,
    headers: list(HEADERS_MAX, headerForm),
    certificate: certificateForm,
  });
