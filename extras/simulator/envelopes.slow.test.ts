/** P37 to P39: runs with envelopes, and their oracle, checked against messages and results that are known to be wrong. */
import { expect, test } from "vitest";
import { runPart } from "@/extras/simulator/campaigns/campaign";
import { wellFormed } from "@/extras/simulator/faults/envelopeMakers";
import { envelopesOf } from "@/extras/simulator/faults/seatingSwarm";
import { version3 } from "@/extras/simulator/faults/windowSwarm";
import { judgeSecrecy } from "@/extras/simulator/oracle/envelopes";
import { judgeOpenings, readWhole } from "@/extras/simulator/oracle/readers";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { present } from "@/lib/base/assert";
import { PRESETS, withSealing } from "@/lib/protocol/chain/params";
import type { Opening } from "@/lib/protocol/envelope/opener";
import { play, run } from "./run";

const envelopes = { count: 1, malformed: 0, flood: 0, lies: 0, answerMs: 1, crashAtAnswer: 0, isFloodProbed: false };
const calm: SimConfig = { ...calmConfig(4, withSealing(version3(PRESETS.fast), 4)), chaosMs: 50, envelopes };
const played = createWorld(1, calm);
play(played);

test.each([
  ["S8: invariants hold if a client resubmits a transaction to a lying validator that finalized it first", 1_278],
  ["S14: invariants hold if a restarted tab loads an approval of a newcomer that a second tab stored", 1_708],
  ["L10: invariants hold if a validator hands over its seat and leaves during a flood of sealed transactions", 9_501],
])("%s", async (_, from) => {
  expect((await runPart({ kind: "envelope", from, count: 1, seats: null })).failures).toEqual([]);
});

test("a sealed transaction is decrypted in a simulation with real HPKE and real signatures", () => {
  expect(run(1, { ...calm, tier: "real" })).toMatchObject({ violation: null, counts: { "envelopes opened": 1 } });
});

test("P38: a sealed transaction is still decrypted if validators send their decryption shares more than a minute late", () => {
  const params = withSealing(version3({ ...PRESETS.fast, idleMs: 10 }), 4);
  // With this seed, the validators answer after 8, 12, 87 and 161 seconds. The third answer restores the quorum.
  const slow = { ...envelopes, count: 0, answerMs: 200_000 };
  const world = createWorld(1, { ...calmConfig(4, params), chaosMs: 90_000, envelopes: slow });
  put(world.heap, 500, { type: "envelope", number: 0 });
  play(world);
  expect(readWhole(world).flatMap(({ openings }) => openings.flatMap((each) => each?.state ?? []))).toEqual(["opened"]);
});

test.each([
  [
    "a validator prunes a block after sending decryption shares for it",
    8,
    "a validator pruned a block whose envelopes it had answered",
  ],
  ["outstanding decryption shares block a validator set change", 14, "a change failed because validators owed answers"],
  [
    "a validator sends decryption shares over 128 heights late",
    26,
    "a validator was more than 128 heights late with an answer",
  ],
  ["a validator sends decryption shares after a restart", 40, "a validator answered after a restart"],
] as const)("P38: invariants hold if %s (seed %i)", (_, seed, mark) => {
  const { violation, marks } = run(seed, envelopesOf(seed));
  expect(violation).toBeNull();
  expect(marks).toHaveProperty([mark]);
});

test("a simulation with sealed transactions runs identically twice with the same seed (S12)", () => {
  const [first, second] = [run(3, envelopesOf(3, 4)), run(3, envelopesOf(3, 4))];
  expect(first.violation).toBeNull();
  expect(second.digest).toBe(first.digest);
});

test("S22: the invariant checker lets an honest node send a decryption share only after the sealed transaction is final", () => {
  const world = structuredClone(played);
  const plain = { version: 1, namespace: 0, salt: new Uint8Array(0), payload: Uint8Array.of(1) };
  wellFormed(world, world.table, plain, new Uint8Array(32));
  const sendShareOf = (envelope: number): void => {
    const share = present([...world.oracle.envelopes.sealed.values()][envelope]?.shares[2], "a share");
    const txs = [{ ...plain, payload: Uint8Array.of(7, ...share) }];
    judgeSecrecy(world, present(world.hosts[0], "a host"), { type: "transactions", txs, after: ["unknown"] });
  };
  expect(() => sendShareOf(0)).not.toThrow();
  expect(() => sendShareOf(1)).toThrow(/^S22.*seat 2/);
});

test("S23, L9: the invariant checker requires a sealed transaction to decrypt correctly, except at a node that missed decryption shares", () => {
  const { block } = present(
    readWhole(played).find(({ openings }) => openings[0]?.state === "opened"),
    "a block with an envelope",
  );
  const judge = (opening: Opening, reader: "whole" | "partial") => () =>
    judgeOpenings(played, { block, openings: [opening] }, reader);
  expect(judge({ state: "opened", payload: Uint8Array.of(1), answers: [] }, "whole")).toThrow(/^S23/);
  expect(judge({ state: "void", reason: "too-few-shares" }, "partial")).toThrow(/^S23/);
  expect(judge({ state: "void", reason: "unanswered" }, "whole")).toThrow(/^L9/);
  expect(judge({ state: "void", reason: "unanswered" }, "partial")).not.toThrow();
});
