import { pad, toHex } from "viem";
import { expect, test, vi } from "vitest";
import { SPAN_BLOCKS } from "@/extras/ethereum/chain/chain";
import { controlPayload } from "@/extras/ethereum/chain/controls";
import { ACCOUNTS, createTestChain, secondRules, sign } from "@/extras/ethereum/chain/testing/testChain";
import { serveChain } from "./testing/testServer";

const [alice] = ACCOUNTS;
/** Inside a span, at its last and its first block, and at the head, whose span is not full. */
const WITH_LOGS = [10, 2 * SPAN_BLOCKS - 1, 3 * SPAN_BLOCKS, 4 * SPAN_BLOCKS + 5];
const HEAD = Math.max(...WITH_LOGS);

/** Each log has its block's number as its topic. */
async function chainWithLogs() {
  const made = await createTestChain(secondRules({ development: true, idleSeconds: 0 }));
  for (const [nonce, number] of WITH_LOGS.entries()) {
    const amount = number - 1 - made.chain.head().number;
    made.order([controlPayload({ type: "mine", amount, tag: "0123456789abcdef" })]);
    // A constructor: NUMBER PUSH0 PUSH0 LOG1.
    made.order([await sign(alice, { chainId: made.chain.chainId, nonce, gas: 100_000n, data: "0x435f5fa1" })]);
  }
  return made;
}

async function found({ call }: ReturnType<typeof serveChain>, from: number, to: number, topic?: number) {
  const topics = topic === undefined ? [] : [pad(toHex(topic))];
  const logs = await call("eth_getLogs", { fromBlock: toHex(from), toBlock: toHex(to), topics });
  return logs.map((log: { blockNumber: string }) => Number(log.blockNumber));
}

test("eth_getLogs finds every log of any range, whether the chain has derived, read or not yet seen the range's blocks", async () => {
  const { chain, storage, reopen } = await chainWithLogs();
  const edges = [0, ...WITH_LOGS.flatMap((number) => [number, Math.min(HEAD, number + 1)])];
  const ranges = edges
    .toReversed()
    .flatMap((from) => edges.filter((to) => to >= from).map((to) => [from, to] as const));
  for (const server of [serveChain({ chain, storage }), serveChain({ chain: reopen(), storage })])
    for (const [from, to] of ranges) {
      const within = WITH_LOGS.filter((number) => number >= from && number <= to);
      expect(await found(server, from, to)).toEqual(within);
      for (const topic of within) expect(await found(server, from, to, topic)).toEqual([topic]);
    }
});

test("a search for logs reads no header of a span without a match that the chain has derived or searched before", async () => {
  const { chain, storage, reopen } = await chainWithLogs();
  const get = vi.spyOn(storage, "get");
  async function headersRead(server: ReturnType<typeof serveChain>): Promise<number> {
    get.mockClear();
    expect(await found(server, SPAN_BLOCKS, HEAD, 1)).toEqual([]);
    return get.mock.calls.filter(([table]) => table === "headers").length;
  }
  expect(await headersRead(serveChain({ chain, storage }))).toBe(0);
  const restarted = serveChain({ chain: reopen(), storage });
  expect([await headersRead(restarted), await headersRead(restarted)]).toEqual([HEAD - SPAN_BLOCKS, 0]);
});

test("a filter that has skipped to the head returns the log of the next block", async () => {
  const server = serveChain(await chainWithLogs());
  const filter = await server.call("eth_newFilter", { topics: [pad(toHex(HEAD + 2))] });
  const { chainId } = server.chain;
  const counts = [];
  for (const nonce of [WITH_LOGS.length, WITH_LOGS.length + 1]) {
    server.order([await sign(alice, { chainId, nonce, gas: 100_000n, data: "0x435f5fa1" })]);
    counts.push((await server.call("eth_getFilterChanges", filter)).length);
  }
  expect(counts).toEqual([0, 1]);
});
