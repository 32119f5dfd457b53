/** Parsers that read headers, transactions and certificates from JSON. */
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import { PARAMS } from "@/lib/protocol/chain/params";
import { VRF_PROOF_BYTES } from "@/lib/protocol/chain/seed";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { bytes, bytesUpTo, type Form, fields, id, integer, list, orNull, refuseForm, word } from "./forms";

const U32_MAX = 2 ** 32 - 1;
export const height = integer(1, Number.MAX_SAFE_INTEGER);
const seat = integer(0, SEATS_MAX - 1);

const anyHeader = fields<Omit<Header, "version"> & { readonly version: number | null }>({
  version: orNull(integer(3, 3)),
  height,
  round: integer(0, U32_MAX),
  parentId: id(),
  timestampMs: integer(0, Number.MAX_SAFE_INTEGER),
  proposer: seat,
  commitmentProof: bytes(VRF_PROOF_BYTES),
  seedAfter: id(),
  txCount: integer(0, U32_MAX),
  logSize: integer(0, Number.MAX_SAFE_INTEGER),
  logRoot: id(),
  namespaceCount: orNull(integer(0, U32_MAX)),
  namespaceRoot: orNull(id()),
  seatsAfter: orNull(id()),
});

/**
 * Parses a header. `namespaceCount`, `namespaceRoot` and `seatsAfter` must be all present or all null. The block ID
 * covers these fields only as a complete group. If just one or two were allowed, their values could be forged without
 * changing the block ID.
 */
export const headerForm: Form<Header> = (value, at, unknownFields) => {
  const { version, ...header } = anyHeader(value, at, unknownFields);
  const { namespaceCount, namespaceRoot, seatsAfter } = header;
  const absent = [namespaceCount, namespaceRoot, seatsAfter].filter((field) => field === null).length;
  if (absent !== 0 && absent !== 3)
    return refuseForm(at, value, "namespaceCount, namespaceRoot and seatsAfter, or null for all of them");
  if (version === null)
    return header.logSize <= U32_MAX ? header : refuseForm(`${at}.logSize`, header.logSize, `at most ${U32_MAX}`);
  return absent === 0 ? { version: 3, ...header } : refuseForm(at, value, "a namespaceRoot in version 3");
};

const anyPayload = bytesUpTo(PARAMS.maxTxBytes.max);

/** Parses a transaction. An empty payload is rejected, because such a transaction has no encoding and so no ID. */
export const transactionForm: Form<Transaction> = fields<Transaction>({
  version: integer(1, 1),
  namespace: integer(0, U32_MAX),
  salt: bytesUpTo(16),
  payload: (value, at, unknownFields) =>
    value === "" ? refuseForm(at, value, "at least 1 byte") : anyPayload(value, at, unknownFields),
});

export const certificateForm: Form<FinalityCertificate> = fields<FinalityCertificate>({
  type: word("finality"),
  height,
  round: integer(0, U32_MAX),
  signers: list(SEATS_MAX, seat),
  signatures: list(SEATS_MAX, bytes(64)),
  blockId: id(),
});

/**
 * Parses the hashes of a Merkle proof. The longest inclusion proof has 53 hashes, and the longest consistency proof has
 * 54.
 */
export const pathForm = list(54, bytes(32));
