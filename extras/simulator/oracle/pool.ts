/**
 * S8: an accepted transaction is final exactly once or still in the host's pool, and is never refused later.
 * S16: without faulty validators, the transactions that a host accepts from one client become final in the order of submission.
 */

import { submitterProofOf } from "@/extras/simulator/hosts/submitters";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { RequestId, SubmitResponse } from "@/lib/validator/machine/state/admissionState";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { setOf } from "./setBooks";
import { fail, type Oracle } from "./state";

export function judgeResponses(world: World, host: Host, effect: Extract<NodeEffect, { type: "respond" }>): void {
  for (const response of effect.responses) judgeResponse(world, host, effect.request, response);
}

function judgeResponse(world: World, host: Host, request: RequestId, response: SubmitResponse): void {
  const { oracle } = world;
  if (!response.ok) {
    if (response.rejection.code === "storage-full") mark(world, "a full disk refused a submission");
    if (response.rejection.code === "not-submitter") return judgeExclusion(world, host);
    if (
      response.id !== null &&
      !(oracle.requests.reserved.has(response.id) && setOf(world, host).params.sealedMax) &&
      oracle.accepted.get(response.id) === host.index &&
      !(response.rejection.code === "pool-full" && isBelowHistory(oracle, host, response.id)) &&
      response.rejection.code !== "storage-full"
    )
      fail("S8", `host ${host.index} refuses ${response.id}, which it had accepted: ${response.rejection.detail}`);
    return;
  }
  if (response.duplicate) mark(world, "a submission was a duplicate");
  noteRenewal(world, host, request, response.id);
  if (oracle.accepted.has(response.id) || oracle.isOver) return;
  if (response.duplicate && isInUnstoredBlock(oracle, host, response.id)) return;
  oracle.accepted.set(response.id, host.index);
  if (!oracle.final.has(response.id)) oracle.waiting++;
  judgeKept(world, host, response.id);
}

/** P22: whether the transaction is final in a block that the host has skipped or pruned, so that the ID is new to the host. */
function isBelowHistory({ log }: Oracle, { disk, index }: Host, id: TxId): boolean {
  return (
    !disk.pool.has(id) &&
    log.renewed.get(id) !== index &&
    (log.newest.get(id) ?? Number.POSITIVE_INFINITY) < disk.kept.logIndex
  );
}

/**
 * P12: whether the host has finalized the transaction's block, but is still writing that block. A quorum has stored the
 * block, so the transaction stays final even if this host crashes.
 */
function isInUnstoredBlock({ final }: Oracle, { disk, node }: Host, id: TxId): boolean {
  const height = final.get(id) ?? 0;
  return height > disk.blocks.length && height <= (node?.core.tip.height ?? 0);
}

/** S21: only a host without the listed key may refuse to submit, and at a table that never changes no validator may. */
function judgeExclusion(world: World, host: Host): void {
  const isSeated = host.seat !== null && world.config.seating === undefined;
  if (isSeated || isListed(world, host)) fail("S21", `host ${host.index} refuses a submission, although it may submit`);
}

/** Whether the parameters that the host knows let it submit without a seat. */
function isListed(world: World, host: Host): boolean {
  const key = submitterProofOf(world, host)?.key;
  return setOf(world, host).params.submitters?.some((listed) => listed === key) ?? true;
}

/** A host that has lost its seat reports that its peers no longer take these transactions (P19). */
export function judgeUnsendable(world: World, host: Host, ids: readonly TxId[]): void {
  if (host.seat !== null || isListed(world, host))
    fail("S21", `host ${host.index} gives up ${ids[0]}, although it may submit`);
  for (const id of ids) releasePromise(world.oracle, host, id);
}

/** The host has accepted an ID that had left its window, so the ID must get a new entry, unless it has one by now. */
function noteRenewal({ oracle }: World, { index }: Host, request: RequestId, id: TxId): void {
  const { resubmitted, newest, renewed } = oracle.log;
  const position = resubmitted.get(`${index}/${request}`);
  if (position === undefined || position !== newest.get(id) || renewed.has(id) || oracle.isOver) return;
  renewed.set(id, index);
  oracle.waiting++;
}

