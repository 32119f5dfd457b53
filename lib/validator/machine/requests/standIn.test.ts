/** Tests when a newcomer requests a seat, and which seat it requests (P31). */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { SetHash } from "@/lib/protocol/chain/ids";
import { changeIdOf, changeTransaction, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { peerOf, status } from "@/lib/protocol/consensus/testing/testMessages";
import { ownSize } from "@/lib/protocol/mempool/pool";
import { noteClaim, noteHead } from "@/lib/protocol/sync/sync";
import { FEATURES } from "@/lib/validator/machine/features";
import type { Context } from "@/lib/validator/machine/state/context";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { ASK_HEIGHTS_MAX, LAG_MAX } from "@/lib/validator/machine/state/seatingState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { chainOf, nextBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf } from "@/lib/validator/machine/testing/testNode";
import { hear } from "./absence";
import { consentedAsk, onInvite, renewOwnAsk, TURN_MS } from "./standIn";

const OBSERVER = 9;

test.each([
  ["requests a validator seat if it lags by no more than the allowed number of blocks", LAG_MAX, 1],
  ["requests no validator seat if it lags by more than the allowed number of blocks", LAG_MAX + 1, 0],
])("a newcomer %s", (_what, ahead, asks) => {
  const node = newcomer();
  noteHead(node.sync, peerOf(0), node.core.tip.height + ahead);
  expect(asked(node)).toHaveLength(asks);
});

test("P33: a newcomer still requests a seat when a peer claims a far greater height without proof", () => {
  const node = newcomer();
  noteClaim(node.sync, peerOf(OBSERVER), 1e9);
  expect(asked(node)).toHaveLength(1);
});

test.each<readonly [string, readonly (readonly [from: number, seat: number])[], readonly number[]]>([
  [
    "only for the offline validator's seat, and ignores a non-validator's invitation to another seat",
    [[OBSERVER, 1]],
    [3],
  ],
  ["for both the offline validator's seat and the seat that a single validator offers it", [[0, 1]], [1, 3]],
  [
    "for the seat that each validator offered last, and for the offline validator's seat",
    [
      [0, 1],
      [2, 2],
      [0, 4],
    ],
    [2, 3, 4],
  ],
  [
    "only for the seat that more than f validators offer it",
    [
      [0, 1],
      [1, 4],
      [2, 4],
    ],
    [4],
  ],
])("a newcomer asks %s", (_what, invitations, seats) => {
  const node = newcomer();
  const at = (monotonicMs: number): Context => ({
    node,
    now: { monotonicMs, wallMs: 0 },
    out: [],
    queue: [],
    features: FEATURES,
  });
  for (const [from, seat] of invitations) onInvite(at(1_000), peerOf(from), seat);
  const wanted = new Set<number | undefined>();
  for (let nowMs = 60_000; nowMs < 60_000 + 3 * TURN_MS; nowMs += TURN_MS) {
    for (const seat of [0, 1, 2]) hear(node, seat, nowMs);
    node.seating.decidedMs = nowMs;
    renewOwnAsk(at(nowMs));
    wanted.add(node.seating.own?.seat);
  }
  expect([...wanted].sort()).toEqual(seats);
});

test("a newcomer requests each absent validator's seat in turn, because a faulty validator may ignore only the newcomer", () => {
  const node = newcomer();
  const wanted = [60_000, 60_000 + TURN_MS].map((nowMs) => {
    for (const seat of [0, 2]) hear(node, seat, nowMs);
    node.seating.decidedMs = nowMs;
    renewOwnAsk({ node, now: { monotonicMs: nowMs, wallMs: 0 }, out: [], queue: [], features: FEATURES });
    return node.seating.own?.seat;
  });
  expect(wanted.sort()).toEqual([1, 3]);
});

test("P29: a seat request is not sent if the validator set changed while it was being signed", () => {
  const node = newcomer();
  const [change] = asked(node).flatMap(({ purpose }) => (purpose.type === "consent" ? [purpose.change] : []));
  const consent = () => consentedAsk(node, present(change, "a change that was asked for"), new Uint8Array(64));
  expect(consent()).toMatchObject({ type: "ask", change });
  node.table = { ...node.table, setHash: hashOf("other validators") };
  expect(consent()).toBeNull();
});

test.each([
  ["requests no seat while less than a quorum has reported heights", [2, 2], false],
  ["requests no seat until it has finalized the heights that a quorum reports", [2, 2, 3], false],
  ["requests a seat once it has finalized the heights that a quorum reports", [1, 2, 2], true],
  ["requests a seat after a quorum's height reports, despite one false report", [1, 2, 2, 1e9], true],
])("P36: a newcomer whose key may have voted before %s", (_, heights, isProven) => {
  const node = newcomer();
  node.seating.mayHaveVoted = true;
  for (const [seat, height] of heights.entries()) node.bySeat.reported.set(seat, height);
  const out: NodeEffect[] = [];
  renewOwnAsk({ node, now: { monotonicMs: 1_000, wallMs: 1_000 }, out, queue: [], features: FEATURES });
  expect(out).toMatchObject(isProven ? [{ batch: { forgot: false } }, { type: "signSeating" }] : []);
  expect(node.seating.mayHaveVoted).toBe(!isProven);
});

test("P36: a newcomer whose key may have voted before ignores the chain heights reported by validators that lost data", () => {
  const { node, link, hear } = createTestNode({ seat: null, params: { awayMs: 0 } });
  node.seating.mayHaveVoted = true;
  for (const [seat, voteFloor] of [Number.MAX_SAFE_INTEGER, 4, 1].entries()) {
    link(seat);
    hear(seat, { type: "status", status: status({ height: 1, voteFloor }) });
  }
  expect([...node.bySeat.reported.keys()]).toEqual([2]);
});

test("P29: a leaving validator does not submit its removal if a faulty proposer has already included that transaction without effect", () => {
  const params = { awayMs: 0 };
  const { table } = createTestNode({ n: 5, params });
  const change = { type: "remove", before: table.setHash as SetHash, until: 1 + ASK_HEIGHTS_MAX, seat: 1 } as const;
  const approvals = [0, 2, 3, 4].map((seat) => ({ seat, vouched: true, signature: NO_CONSENT }));
  const copyWith = (salt: number) => changeTransaction({ change, consent: NO_CONSENT, approvals }, Uint8Array.of(salt));
  function pooledAfter(final: readonly Transaction[]): number {
    const block = nextBlock(table, { tip: genesisTip(table), log: EMPTY_LOG }, [txOf("first"), ...final]);
    const leaver = createTestNode({ n: 5, params, chain: [block] });
    for (const { seat } of approvals) leaver.link(seat);
    leaver.dispatch({ type: "leave", successor: null });
    const id = changeIdOf(table.networkId, change);
    const effects = approvals.flatMap((approval) => leaver.hear(approval.seat, { type: "approval", id, approval }));
    leaver.settle([...effects, ...leaver.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 })]);
    return ownSize(leaver.node.pool);
  }
  expect([[], Array.from({ length: 256 }, (_, salt) => copyWith(salt))].map(pooledAfter)).toEqual([1, 0]);
});

/** Creates the state of a newcomer at a table that has finalized two blocks. */
function newcomer(n = 4): NodeState {
  const params = { awayMs: 0 };
  const { table } = createTestNode({ n, params });
  const { node, link } = createTestNode({ n, params, seat: null, chain: chainOf(table, [["a"], ["b"]]) });
  for (const peer of [0, 1, 2, OBSERVER]) link(peer);
  const founder = present(table.validators[0], "a founder");
  return Object.assign(node, { newcomer: { ...founder, signingKey: "ab".repeat(32), name: "eve" } });
}

function asked(node: NodeState) {
  const out: NodeEffect[] = [];
  renewOwnAsk({ node, now: { monotonicMs: 1_000, wallMs: 1_000 }, out, queue: [], features: FEATURES });
  return effectsOf(out, "signSeating");
}
