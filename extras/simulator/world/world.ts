/**
 * The state of a simulated network: virtual time, hosts, links and scheduled events. All of it is plain data, so a
 * world can be copied (copy.ts), and therefore rewound and forked. events.ts processes one event at a time.
 */

import type { FaultName, ObserverFault } from "@/extras/simulator/faults/faultNames";
import type { Mark } from "@/extras/simulator/oracle/marks";
import type { Oracle } from "@/extras/simulator/oracle/state";
import type { Recording } from "@/extras/simulator/traces/traceLines";
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { Fork } from "@/lib/protocol/chain/certificate";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Motion } from "@/lib/protocol/chain/standing";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { ImmediateAct, Memory } from "@/lib/validator/faults/behaviour";
import type { BehaviourName } from "@/lib/validator/faults/catalogue";
import type { Tampering } from "@/lib/validator/faults/tamper";
import type { NodeEffect, NodeInput, NodeTimer } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { MessageAllowance } from "@/lib/validator/runtime/allowance";
import type { MemoryTables } from "@/lib/validator/storage/tables";
import type { SimConfig } from "./config";
import type { Heap } from "./heap";
import type { Random } from "./random";

export interface World {
  readonly seed: number;
  /** Replaced when the user of a sandbox changes the network. */
  config: SimConfig;
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  nowMs: number;
  readonly heap: Heap<SimEvent>;
  /** The founders in seat order, then newcomers, observers, twins, second tabs and faulty observers. */
  readonly hosts: readonly Host[];
  /** Random streams by purpose, created on first use. */
  readonly streams: Map<string, Random>;
  /** Pairs of hosts that are connecting. */
  readonly connecting: Set<string>;
  /** Directed pairs "from>to" whose messages are dropped. */
  readonly cut: Set<string>;
  /**
   * The number of partitions so far. It identifies a partition, so that the end of an old one does not end a newer one.
   */
  cuts: number;
  /** After healing the network, disks and hosts no longer fail. Liars and faulty observers continue. */
  healed: boolean;
  /** True while an event `uplinks` is scheduled. */
  uplinksTick?: boolean;
  /** After the whole table has crashed, only these hosts may run until healing. Null if all hosts may run. */
  returning: ReadonlySet<number> | null;
  events: number;
  /** The host whose event is being handled. */
  acting: number | null;
  /** The number of links created so far, which is also the epoch of the latest link. */
  epochs: number;
  readonly oracle: Oracle;
  readonly operators: Operators;
  /** Counters for statistics, such as messages and blocks. */
  readonly counts: Map<string, number>;
  readonly faults: Map<FaultName, number>;
  readonly marks: Map<Mark, number>;
  /** The IDs of the faults that the minimiser has disabled. */
  readonly spared: ReadonlySet<string>;
  /** Hash of all events so far, two words of 32 bits (S12). */
  readonly digest: [number, number];
  readonly recording: Recording | null;
  /** Present while the pages of the hosts are checked (tools/sim/pages). Such a world cannot be copied. */
  afterEvent?: () => void;
  /** A validator that halts keeps its links, so that the certificates it has just sent arrive (extras/sandbox/split). */
  keepsLinksAtHalt?: true;
  /** What a front-running host makes of its block on a table with an Ethereum chain (extras/sandbox/ethereum). */
  frontRunner?: ((world: World, host: Host, body: readonly Transaction[]) => readonly Transaction[]) | undefined;
  /** Present in a run about signed states (ethereum/run.ts). Such a world cannot be copied. */
  executors?: {
    receive(host: Host, from: Host, bytes: Bytes): void;
    crashed(host: Host): void;
    /** The host is about to prune the blocks below this height. */
    pruning(host: Host, before: number): void;
    /** The first height that the executor needs, or needed so recently that the host cannot have pruned it yet. */
    neededFrom(host: Host): number;
    /** Whether the committee of a bridge would lose its quorum if the host left (B2). */
    isNeeded(host: Host): boolean;
  };
}

