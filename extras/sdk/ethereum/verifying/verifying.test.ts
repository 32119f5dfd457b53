/** The verifying transport against the real JSON-RPC server, on a table whose keys the test has. */
import {
  ContractFunctionRevertedError,
  createPublicClient,
  custom,
  ExecutionRevertedError,
  fallback,
  webSocket,
} from "viem";
import { expect, test, vi } from "vitest";
import { GET, PROXY, STORE, word } from "@/extras/ethereum/rpc/testing/contracts";
import { verifyingTransport } from "@/extras/sdk/ethereum/viem";
import { causeOf, failureOf, flipped } from "@/extras/sdk/testing/certifiedChain";
import type { TestResponse } from "@/extras/sdk/testing/responses";
import { ALICE, STORED, setUp } from "@/extras/sdk/testing/verifiedReads";

test("a false or incomplete proof, code, witness or header is refused", async () => {
  const { gateway, clientOf } = await setUp();
  const client = clientOf();
  const balance = () => client.getBalance(ALICE);
  const slot = () => client.getStorageAt({ address: STORE, slot: "0x0" });
  const call = () => client.readContract(STORED);
  const cases: [string, (result: TestResponse) => unknown, () => Promise<unknown>][] = [
    ["roundtable_getCertificate", (given) => ({ ...given, header: flipped(given.header) }), balance],
    ["roundtable_getCertificate", (given) => ({ ...given, certificate: "0x00" }), balance],
    ["eth_getProof", (given) => ({ ...given, balance: "0x1" }), balance],
    ["eth_getProof", (given) => ({ ...given, nonce: "0x0" }), () => client.getTransactionCount(ALICE)],
    ["eth_getProof", (given) => ({ ...given, accountProof: given.accountProof.map(flipped) }), balance],
    [
      "eth_getProof",
      (given) => ({ ...given, balance: "0x0", nonce: "0x0", accountProof: given.accountProof.slice(0, -1) }),
      balance,
    ],
    ["eth_getProof", () => null, balance],
    ["eth_getProof", (given) => ({ ...given, storageProof: [{ ...given.storageProof[0], value: "0x8" }] }), slot],
    ["eth_getProof", (given) => ({ ...given, storageProof: [{ value: "0x0", proof: [] }] }), slot],
    ["eth_getCode", () => "0x", () => client.getCode({ address: STORE })],
    ["debug_getRawHeader", flipped, () => client.getBalance({ ...ALICE, blockNumber: 0n })],
    ["roundtable_getWitness", () => [], call],
  ];
  for (const [method, change, read] of cases) {
    gateway.lies = { [method]: (result) => ({ result: change(result) }) };
    expect(await failureOf(read()), `${method}: ${change}`).toMatch(/^not-proven/);
  }
  // The proxy contract succeeds whatever its inner call does, and must still not hide a missing item.
  for (let at = 0, length = 1; at < length; at++) {
    gateway.lies.roundtable_getWitness = (items) => {
      length = items.length;
      return { result: items.with(at, flipped(items[at])) };
    };
    expect(await failureOf(client.call({ to: PROXY, data: GET }))).toMatch(/^not-proven: the call's witness/);
  }
  gateway.lies = {};
  expect(await call()).toBe(7n);
});

test("a read is cancelled by its AbortSignal, and the transport exposes getRpcClient of an `unverified` WebSocket", async () => {
  const { request, transport } = (await setUp()).clientOf({ unverified: webSocket("ws://127.0.0.1:1") });
  await expect(request({ method: "eth_blockNumber" }, { signal: AbortSignal.abort() })).rejects.toThrow("aborted");
  expect(transport.getRpcClient).toBeTypeOf("function");
});

test.each([
  ["a revert", { error: { code: 3, message: "execution reverted", data: "0x12345678" } }],
  ["an internal error", { error: { code: -32603, message: "internal error" } }],
  ["a string", { result: "execution reverted" }],
  ["an empty list", { result: [] }],
])(
  "if the gateway sends %s instead of an eth_call's state proof, viem throws a RoundtableError and tries no fallback",
  async (_, response) => {
    const { gateway, options } = await setUp();
    gateway.lies.roundtable_getWitness = () => response;
    const request = vi.fn(async () => word(666));
    const verifying = verifyingTransport({ ...options, unverified: custom({ request }) });
    for (const transport of [verifying, fallback([verifying, custom({ request })])]) {
      const error = await createPublicClient({ transport }).readContract(STORED).catch(Object);
      expect(causeOf(error)).toMatchObject({ name: "RoundtableError" });
      for (const revert of [ContractFunctionRevertedError, ExecutionRevertedError])
        expect(error.walk((each: unknown) => each instanceof revert)).toBeNull();
    }
    expect(request).not.toHaveBeenCalled();
  },
);

test("an RPC method without a proof needs the `unverified` fallback, which never serves balances or contract reads", async () => {
  const { server, clientOf } = await setUp();
  const [strict, lenient] = [clientOf(), clientOf({ unverified: custom(server.provider) })];
  const pending = { ...ALICE, blockTag: "pending" } as const;
  const refused = [
    strict.getGasPrice(),
    strict.getTransactionCount(pending),
    strict.sendRawTransaction({ serializedTransaction: "0x02" }),
    lenient.getBalance(pending),
    lenient.readContract({ ...STORED, blockHash: server.chain.head().hash }),
  ];
  for (const failure of await Promise.all(refused.map(failureOf))) expect(failure).toMatch(/^unverifiable/);
  expect(await lenient.getTransactionCount(pending)).toBe(3);
  for (const option of [
    { unverified: true },
    { unverified: { transport: custom(server.provider) } },
    { stateAgeMaxMs: "1" },
    { table: "?" },
  ])
    expect(() => clientOf(Object(option))).toThrow(/^malformed/);
});
