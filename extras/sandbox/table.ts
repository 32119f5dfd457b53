/**
 * A simulated table that a user controls: it advances by one event or many, and carries out commands, each recorded
 * with its time. The same settings and commands give the same table, event by event.
 */

import { crashAndReturn, resume } from "@/extras/simulator/faults/failures";
import { dispatch } from "@/extras/simulator/hosts/host";
import { recordFact, recordMode } from "@/extras/simulator/traces/recording";
import { createWorld } from "@/extras/simulator/world/build";
import { EPOCH_MS } from "@/extras/simulator/world/clock";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { genesisBlockId, type Seat, type TxId } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams, withSealing } from "@/lib/protocol/chain/params";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { paymentDelayMs, paymentOf } from "@/lib/scenarios/samplePayments";
import type { Fault } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import { emptyView, reduce } from "@/lib/trace/reduce";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { addFault, createTampering, isPaused, removeFaults } from "@/lib/validator/faults/tamper";
import type { PoolLog } from "@/lib/validator/port/pool";
import {
  type BuyCommand,
  type Command,
  type DatedCommand,
  type DoubleSpendCommand,
  isPaying,
  type Settings,
  type SubmitCommand,
} from "@/lib/validator/port/sandbox";
import { sealAt } from "./envelopes";
import type { Dapp } from "./ethereum/dapp";
import { joinHalves, splitTable } from "./split";

/** Plain data, so that it can be copied. All copies share the `dapp`. */
export interface Sandbox {
  readonly settings: Settings;
  readonly world: World;
  /** The commands so far, oldest first. */
  readonly commands: DatedCommand[];
  /** The view of each host, seats first. */
  readonly views: View[];
  /** Null unless the table has an Ethereum chain. */
  readonly dapp: Dapp | null;
  /** The greatest final height, and the virtual time of the sample payment that follows it; infinite if none is due. */
  payment: { readonly height: number; readonly atMs: number };
  /** The command that waits for its liar to be drawn. */
  awaited: DoubleSpendCommand | null;
}

export interface Seen {
  /** The index of the validator; at first that is its seat. */
  readonly host: number;
  readonly event: TraceEvent;
}

/** @param loaded must be given for the setting `ethereum` to take effect */
export function createSandbox(settings: Settings, loaded?: Dapp): Sandbox {
  // The oracle would report what the user does as violations.
  const world = createWorld(settings.seed, configOf(settings, loaded?.evm), { recorded: true, judging: false });
  const { table } = world;
  const views = world.hosts.map(() => firstView(world));
  const dapp = table.params.evm === undefined ? null : present(loaded, "the dapp of a table with an Ethereum chain");
  const sandbox: Sandbox = {
    settings,
    world,
    commands: [],
    views,
    dapp,
    payment: { height: 0, atMs: 0 },
    awaited: null,
  };
  planPayment(sandbox, 0);
  watch(sandbox, 0);
  dapp?.install(world, hostOf(world, 0));
  collect(sandbox);
  return sandbox;
}

const firstView = ({ table }: World): View => emptyView(null, null, { height: 0, id: genesisBlockId(table.networkId) });

/** The time of the next event, in virtual milliseconds. */
export const nextMs = ({ world, payment }: Sandbox): number => Math.min(peekMs(world.heap), payment.atMs);

/** Processes one event. Returns the trace events it caused. */
export function step(sandbox: Sandbox): Seen[] {
  const { world } = sandbox;
  if (sandbox.payment.atMs < peekMs(world.heap)) return pay(sandbox);
  const next = take(world.heap);
  if (next === undefined) return [];
  world.nowMs = next.atMs;
  world.events++;
  happen(world, next.event);
  const seen = collect(sandbox);
  return sandbox.awaited !== null && isDrawn(sandbox, sandbox.awaited.liar)
    ? [...seen, ...spendTwice(sandbox, sandbox.awaited)]
    : seen;
}

/** True if every validator knows that this seat is to propose now, and the seat is still waiting for a transaction. */
function isDrawn(sandbox: Sandbox, seat: Seat): boolean {
  const views = seatedViews(sandbox);
  const { height, rounds, pool } = present(views[seat], "the view of a seat");
  const waits = (view: View, round = currentRound(view)): boolean =>
    view.height === height &&
    view.rounds.length === rounds.length &&
    round?.drawn?.proposer === seat &&
    !round.proposal;
  return pool.shown.length === 0 && views.every((view) => waits(view));
}

