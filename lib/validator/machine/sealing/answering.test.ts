/** P38 in the state machine alone. */

import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { ANSWER_HEIGHTS_MAX } from "@/lib/protocol/chain/envelopeTags";
import {
  changedSet,
  changeFault,
  changeIdOf,
  changeIn,
  changeTransaction,
  type SeatChange,
} from "@/lib/protocol/chain/seatChange";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { attested, carrying, nullified, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { ownSize } from "@/lib/protocol/mempool/pool";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { writeFinal } from "@/lib/validator/machine/sync/finalize";
import {
  ADDITION,
  all,
  answerOf,
  built,
  CHANGE,
  CHANGING,
  child,
  decide,
  deliver,
  draw,
  ENVELOPE,
  envelope,
  FIRST,
  linked,
  owing,
  params,
  propose,
  SEAT,
  sign,
  table,
  validatorOf,
  votes,
} from "@/lib/validator/machine/testing/sealingNode";
import { idIn, nextBlock, PROPOSER, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
} from "@/lib/validator/machine/testing/testNode";
import { oweBelowAnchor } from "./answering";

describe("P38: a validator", () => {
  test("decrypts when the block is final, and not at its attestation or its finality vote", () => {
    const node = linked();
    const early = [
      ...propose(node, FIRST),
      ...all(node, node.hear(0, carrying(attested(FIRST.blockId, [0, 1, 3], { round: 0 })))),
    ];
    expect(votes(early)).toEqual(["attest", "finality"]);
    expect(effectsOf(early, "answerEnvelopes")).toEqual([]);
    expect(
      effectsOf(node.hear(0, carrying({ ...FIRST.certificate, signers: [0, 1, 3] })), "answerEnvelopes"),
    ).toMatchObject([{ height: 1, blockId: FIRST.blockId, seat: SEAT, envelopes: [ENVELOPE] }]);
  });

  test("without a seat answers nothing", () => {
    const node = linked(null);
    expect(effectsOf(decide(node, FIRST), "answerEnvelopes")).toEqual([]);
    expect(node.node.core.tip.height).toBe(1);
  });

  test("sends its answer at once and without a predecessor, and does not count it as a submission", () => {
    const node = owing();
    expect(sentTo(sign(node), 0)).toMatchObject([{ txs: [answerOf(SEAT)], after: ["none"] }]);
    expect(ownSize(node.node.pool)).toBe(0);
  });

  test("does not send an answer that is final already", () => {
    const node = owing();
    decide(node, child(FIRST, [answerOf(SEAT)]));
    expect(sentTo(sign(node), 0)).toEqual([]);
    expect([node.node.answering.signed.size, node.node.pool.laneOf.size]).toEqual([0, 0]);
  });

  test("repeats an answer that stays pending, until it is 256 heights old", () => {
    const node = owing();
    sign(node);
    const repeated: number[] = [];
    for (let block = child(FIRST, []); block.tip.height <= 1 + ANSWER_HEIGHTS_MAX; block = child(block, [])) {
      expect(node.node.answering.signed.size).toBe(1);
      if (sentTo(decide(node, block), 0).some(({ type }) => type === "transactions")) repeated.push(block.tip.height);
    }
    expect(repeated).toEqual([5, 9, 17, 33, 65, 129]);
    expect([node.node.answering.signed.size, node.node.pool.laneOf.size]).toEqual([0, 0]);
  });

  test("answers a block that the search after its start did not find, once the block is backfilled", () => {
    const node = createTestNode({ seat: SEAT, params, chain: [FIRST], restarted: true });
    expect(firstOf(node.began, "findUnanswered")).toMatchObject({ seats: [{ height: 1, seat: SEAT }], tip: 1 });
    expect(effectsOf(node.dispatch({ type: "unansweredFound", blocks: [], damaged: [] }), "answerEnvelopes")).toEqual(
      [],
    );
    const task = { type: "newest", from: 1, count: 1, until: 2 } as const;
    node.node.history.job = { task, beganMs: 0, candidates: [], asked: [], stage: { type: "write", blocks: [FIRST] } };
    const stored = node.dispatch({ type: "history", input: { type: "stored" } });
    expect(firstOf(stored, "answerEnvelopes")).toMatchObject({ height: 1, envelopes: [ENVELOPE] });
  });
});

describe("P7, P38: a proposer", () => {
  test("takes at most `sealedMax` envelopes, keeps each lane's order, and goes on with other lanes", () => {
    const node = linked();
    deliver(node, 0, envelope(1), envelope(2), envelope(3), txOf("behind"));
    deliver(node, 1, txOf("a"), txOf("b"), txOf("c"), txOf("d"));
    expect(built(draw(node))).toEqual([txOf("a"), envelope(1), txOf("b"), envelope(2), txOf("c"), txOf("d")]);
  });

  test.each([
    [2, 2],
    [3, 1],
    [4, 0],
  ])("with %i envelopes to answer takes %i more", (backlog, taken) => {
    const node = owing();
    const second = child(FIRST, [envelope(1)]);
    decide(node, second);
    decide(node, child(second, [envelope(2), envelope(3)].slice(0, backlog - 2)));
    deliver(node, 0, txOf("a"), envelope(4), envelope(5), envelope(6));
    expect(built(draw(node))).toEqual([txOf("a"), ...[envelope(4), envelope(5)].slice(0, taken)]);
  });

  test.each([
    [32, 1],
    [33, 0],
  ])("with an answer that is %i heights late takes %i envelopes", (late, taken) => {
    const node = owing();
    sign(node);
    for (let block = child(FIRST, []); block.tip.height <= late; block = child(block, [])) decide(node, block);
    deliver(node, 0, txOf("a"), envelope(1));
    expect(built(draw(node))).toEqual([answerOf(SEAT), txOf("a"), ...Array(taken).fill(envelope(1))]);
  });

  test("puts an answer first, even if a peer has forwarded it behind its own transactions", () => {
    const node = owing();
    deliver(node, 0, txOf("a"), txOf("b"), answerOf(1));
    expect(built(draw(node))).toEqual([answerOf(1), txOf("a"), txOf("b")]);
  });

  test("waits for the answers of f + 1 validators, but not with a plain transaction or for long", () => {
    const waiting = () => {
      const node = owing();
      sign(node);
      expect(built(draw(node))).toBeUndefined();
      return node;
    };
    expect(built(deliver(waiting(), 1, answerOf(1)))).toHaveLength(2);
    expect(built(deliver(waiting(), 1, txOf("a")))).toEqual([answerOf(SEAT), txOf("a")]);
    const node = waiting();
    node.wait(params.roundMs / 8);
    expect(built(node.dispatch({ type: "timer", timer: { type: "gather" }, lateMs: 0 }))).toEqual([answerOf(SEAT)]);
  });

  test("keeps a change and all envelopes back while its answer is not final, and then proposes the change", () => {
    const [early, late] = [owing(), owing()];
    for (const node of [early, late]) {
      sign(node);
      deliver(node, 0, CHANGE, txOf("a"));
      deliver(node, 1, envelope(1));
    }
    expect(built(draw(early))).toEqual([answerOf(SEAT), txOf("a")]);
    decide(late, child(FIRST, [answerOf(SEAT)]));
    expect(built(draw(late))).toEqual([CHANGE, txOf("a")]);
  });
});

describe("P7, P38: a pending change", () => {
  test("does not make the proposer build empty blocks while it computes an answer", () => {
    const node = owing();
    deliver(node, 0, CHANGE);
    expect(built(draw(node))).toBeUndefined();
    sign(node);
    expect(built(deliver(node, 1, answerOf(1)))).toHaveLength(2);
  });

  test("passes the envelopes ahead of it in its lane, if the proposer has seen its approvals", () => {
    const node = linked();
    const { consent, approvals } = present(changeIn(CHANGE), "the change");
    const change = ADDITION;
    const id = changeIdOf(table.networkId, change);
    const ask = { id, change, consent, approvals: new Map(approvals.map((approval) => [approval.seat, approval])) };
    node.node.bySeat.asks.set(id, ask);
    deliver(node, 0, envelope(1), envelope(2), envelope(3), CHANGE);
    expect(built(draw(node))).toEqual([CHANGE]);
  });

  test.each([
    ["envelopes in round 0", envelope(1), 0, []],
    ["envelopes in round 1", envelope(1), 1, ["attest"]],
    ["plain transactions in round 0", txOf("a"), 0, ["attest"]],
  ])("decides whether a validator attests %s", (_, tx, round, expected) => {
    const node = owing();
    deliver(node, 0, CHANGE);
    node.node.changes.set(idIn(table, CHANGE), "valid");
    if (round > 0) all(node, node.hear(0, carrying(nullified([0, 1, 3], { height: 2, round: 0 }))));
    const bundle = proposal(table, PROPOSER, child(FIRST, [tx], { round }), { height: 2, round });
    const effects = [...all(node, node.hear(PROPOSER, carrying(bundle))), ...deliver(node, PROPOSER, tx)];
    expect(votes(effects)).toEqual(expected);
  });
});

test("P8, P38: a validator that is more than 128 heights late with an answer attests only once it has signed it", () => {
  const node = owing();
  let block = child(FIRST, []);
  for (; block.tip.height <= 129; block = child(block, [])) expect(votes(decide(node, block))).toContain("attest");
  expect(votes(propose(node, block))).toEqual([]);
  expect(votes(sign(node))).toEqual(["attest"]);
});

describe("P8, P38: a block that changes the set", () => {
  test("is attested as soon as it turns out to hold the validator's last answer", () => {
    const node = owing();
    expect(votes(propose(node, child(FIRST, [CHANGE, answerOf(SEAT)], CHANGING)))).toEqual([]);
    expect(votes(sign(node))).toEqual(["attest"]);
  });

  test("is not attested without that answer, but gets the finality vote", () => {
    const node = owing();
    sign(node);
    const block = child(FIRST, [CHANGE], CHANGING);
    expect(votes(propose(node, block))).toEqual([]);
    const certificate = attested(block.blockId, [0, 1, 3], { height: 2, round: 0 });
    expect(votes(all(node, node.hear(0, carrying(certificate))))).toEqual(["finality"]);
  });

  test("is attested without that answer if it is carried", () => {
    const node = owing();
    const block = child(FIRST, [CHANGE], CHANGING);
    propose(node, block);
    all(node, node.hear(0, carrying(nullified([0, 1, 3], { height: 2, round: 0 }))));
    const attestation = attested(block.blockId, [0, 1, 3], { height: 2, round: 0 });
    const bundle = proposal(table, PROPOSER, block, { height: 2, round: 1 });
    const carried = { ...bundle, proposal: { ...bundle.proposal, carriedFrom: 0 }, attestation };
    expect(votes(all(node, node.hear(PROPOSER, carrying(carried))))).toEqual(["attest"]);
  });
});

describe("P22, P38: after an anchor at height 3, a validator", () => {
  // The log is empty, so the validator has its window at once.
  const ANCHOR = child(child(nextBlock(table, { tip: genesisTip(table), log: EMPTY_LOG }, []), []), []);

  /** @param seatedFrom the first height at which the validator has its seat */
  function anchored(seatedFrom: number): TestNode {
    const node = linked();
    const founders = { from: 1, seats: [0, 1, 4, 3].map(validatorOf) };
    const sets = [founders, { from: seatedFrom, seats: table.validators }];
    Object.assign(node.node, { sets, table: { ...table, from: seatedFrom } });
    const out: NodeEffect[] = [];
    const writing = { skipped: null, steps: [], blocks: [ANCHOR], grown: ANCHOR.grown, synced: true, set: null };
    const context = { node: node.node, now: { monotonicMs: 1_000, wallMs: 0 }, out, queue: [], features: FEATURES };
    writeFinal(context, writing, { ...ANCHOR.certificate, signers: [0, 1, 3] });
    all(node, out);
    return node;
  }

  test.each([
    [2, 2 + ANSWER_HEIGHTS_MAX, []],
    [2, 3 + ANSWER_HEIGHTS_MAX, ["attest"]],
    [3, 4, ["attest"]],
  ])("with a seat from height %i votes on a change at height %i with %j", (seatedFrom, height, expected) => {
    const node = anchored(seatedFrom);
    let block = ANCHOR;
    while (block.tip.height < height - 1) {
      block = child(block, []);
      expect(votes(decide(node, block))).toContain("attest");
    }
    const change = { ...ADDITION, until: height };
    const tx = changeTransaction({ ...present(changeIn(CHANGE), "the change"), change });
    const seatsAfter = setHashOf(table.networkId, changedSet(table, change, height));
    expect(votes(propose(node, child(block, [tx], { seatsAfter })))).toEqual(expected);
  });

  test("P40: does not wait for blocks from before the amendment that turned sealing on", () => {
    const lostIfSealingFrom = (from: number) => {
      const { node } = createTestNode({ seat: SEAT, params });
      const before = { from: 1, seats: table.validators, params: { ...params, sealedMax: undefined } };
      const amended = { ...node, table: { ...node.table, from }, sets: [before] };
      oweBelowAnchor({ node: amended }, 5, 5);
      return node.answering.lostHeight;
    };
    expect([4, 5].map(lostIfSealingFrom)).toEqual([4, null]);
  });

  test("still waits after a restart, but not without sealing, and not for blocks that it has pruned", () => {
    const { tables } = anchored(1);
    const { anchor: _, ...pruned } = tables;
    const lost = (options: TestNodeOptions) =>
      createTestNode({ seat: SEAT, params, tables, restarted: true, ...options }).node.answering.lostHeight;
    expect([lost({}), lost({ params: { ...params, sealedMax: 0 } }), lost({ tables: pruned })]).toEqual([
      2,
      null,
      null,
    ]);
  });
});

test.each([
  ["more than `sealedMax` envelopes", [envelope(1), envelope(2), envelope(3)], {}, "block-too-large"],
  ["an envelope and a change of the set", [CHANGE, envelope(1)], CHANGING, "bad-body"],
])("P20: a block with %s is invalid", (_, body, header, code) => {
  expect(notesOf(propose(owing(), child(FIRST, body, header)), "refused")).toMatchObject([{ code }]);
});

test("P29: a table with `sealedMax` keeps four seats", () => {
  const removal: SeatChange = { type: "remove", before: ADDITION.before, until: ADDITION.until, seat: 0 };
  expect(changeFault(table, removal, 1)).toBe("got 3 seats, want at least 4 on a table with sealedMax");
  expect(changeFault({ ...table, params: { ...params, sealedMax: undefined } }, removal, 1)).toBeUndefined();
});
