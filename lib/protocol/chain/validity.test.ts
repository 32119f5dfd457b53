import { describe, expect, test } from "vitest";
import type { Header } from "./header";
import type { BlockId, LogRoot, TxId } from "./ids";
import { extensionOf } from "./namespaces";
import { BETA_BYTES, nextSeed } from "./seed";
import { hashOf, sampleBytes, sampleTable, seededDraw, unsaltedTx } from "./testing/samples";
import { encodedTxBytes, type Transaction, transactionCodec, txIdOf, validateTransaction } from "./transaction";
import { genesisTip, tipOf, validateBody, validateDraw, validateHeader, validateIds } from "./validity";

const draw = seededDraw(1);
const table = sampleTable(4, { maxTxBytes: 1024, maxBlockBytes: 1100, maxBlockTxs: 3, maxLogSize: 5 });
const { networkId } = table;
const parent = { ...genesisTip(table), height: 6, logSize: 2 };
const beta = sampleBytes(draw, BETA_BYTES);
beta[BETA_BYTES - 1] = 2;

const txOf = (payload: string): Transaction => unsaltedTx(Uint8Array.from(Buffer.from(payload)));
const BODY = [txOf("first"), txOf("second")];
const IDS = BODY.map((tx) => txIdOf(networkId, tx));

const HEADER: Header = {
  height: 7,
  round: 1,
  parentId: parent.id,
  timestampMs: parent.timestampMs + 1,
  proposer: drawnBy(beta),
  commitmentProof: sampleBytes(draw, 80),
  seedAfter: nextSeed(parent.seed, beta),
  txCount: 2,
  logSize: 4,
  logRoot: hashOf<LogRoot>("root"),
  ...extensionOf(table, IDS, BODY),
};

function drawnBy(bytes: Uint8Array): number {
  return Number(BigInt(`0x${Buffer.from(bytes).toString("hex")}`) % 4n);
}

describe("P20: a header checked against its parent", () => {
  test("is valid if its height, parent ID, timestamp and total transaction count follow from the parent", () => {
    expect(validateHeader(HEADER, parent, table)).toBeUndefined();
    const tip = tipOf(HEADER, hashOf<BlockId>("block 7"));
    const child = { ...HEADER, height: 8, parentId: tip.id, timestampMs: tip.timestampMs + 1, txCount: 0, logSize: 4 };
    expect(validateHeader(child, tip, table)).toBeUndefined();
  });

  test.each<readonly [string, Partial<Header>, string]>([
    ["rejected if it has the same height as the parent", { height: 6 }, "wrong-parent"],
    ["rejected if it skips a height", { height: 8 }, "wrong-parent"],
    ["rejected with another parent", { parentId: hashOf<BlockId>("other") }, "wrong-parent"],
    ["rejected with the parent's time", { timestampMs: parent.timestampMs }, "bad-timestamp"],
    ["rejected with an earlier time", { timestampMs: 0 }, "bad-timestamp"],
    ["rejected with a proposer outside the validator set", { proposer: 4 }, "wrong-proposer"],
    ["rejected with more transactions than allowed", { txCount: 4, logSize: 6 }, "block-too-large"],
    ["rejected if the chain's transaction total grows by less than the block's count", { logSize: 3 }, "bad-log"],
    ["rejected if the chain's transaction total grows by more than the block's count", { logSize: 5 }, "bad-log"],
    ["valid if the chain reaches its transaction limit exactly", { txCount: 3, logSize: 5 }, ""],
    ["rejected if the chain exceeds its transaction limit", { txCount: 3, logSize: 6 }, "log-full"],
  ])("is %s", (_, change, code) => {
    const at = code === "log-full" ? { ...parent, logSize: 3 } : parent;
    const error = validateHeader({ ...HEADER, ...change }, at, table);
    if (code === "") expect(error).toBeUndefined();
    else expect(error).toMatchObject({ code, action: "reject" });
  });
});

describe("P20: the check of the proposer election", () => {
  test("accepts the proposer and the next seed that follow from the VRF output", () => {
    expect(validateDraw(HEADER, parent, table, beta)).toBeUndefined();
  });

  test.each<readonly [string, Partial<Header>, string]>([
    ["a proposer that the VRF did not select", { proposer: (HEADER.proposer + 1) % 4 }, "wrong-proposer"],
    ["an arbitrary seed", { seedAfter: hashOf("chosen") }, "wrong-seed"],
    ["a header that reuses its parent's VRF seed", { seedAfter: parent.seed }, "wrong-seed"],
  ])("refuses %s", (_, change, code) => {
    expect(validateDraw({ ...HEADER, ...change }, parent, table, beta)).toMatchObject({ code });
  });
});

