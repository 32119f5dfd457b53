/** P18, P33: what a validator does with evidence, also across a change of the set. */
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { checksOf } from "@/lib/protocol/chain/checks";
import { EVIDENCE_PER_KEY_MAX } from "@/lib/protocol/chain/evidence";
import type { BlockId, Height, Seat } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { attestation, commitment, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { enterSet } from "@/lib/validator/machine/state/sets";
import { AHEAD_PER_PEER_MAX } from "@/lib/validator/machine/state/state";
import { chainOf, rangeBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, notesOf, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { admit, checkContextOf, WAITS } from "./admit";
import { withSigners } from "./evidence";
import { mayBeOfFormerSet } from "./verdict";

const params = { awayMs: 0 };
const LIAR = 2;
const TIP = 40;
const CHAIN = chainOf(createTestNode({ params }).table, Array(TIP).fill([]));

function evidenceAt(height: Height, seat: Seat = LIAR) {
  const vote = (name: string) => attestation(seat, hashOf<BlockId>(name), { round: 0, height });
  return { type: "evidence", evidence: { first: vote("one"), second: vote("other") } } as const;
}

function validator(chain = CHAIN): TestNode {
  const test = createTestNode({ params, chain });
  test.link(0);
  return test;
}

const keyAt = ({ table }: TestNode, seat: Seat) => present(table.validators[seat], "a founder").signingKey;

/** The liar's seat is removed from height 30 on, so the last validator moves to its number. */
function removeLiar({ node, table }: TestNode): void {
  enterSet(node, { from: 30, seats: [0, 1, 3].map((seat) => present(table.validators[seat], "a founder")) });
}

/** How often the validator stores, forwards and reports the evidence. */
function responseTo(test: TestNode, message: ReturnType<typeof evidenceAt>): number[] {
  const effects = test.hear(0, message);
  test.settle(effects);
  return [effectsOf(effects, "write"), sentTo(effects, 0), notesOf(effects, "accused")].map(({ length }) => length);
}

describe("P18: evidence of double signing", () => {
  test("is stored, forwarded and reported once for each validator and height, also after a restart", () => {
    const first = validator();
    expect([responseTo(first, evidenceAt(1)), responseTo(first, evidenceAt(1))]).toEqual([
      [1, 1, 1],
      [0, 0, 0],
    ]);
    const restarted = createTestNode({ params, tables: first.tables });
    restarted.link(0);
    expect(responseTo(restarted, evidenceAt(1))).toEqual([0, 0, 0]);
    expect(responseTo(restarted, evidenceAt(1, 3))).toEqual([1, 1, 1]);
  });

  test("is reported but not stored once a validator has reached the evidence limit, which does not carry over to its seat's next owner", () => {
    const test = validator();
    for (let height = 1; height <= EVIDENCE_PER_KEY_MAX; height++) responseTo(test, evidenceAt(height));
    expect([20, 20].map((height) => responseTo(test, evidenceAt(height)))).toEqual([
      [0, 0, 1],
      [0, 0, 0],
    ]);
    removeLiar(test);
    expect(responseTo(test, evidenceAt(30))).toEqual([1, 1, 1]);
    expect(test.tables.evidence.size).toBe(EVIDENCE_PER_KEY_MAX + 1);
  });

  test("P34: against a former validator is kept under its key, and not reported against the next owner of its seat", () => {
    const test = validator();
    removeLiar(test);
    expect(responseTo(test, evidenceAt(29))).toEqual([1, 1, 0]);
    expect(withSigners(test.node, [...test.tables.evidence.values()])).toMatchObject([
      { signingKey: keyAt(test, LIAR) },
    ]);
  });

  test("against a validator whose seat number has changed is reported with its key and its current seat", () => {
    const test = validator();
    removeLiar(test);
    expect(notesOf(test.hear(0, evidenceAt(29, 3)), "accused")).toMatchObject([
      { seat: LIAR, signingKey: keyAt(test, 3) },
    ]);
  });
});

describe("P33: a validator", () => {
  test("buffers evidence for a future height, whose validator set is unknown, until it reaches that height", () => {
    const test = validator([]);
    const message = evidenceAt(3);
    expect(checksOf(message, checkContextOf(test.node))).toMatchObject({ error: { code: "future", action: "ignore" } });
    expect(admit(test.node, peerOf(0), message, 0)).toBe(WAITS);
    const released = CHAIN.slice(0, 2).map((block) => {
      const from = block.header.height;
      test.dispatch({ type: "ahead", peer: peerOf(0), height: from });
      const range = { type: "range", from, blocks: [rangeBlock(block)], prunedBelow: 0 } as const;
      return effectsOf(test.settle(test.hear(0, range)), "reconsider").map(({ message }) => message);
    });
    expect(released).toEqual([[], [message]]);
  });

  test("still buffers a peer's early vote after a flood of evidence for far-future heights", () => {
    const { node } = validator([]);
    for (let i = 0; i < AHEAD_PER_PEER_MAX; i++) admit(node, peerOf(0), evidenceAt(1e9 + i), 0);
    const vote = attestation(0, hashOf<BlockId>("next"), { round: 0, height: 2 });
    expect(admit(node, peerOf(0), { type: "vote", vote }, 0)).toBe(WAITS);
  });

  test("recognizes early VRF commitments and evidence that may date from before a validator set change", () => {
    const test = validator();
    const early = (height: Height, round: number) =>
      ({ type: "commitment", commitment: commitment(test.table, 0, { height, round }) }) as const;
    const messages = [early(30, 0), evidenceAt(35), early(30, 1), early(31, 0), evidenceAt(29)];
    expect(messages.filter((message) => mayBeOfFormerSet(test.node, message))).toEqual([]);
    removeLiar(test);
    expect(messages.filter((message) => mayBeOfFormerSet(test.node, message))).toEqual(messages.slice(0, 2));
  });
});