function spendTwice(sandbox: Sandbox, { liar, apart, texts }: DoubleSpendCommand): Seen[] {
  const { world } = sandbox;
  sandbox.awaited = null;
  split(sandbox, apart, [liar]);
  for (const [at, host] of [hostOf(world, liar), present(world.hosts.at(-1), "the liar's twin")].entries())
    dispatch(world, host, {
      type: "submit",
      request: host.nextRequest++,
      txs: [textTransaction({ text: texts[at] ?? "" })],
    });
  return collect(sandbox);
}

function split({ world, views }: Sandbox, apart: readonly Seat[], liars: readonly Seat[]): void {
  const hostsOf = (seats: readonly Seat[]) => seats.map((seat) => hostOf(world, seat));
  splitTable(world, hostsOf(apart), hostsOf(liars));
  views.push(...world.hosts.slice(views.length).map(() => firstView(world)));
  exitIdle(world);
}

/** A sample payment is an event and not a command, so a link needs no room for it. The running seats take turns. */
function pay(sandbox: Sandbox): Seen[] {
  const { world } = sandbox;
  const { height, atMs } = sandbox.payment;
  world.nowMs = atMs;
  world.events++;
  sandbox.payment = { height, atMs: Number.POSITIVE_INFINITY };
  const running = world.hosts.filter(({ seat }) => seat !== null && takes(sandbox, seat));
  const host = running[height % running.length];
  const txs = [textTransaction({ text: paymentOf(height) })];
  if (host !== undefined && sandbox.awaited === null)
    dispatch(world, host, { type: "submit", request: host.nextRequest++, txs });
  return collect(sandbox);
}

function planPayment(sandbox: Sandbox, height: number): void {
  const { nowMs, table } = sandbox.world;
  sandbox.payment = {
    height,
    atMs: isPaying(sandbox) ? nowMs + paymentDelayMs(table.params) : Number.POSITIVE_INFINITY,
  };
}

/** Processes events up to a time, at most `eventsMax`. */
export function advance(sandbox: Sandbox, untilMs: number, eventsMax = Number.POSITIVE_INFINITY): Seen[] {
  const seen: Seen[] = [];
  for (let done = 0; done < eventsMax && nextMs(sandbox) <= untilMs; done++) seen.push(...step(sandbox));
  if (nextMs(sandbox) > untilMs) sandbox.world.nowMs = Math.max(sandbox.world.nowMs, untilMs);
  return seen;
}

export type OnSeen = (seen: readonly Seen[]) => void;

/** Advances to `untilEvents`, with each command at the place where it was recorded. */
export function replay(sandbox: Sandbox, commands: readonly DatedCommand[], untilEvents: number, onSeen: OnSeen): void {
  const { world } = sandbox;
  for (;;) {
    for (const { afterEvents, atMs, command } of commands.slice(sandbox.commands.length)) {
      if (afterEvents > world.events) break;
      // A command comes between two events: what it starts is timed from there.
      world.nowMs = Math.max(world.nowMs, atMs);
      onSeen(perform(sandbox, command));
    }
    if (world.events >= untilEvents || nextMs(sandbox) === Number.POSITIVE_INFINITY) return;
    onSeen(step(sandbox));
  }
}

