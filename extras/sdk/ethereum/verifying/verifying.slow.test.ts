/** The verifying transport's results, and which state certificates it accepts or waits for. */
import { createPublicClient, custom, type Hex, numberToHex } from "viem";
import { expect, onTestFinished, test, vi } from "vitest";
import { addressOf, GET, PROXY, STORE, setting, word } from "@/extras/ethereum/rpc/testing/contracts";
import { getChain, verifyingTransport } from "@/extras/sdk/ethereum/viem";
import { causeOf, failureOf } from "@/extras/sdk/testing/certifiedChain";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { ALICE, STORED, setUp } from "@/extras/sdk/testing/verifiedReads";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";

/** A read that waits for a better certificate ends after this time. */
const IMPATIENT = { timeoutMs: 1_000 };

test("verified reads of accounts, storage and code, present or absent, match the gateway's and need no execution witness", async () => {
  const { server, gateway, certify, clientOf } = await setUp();
  // The hashes of the last two slots share 8 nibbles, so their leaves are embedded in a branch below an extension.
  const slots = [...Array.from({ length: 12 }, (_, i) => i), 40364, 105566];
  const stores = slots.map((slot) => `600162${numberToHex(slot, { size: 3 }).slice(2)}55`);
  const payments = Array.from({ length: 30 }, (_, i) => ({ to: addressOf(1_000 + i), value: BigInt(i + 1) }));
  const [hash] = await server.include({ data: `0x${stores.join("")}` }, ...payments);
  const { contractAddress } = await server.call("eth_getTransactionReceipt", hash);
  expect(await server.call("eth_getStorageAt", contractAddress, word(105566))).toBe(word(1));
  await certify();
  const addresses = [ALICE.address, STORE, ...Array.from({ length: 60 }, (_, i) => addressOf(1_000 + i))];
  const requests: [string, ...Hex[]][] = [["eth_blockNumber"], ["eth_chainId"]];
  for (const address of addresses) {
    for (const name of ["Balance", "Code", "TransactionCount"]) requests.push([`eth_get${name}`, address]);
    requests.push(["eth_getStorageAt", address, "0x0"], ["eth_getStorageAt", contractAddress, address]);
  }
  for (const slot of slots) requests.push(["eth_getStorageAt", contractAddress, word(slot)]);
  const { request } = clientOf().transport;
  expect(await Promise.all(requests.map(([method, ...params]) => request({ method, params })))).toEqual(
    await Promise.all(requests.map((each) => server.call(...each))),
  );
  expect(gateway.asked.filter((method) => method.startsWith("roundtable_"))).toEqual(["roundtable_getCertificate"]);
});

test("a verified eth_call gives the same result or error as the gateway's eth_call", async () => {
  const { server, certify, clientOf } = await setUp();
  await server.include({ to: STORE, data: setting(8) });
  await certify();
  // BLOCKHASH(1), GASPRICE, COINBASE to CHAINID, BASEFEE, BLOBBASEFEE and GAS, each appended to the memory.
  const seen = ["600140", "3a", "41", "42", "43", "44", "45", "46", "48", "4a", "5a"];
  const data = `0x${seen.map((code) => `${code}5952`).join("")}595ff3`;
  const calls = [
    [{ to: STORE, data: GET }],
    [{ to: STORE, data: GET }, "0x1"],
    [{ to: STORE, data: GET }, "0x0"],
    [{ to: PROXY, data: setting(5) }],
    [{ to: STORE, data: setting(0) }],
    [{ to: STORE, data: setting(1), gas: "0x10000" }],
    [{ to: STORE, from: addressOf(999), value: "0x1" }],
    [{ to: "0x12" }],
    [{ data }],
    [{ data, from: ALICE.address, maxFeePerGas: "0xffffffffff" }],
    [{ data }, "latest", {}, { time: "0x5", number: "0x9" }],
    [{ to: STORE, data: GET }, "latest", { [STORE]: { stateDiff: { [word(0)]: word(9) } } }],
    [{ to: STORE }, "latest", { [STORE]: { code: data } }],
  ];
  const { request } = clientOf().transport;
  function errorOf(error: unknown) {
    const { code, message, data: output } = Object(causeOf(error));
    return { code, message, output };
  }
  for (const params of calls)
    expect(await request({ method: "eth_call", params }).catch(errorOf)).toEqual(
      await server.call("eth_call", ...params).catch(errorOf),
    );
});

