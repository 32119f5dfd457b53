/**
 * L6: a correct observer can prove every block to a client. It stores a valid finality certificate of the block, or of a
 * descendant that the same validator set decided, and the headers in between: at most 16, as in a receipt (P22, P30).
 */

import { cryptoOf, signerOf } from "@/extras/simulator/world/keys";
import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { fromHex, toHex } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { idOfHeader, quorumOf, RECEIPT_HEADERS_MAX, votedBytes } from "./ownCodec";
import type { Demand } from "./progress";
import { retentionOf } from "./pruning";
import { setAt } from "./setBooks";

/** Time to catch up, and for each peer to let a request time out. */
const CATCH_UP_MS = 60_000;
const PER_PEER_MS = 20_000;
const BLOCKS = 16;

/** L6, for the blocks that are final now, except those that the observer has pruned or left behind an anchor. */
export function proofDemand(world: World, observer: Host): Demand {
  const last = world.oracle.chain.size;
  let next = 1;
  return {
    invariant: "L6",
    ms: CATCH_UP_MS + PER_PEER_MS * world.hosts.length,
    blocks: BLOCKS,
    isMet() {
      next = Math.max(next, observer.disk.kept.height);
      while (next <= last && (canProve(world, observer, next) || isLost(world, observer, next))) next++;
      return next > last;
    },
    describe: () => `host ${observer.index} cannot prove block ${next}; its tip is ${observer.node?.core.tip.height}`,
  };
}

/**
 * Whether the correct peers that had a block have pruned it or left. That excuses only an observer that may not skip history,
 * or that keeps it from block 1 and lacks that block. Any other observer must let its history begin after the gap.
 */
function isLost(world: World, observer: Host, height: Height): boolean {
  const { entries, maySkip } = retentionOf(world, observer);
  if (entries !== null || (maySkip && (observer.disk.kept.height > 1 || observer.disk.blocks[0]))) return false;
  const remaining = world.hosts.filter((host) => isCorrect(host) && !host.gone);
  const hasPruned = ({ disk }: Host): boolean => height < disk.kept.height;
  return remaining.some(hasPruned) && remaining.every((host) => hasPruned(host) || !host.disk.blocks[height - 1]);
}

function canProve(world: World, { disk }: Host, height: Height): boolean {
  const { oracle } = world;
  for (let at = height; at < height + RECEIPT_HEADERS_MAX && setAt(oracle, at) === setAt(oracle, height); at++) {
    const block = disk.blocks[at - 1];
    if (!block || block.blockId !== oracle.chain.get(at)?.blockId) return false;
    if (isCertified(world, block)) return true;
  }
  return false;
}

function isCertified(world: World, { header, certificate }: FinalBlock): boolean {
  if (certificate === null) return false;
  const { height, round, blockId, signers, signatures } = certificate;
  const { keys } = setAt(world.oracle, height);
  if (height !== header.height || new Set(signers).size < quorumOf(keys.length)) return false;
  const { sign } = cryptoOf(world.config.tier);
  const isSignedBy = (seat: number, i: number): boolean => {
    const [key, signature] = [keys[seat], signatures[i]];
    const bytes = votedBytes(world, "finality", { height, round, seat }, fromHex(blockId));
    return key !== undefined && signature !== undefined && toHex(sign(signerOf(key), bytes)) === toHex(signature);
  };
  return signers.every(isSignedBy) && blockId === idOfHeader(header);
}
