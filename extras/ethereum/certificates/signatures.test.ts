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

test("E16: viem computes the same EIP-712 hash for a signed chain state, and recovers the signer", async () => {
  const fields = Object.entries(state).map(([name, it]) => ({
    name,
    type: typeof it === "number" ? "uint64" : "bytes32",
  }));
  const domain = { name: "Roundtable", version: "1", salt: `0x${NETWORK}` } as const;
  const typed = { domain, types: { State: fields }, primaryType: "State", message: state } as const;
  expect(digest).toBe(hashTypedData(typed));
  expect((await recoverTypedDataAddress({ ...typed, signature: vote.signature })).toLowerCase()).toBe(signer.address);
});

test("E17: a vote on a chain state verifies only for that state, that network and the validator's registered key", () => {
  const check = createVoteCheck(NETWORK);
  expect(check(digest, vote)).toBe(true);
  expect(check(stateDigest(NETWORK, { ...state, blockNumber: 4 }), vote)).toBe(false);
  expect(check(digest, { ...vote, signature: createStateSigner().sign(digest) })).toBe(false);
  expect(check(digest, { ...vote, binding: new Uint8Array(64) })).toBe(false);
  expect(createVoteCheck("cd".repeat(32))(digest, vote)).toBe(false);
});

test("E17: malleated forms of a valid signature (high s, or v of 0 or 1) are refused", () => {
  const order = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
  const [digits, v] = [toHex(vote.signature), vote.signature[64] ?? 0];
  const highS = `${digits.slice(0, 64)}${(order - BigInt(`0x${digits.slice(64, 128)}`)).toString(16)}${(55 - v).toString(16)}`;
  for (const signature of [fromHex(highS), vote.signature.with(64, v - 27)])
    expect(createVoteCheck(NETWORK)(digest, { ...vote, signature })).toBe(false);
});

test("E17: a validator's repeated vote counts once, and a non-validator's vote does not count", () => {
  expect(votesOfSeats({ votes: [vote, vote, { ...vote, signingKey: NETWORK }] }, [vote.signingKey])).toEqual([vote]);
});
