import { getCreateAddress, type TransactionLike, Wallet } from "ethers";
import { sha256 } from "ox/Hash";
import { concat, fromBytes, fromNumber, type Hex } from "ox/Hex";
import * as Rlp from "ox/Rlp";
import { describe, expect, test } from "vitest";
import { SYSTEM_CONTRACTS } from "./systemContracts";
import {
  address,
  BLOCK,
  bytes,
  createTestState,
  engine,
  FUNDS,
  lower,
  SENDER,
  STORE_PAIRS,
  sign,
  WALLET,
  word,
} from "./testing/testState";
import type { SkipReason } from "./types";

const EMPTY_ROOT = "0x56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421";
const TO = address(0xbeef);

describe("sender recovery", () => {
  const EIP_155_EXAMPLE =
    "0xf86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83";
  const CURVE_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
  const fields = Rlp.toHex(EIP_155_EXAMPLE) as Hex[];
  const highS = fromNumber(CURVE_ORDER - BigInt(`0x${EIP_155_EXAMPLE.slice(-64)}`));
  const blob = { type: 3, to: TO, maxFeePerBlobGas: 1n, blobVersionedHashes: [word(1n << 248n)] };

  test("finds the sender of the example in EIP-155", () => {
    expect(engine.recover(bytes(EIP_155_EXAMPLE))).toMatchObject({
      from: "0x9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f",
      hash: "0x33469b22e9f636356c4160a87eb19df52b7412e8eac32a4a55ffe88ea8350788",
    });
  });

  test.each<[string, Hex]>([
    ["empty input", "0x"],
    ["a transaction with a trailing byte", concat(EIP_155_EXAMPLE, "0x00")],
    ["a legacy transaction with a type byte", concat("0x00", EIP_155_EXAMPLE)],
    ["a nonce encoded with a leading zero", Rlp.fromHex(["0x0009", ...fields.slice(1)])],
    ["a signature with a high s value", Rlp.fromHex([...fields.slice(0, 6), "0x26", ...fields.slice(7, 8), highS])],
    ["a blob transaction", fromBytes(sign(blob))],
    ["a typed transaction inside an RLP string", Rlp.fromHex(fromBytes(sign({ to: TO })))],
  ])("rejects %s", (_, raw) => expect(engine.recover(bytes(raw))).toBeNull());

  test("never attributes damaged bytes to the sender, and never throws", () => {
    const raw = sign({ to: TO, accessList: [{ address: TO, storageKeys: [word(1)] }] });
    for (let i = 0; i < raw.length; i++) {
      expect(engine.recover(raw.slice(0, i))).toBeNull();
      expect(engine.recover(raw.map((byte, at) => (at === i ? byte ^ 0xff : byte)))?.from).not.toBe(SENDER);
    }
  });
});

