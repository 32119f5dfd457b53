/** What the client believes and what it refuses, on real blocks; with a real gateway it is tried in e2e. */
import { afterAll, beforeEach, describe, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import type { RoundtableError } from "@/lib/client/error";
import type { Block, Checkpoint } from "@/lib/client/values";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { toJson } from "@/lib/protocol/lightClient/json";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { Client, ClientOptions } from "./api";
import { createClient } from "./client";
import { verifyReceipt } from "./receipt";
import { codeOf, firstError, textsOf } from "./testing/calls";
import { createTestGateway, type TestGateway } from "./testing/gateway";
import { problem, type TestResponse } from "./testing/responses";

const BODIES = [["a", "b"], [], ["c", "d", "e"], ["f"], ["g", "h"]].map((texts, i) =>
  texts.map((text, at) => txOf(`${text}${i}`, at % 2 === 0 ? 7 : 1)),
);
const chain = await growingChain();
for (const body of BODIES) await chain.add(body);
/** Another table's blocks. */
const foreign = await growingChain();
for (const body of BODIES) await foreign.add(body);

let gateway: TestGateway;
beforeEach(() => {
  gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", (...request: Parameters<typeof fetch>) => gateway.fetch(...request));
});
afterAll(() => vi.unstubAllGlobals());

const open = (options: Partial<ClientOptions> = {}) =>
  createClient({ url: "http://127.0.0.1:1", table: "7QK4MZ2X", timeoutMs: 1_000, ...options });
const { networkId } = chain.table;
const tx = present(chain.blocks[2]?.txIds[1], "a transaction of height 3");
describe("a client that reads from a gateway", () => {
  test("returns the table, its head, headers and blocks", async () => {
    const client = open({ networkId });
    expect(await client.getTable()).toMatchObject({ networkId, validators: chain.table.genesis.validators });
    expect(await client.getHead()).toEqual({ header: chain.blocks[4]?.header, blockId: chain.blocks[4]?.blockId });
    const headers = await client.getHeaders({ from: 2, count: 3 });
    expect(headers.map(({ blockId }) => blockId)).toEqual(chain.blocks.slice(1, 4).map(({ blockId }) => blockId));
    expect(await client.getBlock({ height: 3 })).toMatchObject({ txIds: chain.blocks[2]?.txIds });
    expect((await client.getBlocks()).map(textsOf)).toEqual([
      ["a0", "b0"],
      [],
      ["c2", "d2", "e2"],
      ["f3"],
      ["g4", "h4"],
    ]);
    expect((await client.getBlocks({ from: 4 })).map(textsOf)).toEqual([["f3"], ["g4", "h4"]]);
    expect(await client.getBlocks({ from: 6 })).toEqual([]);
  });

  test("returns every height for a namespace, with only that namespace's transactions", async () => {
    const blocks = await open().getNamespaceBlocks({ namespace: 7, from: 2 });
    expect(blocks.map(textsOf)).toEqual([[], ["c2", "e2"], ["f3"], ["g4"]]);
    expect(blocks[1]?.txIds).toEqual([chain.blocks[2]?.txIds[0], chain.blocks[2]?.txIds[2]]);
  });

  test("verifies a block that has no certificate through a certified descendant", async () => {
    gateway.uncertified.add(3).add(4);
    const client = open();
    expect((await client.getBlock({ height: 3 })).header.height).toBe(3);
    expect(await client.getHeaders({ from: 1, count: 3 })).toHaveLength(3);
  });

  test("returns a receipt whose text verifies offline, unless it is altered or checked against another network", async () => {
    const receipt = await open().getReceipt({ id: `0x${tx.toUpperCase()}` });
    expect(receipt).toMatchObject({ txId: tx, height: 3, index: 3, position: 1 });
    expect(await verifyReceipt(receipt.text, { networkId })).toEqual(receipt);
    expect(await codeOf(verifyReceipt(receipt.text, { networkId: hashOf("another") }))).toBe("wrong-network");
    expect(await codeOf(verifyReceipt(receipt.text.replace('"position":1', '"position":0'), { networkId }))).toBe(
      "not-proven",
    );
  });
});

describe("the client rejects a gateway's response", () => {
  const responseOf = (of: TestGateway) => async (path: string) =>
    (await of.fetch(`http://x/api/v1/tables/x/${path}`)).json();
  const fromOther = responseOf(createTestGateway(foreign));
  const fromHonest = responseOf(createTestGateway(chain));
  const LIES: readonly (readonly [
    string,
    (client: Client) => Promise<unknown>,
    (response: TestResponse) => TestResponse,
  ])[] = [
    ["with another table's head", (client) => client.getHead(), () => fromOther("head")],
    ["with another table's headers", (client) => client.getHeaders(), () => fromOther("headers?from=1&count=9")],
    [
      "with an altered header",
      (client) => client.getHeaders(),
      (response) => {
        response.headers[1].timestampMs++;
        return response;
      },
    ],
    [
      "with other heights than asked for",
      (client) => client.getHeaders({ from: 2 }),
      () => fromHonest("headers?from=1&count=3"),
    ],
    ["without a certificate", (client) => client.getBlocks(), (response) => ({ ...response, certificate: null })],
    [
      "with signatures that do not match their validators",
      (client) => client.getBlocks(),
      (response) => {
        response.certificate.signatures.reverse();
        return response;
      },
    ],
    [
      "with an altered payload",
      (client) => client.getBlocks(),
      (response) => {
        response.blocks[2].body[0].payload = "00";
        return response;
      },
    ],
    [
      "that omits a transaction of a block",
      (client) => client.getBlocks(),
      (response) => {
        response.blocks[2].body.pop();
        return response;
      },
    ],
    [
      "that omits a transaction of a namespace",
      (client) => client.getNamespaceBlocks({ namespace: 7 }),
      (response) => {
        response.blocks[2].body.pop();
        return response;
      },
    ],
    [
      "that falsely claims a namespace is absent from a block",
      (client) => client.getNamespaceBlocks({ namespace: 7 }),
      (response) => {
        Object.assign(response.blocks[2], { body: [], proof: { type: "absent", neighbours: [] } });
        return response;
      },
    ],
    [
      "that moves a transaction to another namespace",
      (client) => client.getNamespaceBlocks({ namespace: 7 }),
      (response) => {
        const { rangeBefore } = chain.blocks[2] as (typeof chain.blocks)[number];
        const body = [{ ...response.blocks[2].body[0], namespace: 8 }, ...response.blocks[2].body.slice(1)];
        response.blocks[2].proof = { type: "whole", body, rangeBefore: toJson(rangeBefore) };
        return response;
      },
    ],
    [
      "with a receipt whose log index is wrong",
      (client) => client.getReceipt({ id: tx }),
      (response) => ({ ...response, index: 4 }),
    ],
    [
      "with a string in place of a number",
      (client) => client.getHead(),
      (response) => {
        response.header.height = "5";
        return response;
      },
    ],
    ["with the id of another transaction", (client) => client.submit("x"), (response) => ({ ...response, id: tx })],
  ];
  test.each(LIES)("%s", async (_what, call, lie) => {
    const client = open();
    await client.getTable();
    gateway.change = (_path, response) => lie(response);
    expect(await codeOf(call(client))).toBe("not-proven");
  });

  test("with another table than that of the stored checkpoint, whose state the error names", async () => {
    const other = hashOf<string>("another");
    const point = { networkId: other, height: 1, blockId: other, logSize: 0, logRoot: other, seats: null };
    await expect(open({ checkpoint: { load: () => point, save() {} } }).getTable()).rejects.toThrow(
      /state .* another table/,
    );
  });

  test("with a table of another network ID", async () => {
    for (const options of [{ networkId: hashOf("another") }, { table: hashOf<string>("another") }])
      expect(await codeOf(open(options).getTable())).toBe("wrong-network");
  });
});

describe("a checkpoint store", () => {
  function storing() {
    const saved: Checkpoint[] = [];
    const checkpoint = { load: () => saved.at(-1) ?? null, save: (point: Checkpoint) => void saved.push(point) };
    return { checkpoint, heights: () => saved.map(({ height }) => height) };
  }
  async function forkAfter2(): Promise<void> {
    const forked = chain.fork(2);
    for (const body of [[txOf("other")], [], []]) await forked.add(body);
    gateway = createTestGateway(forked);
  }

  test.each<[string, (client: Client) => Promise<unknown>]>([
    ["getHeaders", (client) => client.getHeaders({ count: 3 })],
    ["getBlock", (client) => client.getBlock({ height: 3 })],
    ["getBlocks", (client) => client.getBlocks({ count: 3, opened: true })],
    ["getNamespaceBlocks", (client) => client.getNamespaceBlocks({ namespace: 7, count: 3 })],
    ["getTransaction", (client) => client.getTransaction({ id: tx })],
    ["getReceipt", (client) => client.getReceipt({ id: tx })],
    ["waitForReceipt", (client) => client.waitForReceipt({ id: tx })],
  ])("is written by %s, so that the next run refuses another chain", async (_, read) => {
    const { checkpoint, heights } = storing();
    const client = open({ checkpoint });
    await read(client);
    await client.getBlock({ height: 2 });
    expect(heights()).toEqual([3]);
    await forkAfter2();
    expect(await codeOf(client.getBlock({ height: 5 }))).toBe("diverged");
    expect(await codeOf(open({ checkpoint }).getNamespaceBlocks({ namespace: 7, from: 4 }))).toBe("diverged");
    expect(heights()).toEqual([3]);
  });

  test.each(["watchBlocks", "watchNamespace"] as const)(
    "is written by %s before each block is delivered, without further requests",
    async (name) => {
      const { checkpoint, heights } = storing();
      gateway.change = (path, response) => (path === "consistency" ? null : response);
      const atDelivery: unknown[] = [];
      await new Promise<void>((done, onError) => {
        function onBlock(): void {
          if (atDelivery.push(heights().at(-1)) < 5) return;
          stop();
          done();
        }
        const stop = open({ checkpoint })[name]({ namespace: 7, onBlock, onError } as Parameters<
          Client["watchNamespace"]
        >[0]);
      });
      expect(atDelivery).toEqual([1, 2, 3, 4, 5]);
    },
  );

  test("that fails makes the read fail, and is written by the next read", async () => {
    const save = vi.fn().mockRejectedValueOnce(new Error("disk full"));
    const client = open({ checkpoint: { load: () => null, save } });
    await expect(client.getBlocks()).rejects.toThrow("disk full");
    await client.getBlocks();
    expect(save.mock.calls).toMatchObject([[{ height: 5 }], [{ height: 5 }]]);
  });
});

describe("a gateway's head block", () => {
  const saved: Checkpoint[] = [];
  const store = { load: () => saved.at(-1) ?? null, save: (point: Checkpoint) => void saved.push(point) };

  test("is verified against the stored checkpoint and saved, also after a restart of the client", async () => {
    gateway.head = 2;
    await open({ checkpoint: store }).getHead();
    gateway.head = 5;
    const { older, newer } = await open({ checkpoint: store }).checkGrowth();
    expect([older?.height, newer.height]).toEqual([5, 5]);
    expect(saved.map(({ height, logSize }) => [height, logSize])).toEqual([
      [2, 2],
      [5, 8],
    ]);
  });

  test("is rejected as stale if it is below the checkpoint, and accepted once the gateway has caught up", async () => {
    gateway.head = 4;
    const client = open({ checkpoint: store, timeoutMs: 50 });
    expect(await codeOf(client.getHead())).toBe("stale");
    gateway.head = 5;
    expect((await client.getHead()).header.height).toBe(5);
  });

  test.each([
    [3, "at the verified height"],
    [5, "above the verified height"],
  ])(
    "on a fork that a quorum has signed causes a diverged error with proofs of both chains (block %i, %s)",
    async (height) => {
      const client = open();
      gateway.head = 3;
      await client.getHead();
      const forked = chain.fork(2);
      for (const body of [[txOf("other")], [], []]) await forked.add(body);
      gateway = createTestGateway(forked);
      gateway.head = height;
      const thrown = await client.getHead().catch((error: RoundtableError) => error);
      expect(thrown).toMatchObject({ code: "diverged", retryable: false });
      const heads = present((thrown as RoundtableError).heads, "both heads");
      expect(heads.map((head) => head.height)).toEqual([3, 3]);
      // The error contains what a client needs to prove the fork.
      const own = [chain, forked].map(({ blocks }) => present(blocks[2], "a block of height 3"));
      expect(heads.map(({ proof }) => proof)).toEqual(
        own.map(({ header, certificate }) => toJson({ headers: [header], certificate })),
      );
    },
  );
});

describe("a client that submits", () => {
  test("gets the transaction's ID, and a duplicate flag when it sends the same bytes again", async () => {
    const client = open();
    const first = await client.submit("pay ada 5", 7);
    expect(first).toEqual({ id: expect.stringMatching(/^[0-9a-f]{64}$/), duplicate: false });
    expect(await client.submit(new TextEncoder().encode("pay ada 5"), 7)).toEqual({ ...first, duplicate: true });
  });

  test("makes a new transaction of the same payload with each salt", async () => {
    const client = open();
    const submit = (salt: number) => client.submit("pay cleo 5", 7, Uint8Array.of(salt));
    const [first, second] = [await submit(1), await submit(2)];
    expect(second.id).not.toBe(first.id);
    expect([second.duplicate, await submit(1)]).toEqual([false, { id: first.id, duplicate: true }]);
  });

  test("splits a large batch into several requests, and resends transactions refused with pool-full", async () => {
    let requests = 0;
    gateway.change = (path, response) => {
      if (path !== "transactions/batch") return response;
      requests++;
      if (requests === 2) return problem(503, "gateway-down", true);
      if (requests === 3) response.results[5] = { code: "pool-full", detail: "got much", retryable: true };
      return response;
    };
    const list = Array.from({ length: 2_500 }, (_, i) => ({ payload: `tx ${i}`, namespace: 7 }));
    const results = await open({ timeoutMs: 60_000 }).submitBatch([...list, "x".repeat(70_000)]);
    expect(results.filter((result) => "id" in result)).toHaveLength(2_500);
    expect(results.at(-1)).toMatchObject({ code: "oversize" });
    expect(gateway.pool).toHaveLength(2_500);
    expect(requests).toBe(5);
  });

  test("gets a receipt from waitForReceipt once the transaction is final, or a timeout before that", async () => {
    gateway.head = 2;
    const client = open();
    expect(await codeOf(client.waitForReceipt({ id: tx, timeoutMs: 20 }))).toBe("timeout");
    const waiting = client.waitForReceipt({ id: tx });
    gateway.head = 3;
    expect(await waiting).toMatchObject({ height: 3, txId: tx });
    expect(await client.getTransaction({ id: tx })).toEqual({ type: "final", id: tx, height: 3, index: 3 });
  });
});

describe("a block watcher", () => {
  /** Resolves to what was told until `count` blocks came. */
  const watched = (count: number, from: number, namespace?: number) => {
    const blocks: Block[] = [];
    const errors: Error[] = [];
    return new Promise<{ blocks: Block[]; errors: Error[] }>((done) => {
      const onBlock = async (block: Block) => {
        blocks.push(block);
        await Promise.resolve();
        if (blocks.length === count) stop();
        if (blocks.length === count) done({ blocks, errors });
      };
      const onError = (error: Error) => void errors.push(error);
      const client = open();
      const stop =
        namespace === undefined
          ? client.watchBlocks({ from, onBlock, onError })
          : client.watchNamespace({ namespace, from, onBlock, onError });
    });
  };

  test("delivers every height once and in order, although connections break", async () => {
    let events = 0;
    gateway.change = (path, response) =>
      path === "stream/blocks" && events++ % 2 === 1 ? problem(503, "x") : response;
    const { blocks, errors } = await watched(4, 2);
    expect(blocks.map(({ header }) => header.height)).toEqual([2, 3, 4, 5]);
    expect(blocks.map(textsOf)).toEqual([[], ["c2", "d2", "e2"], ["f3"], ["g4", "h4"]]);
    expect(errors.length).toBeGreaterThan(0);
    expect(errors.every((error) => (error as RoundtableError).retryable)).toBe(true);
  });

  test("for a namespace delivers only that namespace's transactions", async () => {
    expect((await watched(5, 1, 7)).blocks.map(textsOf)).toEqual([["a0"], [], ["c2", "e2"], ["f3"], ["g4"]]);
  });

  test("calls onError if a block fails verification, or if onBlock throws", async () => {
    gateway.change = (path, response) => (path === "stream/blocks" ? { ...response, body: [] } : response);
    const first = await firstError((onError) => open().watchBlocks({ onBlock: () => expect.unreachable(), onError }));
    expect(first).toMatchObject({ code: "not-proven" });
    gateway.change = (_path, response) => response;
    const own = new Error("mine");
    const onBlock = () => Promise.reject(own);
    const second = await firstError((onError) => open().watchBlocks({ onBlock, onError }));
    expect(second.code).toBe("watch-failed");
    expect(second.cause).toBe(own);
  });
});
