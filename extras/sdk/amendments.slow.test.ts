/** P40: a client uses the parameters of each height, and takes no gateway's word for them. */
import { afterAll, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PARAMS } from "@/lib/protocol/chain/params";
import { receiptToText, stepsJson } from "@/lib/protocol/lightClient/receipt";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import { createClient } from "./client";
import { verifyReceipt } from "./receipt";
import { codeOf, textsOf } from "./testing/calls";
import { createTestGateway } from "./testing/gateway";
import type { TestResponse } from "./testing/responses";
import { addAnswered, envelopeOf } from "./testing/sealingChain";

const unsealed = () => growingChain({ dedupWindow: PARAMS.dedupWindow.min }, Date.now());

function serve(chain: GrowingChain, table: string = chain.table.networkId) {
  const gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", gateway.fetch);
  return { gateway, client: createClient({ url: "http://127.0.0.1:1", table, timeoutMs: 1_000 }) };
}
afterAll(() => vi.unstubAllGlobals());

test("E20: the Ethereum chain keeps its ID when an amendment sets evm.rules to 2", async () => {
  const { rules: _second, ...evm } = defaultEvm();
  const chain = await growingChain({ dedupWindow: PARAMS.dedupWindow.min, evm }, Date.now());
  const evmOf = async () => (await serve(chain).client.getTable()).evm;
  const before = await evmOf();
  await chain.amend({ "evm.rules": 2 });
  expect(await evmOf()).toEqual({ ...before, rules: 2 });
});

test("after an amendment allows larger and sealed transactions, an existing client submits them, in call order", async () => {
  const chain = await unsealed();
  const { gateway, client } = serve(chain);
  const large = "x".repeat(80_000);
  expect(await client.getTable()).toMatchObject({ maxTxBytes: 65_536 });
  expect([await codeOf(client.submit(large)), await codeOf(client.submitSealed("a"))]).toEqual([
    "oversize",
    "sealing-off",
  ]);

  await chain.amend({ maxTxBytes: 100_000, sealedMax: 4 });
  await Promise.all([client.submit(large), client.submit("small")]);
  expect(gateway.pool.map(({ payload }) => payload.length)).toEqual([80_000, 5]);
  await expect(client.submit(large.repeat(2))).rejects.toThrow(/100000/);

  const { id } = await client.submitSealed(large, 7);
  await addAnswered(chain, gateway.pool.slice(2));
  const opening = await client.waitForOpening({ id });
  expect(opening).toMatchObject({ type: "opened", payload: new TextEncoder().encode(large) });
  expect(await client.getTable()).toMatchObject({ maxTxBytes: 100_000, sealedMax: 4, sealedFrom: 2 });
  const { networkId } = chain.table;
  expect((await verifyReceipt(opening.receipt.text, { networkId })).opened).toHaveLength(large.length);
});

test("an encrypted transaction that was finalized before sealing was enabled is returned as a plain payload", async () => {
  const chain = await unsealed();
  await chain.amend({ maxBlockTxs: 50 });
  const early = envelopeOf(chain, "early", 7);
  const id = present((await chain.add([early])).txIds[0], "an ID");
  await chain.amend({ sealedMax: 4 });
  await addAnswered(chain, [envelopeOf(chain, "late", 7)]);
  const { client } = serve(chain);
  const blocks = await client.getNamespaceBlocks({ namespace: 7 });
  expect(blocks[1]?.body).toEqual([early]);
  expect(blocks.slice(2).flatMap(textsOf)).toEqual(["late"]);
  expect(await codeOf(client.waitForOpening({ id }))).toBe("malformed");
});

const LIES: Record<string, (steps: TestResponse[]) => TestResponse[]> = {
  "omits the last amendment": (steps) => steps.filter(({ header }) => header.height < 4),
  "omits an earlier amendment": (steps) => steps.filter(({ header }) => header.height > 1),
  "omits the amended parameters": (steps) => steps.map(({ params: _, ...step }) => step),
  "falsifies the amended parameters": (steps) => steps.map((step) => ({ ...step, params: steps[0].params })),
};

test.each(Object.entries(LIES))(
  "the client rejects blocks and receipts as not-proven if the gateway %s",
  async (_, lie) => {
    const chain = await unsealed();
    await chain.amend({ sealedMax: 4 });
    await addAnswered(chain, [envelopeOf(chain, "sealed", 7)]);
    await chain.amend({ maxBlockTxs: 50 });
    await chain.add([]);
    const { gateway, client } = serve(chain);
    gateway.change = (path, response) => (path === "seats" ? { steps: lie(response.steps) } : response);
    expect(await codeOf(client.getNamespaceBlocks({ namespace: 7, from: 2 }))).toBe("not-proven");
    const honest = { ...JSON.parse(receiptToText(receiptOf(chain, 2, 0, 3))), steps: stepsJson(chain.steps) };
    const verify = (steps: unknown) => codeOf(verifyReceipt(JSON.stringify({ ...honest, steps }), chain.table));
    expect([await verify(honest.steps), await verify(lie(honest.steps))]).toEqual(["none", "not-proven"]);
  },
);

test("P34: a client whose URL pins an amendment's block rejects a different amendment at that height as diverged", async () => {
  const chain = await unsealed();
  const other = chain.fork(0);
  const { blockId } = await chain.amend({ sealedMax: 4 });
  await other.amend({ maxBlockTxs: 50 });
  const { gateway, client } = serve(chain, `http://h/r/7QK4MZ2X#${chain.table.networkId}.1.${blockId}`);
  const forged = await (await createTestGateway(other).fetch("http://h/api/v1/tables/t/seats?from=1")).json();
  const lies = [undefined, forged];
  // An archive that starts late is asked for the linked step first, and then for all steps.
  gateway.change = (path, response) =>
    path === "" ? { ...response, first: 2 } : path === "seats" ? (lies.shift() ?? response) : response;
  expect(await codeOf(client.getTable())).toBe("diverged");
});

test("after an amendment that keeps the validator set, the client verifies an old block without fetching further headers", async () => {
  const chain = await unsealed();
  await chain.replace(2);
  await chain.add([txOf("old")]);
  await chain.amend({ maxBlockTxs: 50 });
  await chain.add([]);
  const { gateway, client } = serve(chain);
  await client.getHead();
  const paths: string[] = [];
  gateway.change = (path, response) => paths.push(path) && response;
  expect(textsOf(await client.getBlock({ height: 2 }))).toEqual(["old"]);
  expect(paths).toEqual(["blocks/2"]);
  await client.getBlock({ height: 1 });
  expect(paths).toContain("headers");
});

test.for(["getTable", "getBlocks"] as const)(
  "concurrent calls of %s request the changes no more often than one call",
  async (method) => {
    const chain = await unsealed();
    await chain.amend({ maxTxBytes: 100_000 });
    await chain.replace(3);
    await chain.add([txOf("after")]);
    async function requestsOf(calls: number): Promise<number> {
      const { gateway, client } = serve(chain);
      let requests = 0;
      gateway.change = (path, response) => {
        if (path === "seats") requests++;
        return response;
      };
      await Promise.all(Array.from({ length: calls }, () => client[method]()));
      return requests;
    }
    expect([await requestsOf(1), await requestsOf(8)]).toEqual([2, 2]);
  },
);
