/**
 * Snapshots in a chain's storage. While the mark `loading` is set, the storage holds no chain, but only checked pieces that
 * the next attempt can use. The pool's transactions outlast all of this.
 */

import { type Certificate, certificatePart } from "@/extras/ethereum/certificates/format";
import { createBatch } from "@/extras/ethereum/chain/batch";
import { addBlock } from "@/extras/ethereum/chain/derive";
import { EMPTY_BODY } from "@/extras/ethereum/chain/header";
import { hashesInPage, pageKey } from "@/extras/ethereum/chain/opened";
import { MARK, NUMBER, openedKey, record, STATE_ENTRY } from "@/extras/ethereum/chain/records";
import { setFirstTip } from "@/extras/ethereum/chain/storedTip";
import type { Change, Storage, StorageTable } from "@/extras/ethereum/chain/types";
import { present } from "@/lib/base/assert";
import { type Bytes, equalBytes } from "@/lib/base/bytes";
import { bytesUpTo, flag, struct } from "@/lib/protocol/chain/codec";
import { isStored } from "./pieces";
import { REMAINDER } from "./remainder";

/** With the storage table `state`, it is a whole snapshot. */
export interface Certified {
  readonly certificate: Certificate;
  /** Whether a quorum of the seats of that time has voted, and not only f + 1. */
  readonly hasQuorum: boolean;
  readonly remainder: Bytes;
}

const CERTIFIED = record(
  "certified state",
  struct<Certified>({ certificate: certificatePart, hasQuorum: flag, remainder: bytesUpTo(2 ** 32 - 1) }),
);

export const certifiedRow = (certified: Certified): Change => ["marks", MARK.certified, CERTIFIED.encode(certified)];

export function readCertified(storage: Storage): Certified | undefined {
  const stored = storage.get("marks", MARK.certified);
  return stored && CERTIFIED.decode(stored);
}

export function readPiece(storage: Storage, key: Bytes): Bytes | undefined {
  const stored = isStored(key) ? storage.get("state", key) : undefined;
  return stored && STATE_ENTRY.decode(stored).value;
}

const [START, END] = [new Uint8Array(0), new Uint8Array(256).fill(255)];

export const hasPieces = (storage: Storage): boolean => storage.entries("state", START, END, 1).length > 0;
export const isLoading = (storage: Storage): boolean => storage.get("marks", MARK.loading) !== undefined;

/** Gives up the stored chain, if there is one. */
export function beginLoading(storage: Storage): void {
  if (isLoading(storage)) return;
  // A state this small, such as that of block 0, is not worth a search for each piece and a sweep at the end.
  const rows = storage.entries("state", START, END, REUSED_PIECES_MIN);
  const dropped = rows.length < REUSED_PIECES_MIN ? rows.map(([key]): Change => ["state", key, null]) : [];
  storage.write([["marks", MARK.loading, Uint8Array.of(1)], ...dropped], true);
}

const REUSED_PIECES_MIN = 256;

/** The block's number also tells these pieces from those of earlier attempts. */
export function writePieces(storage: Storage, blockNumber: number, pieces: readonly (readonly [Bytes, Bytes])[]): void {
  const changes = pieces
    .filter(([key]) => isStored(key))
    .map(([key, value]): Change => ["state", key, STATE_ENTRY.encode({ writtenAt: blockNumber, value })]);
  if (changes.length > 0) storage.write(changes);
}

/**
 * Makes a chain of the pieces of a complete walk. Yields after each write.
 * @param hadPieces whether the storage had any before the walk
 */
export function* install(
  storage: Storage,
  networkId: string,
  certified: Certified,
  hadPieces: boolean,
): Generator<void> {
  const { first, body, ...rest } = REMAINDER.decode(certified.remainder);
  const { number } = rest.head;
  yield* removeChain(storage);
  if (hadPieces) yield* remove(storage, "state", (_, stored) => STATE_ENTRY.decode(stored).writtenAt !== number);
  const { tableHeight } = certified.certificate.state;
  const markOpened = (hashes: typeof rest.opened.recent) =>
    storage.write(hashes.map((hash) => ["hashes", openedKey(hash), NUMBER.encode(tableHeight)]));
  for (const page of rest.opened.pages)
    yield markOpened(hashesInPage(present(readPiece(storage, pageKey(page)), "a page of opened transactions")));
  markOpened(rest.opened.recent);
  const batch = createBatch(storage);
  addBlock(batch, first, EMPTY_BODY);
  addBlock(batch, rest.head, body);
  setFirstTip(batch, networkId, { ...rest, tableHeight, oldestState: number, firstBlock: number });
  storage.write([...batch.changes(), certifiedRow(certified), ["marks", MARK.loading, null]], true);
}

/** Empties a storage that is loading. Yields after each write. */
export function* abandon(storage: Storage): Generator<void> {
  yield* removeChain(storage);
  yield* remove(storage, "state");
  storage.write([["marks", MARK.loading, null]], true);
}

function* removeChain(storage: Storage): Generator<void> {
  yield* remove(storage, "marks", (key) => !equalBytes(key, MARK.loading));
  for (const table of ["headers", "bodies", "hashes", "obsolete"] as const) yield* remove(storage, table);
}

function* remove(
  storage: Storage,
  table: StorageTable,
  isGone = (_key: Bytes, _value: Bytes) => true,
): Generator<void> {
  // A block's body or journal can have megabytes.
  const step = table === "bodies" || table === "obsolete" ? 64 : 8_192;
  for (let from: Bytes | undefined = START; from !== undefined; yield) {
    const rows = storage.entries(table, from, END, step);
    const changes = rows.filter((row) => isGone(...row)).map(([key]): Change => [table, key, null]);
    if (changes.length > 0) storage.write(changes);
    const last: Bytes | undefined = rows[step - 1]?.[0];
    from = last && Uint8Array.of(...last, 0);
  }
}