describe("block execution", () => {
  test("a transfer burns the base fee and pays the tip to the coinbase", () => {
    const { run, account } = createTestState();
    expect(run({ to: TO, value: 5n })).toMatchObject({
      outcomes: [{ type: "included", success: true, gasUsed: 21_000, logs: [] }],
      // The root of every Ethereum block that has one transfer of type 2.
      receiptsRoot: "0xf78dfb743fbd92ade140711c8bbc542b5e307f0ab7984eff35d751969fe57efa",
    });
    expect(account(SENDER)).toMatchObject({ nonce: 1, balance: FUNDS - 5n - 9n * 21_000n, storageRoot: EMPTY_ROOT });
    expect([account(TO).balance, account(BLOCK.coinbase).balance]).toEqual([5n, 2n * 21_000n]);
    expect(run({ type: 0, to: TO }, { type: 1, to: TO }).gasUsed).toBe(42_000);
  });

  test("a revert uses gas and the nonce, and keeps no storage and no logs", () => {
    const { run, deploy, account, call } = createTestState();
    const to = deploy("0x60015f555f5fa0602a5f5260205ffd");
    expect(run({ to }).outcomes).toMatchObject([{ type: "included", success: false, logs: [] }]);
    expect([account(to).storageRoot, account(SENDER).nonce]).toEqual([EMPTY_ROOT, 2]);
    expect(call({ to })).toMatchObject({ type: "revert", output: word(42) });
  });

  test("a deployed contract has its code and emits logs", () => {
    const { run, deploy, state } = createTestState();
    const code = "0x602a5f52600760205fa1";
    const to = deploy(code);
    const { outcomes, logsBloom } = run({ to });
    expect(engine.code(state(), to)).toBe(code);
    expect(outcomes).toMatchObject([{ logs: [{ address: to, topics: [word(7)], data: word(42) }] }]);
    expect(BigInt(logsBloom).toString(2).replaceAll("0", "")).toHaveLength(6);
  });

  test.each<[string, SkipReason, TransactionLike]>([
    ["a used nonce", "nonce-too-low", { nonce: 0 }],
    ["a nonce gap", "nonce-too-high", { nonce: 2 }],
    ["an unaffordable value", "insufficient-funds", { value: FUNDS }],
    ["a fee cap below the base fee", "fee-too-low", { maxFeePerGas: 6n }],
    ["less than 21,000 gas", "intrinsic-gas", { gasLimit: 20_999 }],
    ["more than 2²⁴ gas", "gas-limit", { gasLimit: 2 ** 24 + 1 }],
    ["more gas than the block", "gas-limit", { gasLimit: BLOCK.gasLimit + 1 }],
    ["another chain's ID", "wrong-chain", { chainId: 1 }],
    ["no chain ID", "wrong-chain", { type: 0, chainId: 0 }],
    ["an empty EIP-7702 authorization list", "invalid", { type: 4, authorizationList: [] }],
  ])("a transaction with %s is skipped as `%s`, and does not affect the block or the state", (_, reason, fields) => {
    const expected = createTestState().run({ to: TO }, { to: TO });
    const actual = createTestState().run({ to: TO }, { to: TO, ...fields }, { to: TO, nonce: 1 });
    expect(actual.outcomes[1]).toEqual({ type: "skipped", reason });
    expect({ ...actual, outcomes: [] }).toEqual({ ...expected, outcomes: [] });
  });

  test("a block ends before a transaction that needs more than the remaining gas", () => {
    const burn = { data: "0xfe", gasLimit: 16_000_000 };
    expect(createTestState().run(burn, burn, { to: TO })).toMatchObject({ outcomes: [{}], gasUsed: 16_000_000 });
  });
});

