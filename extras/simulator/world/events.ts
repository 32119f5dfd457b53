/** Processes one event of the simulated world. */

import { breakLinks, clog, split } from "@/extras/simulator/faults/disturbances";
import { sendJunk } from "@/extras/simulator/faults/envelopeJunk";
import { flood, sendEnvelope } from "@/extras/simulator/faults/envelopeSenders";
import {
  crashAll,
  crashSome,
  damage,
  failWrite,
  fillDisk,
  leave,
  pause,
  restartNode,
  resume,
  sayFull,
} from "@/extras/simulator/faults/failures";
import { attack } from "@/extras/simulator/faults/faultyObservers";
import { isHeardByForger } from "@/extras/simulator/faults/forger";
import { historyFault } from "@/extras/simulator/faults/historyFaults";
import { knowsRevival, loseBranch, returnFromLostBranch } from "@/extras/simulator/faults/lostBranch";
import { failAtVote, loseStore, vanish } from "@/extras/simulator/faults/lostStores";
import { overhear, repeatMessages } from "@/extras/simulator/faults/repeaters";
import { burst, goAway, windowFault } from "@/extras/simulator/faults/windowFaults";
import { carryThrough } from "@/extras/simulator/hosts/disk";
import { actLate, boot, dispatch } from "@/extras/simulator/hosts/host";
import { crowd, submit } from "@/extras/simulator/hosts/load";
import { received } from "@/extras/simulator/hosts/messageVerifier";
import { operate } from "@/extras/simulator/hosts/operators";
import { act, onSeated, quit } from "@/extras/simulator/hosts/people";
import { throughInbox } from "@/extras/simulator/network/inbox";
import { connect, connectAll, greetAll, onLinkDown, onLinkUp } from "@/extras/simulator/network/links";
import { mend, peerOf } from "@/extras/simulator/network/network";
import { runUplinks } from "@/extras/simulator/network/uplink";
import { judgeAmplification } from "@/extras/simulator/oracle/amplification";
import { countForgedGossip } from "@/extras/simulator/oracle/forgedGossip";
import { recordLink } from "@/extras/simulator/traces/recording";
import { unreachable } from "@/lib/base/assert";
import { seatOf } from "@/lib/protocol/chain/genesis";
import { isLarge } from "@/lib/protocol/chain/traffic";
import { isIntroduction } from "@/lib/protocol/wire/message";
import { isDeafTo } from "@/lib/validator/faults/tamper";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { digestEvent } from "./digest";
import { put } from "./heap";
import { exponential } from "./random";
import { streamOf } from "./streams";
import {
  count,
  type Delivery,
  type Host,
  type IncarnationEvent,
  mark,
  type RepeatedFault,
  type SimEvent,
  type World,
} from "./world";

export function happen(world: World, event: SimEvent): void {
  digestEvent(world, event);
  switch (event.type) {
    case "deliver":
      return onDeliver(world, event);
    case "input":
    case "timer":
    case "written":
    case "reconsider":
    case "act":
    case "allowed":
    case "work":
      return forHost(world, event);
    case "linkUp":
      return onLinkUp(world, event);
    case "linkDown":
      return onLinkDown(world, event);
    case "submit":
      return submit(world, event.number);
    case "crowd":
      return crowd(world, event.number);
    case "envelope":
      return sendEnvelope(world, event.number);
    case "flood":
      return flood(world, event.number);
    case "junk":
      return sendJunk(world, event.number);
    case "attack":
      return attack(world, event.number);
    case "repeat":
      return repeatMessages(world, event.number);
    case "operate":
      operate(world, event.number);
      loseBranch(world, happen);
      return returnFromLostBranch(world);
    case "vanish":
      return vanish(world, hostAt(world, event.host), event.forMs);
    case "loseStore":
    case "quit":
    case "restart":
    case "resume":
    case "arrive":
    case "leave":
    case "damage":
    case "seated":
      return PASSAGES[event.type](world, hostAt(world, event.host));
    case "reconnect":
      return connectAll(world, hostAt(world, event.host));
    case "historyFault":
      return historyFault(world, event.number);
    case "windowFault":
      return windowFault(world, event.number);
    case "burst":
      return burst(world, event.number);
    case "away":
      return goAway(world, hostAt(world, event.host), event.forMs);
    case "uplinks":
      return runUplinks(world);
    case "call":
      return event.call();
    case "crashAll":
      return world.healed ? undefined : crashAll(world);
    case "join":
      if (event.cuts === world.cuts) mend(world);
      return;
    case "heal":
      return heal(world);
    case "click":
    case "depart":
    case "absence":
      return act(world, event);
    default:
      return repeat(world, event);
  }
}

const hostAt = (world: World, index: number): Host => world.hosts[index] as Host;