/** What the operators in a run about amendments have agreed on, and what has happened to them (operators.ts). */
export interface Operators {
  /** `supporters` are hosts; null means all. */
  readonly plans: { readonly motion: Motion; supporters: readonly number[] | null; isOver: boolean }[];
  /** Whether the planned failure has begun, and how many stores were lost. */
  hasFailed: boolean;
  losses: number;
  /** The time of the last write of a revival. */
  revivedAtMs: number;
  /** When all honest validators that are present first had a request for a revival; null before. */
  askedAtMs: number | null;
  /** The first height of the lost branch, its messages by height, and the height at which each of its hosts will return. */
  lostBranch?: {
    readonly from: Height;
    readonly messages: ReadonlyMap<Height, readonly WireMessage[]>;
    readonly returnsAt: Map<number, Height>;
  };
}

export interface Host {
  readonly index: number;
  /**
   * The index of the host's keys (keys.ts). A founder's index is its first seat. Null for an observer without keys, and
   * after the keys are lost.
   */
  key: number | null;
  /** The host's seat in the validator set of its current height. */
  seat: Seat | null;
  readonly role: "seat" | "newcomer" | "observer" | "twin" | "secondTab" | "faultyObserver" | "forger" | "returner";
  /** The host counts as gone until the probe starts it (probe.ts). */
  readonly joinsForProbe: boolean;
  /** The checkpoint in the link with which the host has joined (P34). */
  checkpoint?: Checkpoint;
  /** The faults of a faulty observer; empty for other hosts. */
  readonly observerFaults: readonly ObserverFault[];
  /** Byzantine behaviours of a liar; empty for others. */
  readonly behaviours: readonly BehaviourName[];
  readonly memory: Memory;
  /** Faults injected by the user of a sandbox; null in a campaign. */
  tampering: Tampering | null;
  /** The host has Byzantine behaviours or a twin, or is a faulty observer. */
  readonly liar: boolean;
  /** The host's stored state was tampered with, so its seat counts as faulty. */
  damaged: boolean;
  /** P36: the highest height at which the host's lost store may have voted; null if the host has its first store. */
  lostHeight: number | null;
  disk: MemoryTables;
  /** The heights whose block record on the disk is damaged. */
  readonly unreadable: Set<number>;
  /** The height of the last block on the disk when the validator last started. */
  startHeight: number;
  /** P24: the fork that the validator saw before a restart in an open tab. A crash loses it. */
  fork?: Fork | undefined;
  /** Older copies of the disk. Kept only for a host whose disk will be rolled back. */
  readonly copies: { readonly atMs: number; readonly disk: MemoryTables }[];
  /** The disk is full, and writes fail, until this time. */
  fullUntilMs: number;
  /** The host runs, but gets no links until this time or until healing. */
  offlineUntilMs: number;
  failNext: boolean;
  /** Null while crashed. */
  node: NodeState | null;
  /** The number of times the host has started. Events for an earlier incarnation are dropped. */
  incarnation: number;
  /** False for a late joiner before it starts, for a second tab after it is closed, and during a long absence. */
  present: boolean;
  /** The host's user has asked to hand the seat over. */
  leaving: boolean;
  /** The host has left permanently. */
  gone: boolean;
  /** The events that arrived while the host was paused; null if it is not paused. */
  paused: SimEvent[] | null;
  pausedAtMs: number;
  readonly backlog: SimEvent[];
  busyUntilMs: number;
  /** The number of effects before the host crashes between two effects; null if no such crash is planned. */
  crashAfter: number | null;
  effects: number;
  /** Pending writes, oldest first. They complete in order. */
  readonly writes: Extract<NodeEffect, { type: "write" }>[];
  readonly clock: { readonly offsetMs: number; readonly rate: number };
  cpuMs: number;
  /** Live links by the other host's index. */
  readonly links: Map<number, Link>;
  /** The message allowances of this incarnation, by the sender's index (inbox.ts). */
  readonly inboxes: Map<number, Inbox>;
  /** The newest messages of each type that the host has sent or received, if it repeats messages (repeaters.ts). */
  readonly overheard: Map<WireMessage["type"], WireMessage[]>;
  nextRequest: number;
}

export interface Inbox {
  readonly epoch: number;
  readonly allowance: MessageAllowance;
  /** The first one has been paid for, and waits for an `allowed` event. */
  readonly waiting: Delivery[];
}

