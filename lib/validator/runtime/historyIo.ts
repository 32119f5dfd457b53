/** Performs the store calls and signature checks that the history fetcher requests (machine/sync/history.ts). */

import type { Bytes } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import { readNode, tileKey, tileOf, tilesOf } from "@/lib/protocol/merkle/tiles";
import type { HistoryIo, HistoryResult, Inspected } from "@/lib/validator/machine/state/historyState";
import type { Sets } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable, readableBlocks } from "@/lib/validator/storage/readable";
import { StorageError } from "@/lib/validator/storage/store";
import { anchorBlock } from "./anchor";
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
        const block = yield* anchorBlock(store, verifier, sets, io, io.logSizeMax);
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
  } catch (fault) {
    if (!(fault instanceof StorageError)) throw fault;
    if (io.type === "findAnchor") return { type: "anchorFound", header: null };
    return io.type === "readMissing"
      ? { type: "missingRead", read: io.read, missing: "unreadable" }
      : { type: "failed" };
  }
}

function* storedAt(store: BlockStore, height: Height): Procedure<FinalBlock | null> {
  return (yield* readableBlocks(store, height, 1))[0] ?? null;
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
  } catch (fault) {
    if (!isUnreadable(fault)) throw fault;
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
