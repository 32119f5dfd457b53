/**
 * Checks old blocks (P22). S17: every block that a correct host backfills or repairs is the final block, and the host's
 * log equals the final log. L7: after healing, no block stays missing, damaged or unprovable at a correct host while a
 * correct peer can serve that block.
 */

import { cryptoOf, signerOf } from "@/extras/simulator/world/keys";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { equalBytes, fromHex } from "@/lib/base/bytes";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { blockIn } from "@/lib/validator/storage/tables";
import { idOfHeader, quorumOf, RECEIPT_HEADERS_MAX, votedBytes } from "./ownCodec";
import { keyAt, setAt, sizeAt } from "./setBooks";
import { fail } from "./state";

/** S17: called before the history fetcher's blocks are written to the disk. */
export function judgeFetched(world: World, host: Host, blocks: readonly FinalBlock[]): void {
  if (!world.oracle.judging || !isCorrect(host)) return;
  for (const block of blocks) {
    const { height } = block.header;
    const final = world.oracle.chain.get(height);
    const name = `host ${host.index} fetched a block of height ${height}`;
    if (idOfHeader(block.header) !== final?.blockId) fail("S17", `${name} that is not the final one`);
    const ids = txIdsOf(world.table.networkId, block.body ?? []);
    if (ids.join() !== final.txIds.join()) fail("S17", `${name} with other transactions`);
    if (world.config.envelopes !== undefined) world.oracle.envelopes.fetched.add(`${host.index}/${height}`);
    const needsCertificate = block.certified || setAt(world.oracle, height + 1).from === height + 1;
    if (needsCertificate && !isCertified(world, block)) fail("S17", `${name} and relies on its invalid certificate`);
  }
  markFetched(world, host, blocks);
}

function markFetched(world: World, { node }: Host, blocks: readonly FinalBlock[]): void {
  const job = node?.history.job;
  if (!job || blocks.length === 0) return;
  const { task, asked } = job;
  if (asked.length > 1) mark(world, "old blocks came from a second peer after the first had failed");
  if (task.type === "newest") mark(world, "skipped blocks were backfilled");
  if (task.type === "read") mark(world, "a client's read fetched a skipped block");
  if (task.type === "repair") mark(world, "a damaged block was repaired");
  if (task.type === "certify") mark(world, "a missing certificate was fetched");
}

/** Verifies the block's own certificate with the oracle's encoding. */
function isCertified(world: World, { certificate, blockId, header: { height } }: FinalBlock): boolean {
  if (certificate?.blockId !== blockId || new Set(certificate.signers).size < quorumOf(sizeAt(world, height)))
    return false;
  const { sign } = cryptoOf(world.config.tier);
  return certificate.signers.every((seat, i) => {
    const [key, signature] = [keyAt(world, height, seat), certificate.signatures[i]];
    const bytes = votedBytes(world, "finality", { height, round: certificate.round, seat }, fromHex(blockId));
    return key !== undefined && signature !== undefined && equalBytes(sign(signerOf(key), bytes), signature);
  });
}

/** S17 at the end of a run. A transaction's height is only a peer's claim while its block is missing. */
export function judgeLogs({ hosts, oracle }: World): void {
  const { ids, heights } = oracle.log;
  for (const { index, disk } of hosts.filter(isCorrect))
    for (const [i, id] of disk.ids.entries()) {
      const [at, place] = [disk.kept.logIndex + i, disk.places.get(id)];
      if (id !== ids[at]) fail("S17", `host ${index} has another transaction at log position ${at}`);
      if (place === undefined || place.index < at || ids[place.index] !== id)
        fail("S17", `host ${index} does not know the newest position of transaction ${id}`);
      // The blocks of an anchor's window are never fetched.
      const isFetched = disk.missing === null && (heights[place.index] ?? 0) >= disk.kept.height;
      if (isFetched && place.height !== heights[place.index])
        fail("S17", `host ${index} has all blocks but places transaction ${id} at a wrong height`);
    }
}

/** S17: after an outline, the mempool holds none of the transactions of the skipped blocks. */
export function judgeSkipped({ index, node }: Host, ids: readonly TxId[]): void {
  const pending = ids.find((id) => node?.pool.laneOf.has(id));
  if (pending !== undefined)
    fail("S17", `host ${index} keeps ${pending} in its mempool although a skipped block has it`);
}

/** A block that a correct host lacks although a correct peer can serve it. */
export interface Lack {
  readonly host: Host;
  readonly height: Height;
  readonly what: "missing" | "damaged" | "unprovable";
  /** False if the host must fetch the block by itself; true if it only has to when a client reads the block. */
  readonly needsRead: boolean;
}

/** L7: everything that the correct hosts still have to fetch. */
export function lacksOf(world: World): Lack[] {
  const hosts = world.hosts.filter((host) => isCorrect(host) && host.node !== null);
  const provable = hosts.map((host) => provableAt(world, host));
  const isServed = (height: Height): boolean => provable.some((heights) => heights.has(height));
  return hosts.flatMap((host, i) => {
    const { disk, unreadable } = host;
    const heights = Array.from({ length: disk.blocks.length }, (_, at) => at + 1);
    const inSpan = (height: Height): boolean =>
      disk.missing !== null && height >= disk.missing.from && height < disk.missing.until;
    // Backfill stops at a block that no peer has, so only a client's read reaches the blocks beyond that one.
    const isBlocked = heights.some((height) => inSpan(height) && !isServed(height));
    return heights.filter(isServed).flatMap((height): Lack[] => {
      if (unreadable.has(height)) return [{ host, height, what: "damaged", needsRead: true }];
      if (isBlocked ? blockIn(disk, height) === null : inSpan(height))
        return [{ host, height, what: "missing", needsRead: isBlocked }];
      if (isBlocked || provable[i]?.has(height) || [...unreadable].some((at) => at > height)) return [];
      return [{ host, height, what: "unprovable", needsRead: !isReviewed(host, height) }];
    });
  });
}

/** The background review covers only the blocks that the host has received since its last start. */
const isReviewed = ({ startHeight }: Host, height: Height): boolean => height > startHeight;

/** The heights from which the host has readable blocks up to a valid certificate, within the length of a proof. */
export function provableAt(world: World, { disk, unreadable }: Host): ReadonlySet<Height> {
  const provable = new Set<Height>();
  let headers = Number.POSITIVE_INFINITY;
  for (let height = disk.blocks.length; height >= 1; height--) {
    const block = unreadable.has(height) ? null : blockIn(disk, height);
    if (block === null) headers = Number.POSITIVE_INFINITY;
    else headers = block.certified || isCertified(world, block) ? 1 : headers + 1;
    if (headers <= RECEIPT_HEADERS_MAX) provable.add(height);
  }
  return provable;
}
