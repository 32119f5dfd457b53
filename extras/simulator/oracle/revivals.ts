/**
 * Checks revivals (P43). A validator that loses its store in such a run still counts as correct, so S1 and S3 to S6 apply to it
 * across its stores. S33: a revival skips no round that may have decided, and a validator never signs in a slot of its lost store.
 * S34: nothing revives unless all participants' operators have asked for it.
 */

import { keyIndexOf } from "@/extras/simulator/world/keys";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { Height, Round } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { forgetRequests } from "./motions";
import { bitsIn, inEra, quorumOf } from "./ownCodec";
import { releasePromises } from "./pool";
import { firstUnskipped } from "./requestBook";
import { faultyAt, seatAt, setAt } from "./setBooks";
import { fail, heightBook } from "./state";

/** The host's store is about to be replaced by an empty one. */
export function noteLoss(world: World, host: Host): void {
  const { heights, requests, log, submitted } = world.oracle;
  for (const [height, { slots }] of heights)
    for (const slot of slots.keys())
      if (slot.startsWith(`${seatAt(world, height, host)}/`)) requests.forgotten.add(`${height}/${slot}`);
  host.lostHeight = Math.max(host.lostHeight ?? 0, host.disk.blocks.length + 1);
  // S16: the new store knows nothing of what its clients submitted before.
  for (const client of submitted.keys()) if (client.startsWith(`${host.index}/`)) submitted.delete(client);
  log.anchored.delete(host.index);
  forgetRequests(world, host);
  releasePromises(world, host);
}

export function noteRevivalRequest({ oracle }: World, { key }: Host, input: NodeInput): void {
  if (input.type !== "operatorRequest" || input.request.type !== "revive") return;
  oracle.requests.revivals.add(`${key}/${input.request.tipId}/${input.request.without.map(keyIndexOf).sort()}`);
}

/** A correct host is about to store a promise, or to open a revival. */
export function judgeRevival(world: World, host: Host, { height, round, finalRound, isOpen }: Revival): void {
  const { oracle, table } = world;
  const { keys } = setAt(oracle, height);
  const tipId = oracle.chain.get(height - 1)?.blockId ?? table.networkId;
  const absent = host.node?.seating.requests.revival?.report.without.map(keyIndexOf).sort() ?? [];
  const asking = keys.filter(
    (key) =>
      !absent.includes(key) && (oracle.requests.revivals.has(`${key}/${tipId}/${absent}`) || world.hosts[key]?.liar),
  );
  if (asking.length + absent.length < keys.length || asking.length < quorumOf(keys.length))
    fail(
      "S34",
      `host ${host.index} revives height ${height}, although only the operators of keys ${asking} have asked`,
    );
  if (!isOpen) return;
  skip(world, height, (finalRound ?? -1) + 1, round);
  const changesSet = setAt(oracle, height + 1).from === height + 1;
  const hasNext = finalRound !== null && !changesSet;
  if (hasNext) skip(world, height + 1, 0, round);
  if (finalRound !== null && finalRound < round - inEra(round))
    mark(world, "a revival kept a block from the era before");
  const { continued, opened } = oracle.requests;
  for (const at of finalRound === null ? [height] : [height, height + 1]) opened.add(`${host.index}/${at}/${round}`);
  if ((continued.get(height) ?? round) < round) mark(world, "a table was revived twice at one height");
  for (const at of hasNext ? [height, height + 1] : [height])
    continued.set(at, Math.max(round, continued.get(at) ?? 0));
  mark(world, absent.length === 0 ? "a table was revived" : "a table was revived without an absent validator");
  const liar = world.config.amendments?.loss?.liar?.seat;
  if (liar !== undefined && absent.includes(liar)) mark(world, "a table was revived without a liar that kept running");
  else if (liar !== undefined) mark(world, "a table was revived with a participant that lied");
  if (oracle.chain.has(height) && world.hosts.every(({ disk, node }) => node === null || disk.blocks.length < height))
    mark(world, "a revival kept a final block that no running node had");
  const votes =
    heightBook(oracle, height).votes.get(`finality/${finalRound}/${oracle.chain.get(height)?.blockId}`) ?? 0;
  const isSurvivor = (key: number): boolean => world.hosts[key]?.lostHeight === null && !absent.includes(key);
  if (keys.filter((key, seat) => (votes >> seat) & 1 && isSurvivor(key)).length === 1)
    mark(world, "a revival kept a final block for which only one survivor had voted");
  if (changesSet) mark(world, "a revival kept a block that changes the set");
  if ([...oracle.requests.forgotten].some((slot) => slot.startsWith(`${height + 1}/`)))
    mark(world, "a revival had forgotten votes at the next height");
}

function skip(world: World, height: Height, from: Round, until: Round): void {
  const { skipped } = world.oracle.requests;
  skipped.set(height, [...(skipped.get(height) ?? []), { from, until }]);
  for (const [what, seats] of heightBook(world.oracle, height).votes)
    if (what.startsWith("finality/")) judgeSkippedVotes(world, height, Number(what.split("/")[1]), seats);
}

/** Call with the seats that have voted to finalize a block in this round. */
export function judgeSkippedVotes(world: World, height: Height, round: Round, seats: number): void {
  const isFinal = bitsIn(seats | faultyAt(world, height)) >= quorumOf(setAt(world.oracle, height).keys.length);
  if (isFinal && firstUnskipped(world.oracle.requests, height, round) > round)
    fail("S33", `a revival skips ${height}/${round}, in which a quorum has voted to finalize a block`);
}

/** A correct host has stored a vote in this slot. */
export function judgeRevived(world: World, host: Host, height: Height, slot: string): void {
  if (host.lostHeight === null) return;
  if (world.oracle.requests.forgotten.has(`${height}/${slot}`))
    fail("S33", `host ${host.index} signs in ${height}/${slot} again, after it has lost its store`);
  if (height > host.lostHeight) return;
  if (host.disk.revival === undefined)
    fail(
      "S34",
      `host ${host.index} signs at height ${height} without a revival; its lost store had reached that height`,
    );
  mark(world, "a revived validator voted");
}