test("viem decodes a proven revert and a multicall, and takes the chain ID from the genesis", async () => {
  const { gateway, options } = await setUp();
  gateway.lies.eth_chainId = () => ({ result: "0x1" });
  const client = createPublicClient({ chain: await getChain(options), transport: verifyingTransport(options) });
  expect([client.chain.id, await client.getChainId()]).toEqual([4_242, 4_242]);
  const zero = { ...STORED, functionName: "set", args: [0n] } as const;
  await expect(client.simulateContract(zero)).rejects.toMatchObject({ cause: { reason: "zero" } });
  const results = await client.multicall({ contracts: [STORED, zero] });
  expect(results).toMatchObject([{ result: 7n }, { error: { cause: { reason: "zero" } } }]);
});

test.each([
  ["one vote too few", { seats: [0, 1] }, /^not-proven.* 2 valid votes/],
  ["one signer twice", { seats: [0, 1, 1] }, /^not-proven.* 2 valid votes/],
  ["votes for another network", { signedFor: "ab".repeat(32) }, /^not-proven.* 0 valid votes/],
  ["signer keys registered for another network", { boundFor: "ab".repeat(32) }, /^not-proven.* 0 valid votes/],
  ["votes for another state", { altered: { timestampMs: Date.now() } }, /^not-proven.* 0 valid votes/],
  ["an age of ten minutes", { ageMs: 600_000 }, /^stale.* s old/],
])("E17: the client rejects a state certificate with %s", async (_, thrown, error) => {
  const { certify, clientOf } = await setUp();
  await certify(thrown);
  expect(await failureOf(clientOf(IMPATIENT).getBalance(ALICE))).toMatch(error);
});

test("the client accepts a 70-second-old state certificate by default, but not with a lower stateAgeMaxMs", async () => {
  const { certify, clientOf } = await setUp();
  await certify({ ageMs: 70_000 });
  expect(await clientOf().readContract(STORED)).toBe(7n);
  expect(await failureOf(clientOf({ ...IMPATIENT, stateAgeMaxMs: 60_000 }).readContract(STORED))).toMatch(/^stale/);
});

test("P34: a former validator's vote does not count, even if the gateway hides the change", async () => {
  const { table, gateway, clientOf } = await setUp();
  await table.replace(0);
  const { blockId } = await table.add([]);
  expect(await failureOf(clientOf(IMPATIENT).getBalance(ALICE))).toMatch(/^not-proven.* 2 valid votes/);
  const forged = table.fork(1);
  while (forged.blocks.length < 4) await forged.add([]);
  gateway.http = createTestGateway(forged);
  const linked = clientOf({ table: `${table.table.networkId}.3.${blockId}` });
  expect(await failureOf(linked.getBalance(ALICE))).toMatch(/^diverged/);
});

test("verified reads recover after a certificate or an unverified receipt has claimed a huge false height", async () => {
  const { table, server, certify, clientOf } = await setUp();
  const transport = custom({ request: async () => ({ blockNumber: "0xffffffff" }) });
  const unverified = { transport, methods: ["eth_getTransactionReceipt"] };
  const client = clientOf({ ...IMPATIENT, unverified, headAgeMaxMs: 3_600_000 });
  vi.spyOn(server.chain, "tableHeight").mockReturnValueOnce(2 ** 50);
  await certify();
  expect(await client.readContract(STORED)).toBe(7n);
  await client.getTransactionReceipt({ hash: word(1) });
  await table.replace(0);
  await server.include({ to: STORE, data: setting(8) });
  const { now } = Date;
  const later = vi.spyOn(Date, "now").mockImplementation(() => now() + 601_000);
  onTestFinished(() => later.mockRestore());
  await certify({ seats: [1, 2, 3] });
  expect(await client.readContract(STORED)).toBe(8n);
});

