/** B4: after a freeze, each way to send says that the chain has ended. bridgeFrozen.system.test.ts has the gateway's ways. */
import { custom } from "viem";
import { expect, test } from "vitest";
import { createBoundBridge, depositAt, SEATS } from "@/extras/bridge/chain/testing/testBridge";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { developmentNode } from "@/extras/ethereum/development/development";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { serveChain } from "@/extras/ethereum/rpc/testing/testServer";
import { createSender } from "@/extras/sdk/ethereum/viemSender";
import { createApi } from "@/lib/validator/session/api";

const [ALICE, BOB] = ACCOUNTS;
const ENDED = { code: -32000, message: expect.stringContaining("this chain has ended") };

async function setUp(isDevnet = false) {
  const bridge = await createBoundBridge({ development: true });
  const server = serveChain(bridge, isDevnet ? { extend: developmentNode("quiet", () => undefined) } : {});
  server.order(SEATS.map((name) => bridge.report(name, { deposits: [depositAt(0)] })));
  const raw = hexOf(await sign(ALICE, { chainId: bridge.chain.chainId, nonce: 1, to: BOB.address }));
  const freeze = () => server.order(SEATS.map((name) => bridge.report(name, { isFrozen: true })));
  return { ...server, raw, freeze };
}

test.for([
  ["a gateway", "eth_sendRawTransactionSync"],
  ["a devnet", "eth_sendRawTransaction"],
  ["a devnet", "evm_mine"],
] as const)("on %s, a freeze ends a waiting %s, and empties the pool", async ([node, method]) => {
  const { call, table, raw, freeze } = await setUp(node === "a devnet");
  const waiting = method === "evm_mine" ? call(method) : call(method, raw);
  await expect.poll(() => table.mempool).toHaveLength(1);
  freeze();
  await expect(waiting).rejects.toMatchObject(ENDED);
  expect(await call("txpool_status")).toMatchObject({ pending: "0x0", queued: "0x0" });
});

test.for([0, 1_000])(
  "a node whose table has the height %i refuses to send, and answers a wallet's reads",
  async (tip) => {
    const { call, table, raw, freeze } = await setUp(true);
    freeze();
    table.tip = tip;
    const unaffordable = { from: DEVELOPMENT_ACCOUNTS[9].address, to: BOB.address, value: `0x${"f".repeat(30)}` };
    await expect(call("eth_sendRawTransaction", raw)).rejects.toMatchObject(ENDED);
    await expect(call("eth_sendRawTransactionSync", raw)).rejects.toMatchObject(ENDED);
    await expect(call("eth_sendTransaction", unaffordable)).rejects.toMatchObject(ENDED);
    await expect(call("evm_mine")).rejects.toMatchObject(ENDED);
    expect(await call("eth_getTransactionCount", ALICE.address, "pending")).toBe("0x1");
    expect(table.submissions).toEqual([]);
  },
);

test("a sealed transaction that a freeze overtakes fails with chain-ended, and the next one is not sealed", async () => {
  const { chain, provider, raw, freeze } = await setUp();
  let envelopes = 0;
  const table = {
    getTable: async () => ({ evm: { namespace: 1, rules: 2, l1: {} } }),
    submitSealed: async () => ({ id: `${envelopes++}` }),
    async waitForOpening() {
      freeze();
      return { type: "opened", receipt: { height: chain.tableHeight() } };
    },
  };
  // Only a server with an executor has this method.
  const request = async (asked: { method: string }) =>
    asked.method === "roundtable_getBridge" ? chain.bridge() : provider.request(asked);
  const sender = createSender(Object(table), custom({ request })({}).request);
  for (let sent = 0; sent < 2; sent++)
    await expect(sender.send(raw as `0x02${string}`)).rejects.toMatchObject({ code: "chain-ended", retryable: false });
  expect(envelopes).toBe(1);
});

test("window.roundtable refuses only the namespace of a chain that has ended", async () => {
  const session = {
    store: { getState: () => ({ view: { table: { params: { evm: { namespace: 1, l1: {} } } } } }) },
    node: () => ({ ask: async () => ({ txId: "stored", duplicate: false }) }),
    onEvent: () => () => undefined,
  };
  const api = createApi(Object(session), undefined, undefined, async () => true);
  for (const submit of [api.submit, api.submitSealed])
    await expect(submit("late", 1)).rejects.toMatchObject({ code: "chain-ended" });
  expect(await api.submit("other", 7)).toMatchObject({ id: "stored" });
});