/** Carries out a command now, and records it. */
export function perform(sandbox: Sandbox, command: Command): Seen[] {
  const { world, commands } = sandbox;
  const tx = isSubmission(command) ? transactionOf(sandbox, command) : null;
  commands.push({ afterEvents: world.events, atMs: world.nowMs, command });
  switch (command.type) {
    case "inject":
      exitIdle(world); // So that the fault has an effect at once.
      inject(world, hostOf(world, command.seat), command.fault);
      break;
    case "split":
      split(sandbox, [command.apart], command.liars);
      break;
    case "doubleSpend":
      sandbox.awaited = command;
      exitIdle(world);
      break;
    case "heal":
      if (command.seat === null && command.fault === null) {
        sandbox.awaited = null;
        joinHalves(world);
      }
      for (const host of world.hosts)
        if (command.seat === null || host.seat === command.seat) heal(world, host, command.fault);
      exitIdle(world, "woke"); // So that the healed seat takes part at once.
      break;
    case "submit":
    case "buy": {
      const host = hostOf(world, command.seat);
      if (tx !== null && takes(sandbox, command.seat))
        dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
      break;
    }
    case "restart":
      if (hostOf(world, command.seat).node !== null) crashAndReturn(world, hostOf(world, command.seat));
      break;
    case "vouch": {
      const host = hostOf(world, command.seat);
      const newcomer = sandbox.views[host.index]?.standIns[0];
      if (newcomer !== undefined)
        dispatch(world, host, { type: "vouch", key: newcomer.signingKey, seat: command.given ?? "handover" });
      break;
    }
    case "handOver": {
      const host = hostOf(world, command.seat);
      dispatch(world, host, { type: "leave", successor: sandbox.views[host.index]?.standIns[0]?.signingKey ?? null });
      break;
    }
    case "rouse":
      exitIdle(world);
      break;
    case "payments":
      planPayment(sandbox, sandbox.payment.height);
      break;
    case "network":
      world.config = { ...world.config, network: networkOf(world.config.network, command) };
      break;
  }
  return collect(sandbox);
}

/** P14: on every host that runs, since some may be cut off from the others. */
function exitIdle(world: World, type: "exitIdle" | "woke" = "exitIdle"): void {
  for (const host of world.hosts) if (host.node !== null && host.paused === null) dispatch(world, host, { type });
}

/** Whether this seat accepts transactions now: it runs, and is not paused. */
export function takes({ world }: Sandbox, seat: Seat): boolean {
  const { node, paused } = hostOf(world, seat);
  return node !== null && paused === null;
}

/** The validator that has this seat. */
const hostOf = ({ hosts }: World, seat: Seat): Host =>
  present(hosts.find((host) => host.seat === seat) ?? hosts[seat], `a host in seat ${seat}`);

/** The index of a seat's owner among the hosts. */
export const hostIndexOf = ({ world }: Sandbox, seat: Seat): number => hostOf(world, seat).index;

/** The views of those who have the seats, in seat order. */
export const seatedViews = (sandbox: Sandbox): readonly View[] =>
  Array.from({ length: sandbox.settings.seats }, (_, seat) =>
    present(sandbox.views[hostIndexOf(sandbox, seat)], "a view of each host"),
  );

export const isSubmission = (command: Command): command is SubmitCommand | BuyCommand =>
  command.type === "submit" || command.type === "buy";

/** Returns null for a sealed text on a table without sealing, and for a swap on a table without a pool. */
function transactionOf({ world, commands, dapp }: Sandbox, command: SubmitCommand | BuyCommand): Transaction | null {
  const host = hostOf(world, command.seat);
  const plain = command.type === "buy" ? (dapp?.swap(world, host, command) ?? null) : textTransaction(command);
  if (plain === null || !command.sealed) return plain;
  return world.table.params.sealedMax ? sealAt(world, host, plain, commands.length) : null;
}

const textTransaction = ({
  text,
  namespace = 0,
  salt = "",
}: Pick<SubmitCommand, "text" | "namespace" | "salt">): Transaction => ({
  version: 1,
  namespace,
  salt: fromHex(salt),
  payload: UTF8.encode(text),
});

const UTF8 = new TextEncoder();

/** The ID of the transaction that this command submits if it is performed next; null if it submits none. */
export function idOfNext(sandbox: Sandbox, command: SubmitCommand | BuyCommand): TxId | null {
  const tx = transactionOf(sandbox, command);
  return tx === null ? null : txIdOf(sandbox.world.table.networkId, tx);
}

/** Enough entries for several plays of a scenario. */
const POOL_ENTRIES_MAX = 100;

/** The pool as this host sees it; null unless the table has an Ethereum chain. */
export const poolOf = ({ world, dapp }: Sandbox, host: number): PoolLog | null =>
  dapp?.log(world, present(world.hosts[host], "a host"), POOL_ENTRIES_MAX) ?? null;

/** Records messages of this host only, which makes a large table several times faster. */
export function watch(sandbox: Sandbox, host: number): void {
  const { world, views } = sandbox;
  const recording = present(world.recording, "a recorded world");
  const view = views[host];
  // A trace without messages says nothing about who was silent, so silence counts from now on.
  if (view !== undefined && recording.messagesOf !== host)
    views[host] = { ...view, peers: view.peers.map((it) => ({ ...it, heardAt: wallMs(sandbox) })) };
  recording.messagesOf = host;
}

