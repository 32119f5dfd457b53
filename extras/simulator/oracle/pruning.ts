/**
 * Checks pruning and joining by an anchor (P22). S19: a correct host always stores the whole window and every block that
 * changes the validator set, votes only with the whole window, and stores little more than `keep` if it prunes.
 * S20: a host reports a transaction as expired only after it has fallen behind by more than a window.
 */

import { finalIn } from "@/extras/simulator/hosts/finals";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { Retention } from "@/lib/validator/machine/state/joinState";
import { hasSeenAnswers, judgeAnchor } from "./answers";
import { ANSWER_HEIGHTS, hasEnvelopeTag } from "./envelopes";
import { noteUnseenSets } from "./motions";
import { idOfHeader } from "./ownCodec";
import { releasePromise } from "./pool";
import type { Demand } from "./progress";
import { latestSet, paramsAt, seatAt, setOf } from "./setBooks";
import { fail } from "./state";
import { logSizeAt, windowOf } from "./window";

/** The history that the host may drop. Of the hosts that never prune, those at odd indices may skip it, as a tab does. */
export function retentionOf({ config: { window } }: World, { index }: Host): Retention {
  const entries = window?.keep[index % window.keep.length] ?? null;
  if (entries === null) return { entries, ageMs: 0, maySkip: index % 2 === 1 };
  return { entries, ageMs: window?.keepForMs ?? 0, maySkip: true };
}

const keepOf = (world: World, host: Host): number | null => retentionOf(world, host).entries;

/** S19: checks a write of a correct host before the disk performs it. */
export function judgeWrite(world: World, host: Host, { batch, vote }: Extract<NodeEffect, { type: "write" }>): void {
  if (world.config.window === undefined) return;
  const { log, sets, chain } = world.oracle;
  // After an anchor, a host passes through decided heights, at which its votes cannot make an invalid block final.
  if (vote !== null && !chain.has(vote.height)) judgeVoter(world, host, vote.height);
  if (batch.pruneBefore !== undefined) {
    judgeAge(world, host, batch.pruneBefore);
    world.executors?.pruning(host, batch.pruneBefore);
  }
  const block = batch.final?.anchor ? batch.final.blocks[0] : undefined;
  if (block === undefined) return;
  const [tip, { height }] = [host.node?.core.tip.height ?? 0, block.header];
  if (idOfHeader(block.header) !== chain.get(height)?.blockId || block.txIds.join() !== chain.get(height)?.txIds.join())
    fail("S17", `host ${host.index} adopts an anchor at height ${height} that is not the final block`);
  const age = log.ids.length - logSizeAt(world, height);
  if (age < windowOf(world)) fail("S19", `host ${host.index} adopts an anchor that is only ${age} entries old`);
  // A host that keeps everything gives up the blocks only if a peer has reported that it lacks them.
  if (!retentionOf(world, host).maySkip && host.node?.joining.prunedBelow.size === 0)
    fail("S19", `host ${host.index} keeps everything, but adopts an anchor although no peer has pruned`);
  const position = logSizeAt(world, height - 1);
  log.anchored.set(host.index, { position, behind: log.ids.length - logSizeAt(world, tip) });
  judgeAnchor(world, host, height);
  noteUnseenSets(world, host, tip + 1, height + 1);
  mark(world, "a host joined by an anchor");
  if (sets.some(({ from }) => from > tip + 1 && from <= height + 1))
    mark(world, "a host joined by an anchor across a set change");
  if (sets.some(({ from, isAmended }) => isAmended && from > tip + 1 && from <= height + 1))
    mark(world, "a host joined by an anchor across an amendment");
}

function judgeAge(world: World, host: Host, firstKept: Height): void {
  const { ageMs } = retentionOf(world, host);
  const timeAt = (height: Height): number => world.oracle.chain.get(height)?.timestampMs ?? 0;
  const age = timeAt(world.oracle.chain.size) - timeAt(firstKept - 1);
  if (age < ageMs) fail("S19", `host ${host.index} prunes a block that is ${age} ms old, want at least ${ageMs}`);
  if (ageMs > 0) mark(world, "a host pruned blocks that had reached the minimum age");
}

