import { describe, expect, test } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import type { StorageTable, TableBlock } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { Engine } from "@/extras/ethereum/engine/types";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { type PeerMessage, peerMessageCodec } from "./messages";
import { expectSyncDespite, type Lie, oldTable, SEATS, startTable } from "./testing/scenarios";
import { seatKeyOf, type TestNode } from "./testing/testTable";
import type { Policy } from "./types";

const keysIn = ({ storage }: TestNode, table: StorageTable) =>
  storage.entries(table, new Uint8Array(0), Uint8Array.of(255), 1e6).map(([key]) => toHex(key));

const withholding: TestNode["filter"] = (message) => (message.type === "votes" ? null : message);

/** Pays one gwei too much in the first block. */
async function wrongEngine(): Promise<Engine> {
  const engine = await loadEngine();
  const extra = [{ index: 0, address: ACCOUNTS[1].address, amountGwei: 1 }];
  return {
    ...engine,
    execute: (state, block, txs, paid, metering) =>
      engine.execute(state, block, txs, block.number === 1 ? extra : paid, metering),
  };
}

describe("E17: state certificates", () => {
  test("all validators sign the chain's state at the signing interval, and the certificate survives a restart", async () => {
    const table = await startTable();
    await table.pay(3);
    const { hash } = present(table.node("a").chain?.header(2), "block 2");
    expect(table.status("b").certified).toMatchObject({
      tableHeight: 2,
      blockHash: hash,
      signers: SEATS.map(seatKeyOf),
    });
    const { storage } = table.node("b");
    table.nodes.clear();
    table.start("b", { storage });
    table.wait(250);
    expect(table.status("b")).toMatchObject({ certified: { blockHash: hash }, keepFrom: 3 });
  });

  test("states are still certified while stopped validators are replaced one by one and another validator withholds its votes", async () => {
    const table = await oldTable({ history: "none" });
    let seats = SEATS;
    for (const [at, leaver] of SEATS.entries()) {
      table.nodes.delete(leaver);
      seats = seats.with(at, `${leaver}2`);
      table.seat(seats);
      table.start(`${leaver}2`, { history: "none", first: table.blocks.length });
      table.node(at < 3 ? "d" : "a2").filter = withholding;
      await table.pay(4);
      expect(table.status(`${leaver}2`).certified?.tableHeight).toBe(table.blocks.length);
    }
  });

  test("E19: a validator whose state diverges is reported by its peers, loads a snapshot, and signs again", async () => {
    const table = await startTable();
    table.start("d", { engine: await wrongEngine() });
    await table.pay(2);
    expect(table.status("a").differing).toEqual([{ signingKey: seatKeyOf("d"), tableHeight: 2 }]);
    expect(table.status("d")).toMatchObject({ divergedAt: 2, differing: [], firstBlock: 2 });
    await table.pay(2);
    expect(table.status("a")).toMatchObject({ differing: [], certified: { signers: SEATS.map(seatKeyOf) } });
  });
});