/** The wall clock; the hosts of a sandbox all have the right time. */
export const wallMs = ({ world }: Sandbox): number => EPOCH_MS + world.nowMs;

/**
 * Faults of a sandbox do not expire. On a live table they do after five minutes, so that a forgotten fault does not
 * trouble others; here nobody else is concerned, and time may run a hundred times as fast.
 */
const NEVER_MS = Number.MAX_SAFE_INTEGER;

function inject(world: World, host: Host, fault: Fault): void {
  host.tampering ??= createTampering();
  const atMs = EPOCH_MS + world.nowMs;
  const { id, seat, sinceMs, untilMs } = addFault(host.tampering, host.seat ?? host.index, fault, atMs, NEVER_MS);
  // In every seat's trace, since the page may show any of them.
  for (const each of world.hosts) recordFact(world, each, { type: "fault", id, seat, fault, sinceMs, untilMs });
  if (fault.type !== "pause") return;
  host.paused ??= [];
  recordMode(world, host);
}

function heal(world: World, host: Host, id: number | null): void {
  if (host.tampering === null) return;
  const wasPaused = isPaused(host.tampering);
  for (const ended of removeFaults(host.tampering, id))
    for (const each of world.hosts)
      recordFact(world, each, { type: "healed", id: ended.id, seat: ended.seat, why: "asked" });
  if (!wasPaused || isPaused(host.tampering)) return;
  resume(world, host);
}

/** Takes the events recorded since the last call, and updates the views with them. */
function collect(sandbox: Sandbox): Seen[] {
  const { world, views } = sandbox;
  const { lines } = present(world.recording, "a recorded world");
  const seen: Seen[] = [];
  for (const line of lines.splice(0)) {
    if (line.type !== "host") continue;
    seen.push({ host: line.host, event: line.event });
    const view = reduce(present(views[line.host], "a view"), line.event);
    views[line.host] = view;
    if (view.tip.height > sandbox.payment.height) planPayment(sandbox, view.tip.height);
  }
  return seen;
}

/** The simulator's dials for a sandbox, without any fault but those that its user chooses. */
export function configOf(settings: Settings, evm?: EvmParams): SimConfig {
  const { seats, seed, preset, delegation, delayMs, delayKind, lossPercent, newcomers } = settings;
  // Seats change hands by the user's commands alone.
  const changing = newcomers === 0 ? {} : { awayMs: 0 };
  const plain = { ...PRESETS[preset], delegation, ...changing };
  const sealed = withSealing(unboundedParams({ ...plain, awayMs: 0, evm }), seats);
  const calm = calmConfig(seats, settings.sealing && sealed.sealedMax ? sealed : plain);
  const delay = { kind: delayKind, meanMs: delayMs };
  const network = networkOf({ ...calm.network, delay }, { delayMs, lossPercent });
  const seating = newcomers === 0 ? {} : { seating: { ...NOBODY_ACTS, newcomers, seatsMax: seats } };
  const names = settings.named && { names: NAMES.slice(0, seats) };
  return { ...calm, ...seating, ...names, variant: seed, chaosMs: Number.MAX_SAFE_INTEGER, network };
}

/** One for each possible seat. Links depend on this list. */
const NAMES = `Ada Ben Cai Dee Eve Fay Gus Hal Ida Jon Kim Leo Mia Ned Ola Pia Qiu Raj Sam Tia Uma Val Wen Xia Yan Zoe
  Ali Bea Cal Dov Eli Flo Gia Hao Ian Joy Kai Lou Max Nia Oto Pam Rex Sue Tom Udo Vic Wes Yui Zak
  Amy Bob Cam Dan Emi Fen Guy Ivy Jay Ken Liv Meg Noa Roy`.split(/\s+/);

const NOBODY_ACTS = { clickEveryMs: 0, departEveryMs: 0, absenceEveryMs: 0, absenceMs: 0, silent: 0 } as const;

/** The network with another delay and loss, on all links. Messages on their way keep their delay. */
const networkOf = (
  network: SimConfig["network"],
  { delayMs, lossPercent }: Pick<Settings, "delayMs" | "lossPercent">,
): SimConfig["network"] => ({
  ...network,
  delay: { kind: network.delay.kind, meanMs: delayMs },
  loss: lossPercent / 100,
});