function judgeVoter(world: World, host: Host, height: Height): void {
  const { log, sets } = world.oracle;
  const size = logSizeAt(world, height - 1);
  // A block that is being written counts, because the machine keeps its IDs in memory.
  const lacking = lackingIn(world, host, size, (position) => finalIn(host, log.heights[position] ?? 0) !== null);
  if (lacking !== null) fail("S19", `host ${host.index} votes at height ${height} without log entry ${lacking}`);
  if (!log.anchored.has(host.index)) return;
  mark(world, "a validator voted after joining by an anchor");
  const isNewcomer = host.role === "newcomer" && !sets[0]?.keys.includes(host.index);
  if (isNewcomer && world.hosts.every(({ disk, node }) => node === null || disk.kept.logIndex > 0))
    mark(world, "a newcomer voted although all peers had pruned");
}

/** The first position of the window before `size` whose ID a lookup on the host's disk would not find; null if none. */
function lackingIn(
  world: World,
  { disk }: Host,
  size: number,
  isExcused: (position: number) => boolean,
): number | null {
  for (let position = Math.max(0, size - windowOf(world)); position < size; position++) {
    const place = disk.places.get(world.oracle.log.ids[position] as TxId);
    if ((place?.index ?? -1) < position && !isExcused(position)) return position;
  }
  return null;
}

/** S19: checks the disk of a correct host after a write, and after a restart. */
export function judgeStore(world: World, host: Host): void {
  const { disk, index } = host;
  const { chain, sets } = world.oracle;
  // The oracle learns of a synced block only after its write.
  if (world.config.window === undefined || disk.blocks.length > chain.size) return;
  const size = logSizeAt(world, disk.blocks.length);
  // Two tabs share one store, and either tab may prune it or adopt an anchor.
  const tabs = world.hosts.filter((tab) => tab.disk === disk);
  const anchors = tabs.flatMap((tab) => world.oracle.log.anchored.get(tab.index) ?? []);
  // Catch-up sync completes the window after an anchor.
  const lacking = lackingIn(world, host, size, (position) => anchors.some((anchor) => position < anchor.position));
  if (lacking !== null)
    fail("S19", `host ${index} lacks entry ${lacking} of its log of ${size}, which is in the window`);
  for (const [at, { from }] of sets.slice(1).entries()) {
    if (from - 1 > disk.blocks.length) break;
    const block = disk.blocks[from - 2];
    // P40: a faulty peer can omit an amendment from an anchor's steps, if a later step precedes the anchor.
    const isOmissible = (sets[at + 2]?.from ?? Number.POSITIVE_INFINITY) - 1 < (disk.anchor ?? 0);
    if (block === undefined && isOmissible && world.faults.has("hidden amendment")) continue;
    if (block === undefined || idOfHeader(block.header) !== chain.get(from - 1)?.blockId)
      fail("S19", `host ${index} lacks block ${from - 1}, which changes the validator set`);
    if (from < disk.kept.height) mark(world, "a host pruned the blocks around a set change");
  }
  if (disk.kept.logIndex === 0 || anchors.length > 0) return;
  const keeps = tabs.flatMap((tab) => keepOf(world, tab) ?? []);
  const keep = keeps.length === 0 ? null : Math.min(...keeps);
  if (keep === null || disk.ids.length < keep)
    fail("S19", `host ${index} has pruned its log to ${disk.ids.length} entries, want ${keep ?? "all"}`);
  mark(world, "a host pruned");
}