/** Every transaction that the host has accepted must be in its chain or its mempool, even after a restart. */
export function judgePool(world: World, host: Host): void {
  for (const [id, keeper] of world.oracle.accepted) if (keeper === host.index) judgeKept(world, host, id);
}

function judgeKept({ oracle, config }: World, { index, disk, node, writes }: Host, id: TxId): void {
  // A host reports its stored list of expired transactions when it starts.
  if (disk.places.has(id) || disk.expired.includes(id)) return;
  // P40: the host is about to report the transaction as expired.
  if (oracle.requests.reserved.has(id) && node?.mempool.expired.has(id)) return;
  // The host may have pruned the ID, or skipped it by an anchor.
  if (config.window !== undefined && (oracle.final.get(id) ?? Number.POSITIVE_INFINITY) <= disk.blocks.length) return;
  if (!disk.pool.has(id)) fail("S8", `host ${index} has lost ${id} from its disk`);
  const isFinal = writes.some(({ batch }) => batch.final?.blocks.some(({ txIds }) => txIds.includes(id)));
  if (node !== null && !node.pool.laneOf.has(id) && !isFinal) fail("S8", `host ${index} has lost ${id} from its pool`);
}

/** Stops tracking the transactions that a host accepted, because the host has left or its disk was tampered with. */
export function releasePromises({ oracle }: World, host: Host): void {
  for (const id of [...oracle.accepted.keys(), ...oracle.log.renewed.keys()]) releasePromise(oracle, host, id);
}

/** P19: of a host that may no longer submit, the peers take only valid changes, and the host cannot tell that one is void. */
export function releaseVoidChanges(world: World, host: Host): void {
  if (host.seat !== null || isListed(world, host)) return;
  for (const [id, { namespace }] of host.disk.pool)
    if (namespace === 2 ** 32 - 1) releasePromise(world.oracle, host, id);
}

export function releasePromise(oracle: Oracle, { index }: Host, id: TxId): void {
  const { accepted, final, log } = oracle;
  if (log.renewed.get(id) === index && log.renewed.delete(id)) oracle.waiting--;
  if (accepted.get(id) === index && accepted.delete(id) && !final.has(id)) oracle.waiting--;
}

/** After healing, every accepted transaction must be final. */
export function judgePromises(world: World): void {
  for (const [id, index] of world.oracle.accepted) {
    const height = world.oracle.final.get(id);
    if (height === undefined) fail("L1", `transaction ${id}, accepted by host ${index}, is not final after healing`);
    if ((world.hosts[index] as Host).role !== "observer") continue;
    mark(world, "an observer's submission became final");
    if (world.table.params.submitters !== undefined) mark(world, "an authorised observer's submission became final");
  }
  if (world.oracle.log.unauthorised.size > 0 && world.oracle.faulty === 0)
    mark(world, "an unauthorised observer's transaction stayed out of the log");
  for (const host of world.hosts) if (isCorrect(host) && host.present) judgePool(world, host);
  if (world.oracle.faulty === 0) judgeOrder(world);
}

/** A lagging host may take the old entry of a resubmitted transaction for the new one, so a resubmission ends a sequence. */
function judgeOrder({ oracle }: World): void {
  const log = oracle.log.ids;
  // Only the first entry of an ID counts.
  const places = new Map(log.map((id, place) => [id, place] as const).reverse());
  for (const [client, ids] of oracle.submitted) {
    let before = -1;
    for (const id of ids) {
      const place = id === null ? -1 : oracle.accepted.has(id) ? places.get(id) : undefined;
      if (place === undefined || (id !== null && oracle.log.reordered.has(id))) continue;
      if (id !== null && place < before)
        fail("S16", `${id} has overtaken ${log[before]}, which client ${client} submitted first`);
      before = place;
    }
  }
}
