/** Builds the world of a run: the table, the hosts with their clocks and disks, and the first scheduled faults. */

import { injectFault } from "@/extras/simulator/faults/draws";
import { scheduleEnvelopes } from "@/extras/simulator/faults/envelopeSenders";
import type { FaultName } from "@/extras/simulator/faults/faultNames";
import { scheduleAttack } from "@/extras/simulator/faults/faultyObservers";
import { scheduleHistoryFault } from "@/extras/simulator/faults/historyFaults";
import { scheduleRepeat } from "@/extras/simulator/faults/repeaters";
import { startWindowFaults } from "@/extras/simulator/faults/windowFaults";
import { genesisDisk, markedDisk } from "@/extras/simulator/hosts/disk";
import { boot } from "@/extras/simulator/hosts/host";
import { startOperators } from "@/extras/simulator/hosts/operators";
import { startPeople } from "@/extras/simulator/hosts/people";
import { connect } from "@/extras/simulator/network/links";
import { firstSet } from "@/extras/simulator/oracle/sets";
import { createOracle } from "@/extras/simulator/oracle/state";
import { createRecording } from "@/extras/simulator/traces/traceLines";
import { type ChainConfig, configOf, type Genesis, genesisVersionOf } from "@/lib/protocol/chain/genesis";
import { freshMemory } from "@/lib/validator/faults/behaviour";
import { EPOCH_MS } from "./clock";
import type { SimConfig } from "./config";
import { again } from "./events";
import { createHeap, put } from "./heap";
import { identityOf } from "./keys";
import { chance, integer, unit } from "./random";
import { streamOf } from "./streams";
import type { Host, RepeatedFault, World } from "./world";

export interface RunOptions {
  /** The IDs of the faults that the minimiser has disabled. */
  readonly spared?: ReadonlySet<string>;
  readonly recorded?: boolean;
  /** Set to false if more seats are faulty than the protocol tolerates: the oracle then checks nothing. */
  readonly judging?: boolean;
  /** Crashes the host just before the effect with this number. Effects are counted from 0, until the first restart. */
  readonly crashAt?: { readonly host: number; readonly effect: number };
}

export function createWorld(seed: number, config: SimConfig, options: RunOptions = {}): World {
  const table = tableOf(config);
  const world: World = {
    seed,
    config,
    table,
    signedGenesis: { genesis: table.genesis, attempt: 0, acknowledgements: [] },
    nowMs: 0,
    heap: createHeap(),
    hosts: [],
    streams: new Map(),
    connecting: new Set(),
    cut: new Set(),
    cuts: 0,
    healed: false,
    returning: null,
    events: 0,
    acting: null,
    epochs: 0,
    oracle: createOracle(options.judging ?? true, firstSet(table)),
    operators: { plans: [], hasFailed: false, losses: 0, revivedAtMs: 0, askedAtMs: null },
    counts: new Map(),
    faults: new Map(),
    marks: new Map(),
    spared: options.spared ?? new Set(),
    digest: [0x811c9dc5, seed | 0],
    recording: options.recorded || config.boundaries ? createRecording() : null,
  };
  seatHosts(world);
  if (options.crashAt !== undefined) (world.hosts[options.crashAt.host] as Host).crashAfter = options.crashAt.effect;
  for (const host of world.hosts) if (host.present) boot(world, host);
  for (const a of world.hosts) for (const b of world.hosts) connect(world, a, b);
  scheduleFaults(world);
  return world;
}

/** Creates the founders in seat order, then newcomers, observers, twins, second tabs and faulty observers. */
function seatHosts(world: World): void {
  const { config, oracle } = world;
  const hosts = world.hosts as Host[];
  const add = (key: number | null, role: Host["role"]) => hosts.push(createHost(world, hosts.length, key, role));
  for (let seat = 0; seat < config.seats; seat++) add(seat, "seat");
  for (let i = 0; i < (config.seating?.newcomers ?? 0); i++) add(config.seats + i, "newcomer");
  if (config.probe !== undefined) {
    const key = config.seating === undefined ? null : hosts.length;
    const joiner = createHost(world, hosts.length, key, key === null ? "observer" : "newcomer");
    hosts.push({ ...joiner, joinsForProbe: true, present: false, gone: true });
  }
  const absent = { present: false, gone: true };
  if (config.forgery)
    hosts.push({ ...createHost(world, hosts.length, null, "observer"), joinsForProbe: true, ...absent });
  for (let i = 0; i < config.observers; i++) add(null, "observer");
  for (const { seat, kind } of config.weak) {
    if (kind === "liar" || kind === "twin") oracle.faulty |= 1 << seat;
    if (kind === "twin" && injectFault(world, "twin", `seat ${seat}`)) add(seat, "twin");
    if (kind !== "secondTab") continue;
    const tab = add(seat, "secondTab");
    (hosts[tab - 1] as Host).disk = (hosts[seat] as Host).disk;
    (hosts[tab - 1] as Host).present = false;
  }
  for (const observerFaults of config.probe?.faultyObservers ?? []) {
    // With a key, its validator asks for a seat like any newcomer. No correct user vouches for it.
    const asks = config.seating !== undefined && observerFaults.includes("unvouched seat request");
    const key = asks && injectFault(world, "unvouched seat request", `host ${hosts.length}`) ? hosts.length : null;
    hosts.push({ ...createHost(world, hosts.length, key, "faultyObserver"), seat: null, liar: true, observerFaults });
  }
  if (config.repeats?.hasObserver)
    hosts.push({ ...createHost(world, hosts.length, null, "faultyObserver"), liar: true });
  if (config.forgery) hosts.push({ ...createHost(world, hosts.length, null, "forger"), liar: true, ...absent });
  const { loss } = config.amendments ?? {};
  if (loss?.branch === undefined) return;
  for (const key of [...loss.absent, null])
    hosts.push({ ...createHost(world, hosts.length, key, "returner"), liar: true, ...absent });
  // The last host follows the table, and replays the messages of the lost branch.
  hosts.push({ ...createHost(world, hosts.length, null, "faultyObserver"), liar: true });
}

