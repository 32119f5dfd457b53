/** What faults make of a validator's effects (P5, P7 – P10, P16). */
import { describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { type Fault, LIES, WITHHELD } from "@/lib/trace/fault";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { BEHAVIOURS } from "./catalogue";
import { addFault, createTampering, isDeafTo, isPaused, removeFaults, takeDone, tamper } from "./tamper";

function tampered(...faults: Fault[]) {
  const node = createTestNode({ seat: 1 });
  for (const other of [0, 2, 3]) node.link(other);
  const tampering = createTampering();
  for (const fault of faults) addFault(tampering, 1, fault, 0, 1_000);
  let draw = 0;
  const unit = () => {
    draw += 0.1;
    return draw % 1;
  };
  const liar = { node: node.node, seat: 1, memory: tampering.memory, now: { monotonicMs: 0, wallMs: 0 }, unit };
  return { node, tampering, alter: (effect: NodeEffect) => tamper(tampering, effect, liar) };
}

const vote = (type: "propose" | "attest" | "finality", height = 1, round = 0): NodeEffect => {
  const slot = { height, round, seat: 1, blockId: "00" as BlockId };
  const unsigned = type === "propose" ? { ...slot, type, carriedFrom: null } : { ...slot, type };
  return {
    type: "write",
    batch: { certificates: [], candidates: [] },
    vote: unsigned,
    purpose: { type: "slot", asked: unsigned },
  };
};

const prove = (round = 0): NodeEffect => ({ type: "prove", height: 1, round, alpha: new Uint8Array(0) });

const entered = (round: number): NodeEffect => ({
  type: "trace",
  note: {
    type: "entered",
    height: 1,
    round,
    cause: "nullified",
    clearingMs: 0,
    idleMs: 0,
    deadlineMs: 1,
  },
});

const PARTS = {
  commitment: prove(),
  proposal: vote("propose"),
  attestation: vote("attest"),
  finality: vote("finality"),
} as const;

describe("a validator with a withhold fault", () => {
  test.each(WITHHELD)("omits its %s message, and no other kind of message", (what) => {
    const { alter } = tampered({ type: "withhold", what, rounds: null });
    for (const [part, effect] of Object.entries(PARTS))
      expect(alter(effect), part).toEqual(part !== what ? [effect] : what === "commitment" ? [] : [without(effect)]);
  });

  test("still makes the disk write that goes with a vote, although it does not send the vote (P16)", () => {
    const { alter } = tampered({ type: "withhold", what: "attestation", rounds: null });
    expect(alter(vote("attest"))).toEqual([without(vote("attest"))]);
  });

  test("of one round withholds on every retry in that round, and behaves normally in the next round", () => {
    const { alter, tampering } = tampered({ type: "withhold", what: "commitment", rounds: 1 });
    expect(takeDone(tampering, entered(0))).toEqual([]);
    expect(alter(prove(2))).toEqual([]);
    expect(alter(prove(2))).toEqual([]);
    expect(takeDone(tampering, entered(2))).toEqual([]);
    expect(takeDone(tampering, entered(3)).map(({ id }) => id)).toEqual([1]);
    expect(alter(prove(3))).toEqual([prove(3)]);
  });
});

const without = (effect: NodeEffect): NodeEffect =>
  effect.type === "write" ? { ...effect, vote: null, purpose: { type: "nothing" } } : effect;

describe("an outgoing message", () => {
  const sent = (to: readonly number[]): NodeEffect => ({
    type: "send",
    to: [...tampered().node.node.peers].flatMap(([id, peer]) => (to.includes(peer.seat ?? -1) ? [id] : [])),
    message: { type: "announce", ids: [] },
  });

  test("is not sent to a peer that a fault has cut off, and that peer's messages are ignored too", () => {
    const { alter, tampering } = tampered({ type: "cut", seats: [2] });
    expect(alter(sent([0, 2, 3]))).toEqual([sent([0, 3])]);
    expect(alter(sent([2]))).toEqual([]);
    expect([0, 2, 3].map((seat) => isDeafTo(tampering, seat))).toEqual([false, true, false]);
  });

  test.each<Fault>([
    { type: "cut", seats: [2] },
    { type: "loss", percent: 100 },
  ])("is sent despite a $type fault if it tells a new peer which protocol level the node supports", (fault) => {
    const level = { ...sent([2]), message: { type: "level", level: 2 } } as NodeEffect;
    expect(tampered(fault).alter(level)).toEqual([level]);
  });

  test("is dropped at random under a loss fault, separately for each recipient", () => {
    const { alter } = tampered({ type: "loss", percent: 15 });
    expect(alter(sent([0, 2, 3]))).toEqual([sent([2, 3])]);
  });

  test("is delayed by the longer of two delay faults", () => {
    const { alter } = tampered({ type: "delay", delayMs: 200 }, { type: "delay", delayMs: 50 });
    expect(alter(sent([0]))).toEqual([{ type: "later", delayMs: 200, act: sent([0]) }]);
  });

  test("is never dropped or delayed if it is the handshake's hello, which a connection needs to open", () => {
    const { alter } = tampered({ type: "loss", percent: 100 }, { type: "delay", delayMs: 9 });
    const hello: NodeEffect = {
      ...(sent([0]) as Extract<NodeEffect, { type: "send" }>),
      message: { type: "hello", sealed: null },
    };
    expect(alter(hello)).toEqual([hello]);
  });
});

test("injected faults can be removed one at a time by ID, or all at once", () => {
  const { tampering } = tampered({ type: "pause" }, { type: "loss", percent: 1 }, { type: "pause" });
  expect(removeFaults(tampering, 1).map(({ id }) => id)).toEqual([1]);
  expect(isPaused(tampering)).toBe(true);
  expect(removeFaults(tampering, 7)).toEqual([]);
  expect(removeFaults(tampering, null).map(({ id }) => id)).toEqual([2, 3]);
  expect(isPaused(tampering)).toBe(false);
});

test("a validator stops voting when another process signs with its key, unless it has forged a message itself (P16)", () => {
  const standDown: NodeEffect = { type: "standDown", reason: "another-signer" };
  const { alter, tampering, node } = tampered();
  expect(alter(standDown)).toEqual([standDown]);
  tampering.hasLied = true;
  node.node.core = { ...node.node.core, seat: null };
  expect(alter(standDown)).toEqual([]);
  expect(node.node.core.seat).toBe(1);
});

test("every Byzantine behaviour that a user can inject is also in the simulator's catalogue", () => {
  expect(LIES.filter((how) => !(how in BEHAVIOURS))).toEqual([]);
});
