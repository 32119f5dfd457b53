import { expect, test } from "vitest";
import { createStreamParser } from "./clients";
import { createLedger, NUMBER_BYTES } from "./ledger";
import { sendClosedLoop } from "./loads";
import { addressOf, sampleOf } from "./readers";

const prefixOf = (payload: string): string => payload.slice(0, NUMBER_BYTES);

test("latency is measured from submission to observed finality, and throughput from the first submission to the last finality", () => {
  const ledger = createLedger(250);
  const see = ledger.addReader();
  const [first, second] = [ledger.send(1_000), ledger.send(1_200)];
  expect([first.length, ledger.pending]).toEqual([250, 2]);
  see(prefixOf(first), 1_100);
  see(prefixOf(second), 1_500);
  const finalityMs = { p50: 100, p99: 300 };
  expect(ledger.figures()).toEqual({ tps: 4, sent: 2, refused: 0, lost: 0, duplicated: 0, finalityMs });
});

test("a warm-up transaction is never timed, but counts as lost if it does not become final", () => {
  const ledger = createLedger(20);
  const see = ledger.addReader();
  const [early, late] = [ledger.send(0), ledger.send(0), ledger.send(0)];
  see(prefixOf(early), 900);
  ledger.endWarmUp();
  see(prefixOf(ledger.send(1_000)), 1_100);
  see(prefixOf(late), 2_000);
  expect(ledger.figures()).toMatchObject({ tps: 10, lost: 1, finalityMs: { p50: 100, p99: 100 } });
});

test("refused transactions do not change the count of lost transactions, even if they become final", () => {
  const ledger = createLedger(20);
  const see = ledger.addReader();
  const [early, late] = [ledger.send(0), ledger.send(0), ledger.send(0), ledger.send(0)];
  see(prefixOf(early), 1);
  for (const number of [0, 1, 2]) ledger.refuse(number);
  see(prefixOf(late), 1);
  expect(ledger.figures()).toMatchObject({ refused: 3, lost: 1, duplicated: 0 });
});

test("a transaction counts as duplicated if a stream reader sees it twice, and as pending until every reader has seen it", () => {
  const ledger = createLedger(20);
  const see = ledger.addReader();
  const prefix = prefixOf(ledger.send(0));
  see(prefix, 1);
  see(prefix, 2);
  expect(ledger.figures()).toMatchObject({ lost: 0, duplicated: 1 });
  const follow = ledger.addReader();
  expect(ledger.pending).toBe(1);
  expect(() => follow("0000000007", 3)).toThrow("was not sent");
});

test("the stream parser finds every transaction, wherever a chunk ends", () => {
  const event = (...texts: string[]): string =>
    `id: 1\ndata: ${JSON.stringify({ body: texts.map((text) => ({ payload: Buffer.from(text).toString("hex") })) })}\n\n`;
  const stream = `${event("0000000000xx", "0000000001xx")}event: ping\ndata: \n\n${event()}${event("0000000002xx")}`;
  for (let size = 1; size <= stream.length; size++) {
    const seen: string[] = [];
    const parse = createStreamParser((prefix) => seen.push(prefix));
    for (let at = 0; at < stream.length; at += size) parse(stream.slice(at, at + size));
    expect(seen).toEqual(["0000000000", "0000000001", "0000000002"]);
  }
});

test("the closed-loop load generator starts no request while too many transactions are pending", async () => {
  const ledger = createLedger(20);
  const see = ledger.addReader();
  let mostPending = 0;
  async function submit(): Promise<boolean> {
    const prefix = prefixOf(ledger.send(0));
    mostPending = Math.max(mostPending, ledger.pending);
    setTimeout(see, 1, prefix, 1);
    return true;
  }
  await sendClosedLoop(submit, ledger, { requests: 4, pendingMax: 3, nextBatch: () => Math.min(1, 10 - ledger.sent) });
  expect([ledger.sent, mostPending]).toEqual([10, 3]);
});

test("the benchmark measures latency at an evenly spaced sample of its clients, and puts at most 64 clients on one IP address", () => {
  expect([...sampleOf(1)]).toEqual([0]);
  expect([...sampleOf(1_000)]).toEqual([0, 111, 222, 333, 444, 555, 666, 777, 888, 999]);
  expect([63, 64, 1_023].map(addressOf)).toEqual(["127.0.0.1", "127.0.0.2", "127.0.0.16"]);
});
