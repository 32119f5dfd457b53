/** E17: what whole hosts do for the executors of their Ethereum chains. */
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { bindingBytes } from "@/lib/protocol/chain/stateBinding";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { EXECUTOR_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { createTestHosts, type TestTab } from "./testing/testHosts";

const ADDRESS = `0x${"ab".repeat(20)}` as const;

const allFacts = ({ said }: TestTab) => said.flatMap((it) => (it.type === "tableFacts" ? [it.facts] : []));
const factsOf = (tab: TestTab) => present(allFacts(tab).at(-1), "facts");
const received = ({ said }: TestTab) => said.flatMap((it) => (it.type === "fromExecutor" ? [it.bytes.length] : []));

async function pair(evm = defaultEvm()) {
  const hosts = await createTestHosts(2, unboundedParams({ ...PRESETS.fast, maxTxBytes: EVM_MAX_TX_BYTES, evm }));
  onTestFinished(hosts.close);
  const [a, b] = hosts.tabs as [TestTab, TestTab];
  await hosts.until(() => a.finalHeight() > 0);
  const peers = allFacts(a).at(-1)?.peers ?? [];
  async function send(size: number): Promise<void> {
    await a.post({ type: "toExecutors", peers, bytes: new Uint8Array(size) });
    await hosts.pass(20);
  }
  return { hosts, a, b, send };
}

test("E17: a message between two validators' EVMs is dropped if it is too large, or either validator is paused or cut off", async () => {
  const { a, b, send } = await pair();
  await send(EXECUTOR_BYTES_MAX);
  await send(EXECUTOR_BYTES_MAX + 1);
  for (const [tab, other] of [
    [a, 1],
    [b, 0],
  ] as const) {
    await tab.post({ type: "pause" });
    expect(factsOf(tab)).toMatchObject({ signingKey: null, peers: [] });
    await send(1);
    await tab.post({ type: "resume" });
    await tab.ask({ type: "inject", fault: { type: "cut", seats: [other] }, forMs: 1_000 });
    await send(2);
    await tab.ask({ type: "heal", fault: null });
  }
  await send(3);
  expect(received(b)).toEqual([EXECUTOR_BYTES_MAX, 3]);
  for (const { ask } of [a, b])
    expect(JSON.stringify([await ask({ type: "trace", fromSeq: 0 }), await ask({ type: "recording" })])).not.toContain(
      "executor",
    );
});

test("E17: a validator signs a statement that links its key to an Ethereum address, unless the address is malformed", async () => {
  const { a } = await pair();
  const response = await a.ask({ type: "bind", address: ADDRESS });
  const { signingKey, binding } = present(response.type === "bind" ? response.binding : null, "a binding");
  const [networkId = ""] = a.said.flatMap((it) => (it.type === "started" ? [it.networkId] : []));
  expect(verifyZip215(binding, bindingBytes(networkId, ADDRESS), fromHex(signingKey))).toBe(true);
  expect(factsOf(a)).toMatchObject({ signingKey, seats: [signingKey, expect.any(String)] });
  for (const address of ["0x", `${ADDRESS}00`, `0x${"zz".repeat(20)}`] as const)
    expect(await a.ask({ type: "bind", address })).toEqual({ type: "bind", binding: null });
});

test("the EVM executor is told the newest tip, and a restarted validator gets the executor's last progress report", async () => {
  const { hosts, a, b } = await pair();
  await a.post({ type: "executed", progress: { keepFrom: 987_654_321, isReady: true } });
  void a.post({ type: "restart" });
  await hosts.until(() => a.finalHeight() > 2);
  await b.post({ type: "pause" });
  await hosts.pass(16_000);
  expect(factsOf(a)).toMatchObject({ tip: { height: a.finalHeight() }, seats: factsOf(b).seats });
  expect(JSON.stringify(await a.ask({ type: "recording" }))).toContain("987654321");
});

test("under version 1 of the EVM rules, a validator sends its EVM no consensus state and links its key to no Ethereum address", async () => {
  const { rules, ...evm } = defaultEvm();
  const { a } = await pair(evm);
  expect([allFacts(a), await a.ask({ type: "bind", address: ADDRESS })]).toEqual([[], { type: "bind", binding: null }]);
});

const keyOf = async ({ ask }: TestTab) => {
  const response = await ask({ type: "bridgeKey" });
  return response.type === "bridgeKey" && response.secret ? toHex(response.secret) : null;
};

async function finalPayloads({ ask }: TestTab) {
  const response = await ask({ type: "blocks", from: 1 });
  return response.type === "blocks"
    ? response.blocks.flatMap(({ body }) => (body ?? []).map(({ namespace, payload }) => [namespace, ...payload]))
    : [];
}

test("B1: a validator keeps its bridge key across a restart, never logs the key, and submits no bridge message while paused", async () => {
  const evm = { ...defaultEvm(), faucet: false, l1: { chainId: 900, deadlineSeconds: 60 } };
  const { hosts, a, b } = await pair(evm);
  const key = present(await keyOf(a), "a key");
  expect(await keyOf(b)).not.toBe(key);
  const message = (byte: number) =>
    ({ type: "bridgeMessage", payload: Uint8Array.of(0x7b, byte), salt: Uint8Array.of(1) }) as const;
  await a.post({ type: "pause" });
  await a.post(message(1));
  await a.post({ type: "resume" });
  await a.post(message(2));
  await hosts.pass(3_000);
  expect(await finalPayloads(b)).toEqual([[evm.namespace, 0x7b, 2]]);
  const recorded = JSON.stringify([await a.ask({ type: "trace", fromSeq: 0 }), await a.ask({ type: "recording" })]);
  for (const text of [key, Buffer.from(key, "hex").toString("base64")]) expect(recorded).not.toContain(text);
  void a.post({ type: "restart" });
  await hosts.pass(3_000);
  expect(await keyOf(a)).toBe(key);
});

test("B1: a table without a Layer 1 has no bridge keys", async () => {
  expect(await keyOf((await pair()).a)).toBeNull();
});
