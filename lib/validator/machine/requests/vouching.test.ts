/**
 * Tests that a user can vouch for (declare trust in) a newcomer at any time, including before the newcomer connects and
 * after the validator has approved the newcomer's request (P31).
 */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { Amendment, KeyList } from "@/lib/protocol/chain/amendment";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { type Params, PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { changeIdOf, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { carrying, nullifyVote, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { handoverObstacle } from "@/lib/validator/machine/execution/bridgeHandover";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { contextAt, createTestNode, effectsOf } from "@/lib/validator/machine/testing/testNode";
import { keysOf } from "./asks";
import { obstacleOf } from "./motions";
import { renewSeating } from "./seating";

const NEWCOMER = "newcomer" as PeerId;

// Derive real keys. The sample keys are not points on the curve, so a validator set with them would not be approved.
const keyOf = (i: number) => toHex(vrfKey(new Uint8Array(32).fill(i)).publicKey) as PublicKey;
const validatorOf = (i: number) => ({ signingKey: keyOf(2 * i), vrfKey: keyOf(2 * i + 1), name: `seat ${i}` });

/**
 * Sets up a validator that receives a newcomer's seat request through another peer. The person running the validator
 * offers seat 4 to the newcomer before the newcomer has connected to the validator.
 */
function vouchedBeforeLink() {
  const own = createTestNode({ params: { awayMs: 0 } });
  const newcomer = present(sampleTable(5).validators[4], "a fifth validator");
  const request = (seat: number, from: number | PeerId) => {
    const about = { before: present(own.table.setHash, "a set hash"), until: 100, seat, newcomer };
    own.hear(from, { type: "ask", change: { type: seat === 4 ? "add" : "replace", ...about }, consent: NO_CONSENT });
  };
  own.link(0);
  request(0, 0);
  own.dispatch({ type: "vouch", key: newcomer.signingKey, seat: 4 });
  own.dispatch({ type: "peerUp", peer: NEWCOMER, seat: null, key: newcomer.signingKey });
  own.hear(NEWCOMER, { type: "hello", sealed: own.signedGenesis });
  const repeated = () =>
    effectsOf(own.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 }), "send").filter(
      ({ message }) => message.type === "invite",
    );
  return { own, newcomer, request, repeated };
}

test("a newcomer that connects after the operator has offered it a seat is invited until it requests that seat", () => {
  const { request, repeated } = vouchedBeforeLink();
  expect(repeated()).toEqual([{ type: "send", to: [NEWCOMER], message: { type: "invite", seat: 4 } }]);
  request(4, NEWCOMER);
  expect(repeated()).toEqual([]);
});

test("a validator that hands over its own seat invites its successor to that seat, and to no other", () => {
  const { own, newcomer, repeated } = vouchedBeforeLink();
  own.dispatch({ type: "leave", successor: newcomer.signingKey });
  expect(repeated().map(({ message }) => message)).toEqual([{ type: "invite", seat: own.node.core.seat }]);
});

const [EVE, FAY] = [validatorOf(4), validatorOf(5)];

/** The validator in seat 1 of four, to which Eve has sent a request for `seat`. Only the seat `absent` is not linked. */
function askedFor(seat: number, absent?: number, params: Partial<Params> = {}) {
  const own = createTestNode({ params: { awayMs: 120_000, ...params } });
  const { node } = own;
  node.table = withSet(node.table, { from: 1, seats: [0, 1, 2, 3].map(validatorOf) });
  for (const other of [0, 2, 3]) if (other !== absent) own.link(other);
  own.dispatch({ type: "peerUp", peer: NEWCOMER, seat: null, key: EVE.signingKey });
  own.hear(NEWCOMER, { type: "hello", sealed: own.signedGenesis });
  // Pretend that the validator has known the newcomer's keys for three blocks.
  node.seating.knownSince.set(keysOf(EVE), -3);
  const before = present(node.table.setHash, "a set hash");
  const change = { type: "replace", before, until: 100, seat, newcomer: EVE } as const;
  own.hear(NEWCOMER, { type: "ask", change, consent: NO_CONSENT });
  const signature = new Uint8Array(64);
  /** The `vouched` flag of each approval among these effects. */
  const sign = (effects: readonly NodeEffect[]) =>
    effectsOf(effects, "signSeating").map(({ purpose }) => {
      own.dispatch({ type: "seatingSigned", purpose, signature });
      return purpose.type === "approval" && purpose.vouched;
    });
  const approvals = (input: NodeInput) => sign(own.dispatch(input));
  const look = () => approvals({ type: "timer", timer: { type: "seating" }, lateMs: 0 });
  return {
    node,
    approvals,
    look,
    ownerApproves() {
      const approval = { seat, vouched: false, signature };
      return sign(own.hear(seat, { type: "approval", id: changeIdOf(node.table.networkId, change), approval }));
    },
    /** Two minutes in which the validator keeps finalizing blocks and receives no message from the seat's owner. */
    ownerStaysAway() {
      own.wait(120_000);
      node.seating.awakeMs += 120_000;
      node.seating.decidedMs = node.seating.awakeMs;
      return look();
    },
  };
}

test("a validator that approved a newcomer for an absent peer's seat signs a second approval when its operator endorses the newcomer", () => {
  const { approvals, look, ownerStaysAway } = askedFor(3, 3);
  expect([ownerStaysAway(), look()]).toEqual([[false], []]);
  expect(approvals({ type: "vouch", key: EVE.signingKey, seat: "any" })).toEqual([true]);
  expect(look()).toEqual([]);
});

test.each([
  [
    "a handover applies if a seat is handed over, but not if its owner is absent",
    { seat: "handover", ifHandedOver: true, ifAbsent: false },
  ],
  [
    "any seat applies if a seat is handed over or its owner is absent",
    { seat: "any", ifHandedOver: true, ifAbsent: true },
  ],
  ["seat 2 does not apply to seat 3", { seat: 2, ifHandedOver: false, ifAbsent: false }],
  ["seat 4 does not apply to seat 3", { seat: 4, ifHandedOver: false, ifAbsent: false }],
] as const)("P31: an operator's endorsement of a newcomer for %s", (_, { seat, ifHandedOver, ifAbsent }) => {
  const [handed, absent] = [askedFor(3), askedFor(3, 3)];
  for (const { approvals } of [handed, absent])
    expect(approvals({ type: "vouch", key: EVE.signingKey, seat })).toEqual([]);
  expect([handed.ownerApproves(), absent.ownerStaysAway()]).toEqual([[ifHandedOver], [ifAbsent]]);
});

test("P31: a leaving validator approves only its named successor for its seat, even if its operator has endorsed another newcomer", () => {
  const { approvals, look } = askedFor(1);
  approvals({ type: "vouch", key: EVE.signingKey, seat: "any" });
  for (const successor of [FAY.signingKey, null])
    expect([approvals({ type: "leave", successor }), look()]).toEqual([[], []]);
  expect(approvals({ type: "leave", successor: EVE.signingKey })).toEqual([true]);
});

test("P31: a validator no longer hands its seat to a successor after its operator assigns that successor another seat", () => {
  const { node, approvals, look } = askedFor(1);
  node.seating.knownSince.set(keysOf(EVE), 0);
  for (const seat of [1, 2]) approvals({ type: "vouch", key: EVE.signingKey, seat });
  node.seating.knownSince.set(keysOf(EVE), -3);
  expect(look()).toEqual([]);
});

test("P31: a validator that names a second successor no longer offers its seat to the first", () => {
  const { node, approvals, look } = askedFor(1);
  node.seating.knownSince.set(keysOf(EVE), 0);
  for (const { signingKey } of [EVE, FAY]) approvals({ type: "vouch", key: signingKey, seat: 1 });
  node.seating.knownSince.set(keysOf(EVE), -3);
  expect(look()).toEqual([]);
});

test("P31: a request to replace a validator targets the same validator after seats are renumbered, and is dropped if the target leaves", () => {
  const { node, approvals } = askedFor(0);
  approvals({ type: "vouch", key: EVE.signingKey, seat: 3 });
  approvals({ type: "vouch", key: FAY.signingKey, seat: 2 });
  const before = node.table;
  node.table = withSet(before, { from: 2, seats: [0, 1, 3].map(validatorOf) });
  renewSeating(contextAt(node, 0), before);
  expect([...node.seating.vouches]).toEqual([[EVE.signingKey, 2]]);
});

test("P31: with genesis version 3, a validator approves a replacement only if enough connected peers for the next quorum have voted", () => {
  const own = createTestNode({ params: unboundedParams({ ...PRESETS.live, awayMs: 0 }) });
  const { node } = own;
  node.table = withSet(node.table, { from: 1, seats: [0, 1, 2, 3].map(validatorOf) });
  const newcomer = validatorOf(4);
  for (const seat of [0, 2]) own.link(seat);
  own.dispatch({ type: "peerUp", peer: NEWCOMER, seat: null, key: newcomer.signingKey });
  own.hear(NEWCOMER, { type: "hello", sealed: own.signedGenesis });
  node.seating.knownSince.set(keysOf(newcomer), -3);
  const about = { before: present(node.table.setHash, "a set hash"), until: 100, seat: 3, newcomer };
  own.hear(NEWCOMER, { type: "ask", change: { type: "replace", ...about }, consent: NO_CONSENT });
  const approves = (): boolean =>
    effectsOf(own.dispatch({ type: "vouch", key: newcomer.signingKey, seat: 3 }), "signSeating").length > 0;
  own.hear(0, carrying(nullifyVote(0, { round: 0 })));
  expect(approves()).toBe(false);
  own.hear(2, carrying(nullifyVote(2, { round: 0 })));
  expect(approves()).toBe(true);
  own.dispatch({ type: "peerDown", peer: peerOf(2) });
  own.link(2);
  expect(approves()).toBe(false);
});

const evm = { ...defaultEvm(), faucet: false, l1: { chainId: 900, deadlineSeconds: 60 } };
const SETTLING = unboundedParams({ ...PRESETS.fast, maxTxBytes: EVM_MAX_TX_BYTES, evm });
const settled = (settledFrom?: number) => ({ type: "executed", keepFrom: 0, isReady: true, settledFrom }) as const;

test("B2: a validator approves a validator set change only after the bridge committee has caught up with the previous change", () => {
  const { node, approvals } = askedFor(3, undefined, SETTLING);
  for (const { signingKey } of node.table.validators) node.seating.voters.add(signingKey);
  const removal = { type: "remove", key: validatorOf(3).signingKey } as const;
  expect(approvals({ type: "vouch", key: EVE.signingKey, seat: 3 })).toEqual([]);
  expect(obstacleOf({ node, features: FEATURES }, removal)).toContain("has not caught up");
  expect(approvals(settled(0))).toEqual([]);
  expect(obstacleOf({ node, features: FEATURES }, removal)).toContain("yet to sign its handover");
  const amendment = { values: [{ name: "maxBlockTxs", value: 777 }], keys: [] };
  expect(obstacleOf({ node, features: FEATURES }, { type: "amend", amendment })).toBeUndefined();
  expect(approvals(settled(1))).toEqual([true]);
  expect(obstacleOf({ node, features: FEATURES }, removal)).toBeUndefined();
});

const LEAVER = validatorOf(3).signingKey;

test.each<[string, Partial<Params>, string | undefined]>([
  ["may leave if anyone may read and submit", {}, undefined],
  ["may not leave if the reader allowlist omits it", { readers: [] }, "readers"],
  ["may leave if the reader allowlist names it", { readers: [LEAVER] }, undefined],
  ["may not leave if the submitter allowlist omits it", { readers: [LEAVER], submitters: [] }, "submitters"],
  ["may leave if only the submitter allowlist names it", { readers: [], submitters: [LEAVER] }, undefined],
])("B2: a validator, which needs access afterwards to sign the bridge's handover, %s", (_, lists, list) => {
  const { node, approvals } = askedFor(3, 2, { ...SETTLING, ...lists });
  for (const { signingKey } of node.table.validators) node.seating.voters.add(signingKey);
  approvals(settled(1));
  expect(handoverObstacle(node, 3)?.split(" ").at(-1)).toBe(list);
  expect(handoverObstacle(node, 2)).toBeUndefined();
});

const listing = (list: KeyList, key: PublicKey, isListed = true) => ({ values: [], keys: [{ list, key, isListed }] });
const FORMER = validatorOf(20);

test.each<[string, Partial<Params>, Amendment, boolean]>([
  ["starts a list of readers without it", {}, listing("readers", EVE.signingKey), true],
  ["starts a list of submitters without it", { readers: [FORMER.signingKey] }, listing("submitters", LEAVER), true],
  ["removes it from the readers", { readers: [FORMER.signingKey] }, listing("readers", FORMER.signingKey, false), true],
  ["starts a list of readers with it", {}, listing("readers", FORMER.signingKey), false],
  ["lists another key while it is locked out already", { readers: [] }, listing("readers", EVE.signingKey), false],
])(
  "B2: until the handover, a former validator is not locked out by an amendment that %s",
  (_, lists, amendment, waits) => {
    const { node, approvals } = askedFor(3, undefined, { ...SETTLING, ...lists });
    for (const { signingKey } of node.table.validators) node.seating.voters.add(signingKey);
    const { validators: seats } = node.table;
    node.sets.splice(0, 1, { from: 1, seats: [...seats, FORMER] }, { from: 5, seats });
    const obstacleAt = (settledFrom?: number) => {
      approvals(settled(settledFrom));
      return obstacleOf({ node, features: FEATURES }, { type: "amend", amendment });
    };
    const reasons = ["has not caught up", "would lock out"].map((it) =>
      waits ? expect.stringContaining(it) : undefined,
    );
    expect([obstacleAt(), obstacleAt(1), obstacleAt(5)]).toEqual([...reasons, undefined]);
  },
);
