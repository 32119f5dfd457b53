/** Streams that are served from memory get the same bytes as streams that read the archive: every block once, in order. */
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import Sqlite from "libsql";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { blockJson } from "@/extras/gateway/responses";
import { headOf, type Served, sendRaw, serveOverSockets } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { present } from "@/lib/base/assert";
import { toJson } from "@/lib/protocol/lightClient/json";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { blockEvent, createTail, TAIL_MAX } from "./tail";

const SOON = { timeout: 30_000, interval: 10 };

let gateway: TestGateway;
let served: Served;
beforeAll(async () => {
  gateway = await startTestGateway();
  served = await serveOverSockets(gateway);
  await submit("first", 1, 10);
});
afterAll(async () => {
  served.close();
  await gateway.close();
});

const archive = () => present(gateway.table.archive, "an archive");
const pathOf = (query: string): string => `/tables/${gateway.table.room}/stream/blocks?${query}`;

function submit(word: string, count: number, bytes: number) {
  const transactions = Array.from({ length: count }, (_, i) => ({
    text: `${word} ${i}`.padEnd(bytes),
    namespace: i % 3,
  }));
  return gateway.emit("/transactions/batch?wait=final", { transactions });
}

/** A stream that reads nothing until `until` is called, which resolves to the events up to a height. */
async function open(query: string, client = "192.0.2.1") {
  const target = { host: "127.0.0.1", port: served.ports.gateway, path: `/api/v1${pathOf(query)}` };
  const response = await new Promise<IncomingMessage>((resolve) =>
    get({ ...target, headers: { "x-forwarded-for": client } }, resolve),
  );
  onTestFinished(() => void response.destroy());
  let text = "";
  return async function until(height: number): Promise<string> {
    if (response.readableFlowing === null) response.on("data", (chunk) => (text += chunk));
    const end = (): number =>
      text.includes(`id: ${height}\n`) ? text.indexOf("\n\n", text.indexOf(`id: ${height}\n`)) : -1;
    await expect.poll(end, SOON).toBeGreaterThan(0);
    return text.slice(0, end());
  };
}

test("stream clients that keep up are served from memory, and get the same bytes that a later client gets from the archive", async () => {
  const from = archive().tip.height + 1;
  const queries = ["bodies=1", "bodies=0", "namespace=1", "namespace=7"].map((query) => `from=${from}&${query}`);
  const live = await Promise.all(Array.from({ length: 80 }, (_, i) => open(queries[i % 4] ?? "", `192.0.2.${i}`)));
  const old = sendRaw(served.ports.gateway, headOf(`GET ${pathOf(queries[0] ?? "")}`, {}, "1.0"));
  onTestFinished(() => void old.destroy());
  let oldText = "";
  old.on("data", (chunk) => (oldText += chunk));
  await expect.poll(() => oldText, SOON).toContain("\r\n\r\n");
  await submit("joined", 1, 100);
  await Promise.all(live.map((until) => until(archive().tip.height)));
  const reads = vi.spyOn(archive(), "heads");
  for (const word of ["a", "b", "c"]) await submit(word, 5, 100);
  const { height } = archive().tip;
  const texts = await Promise.all(live.map((until) => until(height)));
  expect(reads).not.toHaveBeenCalled();
  const later = await Promise.all(queries.map(async (query) => (await open(query))(height)));
  expect(reads).toHaveBeenCalled();
  expect(texts).toEqual(texts.map((_, i) => later[i % 4]));
  await expect.poll(() => oldText, SOON).toContain(`\r\n\r\n${later[0]}`);
});

