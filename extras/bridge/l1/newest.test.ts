import { encodeData, encodeResult, fromAbi } from "ox/AbiFunction";
import { expect, test } from "vitest";
import { hashOfWords } from "@/extras/bridge/format/parts";
import type { NewestOutput } from "@/extras/bridge/format/view";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";
import type { Call } from "./call";
import { readNewestOutput } from "./newest";
import { readStatus } from "./read";

const [STATUS, GET_OUTPUT] = [fromAbi(PORTAL_ABI, "status"), fromAbi(PORTAL_ABI, "getL2Output")];
const [stateRoot, storageHash, hash] = [hashOfWords(1), hashOfWords(2), hashOfWords(3)];
const ROOT = hashOfWords(0, stateRoot, storageHash, hash);
const ZERO = `0x${"00".repeat(32)}` as const;

/** The portal's newest output is of block 5. */
const l1With =
  (outputRoot: `0x${string}`, number = 7n): Call =>
  async (_, params) =>
    JSON.stringify(params).includes(encodeData(STATUS))
      ? encodeResult(STATUS, [number, 5n, 0n, 0n, 0n, false, ZERO], { as: "Array" })
      : encodeResult(GET_OUTPUT, { outputRoot, timestamp: 1n, l2BlockNumber: 5n });

const l2With =
  (changes: Readonly<Record<string, unknown>>): Call =>
  async (method) => {
    const usual = { eth_blockNumber: "0x9", eth_getBlockByNumber: { stateRoot, hash }, eth_getProof: { storageHash } };
    const results: Readonly<Record<string, unknown>> = { ...usual, ...changes };
    return results[method] ?? Promise.reject(new Error("pruned"));
  };

const read = async (l1: Call, l2: Call, last: NewestOutput | null) =>
  readNewestOutput({ l1, l2 }, "0x01", await readStatus(l1, "0x01"), last);

test.each([
  ["present if the local chain has that block", {}, true],
  [
    "absent if the local chain has a different block at that number",
    { eth_getBlockByNumber: { stateRoot, hash: ZERO } },
    false,
  ],
  ["unknown if the local chain has pruned that state", { eth_getProof: null }, null],
])("B4: the L2 block last posted to the L1 is reported as %s", async (_, changes, hasBlock) => {
  const newest = await read(l1With(ROOT), l2With(changes), null);
  expect(newest).toEqual({ number: 7, l2BlockNumber: 5, outputRoot: ROOT, hasBlock });
});

test("B4: a block above the local chain's head is absent, and marked as ahead until the chain can be compared", async () => {
  const ahead = await read(l1With(ROOT), l2With({ eth_blockNumber: "0x4" }), null);
  const absent = { number: 7, l2BlockNumber: 5, outputRoot: ROOT, hasBlock: false };
  expect(ahead).toEqual({ ...absent, wasAhead: true });
  expect(await read(l1With(ROOT), l2With({ eth_getProof: null }), ahead)).toEqual(ahead);
  expect(await read(l1With(ROOT), l2With({ eth_getBlockByNumber: { stateRoot, hash: ZERO } }), ahead)).toEqual(absent);
  expect(await read(l1With(ROOT), l2With({}), ahead)).toEqual({ ...absent, hasBlock: true });
});

test("B4: a known mismatch between the L1's output and the local chain is not cleared by pruning or by a lagging L1 node", async () => {
  const last = { number: 7, l2BlockNumber: 5, outputRoot: ROOT, hasBlock: false };
  for (const l1 of [l1With(ROOT), l1With(ZERO), l1With(hash, 6n), l1With(ZERO, 0n), async () => "0x"])
    expect(await read(l1, l2With({ eth_getProof: null }), last)).toEqual(last);
});

test("B4: a validator that has caught up finds the block of the L1's newest output, even while its L1 endpoint lags", async () => {
  const last = { number: 7, l2BlockNumber: 5, outputRoot: ROOT, hasBlock: false };
  const newest = await read(l1With(hash, 6n), l2With({}), last);
  expect(newest).toEqual({ ...last, hasBlock: true });
});
