/** One devnet with a Layer 1, from the moment at which its port opens. */
import { once } from "node:events";
import { connect } from "node:net";
import { afterAll, expect, test } from "vitest";
import { WebSocket } from "ws";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { freePorts } from "@/lib/network/testing/freePorts";
import { callRpc, requestJson } from "./control";
import { type EvmDevnet, launchDevnet } from "./devnet";

const [{ address: from }, { address: to }, { address: other }, { address: shop }] = DEVELOPMENT_ACCOUNTS;
const [port = 0] = await freePorts(1);
const url = `http://127.0.0.1:${port}`;
const launched = launchDevnet({ evm: true, seats: 1, args: ["--l1", "--no-webrtc", `--port=${port}`] });
const ready = launched.ready as Promise<EvmDevnet>;
afterAll(launched.stop);

function isOpen(): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  return once(socket, "connect")
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}
const untilOpen = (want: boolean) => expect.poll(isOpen, { timeout: 180_000, interval: 20 }).toBe(want);
const pay = (fields: object, at = url) => callRpc(at, "eth_sendTransaction", [{ from, to, gas: "0x5208", ...fields }]);
const find = (hash: unknown, at = url) => callRpc(at, "eth_getTransactionByHash", [hash]);

test("requests sent as soon as a devnet's port opens already see the chain and its funded accounts", async () => {
  await untilOpen(true);
  const socket = new WebSocket(url.replace("http", "ws"));
  const [balance, l1] = await Promise.all([
    callRpc(url, "eth_getBalance", [from, "latest"]),
    callRpc(`${url}/api/v1/l1`, "eth_chainId"),
    requestJson(`${url}/api/v1/ready`),
    once(socket, "open"),
  ]);
  socket.close();
  expect([Number(balance), Number(l1)]).toEqual([1e20, 900]);
});

test("a second censor(address) call adds to the censored addresses instead of replacing them", async () => {
  const net = await ready;
  await net.censor(to);
  await net.censor(shop);
  const hashes = [await pay({}), await pay({ from: other, to: shop })];
  for (const hash of hashes) expect(await find(hash)).toMatchObject({ blockNumber: null });
  await net.heal();
});

test("a devnet keeps underpriced and nonce-gapped transactions pending after heal(), and drops them on settle()", async () => {
  const net = await ready;
  const l1 = present(net.l1, "the Layer 1").rpc;
  const stuck = [await pay({ nonce: "0x9" }), await pay({ from: other, maxFeePerGas: "0x7" })];
  const onL1 = await pay({ nonce: "0x9" }, l1);
  await net.heal();
  for (const hash of stuck) expect(await find(hash)).toMatchObject({ blockNumber: null });
  await net.lag(3_600_000);
  const late = await pay({});
  const submission = { method: "POST", headers: { "content-type": "application/json" }, body: '{"text":"late"}' };
  const { id } = await (await fetch(`${net.api}/transactions`, submission)).json();
  expect(await net.settle()).toBe(true);
  expect(await net.validators[0]?.transaction(id)).toMatchObject({ type: "final" });
  expect(await find(late)).toMatchObject({ blockNumber: expect.any(String) });
  expect([await find(stuck[0]), await find(stuck[1]), await find(onL1, l1)]).toEqual([null, null, null]);
});

test("a stalled devnet stays stalled even for a transaction sent during its restart, and does not restore dropped transactions", async () => {
  const net = await ready;
  await net.stall();
  const restarted = net.restart();
  await untilOpen(false);
  await untilOpen(true);
  expect(await find(await pay({}))).toMatchObject({ blockNumber: null });
  await restarted;
  expect(await callRpc(url, "txpool_status")).toEqual({ pending: "0x1", queued: "0x0" });
});

test("heal ends the faults of a devnet that is restarting", async () => {
  const net = await ready;
  await net.stall();
  const restarted = net.restart();
  await untilOpen(false);
  await Promise.all([net.validators[0]?.heal(), net.heal(), restarted]);
  expect(await callRpc(url, "roundtable_faults")).toEqual({});
  expect(await find(await pay({}))).toMatchObject({ blockNumber: expect.any(String) });
});

test("a devnet refuses a port that fetch forbids", async () => {
  await expect(launchDevnet({ port: 4190 }).ready).rejects.toThrow("refuse to connect to port 4190");
});