describe("P20: a block body", () => {
  test("is valid if its transactions match the IDs in order", () => {
    expect(validateIds(HEADER, IDS)).toBeUndefined();
    expect(validateBody(table, HEADER, IDS, BODY)).toBeUndefined();
    expect(validateBody(table, extensionOf(table, [], []), [], [])).toBeUndefined();
  });

  test.each<readonly [string, readonly TxId[], string]>([
    ["fewer ids than the header counts", IDS.slice(1), "bad-count"],
    ["more ids than the header counts", [...IDS, hashOf<TxId>("third")], "bad-count"],
    ["a duplicate transaction ID", [IDS[0] as TxId, IDS[0] as TxId], "duplicate-transaction"],
  ])("is refused for %s", (_, ids, code) => {
    expect(validateIds(HEADER, ids)).toMatchObject({ code });
  });

  const big = (bytes: number): Transaction => ({ ...txOf("x"), payload: new Uint8Array(bytes - 13) });

  test.each<readonly [string, readonly Transaction[], string]>([
    ["a transaction missing", BODY.slice(1), "bad-body"],
    ["the transactions in another order", BODY.toReversed(), "bad-body"],
    ["another transaction", [BODY[0] as Transaction, txOf("third")], "bad-body"],
    ["a transaction over its bound", [big(1025), BODY[1] as Transaction], "oversize"],
    ["an empty transaction", [BODY[0] as Transaction, txOf("")], "malformed"],
  ])("is refused for %s", (_, body, code) => {
    expect(validateBody(table, HEADER, IDS, body)).toMatchObject({ code });
  });

  test.each([
    [1024, 76, undefined],
    [1024, 77, "block-too-large"],
  ])("with transactions of %i and %i bytes is refused only if their sum exceeds 1100", (first, second, code) => {
    const body = [big(first), big(second)];
    const ids = body.map((tx) => txIdOf(networkId, tx));
    const error = validateBody(table, extensionOf(table, ids, body), ids, body);
    expect(error?.code).toBe(code);
  });
});

describe("P19: a transaction", () => {
  test("has an encodedTxBytes equal to the length of its encoding", () => {
    for (const tx of [...BODY, { ...txOf("salted"), salt: new Uint8Array(16) }])
      expect(encodedTxBytes(tx)).toBe(transactionCodec.encode(tx).length);
  });

  test("has a deterministic ID that changes with the network, namespace, salt or payload", () => {
    const tx = txOf("pay");
    const ids = [
      txIdOf(networkId, tx),
      txIdOf(hashOf("elsewhere"), tx),
      txIdOf(networkId, { ...tx, namespace: 1 }),
      txIdOf(networkId, { ...tx, salt: Uint8Array.of(0) }),
      txIdOf(networkId, { ...tx, payload: Uint8Array.of(0) }),
    ];
    expect(txIdOf(networkId, { ...tx })).toBe(ids[0]);
    expect(new Set(ids).size).toBe(ids.length);
  });

  test("gets a different ID if a byte moves from the payload to the salt", () => {
    const [left, right] = [
      { ...txOf("x"), salt: Uint8Array.of(1), payload: Uint8Array.of(2, 3) },
      { ...txOf("x"), salt: Uint8Array.of(1, 2), payload: Uint8Array.of(3) },
    ];
    expect(txIdOf(networkId, left)).not.toBe(txIdOf(networkId, right));
  });

  test.each<readonly [string, Transaction, string | undefined]>([
    ["valid with a payload of one byte", { ...txOf("x") }, undefined],
    ["rejected as malformed with an empty payload", txOf(""), "malformed"],
    ["valid at exactly the size limit", { ...txOf("x"), payload: new Uint8Array(1011) }, undefined],
    ["rejected at one byte over the size limit", { ...txOf("x"), payload: new Uint8Array(1012) }, "oversize"],
  ])("is %s", (_, tx, code) => {
    expect(validateTransaction(tx, table.params)?.code).toBe(code);
  });

  test.each<readonly [string, Transaction]>([
    ["another version", { ...txOf("x"), version: 2 }],
    ["an empty payload", txOf("")],
    ["17 bytes of salt", { ...txOf("x"), salt: new Uint8Array(17) }],
  ])("with %s has no encoding", (_, tx) => {
    expect(() => transactionCodec.encode(tx)).toThrow();
  });
});
