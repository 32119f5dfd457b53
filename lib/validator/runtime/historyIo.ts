/** Performs the store calls and signature checks that the history fetcher requests (machine/sync/history.ts). */

import type { Bytes } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import { readNode, tileKey, tileOf, tilesOf } from "@/lib/protocol/merkle/tiles";
import type { HistoryIo, HistoryResult, Inspected } from "@/lib/validator/machine/state/historyState";
import type { Sets } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable, readableBlocks } from "@/lib/validator/storage/readable";
import { StorageError } from "@/lib/validator/storage/store";
import { anchorBlock, unlessDamaged } from "./anchor";
import { hasValidCertificate, type SignatureVerifier } from "./serve";

/** A storage error becomes a result, because no vote depends on this I/O. */
export function* performHistoryIo(
  store: BlockStore,
  verifier: SignatureVerifier,
  sets: Sets,
  io: HistoryIo,
): Procedure<HistoryResult> {
  try {
    switch (io.type) {
      case "readMissing":
        return { type: "missingRead", read: io.read, missing: yield* wait(store.missing()) };
      case "findAnchor": {
        const span = { from: io.from, until: yield* firstAfter(store, io, io.timestampMaxMs) };
        const block = yield* anchorBlock(store, verifier, sets, span, io.logSizeMax);
        return { type: "anchorFound", header: block?.header ?? null };
      }
      case "survey":
        return yield* survey(store, io);
      case "findProof":
        return yield* findProof(store, verifier, sets, io);
      case "inspect": {
        const stored = yield* storedAt(store, io.height);
        const nextParentId = (yield* storedAt(store, io.height + 1))?.header.parentId ?? null;
        return { type: "inspected", stored, nextParentId, log: yield* logEntries(store, io.logFrom, io.logUntil) };
      }
      case "verify":
        return { type: "verified", valid: yield* wait(verifier.verifyAll(io.checks)) };
      case "fill":
        yield* wait(store.fill(io.blocks, io.whole));
        return { type: "stored" };
      case "restore":
        yield* wait(store.restore(io.block));
        return { type: "stored" };
    }
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    if (io.type === "findAnchor") return { type: "anchorFound", header: null };
    return io.type === "readMissing"
      ? { type: "missingRead", read: io.read, missing: "unreadable" }
      : { type: "failed" };
  }
}

/** Returns a height below which the stored blocks of the span have timestamps of at most `timestampMaxMs`. */
function* firstAfter(store: BlockStore, { from, until }: Span, timestampMaxMs: number): Procedure<Height> {
  let [low, high] = [from, until];
  // Timestamps never decrease. The first probe is the whole span, which ends the search if there is no minimum age.
  for (let middle = high; low < high; middle = Math.ceil((low + high) / 2)) {
    const header = yield* lastHeader(store, { from: low, until: middle });
    if (header === null || header.timestampMs <= timestampMaxMs) low = middle;
    else high = header.height;
  }
  return low;
}

/** The header of the last stored block of the span. Damaged records are left out, so that they cannot stop pruning. */
function* lastHeader(store: BlockStore, { from, until }: Span): Procedure<Header | null> {
  for (let below = until; below > from; below--)
    try {
      return (yield* wait(store.lastBlock({ from, until: below }, Number.MAX_SAFE_INTEGER)))?.header ?? null;
    } catch (error) {
      if (!isUnreadable(error) || until - below >= DAMAGED_MAX) throw error;
    }
  return null;
}

/** With more damaged records in a row, the search fails, and the node tries again at its next pruning step. */
const DAMAGED_MAX = 16;

/** In a gateway, `blocks` omits a block whose body is lost. That block's ID must still authenticate the download. */
function* storedAt(store: BlockStore, height: Height): Procedure<FinalBlock | null> {
  const [block] = yield* readableBlocks(store, height, 1);
  const span = { from: height, until: height + 1 };
  return block ?? (yield* unlessDamaged(() => store.lastBlock(span, Number.MAX_SAFE_INTEGER)));
}

function* survey(store: BlockStore, { from, until }: Span): Procedure<HistoryResult> {
  const blocks = yield* readableBlocks(store, from, until - from);
  const links = blocks.map(({ blockId, header, body }) => ({
    blockId,
    parentId: header.parentId,
    hasBody: body !== null,
  }));
  const next = blocks.length === until - from ? yield* storedAt(store, until) : null;
  return { type: "surveyed", links, nextParentId: next?.header.parentId ?? null };
}

/** Finds the highest stored block of the span that has a valid certificate. */
export function* findProof(
  store: BlockStore,
  verifier: SignatureVerifier,
  sets: Sets,
  { from, until }: Span,
): Procedure<HistoryResult & { type: "proofFound" }> {
  let highest: Height | null = null;
  for (let height = until - 1; height >= from; height--) {
    const block = yield* storedAt(store, height);
    if (block === null) continue;
    highest ??= height;
    if (yield* hasValidCertificate(block, verifier, sets)) return { type: "proofFound", proven: height, highest };
  }
  return { type: "proofFound", proven: null, highest };
}

/** The log's transaction IDs. If their record is damaged, returns the leaf hashes, which are stored separately. */
function* logEntries(store: BlockStore, from: number, until: number): Procedure<Inspected["log"]> {
  try {
    const { ids } = yield* wait(store.log(from, until));
    if (ids.length === until - from) return { ids };
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  const nodes = Array.from({ length: until - from }, (_, i) => ({ level: 0, index: from + i }));
  const tiles = new Map<string, Bytes | null>();
  for (const tile of tilesOf(nodes)) tiles.set(tileKey(tile), yield* wait(store.tile(tile.tier, tile.column)));
  const leaves = nodes.map((node) => {
    const tile = tiles.get(tileKey(tileOf(node)));
    return (tile && readNode(tile, node)) ?? new Uint8Array(0);
  });
  return { leaves };
}
