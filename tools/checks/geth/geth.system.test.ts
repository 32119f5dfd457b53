/** An independent check of the Ethereum chain: stock geth executes its blocks, and must answer requests alike. */
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { ACCOUNTS, GENESIS_TIME_MS, tableBlock } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { hexOf, quantity } from "@/extras/ethereum/rpc/params";
import { createTestServer, requestOf } from "@/extras/ethereum/rpc/testing/testServer";
import { assert, present } from "@/lib/base/assert";
import { defaultRules } from "@/lib/protocol/chain/evmParams";
import { compareResponses } from "./compare";
import { findGeth, startGeth } from "./node";
import { addressOf } from "./programs";
import {
  blockRequests,
  callOf,
  delegatingCalls,
  OVERRIDES,
  otherRequests,
  type Request,
  SPECIAL_CALLS,
  sendRequests,
  stateRequests,
} from "./requests";
import { callToolRequests, otherToolRequests, traceRequests } from "./toolRequests";
import { actionOf, at, createTraffic, randomOf } from "./traffic";

const COUNT = Number(process.env.ROUNDTABLE_GETH_TRANSACTIONS ?? 10_000);
/** The first run builds geth. */
const OPTIONS = { tags: "long", timeout: 30 * 60_000 };
/** geth keeps the states of the newest 128 blocks. */
const TRACED_BLOCKS = 60;

test("geth accepts every block of random transactions, and gives the same responses", OPTIONS, async ({ skip }) => {
  const program = await findGeth();
  if (program === null) return skip("This test needs Go on the PATH, or the path of a geth executable in GETH.");
  // geth's pool refuses a transaction without a chain ID, and the traffic relies on such a transaction being skipped.
  const rules = { ...defaultRules(), workPerSecond: 4_000_000_000, keyless: false };
  const server = await createTestServer({ blockSeconds: 1, rules });
  const { chain } = server;
  const geth = await startGeth(program, chain);
  const random = randomOf(1);

  const blocks = [chain.block(0), ...(await derive(chain, random))].filter((block) => block !== null);
  await geth.follow(blocks.slice(1));

  const found = new Map<string, string>();
  async function compare(requests: readonly Request[]): Promise<void> {
    for (const [method, ...params] of requests) {
      const request = requestOf(method, params);
      const [theirs, ours] = await Promise.all([geth.post(request), server.post(request)]);
      for (const line of compareResponses(method, ours, theirs))
        found.set(line.replace(/\b(0x[\da-f]+|\d+)\b/gi, "N"), `${line} for ${JSON.stringify(params).slice(0, 240)}`);
    }
  }
  const head = chain.head().number;
  await compare(blocks.flatMap(blockRequests));
  await compare(
    ["latest", quantity(Math.max(0, head - 100)), { blockHash: blocks.at(-2)?.hash }].flatMap(stateRequests),
  );
  await compare(otherRequests(head));
  const calls = [...SPECIAL_CALLS, ...Array.from({ length: 200 }, () => callOf(actionOf(random, chain)))];
  await compare(calls.map((call) => ["eth_call", call, "latest"]));
  // With "latest", the chain's server would estimate in the next block, unlike geth.
  await compare(calls.map((call) => ["eth_estimateGas", call, quantity(head)]));
  for (const method of ["eth_call", "eth_estimateGas"]) {
    await compare((await delegatingCalls(chain)).map((call) => [method, call, quantity(head)]));
    await compare(OVERRIDES.map(([call, overrides]) => [method, call, quantity(head), overrides]));
  }
  await compare(blocks.slice(1).slice(-TRACED_BLOCKS).flatMap(traceRequests));
  await compare([...calls.slice(0, -100), ...(await delegatingCalls(chain))].flatMap(callToolRequests));
  await compare(otherToolRequests(present(blocks.at(-1), "the head"), calls.slice(-30)));
  const nonce = Number(await server.call("eth_getTransactionCount", ACCOUNTS[0].address, "latest"));
  await compare(await sendRequests(chain, nonce));
  await compare([["txpool_status"], ["txpool_content"], ["txpool_contentFrom", ACCOUNTS[0].address]]);
  expect([...found.values()].join("\n")).toBe("");
});

/** Orders COUNT valid transactions among invalid ones and requests to the faucet, in table blocks that are 0 to 2 s apart. */
async function derive(chain: EvmChain, random: ReturnType<typeof randomOf>) {
  const traffic = createTraffic(random, chain);
  const blocks = [];
  let timeMs = GENESIS_TIME_MS;
  // After the last transaction, empty table blocks drain the queue.
  for (let idle = 0; idle < 20; ) {
    const payloads = [];
    for (let left = random.below(44); left > 0 && traffic.sent.length < COUNT; left--)
      payloads.push(...(await traffic.next()));
    // One recipient in ten is an account or a contract of the traffic.
    for (let left = idle < 18 ? random.below(4) : 0; left > 0; left--) {
      const known = random.pick([ACCOUNTS[0].address, at("slots"), at("destruct"), addressOf(0), addressOf(4)]);
      const address = random.below(10) === 0 ? known : addressOf(1e6 + random.below(500));
      payloads.push(faucetRequest(`0x${address.slice(2).toLowerCase()}`));
    }
    if (traffic.sent.length === COUNT) idle++;
    timeMs += random.below(2000);
    blocks.push(...chain.append([tableBlock(chain.tableHeight() + 1, payloads, timeMs)]).blocks);
  }
  const included = blocks.flatMap(({ transactions }) => transactions);
  expect(included.length).toBe(COUNT);
  assert(
    isDeepStrictEqual(
      included.map(({ raw }) => hexOf(raw)),
      traffic.sent.map(hexOf),
    ),
    "the valid ones are included",
  );
  expect(new Set(included.map(({ success }) => success))).toEqual(new Set([true, false]));
  const withGrants = blocks.filter(({ withdrawals }) => withdrawals.length > 0);
  expect(new Set(withGrants.map(({ transactions }) => transactions.length > 0))).toEqual(new Set([true, false]));
  // A mistake in the hand-assembled code would make both implementations fail alike.
  const loggers = new Set(included.flatMap(({ logs }) => logs.map(({ address }) => address)));
  for (const name of ["store", "slots", "proxy", "context"] as const) expect(loggers).toContain(at(name).toLowerCase());
  return blocks;
}