function onDeliver(world: World, event: Delivery): void {
  const host = hostAt(world, event.to);
  if (host.links.get(event.from)?.epoch !== event.epoch) return;
  // Survivors that are cut off at a vote must not get the votes that are on their way (lostStores.ts).
  if (world.operators.hasFailed && event.message.type === "vote" && world.cut.has(`${event.from}>${event.to}`)) return;
  if (!isFree(world, host, event)) return;
  attend(world, host, event);
}

/** Drops an event of an earlier incarnation, and delays an event while the host is paused or busy. */
function forHost(world: World, event: IncarnationEvent): void {
  const host = hostAt(world, event.host);
  if (host.incarnation !== event.incarnation || host.node === null) return;
  if (event.type === "work") return work(world, host);
  if (isFree(world, host, event)) attend(world, host, event);
}

type HostEvent = IncarnationEvent | Delivery;

/** False if the event has to wait, because the host is paused or still busy. */
function isFree(world: World, host: Host, event: HostEvent): boolean {
  if (host.paused !== null) {
    host.paused.push(held(world, event));
    return false;
  }
  if (host.cpuMs === 0 || world.healed) return true;
  if (host.backlog.length === 0 && host.busyUntilMs < world.nowMs + 1) {
    host.busyUntilMs = Math.max(host.busyUntilMs, world.nowMs) + host.cpuMs;
    return true;
  }
  host.backlog.push(held(world, event));
  if (host.backlog.length === 1) scheduleWork(world, host);
  return false;
}

const held = ({ nowMs }: World, event: HostEvent): HostEvent =>
  event.type === "deliver" || event.type === "reconsider" ? { heldMs: nowMs, ...event } : event;

const scheduleWork = (world: World, { index, incarnation, busyUntilMs }: Host): void =>
  put(world.heap, Math.max(world.nowMs + 1, Math.floor(busyUntilMs)), { type: "work", host: index, incarnation });

/** A slow host processes its backlog. */
function work(world: World, host: Host): void {
  while (host.backlog.length > 0 && host.paused === null && (world.healed || host.busyUntilMs < world.nowMs + 1)) {
    const next = host.backlog.shift() as HostEvent;
    host.busyUntilMs = Math.max(host.busyUntilMs, world.nowMs) + host.cpuMs;
    attend(world, host, next);
  }
  if (host.backlog.length > 0 && host.node !== null) scheduleWork(world, host);
}

function attend(world: World, host: Host, event: HostEvent): void {
  if (host.node === null) return;
  world.acting = host.index;
  switch (event.type) {
    case "deliver":
    case "allowed":
      return throughInbox(world, host, event, (delivery) => read(world, host, delivery));
    case "reconsider":
      return hear(world, host, received(world, host, event.from, event.message, event.heldMs));
    case "input": {
      const input = seated(host.node, event.input);
      recordLink(world, host, input);
      return void dispatch(world, host, input);
    }
    case "timer":
      return onTimer(world, host, event);
    case "act":
      return actLate(world, host, event.act);
    case "written":
      return onWritten(world, host);
    case "work":
      return;
    default:
      return unreachable(event);
  }
}

function read(world: World, host: Host, event: Delivery): void {
  if (isUnheard(world, host, event) || (host.role === "forger" && !isHeardByForger(event.message))) return;
  // A host that does not know the revival yet would rightly follow the lost branch (lostBranch.ts).
  const isFromLostBranch = world.operators.lostBranch !== undefined && hostAt(world, event.from).liar;
  if (isFromLostBranch && host.role !== "returner" && !isIntroduction(event.message) && !knowsRevival(host)) return;
  if (event.message.type === "executor")
    return world.executors?.receive(host, hostAt(world, event.from), event.message.bytes);
  overhear(world, host, event.message);
  countForgedGossip(world, hostAt(world, event.from), event.message);
  const input = received(world, host, peerOf(event.from, event.epoch), event.message, event.heldMs ?? event.arrivedMs);
  if (input !== null) judgeAmplification(world, host, event, dispatch(world, host, input));
}

/** A new link carries the peer's key. The peer's seat is looked up in the receiver's current validator set. */
const seated = ({ table }: NodeState, input: NodeInput): NodeInput =>
  input.type === "peerUp" && input.key ? { ...input, seat: seatOf(table, input.key) } : input;

/** If the receiver has an injected fault that cuts this link, it drops every message except an introduction. */
const isUnheard = ({ hosts }: World, { tampering }: Host, { from, message }: Delivery): boolean =>
  tampering !== null && !isIntroduction(message) && isDeafTo(tampering, hosts[from]?.seat ?? null);

function hear(world: World, host: Host, input: NodeInput | null): void {
  if (input !== null) dispatch(world, host, input);
}