test("a stalled stream client does not delay other clients, and gets every block once when it resumes", async () => {
  const from = archive().tip.height + 1;
  const query = `from=${from}&bodies=1`;
  const [slow, quick] = [await open(query), await open(query, "192.0.2.2")];
  // More than the buffers of a socket take, in blocks that are written directly and in pieces.
  for (let round = 0; round < 4; round++) {
    await submit(`large ${round}`, 15, 60_000);
    await submit(`small ${round}`, 1, 100);
    await quick(archive().tip.height);
  }
  const { height } = archive().tip;
  const text = await slow(height);
  expect(text === (await quick(height))).toBe(true);
  const heights = Array.from(text.matchAll(/^id: (\d+)$/gm), ([, id]) => Number(id));
  expect(heights).toEqual(Array.from({ length: height + 1 - from }, (_, at) => from + at));
});

test("while the database is locked, a stream still delivers a buffered block, and it continues without a gap afterwards", async () => {
  const from = archive().tip.height + 1;
  const until = await open(`from=${from}&bodies=1`);
  const other = new Sqlite(join(gateway.folder, "archive.db"));
  onTestFinished(() => void other.close());
  await archive().flush();
  other.exec("begin immediate");
  const next = archive().tip.height + 1;
  await gateway.emit("/transactions", { text: "while locked" });
  await until(next);
  await expect.poll(() => gateway.archive.status.state, SOON).toBe("busy");
  const refused = await gateway.ask(`/tables/${gateway.table.room}/blocks/${next}`);
  expect(await refused.json()).toMatchObject({ code: "not-ready" });
  other.exec("rollback");
  await submit("unlocked", 1, 100);
  const { height } = archive().tip;
  expect(await until(height)).toBe(await (await open(`from=${from}&bodies=1`))(height));
});

test("a stream event contains its block as JSON, with the fields in the documented order", async () => {
  const chain = await growingChain();
  for (const txs of [[], [txOf("a", 3), { ...txOf("b"), salt: Uint8Array.of(0, 255) }]]) {
    const { header, blockId, txIds, ...block } = await chain.add(txs);
    const certificate = present(block.certificate, "a certificate");
    for (const [body, proof] of [
      [txs, { type: "absent" }],
      [null, undefined],
    ] as const) {
      const event = blockEvent({ ...blockJson({ header, blockId, txIds, body }), proof }, [header], certificate);
      const data = JSON.stringify(toJson({ header, blockId, txIds, body, proof, descent: [header], certificate }));
      expect(new TextDecoder().decode(event)).toBe(`id: ${header.height}\ndata: ${data}\n\n`);
    }
  }
});

test("the stream cache keeps only the newest certified blocks that a client still needs, and returns consecutive blocks in one read", async () => {
  const block = await (await growingChain()).add([txOf("a")]);
  let height = 0;
  const next = () => ({ ...block, header: { ...block.header, height: ++height } });
  const tail = createTail();
  const add = (wantedFrom: number) => tail.add(next(), wantedFrom);
  const last = TAIL_MAX.blocks + 2;
  while (height < last) add(1);
  expect([2, last - 2, last + 1].map((from) => tail.read(from, "ids")?.count)).toEqual([undefined, 3, undefined]);
  expect(tail.read(3, "ids")).not.toBe(null);
  add(last);
  tail.add({ ...next(), certificate: null }, last);
  add(last);
  const counts = [-1, 0, 2, 3].map((above) => tail.read(last + above, "ids")?.count);
  expect(counts).toEqual([undefined, 2, undefined, 1]);
});

test("the stream cache evicts encoded events when clients ask for many namespaces, even if no new block arrives", async () => {
  const block = await (await growingChain()).add([txOf("a")]);
  const tail = createTail({ ...TAIL_MAX, encodedBytes: 20_000 });
  tail.add(block, 1);
  const first = tail.read(1, 0)?.bytes;
  expect(tail.read(1, 0)?.bytes).toBe(present(first, "an event"));
  for (let namespace = 1; namespace < 100; namespace++) tail.read(1, namespace);
  expect(tail.read(1, 0)?.bytes).not.toBe(first);
  expect(tail.read(1, 0)?.bytes).toEqual(first);
});
