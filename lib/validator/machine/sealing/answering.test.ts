/** P38 in the state machine alone. */

import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { ANSWER_HEIGHTS_MAX } from "@/lib/protocol/chain/envelopeTags";
import {
  changedSet,
  changeIdOf,
  changeIn,
  changeTransaction,
  type SeatChange,
  validateChange,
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
  test("computes decryption shares only when the block is final, not when it attests or votes to finalize", () => {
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

  test("that holds no seat (an observer) computes no decryption shares", () => {
    const node = linked(null);
    expect(effectsOf(decide(node, FIRST), "answerEnvelopes")).toEqual([]);
    expect(node.node.core.tip.height).toBe(1);
  });

  test("sends its decryption shares at once, independently of other transactions, and not as a client submission", () => {
    const node = owing();
    expect(sentTo(sign(node), 0)).toMatchObject([{ txs: [answerOf(SEAT)], after: ["none"] }]);
    expect(ownSize(node.node.pool)).toBe(0);
  });

  test("does not send decryption shares that are already in a final block", () => {
    const node = owing();
    decide(node, child(FIRST, [answerOf(SEAT)]));
    expect(sentTo(sign(node), 0)).toEqual([]);
    expect([node.node.answering.signed.size, node.node.pool.laneOf.size]).toEqual([0, 0]);
  });

  test("resends its pending decryption shares with exponential backoff, and drops them after 256 blocks", () => {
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

  test("computes decryption shares for a block that was missing at its restart, once that block is backfilled", () => {
    const node = createTestNode({ seat: SEAT, params, chain: [FIRST], restarted: true });
    expect(firstOf(node.began, "findUnanswered")).toMatchObject({ seats: [{ height: 1, seat: SEAT }], tip: 1 });
    expect(effectsOf(node.dispatch({ type: "unansweredFound", blocks: [], damaged: [] }), "answerEnvelopes")).toEqual(
      [],
    );
    const task = { type: "newest", from: 1, count: 1, until: 2 } as const;
    node.node.history.job = {
      task,
      beganMs: 0,
      candidates: [],
      asked: [],
      awaited: new Map(),
      blockBytes: 0,
      turn: null,
      held: null,
      stage: { type: "write", blocks: [FIRST] },
    };
    const stored = node.dispatch({ type: "history", input: { type: "stored" } });
    expect(firstOf(stored, "answerEnvelopes")).toMatchObject({ height: 1, envelopes: [ENVELOPE] });
  });
});

describe("P7, P38: a proposer", () => {
  test("includes at most `sealedMax` sealed transactions, keeps each peer's order, and continues with other peers' transactions", () => {
    const node = linked();
    deliver(node, 0, envelope(1), envelope(2), envelope(3), txOf("behind"));
    deliver(node, 1, txOf("a"), txOf("b"), txOf("c"), txOf("d"));
    expect(built(draw(node))).toEqual([txOf("a"), envelope(1), txOf("b"), envelope(2), txOf("c"), txOf("d")]);
  });

  test.each([
    [2, 2],
    [3, 1],
    [4, 0],
  ])(
    "that has yet to publish decryption shares for %i sealed transactions adds only %i more, for a backlog of at most 4",
    (backlog, taken) => {
      const node = owing();
      const second = child(FIRST, [envelope(1)]);
      decide(node, second);
      decide(node, child(second, [envelope(2), envelope(3)].slice(0, backlog - 2)));
      deliver(node, 0, txOf("a"), envelope(4), envelope(5), envelope(6));
      expect(built(draw(node))).toEqual([txOf("a"), ...[envelope(4), envelope(5)].slice(0, taken)]);
    },
  );

  test.each([
    ["32 blocks still includes a new sealed transaction", 32, 1],
    ["33 blocks includes no new sealed transaction", 33, 0],
  ])("whose decryption shares have been pending for %s", (_, late, taken) => {
    const node = owing();
    sign(node);
    for (let block = child(FIRST, []); block.tip.height <= late; block = child(block, [])) decide(node, block);
    deliver(node, 0, txOf("a"), envelope(1));
    expect(built(draw(node))).toEqual([answerOf(SEAT), txOf("a"), ...Array(taken).fill(envelope(1))]);
  });

  test("puts decryption shares first in the block, even if they arrived after other transactions", () => {
    const node = owing();
    deliver(node, 0, txOf("a"), txOf("b"), answerOf(1));
    expect(built(draw(node))).toEqual([answerOf(1), txOf("a"), txOf("b")]);
  });

  test("waits for the decryption shares of f + 1 validators, unless an unsealed transaction arrives or a timeout passes", () => {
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

  test("proposes a validator set change only once the proposer's decryption shares are final, and adds no sealed transaction meanwhile", () => {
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

describe("P7, P38: a pending validator set change", () => {
  test("does not make the proposer build an empty block while it computes decryption shares", () => {
    const node = owing();
    deliver(node, 0, CHANGE);
    expect(built(draw(node))).toBeUndefined();
    sign(node);
    expect(built(deliver(node, 1, answerOf(1)))).toHaveLength(2);
  });

  test("is proposed ahead of earlier sealed transactions if the proposer has seen its approvals", () => {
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
    ["stops a validator from attesting sealed transactions in round 0", envelope(1), 0, []],
    ["lets a validator attest sealed transactions in round 1", envelope(1), 1, ["attest"]],
    ["lets a validator attest unsealed transactions in round 0", txOf("a"), 0, ["attest"]],
  ])("%s", (_, tx, round, expected) => {
    const node = owing();
    deliver(node, 0, CHANGE);
    node.node.blocks.changes.set(idIn(table, CHANGE), "valid");
    if (round > 0) all(node, node.hear(0, carrying(nullified([0, 1, 3], { height: 2, round: 0 }))));
    const bundle = proposal(table, PROPOSER, child(FIRST, [tx], { round }), { height: 2, round });
    const effects = [...all(node, node.hear(PROPOSER, carrying(bundle))), ...deliver(node, PROPOSER, tx)];
    expect(votes(effects)).toEqual(expected);
  });
});

test("P8, P38: a validator whose decryption shares are more than 128 blocks overdue attests again only after signing them", () => {
  const node = owing();
  let block = child(FIRST, []);
  for (; block.tip.height <= 129; block = child(block, [])) expect(votes(decide(node, block))).toContain("attest");
  expect(votes(propose(node, block))).toEqual([]);
  expect(votes(sign(node))).toEqual(["attest"]);
});

describe("P8, P38: a block that changes the validator set", () => {
  test("is attested once the validator finds that the block contains its outstanding decryption shares", () => {
    const node = owing();
    expect(votes(propose(node, child(FIRST, [CHANGE, answerOf(SEAT)], CHANGING)))).toEqual([]);
    expect(votes(sign(node))).toEqual(["attest"]);
  });

  test("is not attested by a validator whose decryption shares are pending, but gets its finality vote once a quorum has attested", () => {
    const node = owing();
    sign(node);
    const block = child(FIRST, [CHANGE], CHANGING);
    expect(votes(propose(node, block))).toEqual([]);
    const certificate = attested(block.blockId, [0, 1, 3], { height: 2, round: 0 });
    expect(votes(all(node, node.hear(0, carrying(certificate))))).toEqual(["finality"]);
  });

  test("is attested despite outstanding decryption shares if a quorum attested it in an earlier round", () => {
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

describe("P22, P38: a validator that has skipped blocks, for which it may owe decryption shares,", () => {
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
    ["does not attest a validator set change within 256 heights of those blocks", 2, 2 + ANSWER_HEIGHTS_MAX, []],
    ["attests a validator set change more than 256 heights after those blocks", 2, 3 + ANSWER_HEIGHTS_MAX, ["attest"]],
    ["attests a validator set change at once if it became a validator only after those blocks", 3, 4, ["attest"]],
  ])("%s", (_, seatedFrom, height, expected) => {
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

  test("P40: owes none for blocks from before sealing was turned on", () => {
    const lostIfSealingFrom = (from: number) => {
      const { node } = createTestNode({ seat: SEAT, params });
      const before = { from: 1, seats: table.validators, params: { ...params, sealedMax: undefined } };
      const amended = { ...node, table: { ...node.table, from }, sets: [before] };
      oweBelowAnchor({ node: amended }, 5, 5);
      return node.answering.lostHeight;
    };
    expect([4, 5].map(lostIfSealingFrom)).toEqual([4, null]);
  });

  test("remembers those blocks after a restart, unless sealing is off or the blocks were pruned rather than skipped", () => {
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
  ["more than `sealedMax` sealed transactions", [envelope(1), envelope(2), envelope(3)], {}, "block-too-large"],
  ["both a sealed transaction and a validator set change", [CHANGE, envelope(1)], CHANGING, "bad-body"],
])("P20: a block with %s is invalid", (_, body, header, code) => {
  expect(notesOf(propose(owing(), child(FIRST, body, header)), "refused")).toMatchObject([{ code }]);
});

test("P29: a table with sealed transactions refuses a removal that would leave fewer than four validators", () => {
  const removal: SeatChange = { type: "remove", before: ADDITION.before, until: ADDITION.until, seat: 0 };
  expect(validateChange(table, removal, 1)).toBe("got 3 seats, want at least 4 on a table with sealedMax");
  expect(validateChange({ ...table, params: { ...params, sealedMax: undefined } }, removal, 1)).toBeUndefined();
});