function onTimer(world: World, host: Host, { timer, dueMs }: Extract<IncarnationEvent, { type: "timer" }>): void {
  const lateMs = world.nowMs - dueMs;
  const current = host.node?.core.current;
  if (timer.type === "consensus" && current !== undefined) {
    if (timer.timer.entry !== current.entry) mark(world, "a timer of a round that was over came in");
    else if (timer.timer.kind === "deadline" && lateMs > 1_000) mark(world, "a tab slept through a deadline");
    else if (timer.timer.kind === "hold") mark(world, "a block was held until its time came");
  }
  dispatch(world, host, { type: "timer", timer, lateMs: lateMs + (isBusy(world) ? BUSY_LAG_MS : 0) });
}

/** Computation takes no simulated time, so half of the large tables with near validators report the timer lag of busy CPUs. */
const isBusy = ({ config, seed }: World): boolean =>
  config.network.near === true && isLarge(config.seats) && seed % 2 === 1;
const BUSY_LAG_MS = 6;

/**
 * Completes the oldest pending write. If the disk is full, a submission is rejected. Any other failure restarts the
 * validator (P16).
 */
function onWritten(world: World, host: Host): void {
  const write = host.writes.shift();
  if (write === undefined) return;
  const outcome = carryThrough(world, host, write);
  if (outcome.type === "written" && outcome.slot !== null) failAtVote(world, host, outcome.slot);
  if (outcome.type === "written") {
    dispatch(world, host, { type: "written", purpose: write.purpose, slot: outcome.slot });
    return outcome.slot?.type === "finality" ? loseBranch(world, happen) : undefined;
  }
  if (outcome.type === "quota" && write.purpose.type === "submitted") {
    dispatch(world, host, { type: "notWritten", purpose: write.purpose });
    return sayFull(world, host, host.fullUntilMs, true);
  }
  mark(world, "a failed write ended a life");
  host.writes.length = 0; // The writer stops after a failed write (lib/validator/runtime/writer).
  restartNode(world, host);
}

const PASSAGES: Readonly<
  Record<
    "restart" | "resume" | "arrive" | "leave" | "damage" | "seated" | "loseStore" | "quit",
    (world: World, host: Host) => void
  >
> = {
  restart,
  resume,
  leave: (world, host) => (host.present ? leave(world, host) : undefined),
  damage: (world, host) => (world.healed ? undefined : damage(world, host)),
  seated: onSeated,
  loseStore,
  quit,
  arrive(world, host) {
    if (host.gone) return;
    host.present = true;
    restart(world, host);
  },
};

function restart(world: World, host: Host): void {
  if (!host.present || host.node !== null || (world.returning !== null && !world.returning.has(host.index))) return;
  count(world, "restarts");
  boot(world, host);
  greetAll(world, host);
  connectAll(world, host);
}

const REPEATED: Readonly<Record<RepeatedFault, (world: World, number: number) => void>> = {
  split,
  clog,
  death: breakLinks,
  crash: crashSome,
  pause,
  failWrite,
  fillDisk,
};

function repeat(world: World, { type, number }: Extract<SimEvent, { type: RepeatedFault }>): void {
  if (world.healed) return;
  again(world, type, number + 1);
  REPEATED[type](world, number);
}

/** Schedules the next fault of a kind. */
export function again(world: World, type: RepeatedFault, number: number): void {
  const { network, storage, node } = world.config;
  const everyMs = {
    split: network.partitionEveryMs,
    clog: network.clogEveryMs,
    death: network.deathEveryMs,
    crash: node.crashEveryMs,
    pause: node.pauseEveryMs,
    failWrite: storage.failEveryMs,
    fillDisk: storage.fullEveryMs,
  }[type];
  if (everyMs === 0) return;
  const afterMs = 1 + Math.floor(exponential(streamOf(world, `every ${type}`), everyMs));
  put(world.heap, world.nowMs + afterMs, { type, number });
}

/** Ends the faults of the network, disks and hosts: hosts restart, links reconnect and writes succeed. */
function heal(world: World): void {
  world.healed = true;
  mend(world);
  world.returning = null;
  for (const host of world.hosts) {
    host.failNext = false;
    host.fullUntilMs = 0;
    host.offlineUntilMs = 0;
    host.crashAfter = null;
    if (host.role === "secondTab" && host.present) leave(world, host);
    if (
      (host.role === "seat" || host.role === "newcomer") &&
      !host.gone &&
      !world.oracle.halts.some((halt) => halt.host === host.index)
    )
      host.present = true;
    for (const link of host.links.values()) Object.assign(link, { lastArrivalMs: 0, freeAtMs: 0, cloggedUntilMs: 0 });
  }
  for (const host of world.hosts) {
    resume(world, host);
    if (host.node !== null) {
      if (host.backlog.length > 0) work(world, host);
      sayFull(world, host, world.nowMs, false);
    }
    restart(world, host);
  }
  for (const a of world.hosts) for (const b of world.hosts) connect(world, a, b);
}