describe("under the Osaka fork", () => {
  test("a touched empty account and a contract that self-destructs during creation are absent from the state", () => {
    const { run, call } = createTestState();
    run({ to: TO }, { data: "0x60015f5533ff", value: 1n });
    for (const each of [TO, lower(getCreateAddress({ from: SENDER, nonce: 1 }))])
      expect(call({ data: concat("0x73", each, "0x3f5f5260205ff3") })).toMatchObject({ output: word(0) });
  });

  test("an older contract survives SELFDESTRUCT and loses its balance", () => {
    const { run, deploy, account, state } = createTestState();
    const to = deploy("0x61beefff");
    run({ to, value: 3n });
    expect([engine.code(state(), to), account(to).balance, account(TO).balance]).toEqual(["0x61beefff", 0n, 3n]);
  });

  test("an account delegates by EIP-7702, and keeps its storage when it clears the delegation", () => {
    const { run, deploy, state } = createTestState();
    const [contract, owner] = [deploy(STORE_PAIRS), new Wallet(word(2))];
    const to = lower(owner.address);
    const delegate = (target: Hex, nonce: number) => [owner.authorizeSync({ address: target, nonce, chainId: 0 })];
    run({ type: 4, to, data: concat(word(1), word(9)), authorizationList: delegate(contract, 0) });
    expect(engine.code(state(), to)).toBe(concat("0xef0100", contract));
    run({ type: 4, to: WALLET.address, authorizationList: delegate(address(0), 1) });
    expect([engine.code(state(), to), engine.storage(state(), to, word(1))]).toEqual(["0x", word(9)]);
  });

  test("the system calls record the parent's hash and the beacon root", () => {
    const { run, call } = createTestState();
    expect(run()).toMatchObject({ transactionsRoot: EMPTY_ROOT, receiptsRoot: EMPTY_ROOT, gasUsed: 0 });
    const [beaconRoots, history] = SYSTEM_CONTRACTS.map((each) => each.address);
    const beaconRoot = call({ to: beaconRoots ?? null, data: word(BLOCK.timestamp) });
    expect(beaconRoot).toMatchObject({ output: BLOCK.parentBeaconBlockRoot });
    expect(call({ to: history ?? null, data: word(0) })).toMatchObject({ output: BLOCK.parentHash });
    expect(call({ data: "0x5f405f5260205ff3" })).toMatchObject({ output: BLOCK.parentHash });
  });

  const infinity = concat("0xc0", fromNumber(0, { size: 47 }));
  const zeros = (words: number): Hex => `0x${"00".repeat(32 * words)}`;
  const signature = WALLET.signingKey.sign(word(5));
  test.each<[string, number, Hex, Hex]>([
    ["ecrecover", 1, concat(word(5), word(signature.v), lower(signature.r), lower(signature.s)), word(BigInt(SENDER))],
    ["SHA-256", 2, "0x01", sha256("0x01")],
    ["RIPEMD-160", 3, "0x", word(0x9c1185a5c5e9fc54612808977ee8f548b2258d31n)],
    ["modexp", 5, concat(word(1), word(1), word(1), "0x030507"), "0x05"],
    ["BN254 multiplication", 7, concat(word(1), word(2), word(1)), concat(word(1), word(2))],
    ["BN254 pairing", 8, zeros(6), word(1)],
    [
      "point evaluation",
      10,
      concat(`0x01${sha256(infinity).slice(4)}`, word(3), word(0), infinity, infinity),
      concat(word(4096), "0x73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001"),
    ],
    ["BLS12-381 pairing", 15, zeros(12), word(1)],
  ])("the precompile %s returns the expected output for a known input", (_, to, data, output) => {
    expect(createTestState().call({ to: address(to), data })).toMatchObject({ type: "success", output });
  });

  test("the precompile P256VERIFY accepts a signature of WebCrypto", async () => {
    const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
    const { privateKey, publicKey } = await crypto.subtle.generateKey(algorithm, true, ["sign"]);
    const signed = new Uint8Array(await crypto.subtle.sign(algorithm, privateKey, bytes("0x01")));
    const key = new Uint8Array(await crypto.subtle.exportKey("raw", publicKey)).slice(1);
    const data = concat(sha256("0x01"), fromBytes(signed), fromBytes(key));
    expect(createTestState().call({ to: address(0x100), data })).toMatchObject({ output: word(1) });
  });
});

describe("a read-only call", () => {
  test("reaches the call depth of 1,024", () => {
    const { deploy, call } = createTestState();
    // Increments a transient counter, calls itself, and returns the counter.
    const to = deploy("0x5f5c6001015f5d5f5f5f5f5f305af15f5c5f5260205ff3");
    expect(call({ to, gas: 10 ** 12 })).toMatchObject({ type: "success", output: word(1025) });
  });

  test("accepts a contract as the sender, charges gas for the access list, and rejects a nonzero gas price below the base fee", () => {
    const { deploy, call } = createTestState();
    const accessList = [{ address: TO, storageKeys: [word(1), word(2)] }];
    expect(call({ from: deploy("0x00"), to: TO, accessList })).toMatchObject({ gasUsed: 21_000 + 2400 + 2 * 1900 });
    expect(call({ to: TO, gasPrice: 1n })).toEqual({ type: "invalid", reason: "fee-too-low" });
    expect(call({ data: "0x5b5f56", gas: 60_000 })).toEqual({ type: "halt", detail: "out of gas" });
  });
});
