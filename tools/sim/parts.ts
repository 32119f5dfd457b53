/** Divides a campaign into parts, so that every CPU has work until the end. */
import type { Part } from "@/extras/simulator/campaigns/campaign";
import { effectsToCrashAt } from "@/extras/simulator/campaigns/campaign";
import type { SimPlan } from "./args";

/** The number of runs in one part, which takes about a second. */
const PART = {
  swarm: 10,
  changes: 25,
  history: 5,
  window: 5,
  envelope: 20,
  forgery: 10,
  state: 1,
  bridge: 1,
  amendment: 5,
  revival: 5,
  twins: 100,
  fork: 4,
  effect: 20,
  founding: 40,
} as const;

export function partsOf({
  from,
  seeds,
  changes,
  histories,
  windows,
  envelopes,
  forgeries,
  states,
  bridges,
  amendments,
  revivals,
  twins,
  forks,
  sealings,
  everyEffect,
  effect,
  seats,
  pages,
}: SimPlan): Part[] {
  return [
    ...cut("swarm", from, seeds, seats),
    ...cut("changes", from, changes, seats),
    ...cut("history", from, histories, seats),
    ...cut("window", from, windows, seats),
    ...cut("envelope", from, envelopes, seats),
    ...cut("forgery", from, forgeries, seats),
    ...cut("state", from, states, seats),
    ...cut("bridge", from, bridges, seats),
    ...cut("amendment", from, amendments, seats),
    ...cut("revival", from, revivals, seats),
    ...cut("twins", from, twins, null),
    ...cut("fork", from, forks, seats),
    ...cut("founding", from, sealings, null),
    ...effectParts(everyEffect),
    ...(effect === null ? [] : cut("effect", effect, 1, null)),
  ].map((part) => (pages ? { ...part, pages } : part));
}

function cut(kind: Part["kind"], from: number, count: number, seats: number | null): Part[] {
  const size = PART[kind];
  return Array.from({ length: Math.ceil(count / size) }, (_, i) => ({
    kind,
    from: from + i * size,
    count: Math.min(size, count - i * size),
    seats,
  }));
}

/** Crashes at every n-th effect. 1 means every effect, and 0 means none. */
function effectParts(every: number): Part[] {
  if (every === 0) return [];
  const effects = effectsToCrashAt();
  if (every === 1) return cut("effect", 0, effects, null);
  return Array.from({ length: Math.ceil(effects / every) }, (_, i) => ({
    kind: "effect",
    from: i * every,
    count: 1,
    seats: null,
  }));
}