/** S19 at the end of a run: every pruning host that runs has dropped what it need not keep. */
export function judgeSizes(world: World): void {
  const { chain, sets } = world.oracle;
  const largest = Math.max(0, ...[...chain.values()].map(({ txIds }) => txIds.length));
  for (const host of world.hosts) {
    const [keep, { disk, index }] = [keepOf(world, host), host];
    if (keep === null || host.node === null || !isCorrect(host)) continue;
    // A host prunes in steps, and only whole blocks.
    // The first kept block must be a stored one, so the blocks that sync skipped after it are dropped all at once.
    const next = disk.blocks.slice(disk.kept.height).find((block) => block)?.header.height ?? disk.kept.height + 1;
    const skipped = logSizeAt(world, next - 1) - logSizeAt(world, disk.kept.height);
    // The host looks for old blocks only when a block arrives, and a sixteenth of the minimum age has passed.
    const { ageMs } = retentionOf(world, host);
    const oldMs = host.node.core.tip.timestampMs - 2 * ageMs;
    const young = [...chain.values()].reduce((sum, it) => sum + (it.timestampMs > oldMs ? it.txIds.length : 0), 0);
    // E19: the blocks from `keepFrom` on stay.
    const neededFrom = world.executors?.neededFrom(host);
    const uncertified = neededFrom === undefined ? 0 : host.node.core.tip.logSize - logSizeAt(world, neededFrom - 1);
    const bound =
      2 * Math.max(keep, windowOf(world)) + 2 * largest + skipped + young + heldFor(world, host) + uncertified;
    // The run may end while the disk carries out a write that prunes.
    const keptNext = Math.max(disk.kept.height, ...host.writes.map(({ batch }) => batch.pruneBefore ?? 0));
    const dropping = logSizeAt(world, keptNext - 1) - logSizeAt(world, disk.kept.height - 1);
    if (Math.max(disk.ids.length, disk.places.size) - dropping > bound)
      fail("S19", `host ${index} stores ${disk.ids.length} log entries, want at most ${bound}`);
    const old = disk.blocks.slice(0, disk.kept.height - 1).filter((block) => block).length;
    if (old >= sets.length) fail("S19", `host ${index} stores ${old} blocks below its first kept height`);
  }
}

/** P38: the log entries from the oldest block whose envelopes the host may still keep, for itself or a late validator. */
function heldFor(world: World, host: Host): number {
  const tip = host.node?.core.tip.height ?? 0;
  const first = world.oracle.envelopes.blocks
    .slice(Math.max(0, tip - ANSWER_HEIGHTS - RETRY_HEIGHTS, host.disk.kept.height - 1), tip)
    .filter(({ header }) => seatAt(world, header.height, host) >= 0)
    .find(
      ({ header: { height }, body }) =>
        (body.some(hasEnvelopeTag) && !hasSeenAnswers(world, host, height, tip - RETRY_HEIGHTS)) ||
        isLostToAll(world, host, height),
    );
  return first === undefined ? 0 : logSizeAt(world, tip) - logSizeAt(world, first.header.height - 1);
}

/** Whether the host has skipped a block that may have envelopes, and no running correct host stores that block any more. */
function isLostToAll(world: World, { disk: { missing } }: Host, height: Height): boolean {
  if (!paramsAt(world, height).sealedMax || !missing || height < missing.from || height >= missing.until) return false;
  return world.hosts.every((other) => other.node === null || !isCorrect(other) || !other.disk.blocks[height - 1]);
}

/** The heights until a host that has kept a block for its envelopes next tries to prune. */
const RETRY_HEIGHTS = 16;

/** S20: a correct host reports own transactions as expired, so they need not become final. */
export function judgeExpired(world: World, host: Host, ids: readonly TxId[]): void {
  // P40: from the amendment that turns sealing on, only validators write the answers' namespace.
  if (setOf(world, host).params.sealedMax && ids.every((id) => world.oracle.requests.reserved.has(id))) {
    for (const id of ids) releasePromise(world.oracle, host, id);
    return mark(world, "sealing made a pending transaction expire");
  }
  const behind = world.oracle.log.anchored.get(host.index)?.behind ?? 0;
  if (behind <= windowOf(world))
    fail("S20", `host ${host.index} reports ${ids[0]} as expired, although it lacked only ${behind} log entries`);
  for (const id of ids) releasePromise(world.oracle, host, id);
  mark(world, "a pending transaction expired");
}

const VOTE_MS = 10_000;
const VOTE_BLOCKS = 16;

/** L8: a newcomer that has got its seat casts a vote, whatever its peers have pruned. */
export function voteDemand(world: World, newcomer: Host): Demand {
  const { oracle } = world;
  const { from } = latestSet(oracle);
  const hasVoted = (height: Height): boolean =>
    [...(oracle.heights.get(height)?.slots.keys() ?? [])].some((slot) =>
      slot.startsWith(`${seatAt(world, height, newcomer)}/`),
    );
  return {
    invariant: "L8",
    ms: VOTE_MS,
    blocks: VOTE_BLOCKS,
    isMet: () => [...oracle.heights.keys()].some((height) => height >= from && hasVoted(height)),
    describe: () => `host ${newcomer.index} has not voted; its tip is ${newcomer.node?.core.tip.height}`,
  };
}
