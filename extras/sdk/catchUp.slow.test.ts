/** A watch that is far behind reads pages, and delivers what a stream would. */
import { expect, onTestFinished, test, vi } from "vitest";
import type { WatchOptions } from "@/lib/client/options";
import type { Block, Checkpoint } from "@/lib/client/values";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { Client } from "./api";
import { createClient } from "./client";
import { codeOf, firstError, textsOf } from "./testing/calls";
import { createTestGateway } from "./testing/gateway";
import { problem } from "./testing/responses";
import { addAnswered, envelopeOf, sealingChain } from "./testing/sealingChain";

const TIP = 320;
const chain = await sealingChain();
const garbled = { ...txOf("", 7), payload: Uint8Array.of(...ENVELOPE_TAG, 1) };
for (let height = 1; height <= TIP; height = chain.blocks.length + 1) {
  if (height === 150) await chain.replace(3);
  else if (height % 100 === 0) await addAnswered(chain, [garbled, envelopeOf(chain, `sealed ${height}`, 7)]);
  else await chain.add(height % 3 === 0 ? [txOf(`a${height}`, 7), txOf(`b${height}`, 8)] : []);
}

type Start = (client: Client, options: WatchOptions) => () => void;
const ofNamespace: Start = (client, options) => client.watchNamespace({ ...options, namespace: 7 });
const isPage = (path: string): boolean => path === "blocks" || path.startsWith("namespaces/");

function serve(start = ofNamespace) {
  const gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", gateway.fetch);
  const saved: number[] = [];
  const checkpoint = { load: () => null, save: ({ height }: Checkpoint) => void saved.push(height) };
  const client = createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId, checkpoint });
  const blocks: Block[] = [];
  const watched = (onHeight?: (height: number) => void, last = TIP) =>
    new Promise<Block[]>((done, fail) => {
      const stop = start(client, {
        onError: (error) => [stop(), fail(error)],
        onBlock(block) {
          expect(block.header.height).toBe(blocks.push(block));
          expect(saved.at(-1)).toBeGreaterThanOrEqual(blocks.length);
          onHeight?.(blocks.length);
          if (blocks.length < last) return;
          stop();
          done(blocks);
        },
      });
      onTestFinished(stop);
    });
  return { gateway, saved, blocks, watched };
}

test.each<[string, Start, number]>([
  ["watchNamespace", ofNamespace, 503],
  ["watchBlocks", (client, options) => client.watchBlocks(options), 403],
  ["watchBlocks with opened envelopes", (client, options) => client.watchBlocks({ ...options, opened: true }), 404],
])("%s catches up by pages, and gets the same blocks from a stream if pages are refused", async (_, start, status) => {
  const paged = serve(start);
  await paged.watched();
  expect(paged.saved.length).toBeLessThan(32);
  const streamed = serve(start);
  streamed.gateway.change = (path, response) => (isPage(path) ? new Response("", { status }) : response);
  expect(await streamed.watched()).toStrictEqual(paged.blocks);
  expect(streamed.saved.length).toBeGreaterThan(TIP / 2);
});

test("a watch that falls behind later reads pages again, and at most one page ahead of its consumer", async () => {
  const { gateway, saved, watched } = serve();
  gateway.head = 10;
  await watched((height) => {
    if (height === 10) gateway.head = TIP;
    expect(saved.at(-1)).toBeLessThanOrEqual(height + 256);
  });
  expect(saved.length).toBeLessThan(100);
});

test("if the last page ends with an envelope, the watch waits for its answers and returns to the stream", async () => {
  const { gateway, saved, watched } = serve();
  gateway.head = 100;
  gateway.change = (_path, response) => {
    // A page that finds nothing is followed by five new blocks.
    if (response.blocks?.length === 0) gateway.head = 105;
    return response;
  };
  const blocks = await watched((height) => {
    if (height === 105) gateway.head = 108;
  }, 108);
  expect(blocks.map(textsOf)[99]).toEqual(["sealed 100"]);
  expect(saved).not.toContain(99);
  expect(saved.slice(-3)).toEqual([106, 107, 108]);
});

test.each(["not-proven", "pruned"])("a page ends the watch with %s", async (code) => {
  const { gateway, watched } = serve();
  gateway.change = (path, response) => {
    if (!isPage(path)) return response;
    if (code === "pruned") return problem(410, code);
    return { ...response, blocks: response.blocks.map((block: object) => ({ ...block, body: [] })) };
  };
  expect(await codeOf(watched())).toBe(code);
});

test("a page of another chain causes a diverged error with the proofs of both chains", async () => {
  const forked = chain.fork(0);
  while (forked.blocks.length < 80) await forked.add([txOf(`other ${forked.blocks.length}`)]);
  const [first, second] = [createTestGateway(chain), createTestGateway(forked)];
  vi.stubGlobal("fetch", (url: string, init: RequestInit) =>
    (url.includes("namespaces/") ? second : first).fetch(url, init),
  );
  const client = createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId });
  const error = await firstError((onError) => ofNamespace(client, { onBlock() {}, onError }));
  const proven = { proof: { certificate: expect.anything() } };
  expect(error).toMatchObject({ code: "diverged", heads: [proven, proven] });
});

test.each([
  ["blocks", 7, 256],
  ["answers", ANSWERS_NAMESPACE, 16],
])("if pages of %s are refused for an hour, the watch uses its stream and backs off", async (_, namespace, size) => {
  const { gateway, watched } = serve();
  let refused = 0;
  gateway.change = (path, response) => {
    if (path !== `namespaces/${namespace}/blocks`) return response;
    // The stream of answers may try longer pages by itself.
    if (response.blocks.length <= size) refused++;
    return new Response("", { status: 429, headers: { "retry-after": "3600" } });
  };
  expect((await watched()).map(textsOf)[299]).toEqual(["sealed 300"]);
  expect(refused).toBe(1);
});

test.each([undefined, 98, 151])("a watch from %s ignores that the stored checkpoint is ahead", async (from) => {
  vi.stubGlobal("fetch", createTestGateway(chain).fetch);
  const points: Checkpoint[] = [];
  const checkpoint = { load: () => points.at(-1) ?? null, save: (point: Checkpoint) => void points.push(point) };
  const restart = () => createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId, checkpoint });
  await restart().getBlocks({ from: 1, count: 256 });
  const heights: number[] = [];
  await new Promise<void>((done, onError) => {
    function onBlock({ header }: Block): void {
      heights.push(header.height);
      if (header.height === TIP) done();
    }
    onTestFinished(ofNamespace(restart(), { ...(from === undefined ? {} : { from }), onBlock, onError }));
  });
  expect(heights).toEqual(chain.blocks.slice((from ?? 1) - 1).map(({ header }) => header.height));
  expect(points.map(({ height }) => height)).toEqual([256, TIP]);
});
