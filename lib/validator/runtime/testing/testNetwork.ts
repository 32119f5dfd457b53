/**
 * Test support: whole validators with real keys, signatures and clocks and stores in memory, in one process. Links
 * deliver bytes asynchronously, as message ports do.
 */

import { present } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import {
  type ChainConfig,
  type Genesis,
  genesisVersionOf,
  openChainConfig,
  seatOf,
} from "@/lib/protocol/chain/genesis";
import { genesisBlockId, type PublicKey } from "@/lib/protocol/chain/ids";
import { type Params, PRESETS } from "@/lib/protocol/chain/params";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { openSigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { emptyView } from "@/lib/trace/reduce";
import { type Boot, bootNode } from "@/lib/validator/machine/boot";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import { openLog } from "@/lib/validator/machine/state/log";
import { tilesOn } from "@/lib/validator/machine/testing/testNode";
import { tableViewOf } from "@/lib/validator/recording/describe";
import { createRecorder, type Recorder } from "@/lib/validator/recording/recorder";
import { createTracer, type Tracer } from "@/lib/validator/recording/tracer";
import { createMessageVerifier, type MessageVerifier, type SeatKeys } from "@/lib/validator/runtime/messageVerifier";
import { createRunner, type Runner } from "@/lib/validator/runtime/runner";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { Stop } from "@/lib/validator/runtime/validatorRuntime";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { bootImageOf, emptyTables, type MemoryTables } from "@/lib/validator/storage/tables";

export interface TestHost {
  readonly seat: number;
  readonly keys: SeatKeys;
  tables: MemoryTables;
  runner: Runner;
  /** Options for the next start. */
  options?: Pick<Boot, "retention" | "checkpoint" | "inOrder" | "fork">;
  /** Replaces each message that this host sends. Null drops the message. */
  alter?: (message: WireMessage) => WireMessage | null;
  readonly notes: NodeNote[];
  /** Kept over restarts. */
  readonly tracer: Tracer;
  readonly recorder: Recorder;
  readonly stops: Stop[];
  readonly blamed: Rejection[];
}

export interface TestNetwork {
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly messageVerifier: MessageVerifier;
  readonly hosts: readonly TestHost[];
  link(a: number, b: number): void;
  cut(a: number, b: number): void;
  /** Starts the validator again from its tables, behind `wrap`, and links it to all others. */
  restart(seat: number, wrap?: (store: Store) => Store): void;
  /** Restarts the validator but keeps its links, so its peers notice nothing. */
  restartInPlace(seat: number): void;
  /** Resolves when the condition holds. It is checked after every trace note and every write of any validator. */
  until(holds: () => boolean): Promise<void>;
  stop(): void;
}

export const finalHeight = ({ runner }: TestHost): number => runner.node.core.tip.height;

/**
 * Starts `count` fully linked validators. Call `stop` at the end of the test.
 * @param newcomers the number of additional hosts that have no seat and ask for one
 */
export async function createTestNetwork(
  count: number,
  params: Partial<Params> = {},
  newcomers = 0,
): Promise<TestNetwork> {
  const keys = await Promise.all(Array.from({ length: count + newcomers }, (_, seat) => keysOf(seat)));
  const { table, signedGenesis } = await foundTable(keys.slice(0, count), params);
  const messageVerifier = createMessageVerifier(createVerifier(globalThis.crypto.subtle));
  const links = new Map<string, number>();
  const waiting = new Set<() => void>();
  const hosts: TestHost[] = [];
  const network: TestNetwork = {
    table,
    signedGenesis,
    messageVerifier,
    hosts,
    link: (a, b) => linkUp(hosts, links, a, b),
    cut: (a, b) => linkDown(hosts, links, a, b),
    restart(seat, wrap) {
      const host = present(hosts[seat], "the host");
      host.runner.stop();
      for (const other of hosts) if (other !== host) linkDown(hosts, links, seat, other.seat);
      host.runner = begin(network, host, links, waiting, true, wrap);
      for (const other of hosts) if (other !== host) linkUp(hosts, links, seat, other.seat);
    },
    restartInPlace(seat) {
      const host = present(hosts[seat], "the host");
      host.runner.stop();
      host.runner = begin(network, host, links, waiting, true);
      for (const other of hosts) {
        const epoch = links.get(pairOf(seat, other.seat));
        if (epoch !== undefined)
          host.runner.linkUp(peerName(other.seat, epoch), ...placeOf(host, other, signedGenesis));
      }
    },
    until: (holds) =>
      new Promise((resolve) => {
        const look = (): void => {
          if (!holds()) return;
          waiting.delete(look);
          resolve();
        };
        waiting.add(look);
        look();
      }),
    stop() {
      for (const { runner } of hosts) runner.stop();
    },
  };
  for (const [seat, own] of keys.entries()) {
    const tracer = createTracer(emptyView(null, null, { height: 0, id: genesisBlockId(table.networkId) }), Date.now);
    const blank = {
      seat,
      keys: own,
      tables: emptyTables(identity),
      notes: [],
      tracer,
      recorder: createRecorder(() => tracer.view.seq),
      stops: [],
      blamed: [],
    };
    const host = blank as Omit<TestHost, "runner"> as TestHost;
    hosts.push(host);
    host.runner = begin(network, host, links, waiting, false);
  }
  for (const a of hosts) for (const b of hosts) if (a.seat < b.seat) network.link(a.seat, b.seat);
  return network;
}

const identity = {
  roomCode: "7K3QX9AB",
  signingKey: { type: "raw", secretKey: new Uint8Array(32) },
  vrfSecret: new Uint8Array(32),
  purpose: "seat",
  createdAtMs: 0,
} as const;

export async function keysOf(seat: number): Promise<SeatKeys> {
  const signing = await openSigningKey({ type: "raw", secretKey: new Uint8Array(32).fill(seat + 1) }, crypto.subtle);
  if (!signing.ok) throw new Error(signing.error.detail);
  const vrfSecret = new Uint8Array(32).fill(seat + 101);
  return { signing: signing.value, vrf: vrfKey(vrfSecret), vrfSecret };
}

export async function foundTable(keys: readonly SeatKeys[], params: Partial<Params>) {
  const genesis: Genesis = {
    version: genesisVersionOf(params),
    roomCode: identity.roomCode,
    name: "a network",
    params: { ...PRESETS.fast, idleMs: 50, ...params },
    genesisTimeMs: Date.now(),
    validators: keys.map(({ signing, vrf }, seat) => ({
      signingKey: toHex(signing.publicKey) as PublicKey,
      vrfKey: toHex(vrf.publicKey) as PublicKey,
      name: `seat ${seat}`,
    })),
  };
  const opened = openChainConfig(genesis);
  if (!opened.ok) throw new Error(opened.error.detail);
  const bytes = acknowledgementBytes(opened.value.networkId, 0);
  const acknowledgements = await Promise.all(keys.map(({ signing }) => signing.sign(bytes)));
  return { table: opened.value, signedGenesis: { genesis, attempt: 0, acknowledgements } satisfies SignedGenesis };
}

/** The system clock, in whole milliseconds. */
export const realClock: Clock = {
  now: () => ({ monotonicMs: Math.round(performance.now()), wallMs: Date.now() }),
  schedule(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};

function begin(
  { table, signedGenesis, messageVerifier, hosts }: TestNetwork,
  host: TestHost,
  links: ReadonlyMap<string, number>,
  waiting: ReadonlySet<() => void>,
  restarted: boolean,
  wrap: (store: Store) => Store = (store) => store,
): Runner {
  const { keys, tables, seat } = host;
  const image = bootImageOf(tables);
  const size = image.tip?.header.logSize ?? 0;
  const log = present(openLog(size, tilesOn(tables, size)), "the log");
  const signingKey = toHex(keys.signing.publicKey) as PublicKey;
  const newcomer = { signingKey, vrfKey: toHex(keys.vrf.publicKey) as PublicKey, name: `host ${seat}` };
  const { node, effects } = bootNode(
    { table, signedGenesis, image, log, signingKey, newcomer, restarted, ...host.options },
    realClock.now(),
  );
  host.recorder.renew();
  const runner = createRunner({
    node,
    recorder: host.recorder,
    store: wrap(storeOf(tables, waiting, () => host.runner !== undefined && host.runner !== runner)),
    keys,
    messageVerifier,
    clock: realClock,
    link: {
      send: (to, priority, sent) => {
        const bytes = host.alter === undefined ? sent : altered(table, sent, host.alter);
        if (bytes === null) return;
        for (const peer of to)
          queueMicrotask(() => {
            const [index, epoch] = peer.split("/").map(Number) as [number, number];
            if (links.get(pairOf(seat, index)) !== epoch) return;
            hosts[index]?.runner.packet(peerName(seat, epoch), priority, bytes);
          });
      },
      consumed: () => undefined,
      ban(_peer, rejection) {
        host.blamed.push(rejection);
        for (const look of [...waiting]) look();
      },
    },
    watch: {
      ...host.tracer,
      note(note) {
        host.notes.push(note);
        host.tracer.note(note);
        for (const look of [...waiting]) look();
      },
    },
    onStop: (stop) => {
      host.stops.push(stop);
      for (const look of [...waiting]) look();
    },
  });
  host.tracer.record({
    type: "began",
    table: tableViewOf(table),
    seat,
    tip: { height: node.core.tip.height, id: node.core.tip.id },
    logSize: size,
    blocks: [],
  });
  host.tracer.follow(node);
  runner.begin(effects);
  return runner;
}

function altered(table: ChainConfig, bytes: Bytes, alter: NonNullable<TestHost["alter"]>): Bytes | null {
  const wire = wireOf(table);
  const decoded = wire.decode(bytes);
  const message = decoded.ok ? alter(decoded.value) : null;
  return message && wire.encode(message);
}

/**
 * A store that rechecks the waiting conditions after every write, because a block is final before it is stored.
 * @param isOver true once the host has restarted. The real worker closes the old store before a restart.
 */
function storeOf(tables: MemoryTables, waiting: ReadonlySet<() => void>, isOver: () => boolean): Store {
  const store = createMemoryStore(tables);
  return {
    ...store,
    async write(batch) {
      if (isOver()) throw new StorageError("lost", "the store was closed");
      const written = await store.write(batch);
      for (const look of [...waiting]) look();
      return written;
    },
  };
}

/** The other host's seat as this host knows it, and the other host's key. */
function placeOf({ runner }: TestHost, { keys }: TestHost, signedGenesis: SignedGenesis | null) {
  const key = toHex(keys.signing.publicKey) as PublicKey;
  return [seatOf(runner.node.table, key), signedGenesis, key] as const;
}

const pairOf = (a: number, b: number): string => `${Math.min(a, b)}-${Math.max(a, b)}`;
const peerName = (seat: number, epoch: number): PeerId => `${seat}/${epoch}` as PeerId;

let epochs = 0;

function linkUp(hosts: readonly TestHost[], links: Map<string, number>, a: number, b: number): void {
  const epoch = ++epochs;
  links.set(pairOf(a, b), epoch);
  const [one, other] = [present(hosts[a], "one host"), present(hosts[b], "the other host")];
  one.runner.linkUp(peerName(b, epoch), ...placeOf(one, other, null));
  other.runner.linkUp(peerName(a, epoch), ...placeOf(other, one, null));
}

function linkDown(hosts: readonly TestHost[], links: Map<string, number>, a: number, b: number): void {
  const epoch = links.get(pairOf(a, b));
  if (epoch === undefined) return;
  links.delete(pairOf(a, b));
  hosts[a]?.runner.linkDown(peerName(b, epoch));
  hosts[b]?.runner.linkDown(peerName(a, epoch));
}