export function createHost(world: World, index: number, key: number | null, role: Host["role"]): Host {
  const random = streamOf(world, `host ${index}`);
  const { offsetMs, driftPpm, cpuMs } = world.config.node;
  const weakness = world.config.weak.find((weak) => weak.seat === key);
  const rate = 1 + (Math.round(driftPpm * (2 * unit(random) - 1)) || 0) / 1e6;
  if (offsetMs > 0) injectFault(world, "wrong clock", `host ${index}`);
  if (driftPpm > 0) injectFault(world, "drifting clock", `host ${index}`);
  const isSlow = cpuMs > 0 && chance(random, 0.4) && injectFault(world, "slow processor", `host ${index}`);
  return {
    index,
    key,
    seat: role === "newcomer" ? null : key,
    role,
    joinsForProbe: false,
    observerFaults: [],
    behaviours: weakness?.kind === "liar" ? weakness.behaviours : [],
    memory: freshMemory(),
    tampering: null,
    liar: weakness?.kind === "liar" || weakness?.kind === "twin",
    damaged: false,
    lostHeight: null,
    disk: role === "newcomer" && world.config.keyFiles ? markedDisk(world) : genesisDisk(world),
    unreadable: new Set(),
    startHeight: 0,
    copies: [],
    fullUntilMs: 0,
    offlineUntilMs: 0,
    failNext: false,
    node: null,
    incarnation: 0,
    present: true,
    leaving: false,
    gone: false,
    paused: null,
    pausedAtMs: 0,
    backlog: [],
    busyUntilMs: 0,
    crashAfter: null,
    effects: 0,
    writes: [],
    clock: { offsetMs: integer(random, -Math.floor(offsetMs), Math.floor(offsetMs)), rate },
    cpuMs: isSlow ? cpuMs : 0,
    links: new Map(),
    inboxes: new Map(),
    overheard: new Map(),
    nextRequest: 0,
  };
}

const REPEATED: readonly RepeatedFault[] = ["split", "crash", "pause", "clog", "death", "failWrite", "fillDisk"];
/** The mempool grows with the round timeout (P19). With longer rounds, filling it would make a run too long. */
const FILLABLE_ROUND_MS = 2_000;

function scheduleFaults(world: World): void {
  const { config } = world;
  const random = streamOf(world, "plan");
  const during = (share: number): number => Math.floor(share * config.chaosMs);
  for (let number = 0; number < config.load.transactions; number++)
    put(world.heap, during(unit(random)), { type: "submit", number });
  const { crowds = 0 } = config.load;
  for (let number = 0; number < crowds; number++)
    put(world.heap, during(unit(streamOf(world, "crowds"))), { type: "crowd", number });
  // A last crowd comes after healing, when no crash empties the admission queue before the next block.
  if (crowds > 0 && config.params.roundMs <= FILLABLE_ROUND_MS)
    put(world.heap, config.chaosMs + 1, { type: "crowd", number: crowds });
  for (const type of REPEATED) again(world, type, 0);
  startPeople(world);
  startOperators(world);
  scheduleAttack(world, 0);
  scheduleRepeat(world, 0);
  if (chance(random, config.node.allCrash)) put(world.heap, during(unit(random)), { type: "crashAll" });
  scheduleHistoryFault(world, 0);
  startWindowFaults(world);
  scheduleEnvelopes(world);
  const late = integer(random, 0, config.seats - 1);
  if (chance(random, config.node.late)) comeLate(world, world.hosts[late] as Host, during(unit(random)));
  for (const weakness of config.weak) {
    if (weakness.kind === "liar" || weakness.kind === "twin") continue;
    const { seat, kind, atMs, forMs } = weakness;
    if (kind !== "secondTab") put(world.heap, atMs, { type: "damage", host: seat });
    else openSecondTab(world, seat, atMs, forMs);
  }
}

function openSecondTab(world: World, seat: number, atMs: number, forMs: number): void {
  const tab = world.hosts.find((host) => host.role === "secondTab" && host.key === seat);
  if (tab === undefined || !injectFault(world, "second tab" satisfies FaultName, `seat ${seat}`)) return;
  put(world.heap, atMs, { type: "arrive", host: tab.index });
  put(world.heap, atMs + forMs, { type: "leave", host: tab.index });
}

/** The host has a seat in the genesis, but does not start until `atMs`. */
function comeLate(world: World, host: Host, atMs: number): void {
  if (!injectFault(world, "late joiner", `host ${host.index}`)) return;
  host.node = null;
  host.present = false;
  put(world.heap, atMs, { type: "arrive", host: host.index });
}

export function tableOf({ seats, variant, params, names }: SimConfig): ChainConfig {
  const validators = Array.from({ length: seats }, (_, seat) => identityOf(seat, names?.[seat] ?? `seat ${seat}`));
  const genesis: Genesis = {
    version: genesisVersionOf(params),
    roomCode: "S1MN0DES",
    name: `simulation ${variant}`,
    params,
    genesisTimeMs: EPOCH_MS,
    validators,
  };
  return configOf(genesis);
}
