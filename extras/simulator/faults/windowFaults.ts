/**
 * The load and the faults of a run of `--windows` (P19, P20): bursts of submissions, hosts and links that are away
 * while the window passes, and clients that submit final transactions again. The lies are in edgeProposals.ts and
 * falseAnchors.ts.
 */
import { boot } from "@/extras/simulator/hosts/host";
import { submitTo } from "@/extras/simulator/hosts/load";
import { submitUnauthorised } from "@/extras/simulator/hosts/submitters";
import { ageOf, logSizeOf, windowOf } from "@/extras/simulator/oracle/window";
import type { WindowConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { chance, exponential, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { injectFault } from "./draws";
import { crash, pauseFor } from "./failures";

/** A host goes away within this time of accepting transactions, so some are stored, and some are sent as well. */
const LEAVING_MS_MAX = 70;

export function startWindowFaults(world: World): void {
  const { window, chaosMs } = world.config;
  if (window === undefined) return;
  schedule(world, "burst", window.burstEveryMs, 0);
  schedule(world, "windowFault", window.faultEveryMs, 0);
  const random = streamOf(world, "late hosts");
  for (const host of world.hosts) {
    if (host.seat !== null || !host.present || !chance(random, 0.5)) continue;
    const atMs = integer(random, chaosMs >> 2, chaosMs);
    if (injectFault(world, "join after a window", `host ${host.index}`)) stayOffline(world, host, atMs);
  }
}

function schedule(world: World, type: "burst" | "windowFault", everyMs: number, number: number): void {
  const afterMs = 1 + Math.floor(exponential(streamOf(world, `every ${type}`), everyMs));
  put(world.heap, world.nowMs + afterMs, { type, number });
}

const runningHosts = ({ hosts }: World): Host[] => hosts.filter(({ node, paused }) => node !== null && paused === null);

/** A client submits several new transactions to one host. */
export function burst(world: World, number: number): void {
  const { window } = world.config;
  if (window === undefined || world.healed) return;
  schedule(world, "burst", window.burstEveryMs, number + 1);
  const random = streamOf(world, "burst");
  const hosts = runningHosts(world);
  if (hosts.length > 0) submitFresh(world, pick(random, hosts), integer(random, 1, window.burstMax));
}

function submitFresh(world: World, host: Host, count: number): void {
  for (let i = 0; i < count; i++) submitTo(world, host, freshTx(world, host), true);
}

/** The bytes differ for each of the host's requests. */
function freshTx({ config }: World, { index, nextRequest }: Host): Transaction {
  const payload = new Uint8Array(config.load.sizeMax);
  new DataView(payload.buffer).setUint32(0, nextRequest);
  return { version: 1, namespace: 4, salt: Uint8Array.of(index), payload };
}

export function windowFault(world: World, number: number): void {
  const { window } = world.config;
  if (window === undefined || world.healed) return;
  schedule(world, "windowFault", window.faultEveryMs, number + 1);
  submitUnauthorised(world, number);
  const random = streamOf(world, "window fault");
  const hosts = runningHosts(world);
  if (hosts.length === 0) return;
  pick(random, FAULTS)({ world, window, random, number }, pick(random, hosts));
}

const FAULTS = [leaveWithPending, leaveWithPending, stallLink, stallLink, submitTwice, resubmit, resubmit, resubmit];

interface Fault {
  readonly world: World;
  readonly window: WindowConfig;
  readonly random: Random;
  readonly number: number;
}

const lengthOf = ({ random, window }: Fault): number => integer(random, window.awayMs >> 2, window.awayMs);

/** Whether the other validators can extend the log without this host. */
function isSpare({ hosts }: World, { seat, node }: Host): boolean {
  const running = hosts.filter((host) => host.seat !== null && host.links.size > 0 && host.paused === null);
  return seat === null || running.length > (node?.table.q ?? 0);
}

/** The host accepts transactions and then goes away. In half of the cases no peer has received them by then. */
function leaveWithPending(fault: Fault, host: Host): void {
  const { world, random } = fault;
  if (!isSpare(world, host)) return;
  const forMs = lengthOf(fault);
  if (chance(random, 0.5) && injectFault(world, "link stalled for a window", `${fault.number}`))
    for (const link of host.links.values()) link.cloggedUntilMs = world.nowMs + forMs;
  submitFresh(world, host, integer(random, 1, 3));
  put(world.heap, world.nowMs + integer(random, 1, LEAVING_MS_MAX), { type: "away", host: host.index, forMs });
}

export function goAway(world: World, host: Host, forMs: number): void {
  const pauses = chance(streamOf(world, "away"), 0.4);
  if (world.healed || host.node === null || host.paused !== null) return;
  if (
    !injectFault(world, pauses ? "pause for a window" : "absence for a window", `host ${host.index} at ${world.nowMs}`)
  )
    return;
  if (!pauses) return stayOffline(world, host, world.nowMs + forMs);
  pauseFor(world, host, forMs);
}

function stayOffline(world: World, host: Host, untilMs: number): void {
  crash(world, host);
  host.present = false;
  put(world.heap, Math.min(world.config.chaosMs, untilMs), { type: "arrive", host: host.index });
}

/** The gossip of new transactions reaches one peer only after the other peers have made them final. */
function stallLink(fault: Fault, host: Host): void {
  const { world, random, number } = fault;
  const links = [...host.links.values()];
  if (links.length === 0) return;
  const [link, forMs] = [pick(random, links), lengthOf(fault)];
  if (!injectFault(world, "link stalled for a window", `${number}`)) return;
  link.cloggedUntilMs = Math.min(world.config.chaosMs, world.nowMs + forMs);
  submitFresh(world, host, 2);
}

/**
 * A host restarts without a network, and stays offline while the window passes. Its client loses patience, and submits the same
 * transaction to another host as well.
 */
function submitTwice(fault: Fault, host: Host): void {
  const { world, random, number } = fault;
  const others = runningHosts(world).filter((other) => other !== host);
  if (others.length === 0 || !isSpare(world, host)) return;
  const [other, forMs] = [pick(random, others), lengthOf(fault)];
  if (!injectFault(world, "submission to two hosts", `${number}`)) return;
  crash(world, host);
  boot(world, host);
  host.offlineUntilMs = world.nowMs + forMs;
  put(world.heap, host.offlineUntilMs, { type: "reconnect", host: host.index });
  const tx = freshTx(world, host);
  for (const each of [host, other]) submitTo(world, each, tx, false);
}

/** A client submits a final transaction again: mostly one at the edge of the host's window, on either side. */
function resubmit({ world, random, number }: Fault, host: Host): void {
  const { log } = world.oracle;
  const [size, window] = [logSizeOf(world, host), windowOf(world)];
  const id = log.ids[pick(random, [size - window, size - window - 1, integer(random, 0, size)])];
  const tx = id === undefined ? undefined : log.bodies.get(id);
  if (id === undefined || tx === undefined || !injectFault(world, "resubmission", `${number}`)) return;
  const age = ageOf(world, id, size) ?? 0;
  if (age > window) log.resubmitted.set(`${host.index}/${host.nextRequest}`, size - age);
  else mark(world, "a resubmission within the window was a duplicate");
  submitTo(world, host, tx, false);
}
