import { expect, test } from "vitest";
import { decodeMessage } from "@/extras/bridge/format/messages";
import { MARK } from "@/extras/ethereum/chain/records";
import { createTestTable } from "@/extras/ethereum/executor/testing/testTable";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { BRIDGE } from "./state";
import stored from "./testing/storedBridge.json";
import { createTestBridge, depositAt, SEATS } from "./testing/testBridge";

test("B4: a node that restarts or loads a snapshot keeps the deposit reports and votes that have not yet reached a quorum", async () => {
  const bridge = await createTestBridge();
  const table = await createTestTable(["a"], bridge.genesis);
  const { storage } = table.start("a");
  function order(payloads: readonly Bytes[] = []): void {
    bridge.order(payloads);
    table.order(payloads);
  }
  const reports = (names: string[]) => names.map((name) => bridge.report(name, { deposits: [depositAt(0)] }));
  order(SEATS.map((name) => bridge.binding(name)));
  order([bridge.vote("a"), bridge.vote("b"), ...reports(["a", "b"])]);
  const nodes = [table.start("joined", { first: 3 })];
  table.wait(1_000);
  nodes.push(table.start("a", { storage }));
  order([bridge.vote("d"), ...reports(["c"])]);
  order();
  expect(bridge.view()).toMatchObject({ executed: 1, certified: [{ output: { number: 1 } }] });
  for (const { executor } of nodes)
    expect(executor.status()).toMatchObject({ bridge: bridge.view(), divergedAt: null });
});

test("the bridge messages in a stored fixture still decode, and produce the fixture's bridge state", async () => {
  const { genesis, order, storage } = await createTestBridge();
  const blocks = stored.blocks.map((payloads) => payloads.map(fromHex));
  const types = blocks.flat().map((payload) => decodeMessage(genesis.networkId, payload)?.body.type);
  expect(new Set(types)).toEqual(new Set(["binding", "report", "vote"]));
  for (const payloads of blocks) order(payloads);
  // The votes cover the portal's address and the state root, so this fails too if the code of a contract changes.
  const derived = BRIDGE.decode(present(storage.get("marks", MARK.bridge), "the bridge's mark"));
  expect(derived).toMatchObject({ executed: 1, certified: [{ output: { number: 1 } }] });
  expect(BRIDGE.decode(fromHex(stored.state))).toEqual(derived);
});