describe("E18: snapshots", () => {
  const lies: Record<string, Lie> = {
    "too many": (values) => [...values, ...values],
    single: (values) => values.slice(0, 1),
    empty: () => [],
    no: () => null,
  };

  test.each(Object.entries(lies))(
    "a new node syncs although three of four peers respond with %s snapshot chunks",
    (_, lie) => expectSyncDespite(lie),
  );

  test("a response that arrives after its timeout is used, and its peer is not asked for the same pieces again", async () => {
    const table = await oldTable();
    for (const name of ["b", "c", "d"]) table.nodes.delete(name);
    const held: PeerMessage[] = [];
    table.node("a").filter = (message) => (message.type === "pieces" && held.push(message) ? null : message);
    const joined = table.start("new", { first: 5 });
    table.wait(8_000);
    expect(held).toHaveLength(1);
    table.node("a").filter = (message) => message;
    joined.executor.receive("a", peerMessageCodec.encode(present(held[0], "the response")));
    table.wait(500);
    expect(joined.chain?.head()).toEqual(table.node("a").chain?.head());
  });

  test("an interrupted download resumes with a newer state, reuses downloaded chunks, and leaves no obsolete chunk", async () => {
    const table = await oldTable({ history: "none" });
    const [asked, limit] = [{ requests: 0, keys: 0 }, { requests: 7 }];
    const filter: TestNode["filter"] = (message) => {
      if (message.type !== "wantPieces") return message;
      if (++asked.requests > limit.requests) return null;
      asked.keys += message.keys.length;
      return message;
    };
    const { storage } = Object.assign(table.start("new", { first: 5 }), { filter });
    table.wait(3_500);
    const before = present(table.status("new").snapshot, "progress").pieces;
    expect(before).toBeGreaterThan(200);
    table.nodes.delete("new");
    await table.pay(2);
    [asked.keys, limit.requests] = [0, Number.POSITIVE_INFINITY];
    const [resumed, fresh] = [
      Object.assign(table.start("new", { storage, first: 5 }), { filter }),
      table.start("fresh", { first: 5 }),
    ];
    table.wait(500);
    expect(keysIn(resumed, "state")).toEqual(keysIn(fresh, "state"));
    expect(asked.keys).toBeLessThan(keysIn(fresh, "state").length - before / 2);
  });

  test("a snapshot includes the queued transactions, and the hashes that prevent replay of decrypted transactions (E13)", async () => {
    const table = await startTable({}, { blockSeconds: 1, gasLimit: 1_000_000 }, ["a", "b", "c"]);
    const payments = await Promise.all(Array.from({ length: 660 }, table.payment));
    const opened = (block: TableBlock) => ({
      ...block,
      transactions: block.transactions.map((tx) => ({ ...tx, isOpened: true as const })),
    });
    table.order(payments.slice(60), opened);
    table.order(payments.slice(0, 60));
    const joined = table.start("new", { first: 3 });
    table.wait(500);
    expect(joined.chain?.settledHeight()).toBe(1);
    table.order(payments.slice(60, 62));
    table.order();
    expect(keysIn(joined, "hashes").filter((key) => key.startsWith("02"))).toHaveLength(600);
    expect(joined.chain?.block(2)?.transactions).toHaveLength(13);
    expect(table.status("new")).toMatchObject({ divergedAt: null, certified: { tableHeight: 4 } });
  });

  test("a snapshot above the node's size limit is refused, and its downloaded chunks are deleted", async () => {
    const table = await oldTable();
    const joined = table.start("new", { first: 5, snapshotBytesMax: 20_000 });
    table.wait(500);
    expect(table.status("new")).toMatchObject({
      hasGivenUp: true,
      waiting: expect.stringContaining("larger than this node's limit"),
    });
    expect(keysIn(joined, "state")).toEqual([]);
  });

  test("each unresponsive peer delays a download by half a second, and no further peer is asked once a peer delivers", async () => {
    const table = await oldTable();
    for (let i = 0; i < 8; i++) table.start(`observer ${i}`);
    table.wait(3_000);
    const asked = new Set<string>();
    const joined = table.start("new", { first: 5 });
    joined.filter = (message, to) => (message.type === "wantPieces" && asked.add(to) && to !== "c" ? null : message);
    table.wait(1_250);
    expect([joined.chain?.firstBlock(), [...asked]]).toEqual([6, ["a", "b", "c"]]);
  });

  test("a download goes on after the requests to all peers were lost", async () => {
    const table = await oldTable();
    const joined = table.start("new", { first: 5 });
    const { filter } = joined;
    joined.filter = (message) => (message.type === "wantPieces" ? null : message);
    table.wait(2_500);
    expect(joined.chain).toBeNull();
    joined.filter = filter;
    table.wait(10_000);
    expect(joined.chain?.firstBlock()).toBe(6);
  });

  test("P34: a node is not ready while it downloads a snapshot, and aborts the download if the signers are no longer validators", async () => {
    const table = await oldTable();
    table.start("new", { first: 5 }).filter = (message) => (message.type === "wantPieces" ? null : message);
    table.wait(130_000);
    expect(table.status("new")).toMatchObject({ isReady: false, snapshot: { blockNumber: 6 } });
    table.seat(["a", "x", "y", "z"]);
    table.wait(250);
    expect(table.status("new").snapshot).toBeNull();
  });

  test("P34: a node does not load a snapshot from a height above its own newest final block", async () => {
    const table = await oldTable();
    table.blocks.pop();
    table.start("new", { first: 5 });
    table.wait(5_000);
    expect(table.status("new").waiting).toContain("no peer has offered");
  });

  test("P34: a node does not load a snapshot that only former validators and one current validator have signed", async () => {
    const table = await oldTable();
    table.seat(["a", "x", "y", "z"]);
    table.start("new", { first: 5 });
    table.wait(10_000);
    expect(table.status("new")).toMatchObject({
      isReady: false,
      waiting: expect.stringContaining("no peer has offered"),
    });
  });

  test("a new node replays from block 0 only if the history is short, the node keeps all history, or no snapshot is offered", async () => {
    const table = await oldTable();
    const firstOf = (name: string, policy: Partial<Policy> = {}) => {
      const node = table.start(name, policy);
      table.wait(6_000);
      return node.chain?.firstBlock();
    };
    expect(firstOf("young")).toBe(0);
    table.order(Array(2_100).fill(Uint8Array.of(9)));
    expect([firstOf("old"), firstOf("indexer", { history: "all" })]).toEqual([6, 0]);
    for (const node of table.nodes.values()) node.filter = withholding;
    expect(firstOf("unserved")).toBe(0);
  });
});

test("E19: a validator prunes old blocks, but keeps serving the last certified state until a newer state is certified", async () => {
  const table = await oldTable({ history: "none" });
  await table.pay(14);
  expect(keysIn(table.node("a"), "bodies").length).toBeLessThan(10);
  expect(keysIn(table.node("a"), "hashes").length).toBeLessThan(20);
  for (const name of ["b", "c", "d"]) table.nodes.delete(name);
  await table.pay(20);
  expect(table.status("a").keepFrom).toBeLessThanOrEqual(21);
  const joined = table.start("new", { first: 21 });
  table.wait(3_000);
  expect([joined.chain?.firstBlock(), joined.chain?.head()]).toEqual([20, table.node("a").chain?.head()]);
});
