/** The faults of a run about old blocks (P22): outages, damaged block records, and false responses of liars. */

import { readAsClient } from "@/extras/simulator/hosts/history";
import { provableAt } from "@/extras/simulator/oracle/history";
import { put } from "@/extras/simulator/world/heap";
import { chance, exponential, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { Outline, Range, RangeBlock } from "@/lib/protocol/wire/message";
import { blockIn } from "@/lib/validator/storage/tables";
import { injectFault } from "./draws";
import { crash } from "./failures";
import type { FaultName } from "./faultNames";

export function scheduleHistoryFault(world: World, number: number): void {
  const { history } = world.config;
  if (history === undefined) return;
  const afterMs = 1 + Math.floor(exponential(streamOf(world, "every history fault"), history.faultEveryMs));
  put(world.heap, world.nowMs + afterMs, { type: "historyFault", number });
}

/** Takes an observer or another host offline, damages a block record, or lets a client read an old block. */
export function historyFault(world: World, number: number): void {
  if (world.healed) return;
  scheduleHistoryFault(world, number + 1);
  // The first fault always takes the last observer offline, so that every run has a host that falls far behind.
  const observer = world.hosts.findLast(({ role }) => role === "observer");
  if (number === 0 && observer?.node) return outage(world, observer, number);
  const random = streamOf(world, "history fault");
  const host = pick(random, world.hosts);
  const kind = pick(random, ["outage", "outage", "damage", "read", "read"] as const);
  // The tip is never damaged: a real store with a damaged tip is rebuilt at startup, which is not the fetcher's work.
  const height = integer(random, 1, Math.max(1, host.disk.blocks.length - 1));
  // A table that loses validators stops making blocks, so outages mostly hit hosts without a seat.
  const isSpared = host.seat !== null && chance(random, 0.9);
  if (host.node === null) return;
  if (kind === "read") return readAsClient(world, host, height);
  if (kind === "outage") return isSpared ? undefined : outage(world, host, number);
  const isStored = height < host.disk.blocks.length && blockIn(host.disk, height) !== null;
  if (!isStored || !hasOtherCopy(world, host, height) || !injectFault(world, "damaged block record", `${number}`))
    return;
  host.unreadable.add(height);
  if (chance(random, 0.5)) readAsClient(world, host, height);
}

/** No protocol recovers from the loss of the last copy, so a correct host that never leaves must have the block too. */
const hasOtherCopy = (world: World, host: Host, height: number): boolean =>
  world.hosts.some(
    (other) =>
      other !== host &&
      isCorrect(other) &&
      (world.config.seating === undefined || other.role === "observer") &&
      provableAt(world, other).has(height),
  );

function outage(world: World, host: Host, number: number): void {
  const { chaosMs, history } = world.config;
  if (history === undefined || !injectFault(world, "outage", `${number}`)) return;
  crash(world, host);
  host.present = false;
  put(world.heap, Math.min(chaosMs, world.nowMs + history.outageMs), { type: "arrive", host: host.index });
}

/** What a liar sends in place of an honest response; null if it sends nothing. Liars keep lying after healing. */
export function falsified(world: World, host: Host, message: Range | Outline): Range | Outline | null {
  const { history } = world.config;
  if (history === undefined || !host.liar) return message;
  const random = streamOf(world, `false responses ${host.index}`);
  if (!chance(random, history.falseResponses)) return message;
  const [fault, sent] = message.type === "range" ? falseRange(random, message) : falseOutline(random, message);
  return injectFault(world, fault, `${random.purpose}#${random.counter}`) ? sent : message;
}

function falseRange(random: Random, range: Range): readonly [FaultName, Range | null] {
  const { blocks } = range;
  const firstFilled = blocks.find(({ body }) => body.length > 0);
  const each = (alter: (block: RangeBlock, isLast: boolean) => RangeBlock): Range => ({
    ...range,
    blocks: blocks.map((block, i) => alter(block, i === blocks.length - 1)),
  });
  return pick<readonly [FaultName, Range | null]>(random, [
    ["withheld response", null],
    ["truncated response", { ...range, blocks: blocks.slice(0, blocks.length >> 1) }],
    ["false block in a response", each((block, isLast) => (isLast ? retimed(block) : block))],
    [
      "false block in a response",
      each((block) => (block === firstFilled ? { ...block, body: block.body.slice(1) } : block)),
    ],
    ["false certificates in a response", each(withForgedSignatures)],
    ["false certificates in a response", each((block, isLast) => (isLast ? block : { ...block, certificate: null }))],
    ["false certificates in a response", each((block, isLast) => (isLast ? block : withForgedSignatures(block)))],
  ]);
}

function falseOutline(random: Random, outline: Outline): readonly [FaultName, Outline | null] {
  const { from, skipped, last } = outline;
  const { ids } = skipped;
  // A receiver cannot check which block has which transaction until it has backfilled the blocks.
  const misplaced = ids.length === 0 ? [] : [{ height: from, count: ids.length }];
  return pick<readonly [FaultName, Outline | null]>(random, [
    ["withheld response", null],
    ["truncated response", { ...outline, skipped: { ...skipped, ids: ids.slice(1) } }],
    ["false outline", { ...outline, skipped: { ...skipped, ids: ids.toReversed() } }],
    ["false outline", { ...outline, skipped: { filled: misplaced, ids } }],
    ["false outline", { ...outline, last: retimed(last) }],
  ]);
}

/** A different block of the same height, with the signatures of the real block. */
export function retimed(block: RangeBlock): RangeBlock {
  const header = { ...block.header, timestampMs: block.header.timestampMs + 1 };
  return { ...block, header, certificate: block.certificate && { ...block.certificate, blockId: blockIdOf(header) } };
}

export const withForgedSignatures = ({ certificate, ...block }: RangeBlock): RangeBlock => ({
  ...block,
  certificate: certificate && { ...certificate, signatures: certificate.signatures.map(() => new Uint8Array(64)) },
});
