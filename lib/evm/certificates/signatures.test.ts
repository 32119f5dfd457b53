import { hashTypedData, recoverTypedDataAddress } from "viem";
import { expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { bindingBytes } from "@/lib/protocol/chain/stateBinding";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import { stateDigest } from "./format";
import { createStateSigner, createVoteCheck, votesOfSeats } from "./signatures";

const NETWORK = "ab".repeat(32);
const hash = (digits: string) => `0x${digits.repeat(32)}` as const;
const state = {
  tableHeight: 7,
  tableBlockId: hash("01"),
  timestampMs: 1_800_000_000_000,
  blockNumber: 3,
  blockHash: hash("02"),
  stateRoot: hash("03"),
  remainderHash: hash("04"),
};
const [digest, signer, secret] = [stateDigest(NETWORK, state), createStateSigner(), new Uint8Array(32).fill(5)];
const vote = {
  signingKey: toHex(publicKeyOf(secret)),
  binding: signWith(secret, bindingBytes(NETWORK, signer.address)),
  signature: signer.sign(digest),
};

test("E16: viem gives a state the same EIP-712 hash, and recovers its signer", async () => {
  const fields = Object.entries(state).map(([name, it]) => ({
    name,
    type: typeof it === "number" ? "uint64" : "bytes32",
  }));
  const domain = { name: "Roundtable", version: "1", salt: `0x${NETWORK}` } as const;
  const typed = { domain, types: { State: fields }, primaryType: "State", message: state } as const;
  expect(digest).toBe(hashTypedData(typed));
  expect((await recoverTypedDataAddress({ ...typed, signature: vote.signature })).toLowerCase()).toBe(signer.address);
});

test("E17: a vote holds only for its state, its network and the key that its seat has bound", () => {
  const check = createVoteCheck(NETWORK);
  expect(check(digest, vote)).toBe(true);
  expect(check(stateDigest(NETWORK, { ...state, blockNumber: 4 }), vote)).toBe(false);
  expect(check(digest, { ...vote, signature: createStateSigner().sign(digest) })).toBe(false);
  expect(check(digest, { ...vote, binding: new Uint8Array(64) })).toBe(false);
  expect(createVoteCheck("cd".repeat(32))(digest, vote)).toBe(false);
});

test("E17: the other forms of a valid signature are refused", () => {
  const order = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
  const [digits, v] = [toHex(vote.signature), vote.signature[64] ?? 0];
  const highS = `${digits.slice(0, 64)}${(order - BigInt(`0x${digits.slice(64, 128)}`)).toString(16)}${(55 - v).toString(16)}`;
  for (const signature of [fromHex(highS), vote.signature.with(64, v - 27)])
    expect(createVoteCheck(NETWORK)(digest, { ...vote, signature })).toBe(false);
});

test("E17: a seat counts once, and another key does not count", () => {
  expect(votesOfSeats({ votes: [vote, vote, { ...vote, signingKey: NETWORK }] }, [vote.signingKey])).toEqual([vote]);
});
