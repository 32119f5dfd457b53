/** Changes of the set of validators, against the hashes of a test vector, and what each rule of P29 refuses. */
import { describe, expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { type ChainConfig, withSet } from "./genesis";
import type { NetworkId, PublicKey, SetHash } from "./ids";
import { pack } from "./packing";
import {
  type Approval,
  type ApprovedChange,
  CHANGES_NAMESPACE,
  changedSet,
  changeIdOf,
  changeTransaction,
  NO_CONSENT,
  pendingChange,
  type SeatChange,
  seatChangePart,
  vouchersNeeded,
} from "./seatChange";
import { hexId, sampleTable } from "./testing/samples";
import { setHashOf, type Validator, validatorSetCodec } from "./validatorSet";

const personOf = (name: string, signing: number, vrf: number): Validator => ({
  signingKey: hexId(signing) as PublicKey,
  vrfKey: hexId(vrf) as PublicKey,
  name,
});
const [ada, ben, eve] = [personOf("ada", 0x11, 0x12), personOf("ben", 0x21, 0x22), personOf("eve", 0x31, 0x32)];

test("P28, P29: validator sets and their changes hash to the values of the test vector", () => {
  const network = hexId(0) as NetworkId;
  const set = { from: 1, seats: [ada, ben] };
  const before = setHashOf(network, set);
  expect(before).toBe("406374ae1eed2b6c4fa8a9400d52f14514e1f06f9feb6a1ea83347fb1d4e6ffb");
  expect(validatorSetCodec.encode(set)).toHaveLength(154);
  const change: SeatChange = { type: "replace", before, until: 300, seat: 1, newcomer: eve };
  expect(changeIdOf(network, change)).toBe("61775efdd81f3cbd545b7189a521a41b4e3c4f374d205232e2e89798fb57ce6e");
  expect(pack(seatChangePart, change)).toHaveLength(113);
  expect(setHashOf(network, { from: 101, seats: [ada, eve] })).toBe(
    "e1417df601898a0740443a7c61f6f855cc5a1938daf38366576983e88d6125d1",
  );
});

/** With keys that are points of the curve, as P1 wants them. */
const realPerson = (name: string, at: number): Validator => {
  const keyOf = (byte: number) => toHex(vrfKey(new Uint8Array(32).fill(byte)).publicKey) as PublicKey;
  return { signingKey: keyOf(2 * at + 1), vrfKey: keyOf(2 * at + 2), name };
};
const seats = [0, 1, 2, 3].map((seat) => realPerson(`seat ${seat}`, seat));
const four = withSet(sampleTable(4), { from: 1, seats });
const newcomer = realPerson("eve", 4);
const base = { before: four.setHash as SetHash, until: 300, seat: 1 };
const replace: SeatChange = { type: "replace", ...base, newcomer };
const approvalOf = (seat: number, vouched = true): Approval => ({ seat, vouched, signature: new Uint8Array(64) });
const approved = (more: Partial<ApprovedChange> = {}): ApprovedChange => ({
  change: replace,
  consent: new Uint8Array(64).fill(1) as Bytes,
  approvals: [0, 2, 3].map((seat) => approvalOf(seat)),
  ...more,
});
const pending = (change: ApprovedChange, height = 100, table: ChainConfig = four) =>
  pendingChange(table, height, changeTransaction(change));
const remove: SeatChange = { type: "remove", ...base };

describe("P29: a validator set change", () => {
  test("yields the next set, and requires the signatures of a quorum and of the new validator", () => {
    const change = pending(approved());
    expect(change?.set).toEqual(changedSet(four, replace, 100));
    expect(change?.set.seats.map(({ name }) => name)).toEqual(["seat 0", "eve", "seat 2", "seat 3"]);
    expect(change?.set.from).toBe(101);
    expect(change?.checks).toHaveLength(4);
  });

  test("appends an added validator, and moves the last validator into a removed validator's seat", () => {
    const add: SeatChange = { type: "add", ...base, seat: 4, newcomer };
    const namesAfter = (change: SeatChange) => changedSet(four, change, 9).seats.map(({ name }) => name);
    expect(namesAfter(add)).toEqual(["seat 0", "seat 1", "seat 2", "seat 3", "eve"]);
    expect(namesAfter(remove)).toEqual(["seat 0", "seat 3", "seat 2"]);
    expect(pending(approved({ change: add }))).not.toBeNull();
    expect(pending(approved({ change: remove, consent: NO_CONSENT }))?.checks).toHaveLength(3);
  });

  test("requires two of four validators, as many as could fork the chain, to declare trust in the new validator", () => {
    expect(vouchersNeeded(four)).toBe(2);
    const vouching = (count: number) =>
      approved({ approvals: [0, 2, 3].map((seat, i) => approvalOf(seat, i < count)) });
    expect(pending(vouching(2))).not.toBeNull();
    expect(pending(vouching(1))).toBeNull();
  });

  test.each<readonly [string, ApprovedChange]>([
    ["fewer approvals than a quorum", approved({ approvals: [0, 2].map((seat) => approvalOf(seat)) })],
    ["more approvals than exactly a quorum", approved({ approvals: [0, 1, 2, 3].map((seat) => approvalOf(seat)) })],
    ["a duplicate approval", approved({ approvals: [0, 2, 2].map((seat) => approvalOf(seat)) })],
    ["an unknown approver", approved({ approvals: [0, 2, 4].map((seat) => approvalOf(seat)) })],
    ["the wrong previous set", approved({ change: { ...replace, before: hexId(9) as SetHash } })],
    ["an unknown target seat", approved({ change: { ...replace, seat: 4 } })],
    [
      "a new validator that is already in the set",
      approved({ change: { ...replace, newcomer: four.validators[2] as Validator } }),
    ],
    ["a joining validator's signature attached to a removal", approved({ change: remove })],
  ])("has no effect with %s", (_what, change) => {
    expect(pending(change)).toBeNull();
  });

  test("has no effect after its expiry height", () => {
    expect(pending(approved(), 300)).not.toBeNull();
    expect(pending(approved(), 301)).toBeNull();
  });

  test("has no effect in the wrong namespace, with a malformed payload, or if the set is fixed", () => {
    const tx = changeTransaction(approved());
    expect(pendingChange(four, 100, { ...tx, namespace: CHANGES_NAMESPACE - 1 })).toBeNull();
    expect(pendingChange(four, 100, { ...tx, payload: tx.payload.slice(1) })).toBeNull();
    expect(pendingChange(four, 100, undefined)).toBeNull();
    expect(pendingChange({ ...four, setHash: null }, 100, tx)).toBeNull();
  });
});
