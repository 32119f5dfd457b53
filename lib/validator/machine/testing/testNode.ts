/**
 * Test support: runs one state machine (validator.ts) without a runtime. A test dispatches inputs and inspects the
 * effects. `settle` performs the effects with an in-memory store and a verifier that accepts every signature.
 */

import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { Params } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import { betaOf, peerOf, proofOf } from "@/lib/protocol/consensus/testing/testMessages";
import { tileKey } from "@/lib/protocol/merkle/tiles";
import { WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import type { TransactionsMessage, WireMessage } from "@/lib/protocol/wire/message";
import { bootNode } from "@/lib/validator/machine/boot";
import { FEATURES } from "@/lib/validator/machine/features";
import type { Context } from "@/lib/validator/machine/state/context";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { openLog, tilesToOpen } from "@/lib/validator/machine/state/log";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { handle } from "@/lib/validator/machine/validator";
import { bootImageOf, emptyTables, findIn, type MemoryTables, tileIn, writeTo } from "@/lib/validator/storage/tables";
import type { TestBlock } from "./testChain";

export interface TestNode {
  readonly table: ChainConfig;
  readonly node: NodeState;
  readonly tables: MemoryTables;
  readonly signedGenesis: SignedGenesis;
  readonly began: readonly NodeEffect[];
  dispatch(input: NodeInput): NodeEffect[];
  /** Connects the peer in this seat, and delivers that peer's greeting, level and hello. */
  link(seat: Seat): NodeEffect[];
  /** Delivers a message as if it had passed verification. */
  hear(from: Seat | PeerId, message: WireMessage): NodeEffect[];
  /**
   * Performs the storage and verification effects in this list, and repeats for any effects that they cause. Returns
   * all the effects that were caused.
   */
  settle(effects: readonly NodeEffect[]): NodeEffect[];
  /** Advances the monotonic clock and the wall clock. */
  wait(ms: number): void;
}

export interface TestNodeOptions {
  readonly n?: number;
  readonly seat?: Seat | null;
  readonly params?: Partial<Params>;
  /** Finalized blocks that are in the store at the start. */
  readonly chain?: readonly TestBlock[];
  readonly restarted?: boolean;
  readonly isOfKeyFile?: boolean;
  readonly tables?: MemoryTables;
  readonly checkpoint?: Checkpoint;
}

/** Creates a validator with no peers. By default, the validator is in seat 1 of 4 and its chain is empty. */
export function createTestNode({
  n = 4,
  seat = 1,
  params = {},
  chain = [],
  restarted = false,
  isOfKeyFile = false,
  tables = emptyDisk(),
  checkpoint,
}: TestNodeOptions = {}): TestNode {
  const table = sampleTable(n, { clearingMs: 0, ...params });
  const signedGenesis: SignedGenesis = { genesis: table.genesis, attempt: 0, acknowledgements: [] };
  for (const { grown, tip, ...block } of chain)
    writeTo(tables, { final: { blocks: [block], tiles: grown.tiles }, voteFloor: tip.height + 1 });
  const image = bootImageOf(tables);
  const signingKey = seat === null ? null : present(table.genesis.validators[seat], "the seat").signingKey;
  let nowMs = 1_000;
  const instant = () => ({ monotonicMs: nowMs, wallMs: table.genesis.genesisTimeMs + nowMs });
  const log = present(
    openLog(image.tip?.header.logSize ?? 0, tilesOn(tables, image.tip?.header.logSize ?? 0)),
    "the log",
  );
  const { node, effects } = bootNode(
    { table, signedGenesis, image, log, signingKey, checkpoint: checkpoint ?? null, restarted, isOfKeyFile },
    instant(),
  );
  const dispatch = (input: NodeInput): NodeEffect[] => handle(node, input, instant());
  const hear = (from: Seat | PeerId, message: WireMessage): NodeEffect[] =>
    dispatch({
      type: "message",
      from: typeof from === "number" ? peerOf(from) : from,
      message: message as Verified<WireMessage>,
    });
  return {
    table,
    node,
    tables,
    signedGenesis,
    began: effects,
    dispatch,
    hear,
    link: (other) => [
      ...dispatch({ type: "peerUp", peer: peerOf(other), seat: other < n ? other : null }),
      ...hear(other, { type: "hello", sealed: null }),
      ...hear(other, { type: "level", level: WIRE_LEVEL }),
      ...hear(other, { type: "hello", sealed: signedGenesis }),
    ],
    settle(asked) {
      const followed: NodeEffect[] = [];
      const queue = [...asked];
      for (let effect = queue.shift(); effect !== undefined; effect = queue.shift()) {
        const input = answerTo(effect, table, tables);
        const next = input === null ? [] : dispatch(input);
        followed.push(...next);
        queue.push(...next);
      }
      return followed;
    },
    wait(ms) {
      nowMs += ms;
    },
  };
}

/** A peer's message with transactions that have no pending predecessors. */
export const transactionsOf = (txs: readonly Transaction[]): TransactionsMessage => ({
  type: "transactions",
  txs,
  after: txs.map(() => "none"),
});

/** The context for a test that calls one handler directly. */
export const contextAt = (node: NodeState, monotonicMs: number): Context => ({
  node,
  now: { monotonicMs, wallMs: 0 },
  out: [],
  queue: [],
  features: FEATURES,
});

export const emptyDisk = (purpose: "seat" | "observer" = "seat"): MemoryTables =>
  emptyTables({
    roomCode: "SAMP1E00",
    signingKey: { type: "raw", secretKey: new Uint8Array(32) },
    vrfSecret: new Uint8Array(32),
    purpose,
    createdAtMs: 0,
  });

export const tilesOn = (tables: MemoryTables, size: number): Map<string, NonNullable<ReturnType<typeof tileIn>>> =>
  new Map(
    tilesToOpen(size).flatMap((tile) => {
      const bytes = tileIn(tables, tile.tier, tile.column);
      return bytes === null ? [] : [[tileKey(tile), bytes] as const];
    }),
  );

/** Simulates the store and the verifier. Returns their response to an effect, or null if the effect has no response. */
export function answerTo(effect: NodeEffect, table: ChainConfig, tables: MemoryTables): NodeInput | null {
  switch (effect.type) {
    case "write": {
      const { batch, vote, purpose } = effect;
      const signed = vote === null ? [] : [{ ...vote, signature: new Uint8Array(64) } as SlotMessage];
      return { type: "written", purpose, slot: writeTo(tables, { ...batch, slots: signed }).slots[0] ?? null };
    }
    case "lookUp":
      return { type: "lookedUp", purpose: effect.purpose, ids: effect.ids, places: findIn(tables, effect.ids) };
    case "prove": {
      const { height, round } = effect;
      const seat = committerOf(table, height, round);
      // Choose a VRF output that makes the tested validator the round's proposer.
      const drawn = { proof: proofOf(height, round), beta: betaOf(seat) };
      const signature = new Uint8Array(64);
      return { type: "proved", commitment: { type: "commitment", height, round, seat, signature, ...drawn } };
    }
    case "verifyRange":
      return { type: "rangeVerified", peer: effect.peer, from: effect.from, valid: true };
    case "verifyAnswers":
      return { type: "answersVerified", delivery: effect.delivery, valid: true };
    default:
      return null;
  }
}

type OfType<K extends NodeEffect["type"]> = Extract<NodeEffect, { type: K }>;

export const effectsOf = <K extends NodeEffect["type"]>(effects: readonly NodeEffect[], type: K): OfType<K>[] =>
  effects.filter((effect): effect is OfType<K> => effect.type === type);

/** Returns the first effect of the given type. Throws if there is none. */
export const firstOf = <K extends NodeEffect["type"]>(effects: readonly NodeEffect[], type: K): OfType<K> =>
  present(effectsOf(effects, type)[0], `a ${type} effect`);

/** The messages that these effects send to one peer, in order. */
export const sentTo = (effects: readonly NodeEffect[], to: Seat | PeerId): WireMessage[] =>
  effectsOf(effects, "send").flatMap(({ to: peers, message }) =>
    peers.includes(typeof to === "number" ? peerOf(to) : to) ? [message] : [],
  );

/** The trace events of the given type among these effects. */
export const notesOf = (effects: readonly NodeEffect[], type: string): unknown[] =>
  effectsOf(effects, "trace").flatMap(({ note }) => (note.type === type ? [note] : []));

/** A validator in seat 2, connected to all other validators, which send the VRF commitments and the proposals. */
export function linked(options: TestNodeOptions = {}): TestNode {
  const node = createTestNode({ seat: 2, ...options });
  for (const other of [0, 1, 3]) node.link(other);
  return node;
}