test("P34: a checkpoint at a validator set change is verified even if the gateway has pruned that block", async () => {
  const { table, gateway, certify, clientOf } = await setUp();
  await table.replace(0);
  const link = `${table.table.networkId}.2.${table.blocks[1]?.blockId}`;
  const forged = table.fork(1);
  for (const chain of [table, forged]) while (chain.blocks.length < 4) await chain.add([]);
  await certify({ seats: [1, 2, 3] });
  function readFrom(chain: typeof table) {
    gateway.http = createTestGateway(chain);
    gateway.http.change = (path, response) => {
      if (path !== "headers" && path !== "consistency") return path === "" ? { ...response, first: 4 } : response;
      return Response.json({ code: "pruned", detail: "block 2", retryable: false }, { status: 410 });
    };
    return failureOf(clientOf({ table: link }).readContract(STORED));
  }
  expect(await readFrom(table)).toBe("answered 7");
  expect(await readFrom(forged)).toMatch(/^pruned/);
});

test("a read waits while the state certificate is missing, signed by a former validator set, or behind the newest block", async () => {
  const { table, server, gateway, certify, clientOf } = await setUp();
  const responses = [null, gateway.certificate];
  await table.replace(0);
  await certify({ seats: [1, 2, 3] });
  responses.push(gateway.certificate);
  await server.include({ to: STORE, data: setting(8) });
  expect(await clientOf().readContract({ ...STORED, blockTag: "finalized" })).toBe(7n);
  await certify({ seats: [1, 2, 3] });
  gateway.lies.roundtable_getCertificate = (result) => ({ result: responses.length > 0 ? responses.shift() : result });
  expect(await clientOf().readContract(STORED)).toBe(8n);
});

test("if the newest block is empty and gets no state certificate, a read uses the last certified block", async () => {
  const { server, clientOf } = await setUp();
  while (server.chain.head().number === 1) server.order([]);
  expect(await clientOf().getBlockNumber()).toBe(1n);
});

test("a gateway can neither hide a write whose receipt the client has, nor return to an older state", async () => {
  const { server, gateway, certify, clientOf } = await setUp();
  const client = clientOf({
    ...IMPATIENT,
    unverified: { transport: custom(server.provider), methods: ["eth_getTransactionReceipt"] },
  });
  const older = gateway.certificate;
  gateway.lies.eth_blockNumber = () => ({ result: "0x1" });
  const [hash = "0x"] = await server.include({ to: STORE, data: setting(8) });
  await client.getTransactionReceipt({ hash });
  expect(await failureOf(client.readContract(STORED))).toMatch(/^stale.* want block 2/);
  await certify();
  expect(await client.readContract(STORED)).toBe(8n);
  gateway.certificate = older;
  expect(await client.readContract({ ...STORED, blockTag: "finalized" })).toBe(8n);
});

test("a verified read fails with a specific error if the table or the gateway provides no state certificates", async () => {
  const { rules: _, ...firstRules } = defaultEvm();
  expect(await failureOf((await setUp(null)).clientOf().getBalance(ALICE))).toMatch(/^no-ethereum/);
  expect(await failureOf((await setUp(firstRules)).clientOf().getBalance(ALICE))).toMatch(/^no-certificates/);
  const { gateway, clientOf } = await setUp();
  gateway.lies.roundtable_getCertificate = () => ({ error: { code: -32601, message: "no such method" } });
  await expect(clientOf().getBalance(ALICE)).rejects.toThrow(/^no-certificates.*use a newer gateway/);
});