export interface Delivery {
  readonly type: "deliver";
  readonly from: number;
  readonly to: number;
  readonly epoch: number;
  readonly message: WireMessage;
  /** The sender has just sent the same message on this link (repeaters.ts). */
  readonly isRepeat?: true;
  readonly sentMs?: number;
  /** When it entered the inbox. */
  readonly arrivedMs?: number;
  /** When it reached a host that was paused or busy. */
  readonly heldMs?: number;
}

/** One direction of a link. */
export interface Link {
  readonly epoch: number;
  readonly random: Random;
  /** The arrival time of the last message. Later messages arrive after it, unless they are reordered. */
  lastArrivalMs: number;
  /** The time at which the link has transmitted all queued messages. */
  freeAtMs: number;
  cloggedUntilMs: number;
  /** When the last message of the control lane arrives, and the standing that waits for the end of a partition. */
  controlMs?: number;
  heldStanding?: WireMessage | undefined;
  /** The messages that wait for a finite uplink. */
  queue?: Queued[];
}

export interface Queued {
  readonly delivery: Delivery;
  readonly delayMs: number;
  /** The bytes that have not left yet. */
  bytes: number;
}

export type SimEvent =
  | Delivery
  | IncarnationEvent
  | { readonly type: "linkUp"; readonly pair: string; readonly a: number; readonly b: number; readonly epoch: number }
  | { readonly type: "linkDown"; readonly host: number; readonly other: number; readonly epoch: number }
  | { readonly type: "submit" | "crowd" | "attack" | "junk" | "operate" | "repeat"; readonly number: number }
  /** A client submits the envelope with this number, or a flood of this many (envelopeSenders.ts). */
  | { readonly type: "envelope" | "flood"; readonly number: number }
  | { readonly type: RepeatedFault; readonly number: number }
  | {
      readonly type:
        | "restart"
        | "resume"
        | "arrive"
        | "leave"
        | "damage"
        | "seated"
        | "reconnect"
        | "loseStore"
        | "quit";
      readonly host: number;
    }
  /** Actions of users (people.ts). */
  | { readonly type: PeopleEvent; readonly number: number }
  | { readonly type: "uplinks" }
  | { readonly type: "join"; readonly cuts: number }
  | { readonly type: "historyFault" | "windowFault" | "burst"; readonly number: number }
  /** The host crashes or pauses for a long time (windowFaults.ts). */
  | { readonly type: "away"; readonly host: number; readonly forMs: number }
  /** The host is absent during a revival (lostStores.ts). */
  | { readonly type: "vanish"; readonly host: number; readonly forMs: number | null }
  /** Only in a world with `executors`. */
  | { readonly type: "call"; readonly call: () => void }
  | { readonly type: "crashAll" }
  | { readonly type: "heal" };

/** Events for one incarnation of a host. They are dropped after a restart, and delayed while the host is paused. */
export type IncarnationEvent = { readonly host: number; readonly incarnation: number } & (
  | { readonly type: "input"; readonly input: NodeInput }
  | { readonly type: "reconsider"; readonly from: PeerId; readonly message: WireMessage; readonly heldMs?: number }
  | { readonly type: "timer"; readonly timer: NodeTimer; readonly dueMs: number }
  | { readonly type: "written" }
  | { readonly type: "act"; readonly act: ImmediateAct }
  | { readonly type: "allowed"; readonly from: number; readonly epoch: number }
  | { readonly type: "work" }
);

/** A user acts on the page, gives up a seat, or is absent for a long time. */
export type PeopleEvent = "click" | "depart" | "absence";

/** Faults that recur until healing, with a mean time between them. */
export type RepeatedFault = "split" | "crash" | "pause" | "clog" | "death" | "failWrite" | "fillDisk";

export const count = (world: World, what: string, by = 1): void => {
  world.counts.set(what, (world.counts.get(what) ?? 0) + by);
};

export const mark = (world: World, what: Mark): void => {
  world.marks.set(what, (world.marks.get(what) ?? 0) + 1);
};

/**
 * Whether the host follows the protocol and has lost no stored state. The protocol's guarantees apply to these hosts.
 */
export const isCorrect = ({ liar, damaged }: Host): boolean => !liar && !damaged;

/** A twin counts as a liar, but runs the correct code. */
export const isTwin = ({ config }: World, { key }: Host): boolean =>
  config.weak.some(({ seat, kind }) => seat === key && kind === "twin");
