/**
 * Checks final blocks. S1: one block per height, on all hosts and over restarts. S2: each links to its parent. S3: its
 * proposer is the one of the oracle's own draw, and its time and log are valid. window.ts checks repeated IDs.
 */

import { finalIn } from "@/extras/simulator/hosts/finals";
import { EPOCH_MS } from "@/extras/simulator/world/clock";
import { count, type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { toHex } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { held } from "@/lib/validator/storage/tables";
import { judgeAnswers } from "./answers";
import { judgeCertificate } from "./certificates";
import { judgeEnvelopes } from "./envelopes";
import { stampOf } from "./ownAmendment";
import { drawOf, idOfHeader, inEra, seedAfter } from "./ownCodec";
import { paramsAt, setAt } from "./setBooks";
import { judgeExtension } from "./sets";
import { fail } from "./state";
import { judgeEntries } from "./window";

/** A correct host has finalized a block. */
export function judgeFinal(world: World, host: Host, note: Extract<NodeNote, { type: "final" }>): void {
  const { oracle } = world;
  const { tip, certificate, txIds, synced } = note;
  count(world, synced ? "blocks synced" : "blocks decided");
  if (certificate !== null) {
    if (certificate.blockId !== tip.id) fail("S4", `the certificate of ${tip.id} is for ${certificate.blockId}`);
    judgeCertificate(world, certificate);
  }
  const known = oracle.chain.get(tip.height);
  if (known !== undefined && known.blockId !== tip.id)
    fail("S1", `host ${host.index} has ${tip.id} at height ${tip.height}, another has ${known.blockId}`);
  const stored = finalIn(host, tip.height) ?? fail("S5", `height ${tip.height} is final, and nobody stores it`);
  if (stored.blockId !== tip.id) fail("S1", `host ${host.index} stored ${stored.blockId} at height ${tip.height}`);
  if (known !== undefined) return;
  judgeBlock(world, stored, txIds);
  settle(world, stored.header, txIds);
}

/** Checks blocks that are on disk without having been reported, after a crash between the two. */
export function judgeFound(world: World, { disk }: Host): void {
  for (const block of held(disk.blocks.slice(world.oracle.chain.size))) {
    const { header, blockId, txIds, certificate } = block;
    if (certificate !== null && certificate.blockId === blockId) judgeCertificate(world, certificate);
    judgeBlock(world, block, txIds);
    settle(world, header, txIds);
  }
}

function judgeBlock(world: World, block: FinalBlock, txIds: readonly TxId[]): void {
  const { header, blockId, body } = block;
  const { height, round } = header;
  const { oracle, table } = world;
  const parent = oracle.chain.get(height - 1);
  const parentId: string = parent?.blockId ?? table.networkId;
  if (idOfHeader(header) !== blockId) fail("S2", `the header of height ${height} is not that of ${blockId}`);
  if (header.parentId !== parentId) fail("S2", `height ${height} does not link to its parent`);
  if (parent === undefined && height > 1) fail("S2", `height ${height} is final before the one below it`);
  judgeTime(world, header, parent?.timestampMs ?? EPOCH_MS);
  if (header.logSize !== (parent?.logSize ?? 0) + txIds.length) fail("S3", `height ${height} counts its log wrong`);
  const { maxBlockTxs, maxBlockBytes } = paramsAt(world, height);
  if (txIds.length > maxBlockTxs) fail("S3", `height ${height} has ${txIds.length} transactions`);
  const draw = drawOf(world, height, round) ?? fail("S3", `height ${height} cannot be drawn`);
  if (header.proposer !== draw.proposer)
    fail("S3", `height ${height} was proposed by ${header.proposer}, drawn was ${draw.proposer}`);
  if (toHex(header.commitmentProof) !== toHex(draw.proof)) fail("S3", `height ${height} holds a foreign draw`);
  if (body === null) fail("S5", `height ${height} is final without its transactions`);
  const bytes = body.reduce((sum, { salt, payload }) => sum + salt.length + payload.length, 0);
  if (bytes > maxBlockBytes) fail("S3", `height ${height} has more than ${bytes} bytes`);
  judgeExtension(world, header, txIds, body);
  const [next, seed] = [setAt(oracle, height + 1), seedAfter(world, height, draw.beta)];
  const isStamped = next.isAmended && next.from === height + 1;
  if (header.seedAfter !== (isStamped ? stampOf(seed, next.params) : seed))
    fail(isStamped ? "S30" : "S3", `height ${height} has a seed of its own`);
  judgeEnvelopes(world, { header, blockId, txIds, body });
  judgeAnswers(world, { header, blockId, txIds, body });
  if (world.config.forgery !== undefined || world.executors !== undefined) oracle.archive.push(block);
  if (world.config.window !== undefined)
    for (const [i, tx] of body.entries()) oracle.log.bodies.set(txIds[i] as TxId, tx);
}

/** P15: a quorum attested the block, so its timestamp is at most maxDriftMs ahead of a correct validator's clock. */
function judgeTime(world: World, { height, timestampMs }: Header, parentMs: number): void {
  if (timestampMs <= parentMs) fail("S3", `height ${height} is not later than its parent`);
  const { offsetMs } = world.config.node;
  const latest = Math.max(parentMs + 1, EPOCH_MS + world.nowMs + offsetMs + paramsAt(world, height).maxDriftMs + 1);
  if (timestampMs > latest) fail("S3", `height ${height} is ${timestampMs - latest} ms in the future`);
}

function settle(world: World, header: Header, txIds: readonly TxId[]): void {
  const { oracle } = world;
  const { height, round, proposer, timestampMs, logSize, logRoot, seedAfter: seed } = header;
  oracle.chain.set(height, {
    blockId: idOfHeader(header) as BlockId,
    proposer,
    timestampMs,
    logSize,
    logRoot,
    seedAfter: seed,
    txIds,
  });
  judgeEntries(world, header, txIds);
  for (const id of txIds) {
    if (oracle.final.has(id)) continue;
    oracle.final.set(id, height);
    if (oracle.accepted.has(id)) oracle.waiting--;
  }
  if (txIds.length === 0) mark(world, "an empty block became final");
  if (txIds.length === paramsAt(world, height).maxBlockTxs) mark(world, "a block was full");
  const decided = world.oracle.heights.get(height)?.certified;
  if (inEra(round) > 0 || decided?.has("nullify/0")) mark(world, "a height was decided after round 0");
  if (
    decided !== undefined &&
    [...decided].some(([key]) => key.startsWith("finality/") && Number(key.slice(9)) > round)
  )
    mark(world, "a carried block became final");
}

/** At the end all correct hosts have the same blocks on their disks. */
export function judgeDisks(world: World): void {
  for (const host of world.hosts) {
    if (!isCorrect(host)) continue;
    for (const { header, blockId } of held(host.disk.blocks))
      if (world.oracle.chain.get(header.height)?.blockId !== blockId)
        fail("S1", `the disk of host ${host.index} has ${blockId} at height ${header.height}`);
  }
}
