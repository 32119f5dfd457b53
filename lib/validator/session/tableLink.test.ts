import { expect, test } from "vitest";
import type { TableFacts } from "@/lib/validator/port/execution";
import type { ToNode } from "@/lib/validator/port/port";
import { createNodeClient, type NodeClient } from "./node";
import { createTableLink } from "./tableLink";

test("progress that the EVM executor reports while the validator's worker is down is sent to the next worker", async () => {
  let node: NodeClient | undefined;
  const { link, renew } = createTableLink(() => node);
  link.send(["peer"], Uint8Array.of(1));
  for (const keepFrom of [1, 2]) link.report({ keepFrom, isReady: true });
  expect(await link.bind("0x")).toBeNull();
  const posted: ToNode[] = [];
  node = createNodeClient({ postMessage: (it) => posted.push(it), onmessage: null, onerror: null, terminate() {} });
  renew();
  expect(posted).toEqual([{ type: "executed", progress: { keepFrom: 2, isReady: true } }]);
  const binding = link.bind("0x");
  node.close();
  expect(await binding).toBeNull();
});

test("a late subscriber gets the latest table state, and is notified when the node leaves the table", async () => {
  const { link, take, suspend } = createTableLink(() => undefined);
  const tip = { height: 3, logSize: 0, timestampMs: 0 };
  const facts = { seats: ["key"], signingKey: "key", tip, first: 1, peers: ["peer"] };
  take({ type: "tableFacts", facts });
  const told: TableFacts[] = [];
  link.onFacts((it) => told.push(it));
  link.onFacts((it) => told.push(it))();
  await Promise.resolve();
  suspend();
  expect(told).toEqual([facts, { ...facts, signingKey: null, peers: [] }]);
});
