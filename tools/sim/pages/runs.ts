/** The runs of `npm run sim -- --pages`: the usual ones, with the pages of their honest nodes checked too. */

import { type Part, runPart, type Tally } from "@/extras/simulator/campaigns/campaign";
import { forkOf } from "@/extras/simulator/campaigns/twins";
import { finalIn } from "@/extras/simulator/hosts/finals";
import { type Broken, play, type RunResult, run } from "@/extras/simulator/run";
import { recordFact } from "@/extras/simulator/traces/recording";
import { createWorld } from "@/extras/simulator/world/build";
import type { SimConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import type { Delivery } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { isIntroduction } from "@/lib/protocol/wire/message";
import { haltedFact } from "@/lib/validator/recording/describe";
import { returnWithPages } from "./returns";
import { awaitCalm, verdictOf, watchPages } from "./watch";

/** One seed of the swarm in this many also has a run of returns.ts. */
const RETURN_EVERY = 4;

export async function runPartWithPages(part: Part): Promise<Tally> {
  const tally = await runPart(part, runWithPages);
  for (let seed = part.from; part.kind === "fork" && seed < part.from + part.count; seed++) {
    const { violation } = forkWithPages(seed);
    if (violation !== null) tally.failures.push({ kind: "fork", seed, seats: part.seats, ...violation });
  }
  for (let seed = part.from; part.kind === "swarm" && seed < part.from + part.count; seed++) {
    const violation = seed % RETURN_EVERY === 0 ? returnWithPages(seed).violation : null;
    if (violation !== null) tally.failures.push({ kind: "swarm", seed, seats: part.seats, ...violation });
  }
  return tally;
}

/** A false claim does not end the run, so it cannot hide a violation of the protocol. */
export function runWithPages(seed: number, config: SimConfig): RunResult {
  let verdict: Broken | null = null;
  const result = run(seed, config, { recorded: true }, (world) => {
    const watch = watchPages(world);
    play(world);
    if (world.oracle.isOver) awaitCalm(world, watch);
    verdict = verdictOf(watch);
  });
  return { ...result, violation: result.violation ?? verdict };
}

const FORK_MS_MAX = 2_000;

/**
 * A fork of four seats, in which an honest validator can sign both certificates. It votes for finality in one half, does
 * not learn the result, and goes on in the other half. The pages then show the halt for the two certificates.
 */
export function forkWithPages(seed: number): { readonly violation: Broken | null; readonly signedBoth: boolean } {
  const config = forkOf(4, seed);
  const halves = [...(config.script?.groups[0] ?? [])];
  const world = createWorld(seed, { ...config, script: null }, { judging: false, recorded: true });
  const watch = watchPages(world);
  const mover = world.hosts.findIndex(({ liar, index }) => !liar && halves[index] === 0);
  const proofOf = (half: number) =>
    world.hosts.flatMap((host) => (halves[host.index] === half && finalIn(host, 1)?.certificate) || [])[0];
  function isLost(it: Delivery): boolean {
    const { from, to, message } = it;
    if (isIntroduction(message)) return false;
    if (halves[from] !== halves[to]) return true;
    if (halves[to] === 0) return to === mover && decides(it);
    // The second half would carry the first block on if it learned of its attestations.
    if (from === mover) return message.type !== "vote";
    // The second half must decide in a later round, and with the mover's vote.
    if (message.type === "proposal") return message.bundle.proposal.round <= (proofOf(0)?.round ?? Infinity);
    return decides(it) && [from, to].some((host) => host !== mover && !world.hosts[host]?.liar);
  }
  while (peekMs(world.heap) < FORK_MS_MAX && !proofOf(1)) {
    const { atMs, event } = present(take(world.heap), "an event");
    world.nowMs = atMs;
    if (proofOf(0)) halves[mover] = 1;
    if (event.type !== "deliver" || !isLost(event)) happen(world, event);
  }
  const [a, b] = [proofOf(0), proofOf(1)];
  if (!a || !b || a.blockId === b.blockId) return { violation: null, signedBoth: false };
  for (const host of world.hosts) recordFact(world, host, haltedFact([a, b]));
  world.afterEvent?.();
  return { violation: verdictOf(watch), signedBoth: [a, b].every(({ signers }) => signers.includes(mover)) };
}

const decides = ({ message }: Delivery): boolean =>
  (message.type === "vote" && message.vote.type === "finality") ||
  (message.type === "certificate" && message.certificate.type === "finality");
