/** The runs of `npm run sim -- --pages`: the usual ones, with the pages of their honest nodes checked too. */
import { present } from "@/lib/base/assert";
import { type Part, runPart, type Tally } from "@/lib/lab/simulator/campaigns/campaign";
import { forkOf } from "@/lib/lab/simulator/campaigns/twins";
import { finalIn } from "@/lib/lab/simulator/hosts/finals";
import { type Broken, play, type RunResult, run } from "@/lib/lab/simulator/run";
import { createWorld } from "@/lib/lab/simulator/world/build";
import type { Dials } from "@/lib/lab/simulator/world/dials";
import { happen } from "@/lib/lab/simulator/world/events";
import { peekMs, take } from "@/lib/lab/simulator/world/heap";
import type { Delivery } from "@/lib/lab/simulator/world/world";
import { awaitCalm, verdictOf, watchPages } from "./watch";

export async function runPartWithPages(part: Part): Promise<Tally> {
  const tally = await runPart(part, runWithPages);
  for (let seed = part.from; part.kind === "fork" && seed < part.from + part.count; seed++) {
    const { violation } = forkWithPages(seed);
    if (violation !== null) tally.failures.push({ kind: "fork", seed, seats: part.seats, ...violation });
  }
  return tally;
}

/** A false claim does not end the run, so it cannot hide a violation of the protocol. */
export function runWithPages(seed: number, dials: Dials): RunResult {
  let verdict: Broken | null = null;
  const result = run(seed, dials, { recorded: true }, (world) => {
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
 * not learn the result, and goes on in the other half. The second honest validator then gets both certificates.
 */
export function forkWithPages(seed: number): { readonly violation: Broken | null; readonly halted: number } {
  const dials = forkOf(4, seed);
  const halves = [...(dials.script?.groups[0] ?? [])];
  const world = createWorld(seed, { ...dials, script: null }, { judging: false, recorded: true });
  const watch = watchPages(world);
  const mover = world.hosts.findIndex(({ liar, index }) => !liar && halves[index] === 0);
  const other = present(world.hosts.find(({ liar, index }) => !liar && index !== mover), "a second honest host");
  const decider = () => world.hosts.find(({ index, disk }) => halves[index] === 0 && disk.blocks.length > 0);
  const isLost = (it: Delivery) => halves[it.from] !== halves[it.to] || (it.to === mover && !decider() && decides(it));
  while (peekMs(world.heap) < FORK_MS_MAX && !(decider() && other.node?.core.tip.height)) {
    const { atMs, event } = present(take(world.heap), "an event");
    world.nowMs = atMs;
    if (decider()) halves[mover] = 1;
    if (event.type !== "deliver" || !isLost(event)) happen(world, event);
  }
  const sender = decider();
  const certificate = sender && finalIn(sender, 1)?.certificate;
  if (sender && certificate) {
    const link = { from: sender.index, to: other.index, epoch: other.links.get(sender.index)?.epoch ?? 0 };
    happen(world, { type: "deliver", ...link, message: { type: "certificate", certificate } });
  }
  world.afterEvent?.();
  return { violation: verdictOf(watch), halted: world.oracle.halts.length };
}

const decides = ({ message }: Delivery): boolean =>
  (message.type === "vote" && message.vote.type === "finality") ||
  (message.type === "certificate" && message.certificate.type === "finality");
