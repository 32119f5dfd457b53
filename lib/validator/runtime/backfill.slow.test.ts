import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { Range, RangeBlock } from "@/lib/protocol/wire/message";
import { chainOf, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, emptyDisk } from "@/lib/validator/machine/testing/testNode";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { runAsync } from "@/lib/validator/storage/procedure";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { type MemoryTables, writeTo } from "@/lib/validator/storage/tables";
import type { MessageVerifier } from "./messageVerifier";
import { createRunner } from "./runner";
import { rangeFor } from "./serve";

const { table } = createTestNode();
const CHAIN = chainOf(
  table,
  Array.from({ length: 630 }, (_, i) => (i % 3 === 0 ? [] : [`${i}`])),
);
const ALL = CHAIN.map(({ grown: _, tip: __, ...block }) => block);
/** Some tests append the LATER blocks. */
const [BLOCKS, LATER] = [ALL.slice(0, 600), ALL.slice(600)];
const [FIRST, LAST] = [3, 579];

const logOf = (blocks: typeof ALL): LogPart => ({
  filled: blocks.flatMap(({ header }) => (header.txCount === 0 ? [] : [{ height: header.height, count: 1 }])),
  ids: blocks.flatMap(({ txIds }) => txIds),
});

type Alter = (range: Range) => Range;

/** A validator that lacks blocks 3 to 579. Its peers have all blocks and may alter their responses. Time is virtual. */
function withoutPast(
  neighbours: readonly Alter[] = [(range) => range],
  disk: (store: Store) => Partial<Store> = () => ({}),
) {
  const [own, others] = [emptyDisk("observer"), emptyDisk("observer")];
  writeTo(others, { final: { blocks: BLOCKS, tiles: [] } });
  writeTo(own, { final: { blocks: BLOCKS.slice(0, FIRST - 1), tiles: [] } });
  const tiles = CHAIN.slice(0, BLOCKS.length).flatMap(({ grown }) => grown.tiles);
  writeTo(own, { final: { skipped: logOf(BLOCKS.slice(FIRST - 1, LAST)), blocks: BLOCKS.slice(LAST), tiles } });
  const { node, link } = createTestNode({ tables: own, seat: null });
  for (const i of neighbours.keys()) link(i + 2);
  const [memory, full] = [createMemoryStore(own), createMemoryStore(others)];
  const store = { ...memory, ...disk(memory) };
  const messageVerifier: MessageVerifier = {
    verifyAll: async () => true,
    verifyVrf: () => null,
    check: async () => null,
  };
  const wire = wireOf(table);
  const asked: string[] = [];
  const due = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  const state = { nowMs: 0 };
  const told: object[] = [];
  const ignore = (): void => undefined;
  async function respond(peer: PeerId, from: number, count: number): Promise<void> {
    asked.push(`${peer} ${from}+${count}`);
    const alter = present(neighbours[[...node.peers.keys()].indexOf(peer)], "the peer");
    const range = await runAsync(rangeFor(full, messageVerifier, node, from, count, ignore));
    state.nowMs += 100;
    runner.packet(peer, "sync", wire.encode(alter(range)));
  }
  const runner = createRunner({
    node,
    store,
    keys: null,
    messageVerifier,
    clock: {
      now: () => ({ monotonicMs: state.nowMs, wallMs: state.nowMs }),
      schedule(delayMs, callback) {
        const timer = { atMs: state.nowMs + delayMs, callback };
        due.add(timer);
        return () => void due.delete(timer);
      },
    },
    link: {
      send(to, _priority, bytes) {
        const decoded = wire.decode(bytes);
        if (!decoded.ok || decoded.value.type !== "wantRange" || decoded.value.from > node.core.tip.height) return;
        for (const peer of to) void respond(peer, decoded.value.from, decoded.value.count);
      },
      consumed: ignore,
      ban: ignore,
    },
    watch: {
      note: (note) => void (note.type === "missing" && told.push(note)),
      message: ignore,
      handled: ignore,
      stoodDown: ignore,
      blamed: ignore,
      limited: ignore,
    },
    onStop: (stop) => expect.unreachable(`stopped: ${"error" in stop ? String(stop.error) : stop.type}`),
  });
  return {
    runner,
    node,
    own,
    others,
    asked,
    told,
    /** Fires timers until none is left, or until this time. */
    async wait(untilMs = 600_000) {
      await new Promise(setImmediate);
      while (due.size > 0 && state.nowMs < untilMs) {
        const next = present([...due].sort((a, b) => a.atMs - b.atMs)[0], "a timer");
        due.delete(next);
        state.nowMs = Math.max(state.nowMs, next.atMs);
        next.callback();
        await new Promise(setImmediate);
      }
    },
  };
}

const bare: Alter = (range) => ({ ...range, blocks: range.blocks.map((block) => ({ ...block, certificate: null })) });

const heightsOf = ({ blocks }: MemoryTables): number[] => blocks.flatMap((block) => block.header.height);

describe("P22: blocks that a node skipped during sync", () => {
  test("are backfilled in the background, newest first", async () => {
    const { runner, own, asked, told, wait } = withoutPast();
    runner.begin([]);
    await wait();
    expect([own.missing, own.blocks.map(({ blockId }) => blockId)]).toEqual([
      null,
      BLOCKS.map(({ blockId }) => blockId),
    ]);
    expect(own.blocks.map(({ body }) => body)).toEqual(BLOCKS.map(({ body }) => body));
    expect(asked).toEqual(["548+32", "484+64", "356+128", "100+256", "3+97"].map((span) => `${peerOf(2)} ${span}`));
    expect(told).toEqual([577, 545, 481, 353, 97, 0].map((blocks) => ({ type: "missing", blocks })));
  });

  test("are fetched on demand when a client reads them", async () => {
    const { runner, own, asked } = withoutPast();
    expect(await runner.whole.block(100)).toMatchObject({ blockId: CHAIN[99]?.blockId, body: CHAIN[99]?.body });
    expect((await runner.whole.blocks(200, 10, 1e9)).map(({ header }) => header.height)).toEqual(
      Array.from({ length: 10 }, (_, i) => 200 + i),
    );
    expect(heightsOf(own)).toHaveLength(2 + 16 + 16 + 21);
    expect(own.missing).toEqual({ from: FIRST, until: LAST + 1 });
    expect([await runner.whole.block(1), await runner.whole.block(601)]).toEqual([BLOCKS[0], null]);
    expect(asked).toHaveLength(2);
  });

  test("are all backfilled, even if the node skips more blocks during the download", async () => {
    const { runner, node, own, others, wait } = withoutPast([
      (range) => {
        if (own.blocks.length < ALL.length) {
          writeTo(own, { final: { skipped: logOf(LATER.slice(0, -1)), blocks: LATER.slice(-1), tiles: [] } });
          writeTo(others, { final: { blocks: LATER, tiles: [] } });
          const { tip, grown } = present(CHAIN.at(-1), "the last block");
          node.core = { ...node.core, tip };
          node.log = grown.log;
        }
        return range;
      },
    ]);
    runner.begin([]);
    await wait();
    expect([own.missing, heightsOf(own)]).toEqual([null, ALL.map(({ header }) => header.height)]);
  });

  test("are requested in smaller batches if the peer's responses hold fewer blocks than requested", async () => {
    const short: Alter = (range) => ({ ...range, blocks: range.blocks.slice(0, 40) });
    const { runner, own, asked, wait } = withoutPast([short]);
    runner.begin([]);
    await wait();
    expect(own.missing).toBeNull();
    expect(asked.slice(0, 3)).toEqual([`${peerOf(2)} 548+32`, `${peerOf(2)} 484+64`, `${peerOf(2)} 508+40`]);
    expect(asked.length).toBeLessThan(40);
  });

  test.each<readonly [string, (block: RangeBlock) => RangeBlock]>([
    ["altered headers", (block) => ({ ...block, header: { ...block.header, timestampMs: 1 } })],
    ["altered transactions", (block) => ({ ...block, body: block.body.map(() => txOf("false")) })],
  ])("are not accepted from a peer that sends %s", async (_, lie) => {
    const liar: Alter = (range) => ({ ...range, blocks: range.blocks.map(lie) });
    const alone = withoutPast([liar]);
    alone.runner.begin([]);
    await alone.wait();
    expect([alone.own.missing, heightsOf(alone.own)]).toEqual([
      { from: FIRST, until: LAST + 1 },
      [1, 2, ...after(LAST)],
    ]);
    const both = withoutPast([liar, (range) => range]);
    both.runner.begin([]);
    await both.wait();
    expect(both.own.missing).toBeNull();
  });

  test("are backfilled even while a peer falsely claims a far greater height", async () => {
    const { runner, node, own, wait } = withoutPast();
    node.sync.heads.set(peerOf(2), 1e9);
    runner.begin([]);
    await wait();
    expect(own.missing).toBeNull();
  });

  test("are backfilled even if an outdated store read finishes late and reports that no block is missing", async () => {
    let finish = (_missing: null): void => undefined;
    const reads = [
      new Promise<null>((resolve) => {
        finish = resolve;
      }),
    ];
    const { runner, own, wait } = withoutPast(undefined, ({ missing }) => ({
      missing: () => reads.pop() ?? missing(),
    }));
    runner.begin([]);
    runner.begin([]);
    await new Promise(setImmediate);
    finish(null);
    await wait();
    expect([own.missing, heightsOf(own)]).toEqual([null, BLOCKS.map(({ header }) => header.height)]);
  });

  test("are reported as missing as soon as the node starts", async () => {
    const { runner, told } = withoutPast();
    runner.begin([]);
    await new Promise(setImmediate);
    expect(told).toEqual([{ type: "missing", blocks: 577 }]);
  });

  test("are backfilled as far as possible if the peer no longer has some of them", async () => {
    const lost = (height: number): boolean => height > 300 && height <= 400;
    const partly: Alter = (range) => {
      const end = range.blocks.findIndex(({ header }) => lost(header.height));
      return { ...range, blocks: end < 0 ? range.blocks : range.blocks.slice(0, end) };
    };
    const { runner, own, asked, wait } = withoutPast([partly]);
    runner.begin([]);
    await wait();
    const rest = BLOCKS.map(({ header }) => header.height).filter((height) => !lost(height));
    expect([heightsOf(own), own.missing]).toEqual([rest, { from: FIRST, until: 401 }]);
    expect(asked.length).toBeLessThan(100);
  });

  const empty: Alter = (range) => ({ ...range, blocks: [] });
  const silent: Alter = (range) => ({ ...range, from: 1 });

  test.each([
    ["reported as pruned once if more than f validators have pruned them", [580, 580, 0], silent, 1],
    ["reported as pruned once if an observer's only peer has pruned them", [580], empty, 1],
    ["reported as pruned once if one of two validators has pruned them, and the other lacks them", [580, 0], empty, 1],
    ["not reported as pruned if one of two validators has pruned them, and the other is silent", [580, 0], silent, 0],
    ["not reported as pruned if the validators still have one of them", [579, 579], empty, 0],
    ["not reported as pruned if a third peer serves them", [580, 580, 0], bare, 0],
    ["not reported as pruned if the node has no peer", [], empty, 0],
  ])("are %s", async (_, reports, alter, times) => {
    const { runner, node, told, wait } = withoutPast(reports.map(() => alter));
    for (const [i, height] of reports.entries()) node.joining.prunedBelow.set(peerOf(i + 2), height);
    runner.begin([]);
    await wait();
    expect(told.filter((note) => "pruned" in note)).toHaveLength(times);
  });

  test("can still be backfilled after they were reported as pruned", async () => {
    const { runner, node, told, wait } = withoutPast();
    node.joining.prunedBelow.set(peerOf(2), LAST + 1);
    runner.begin([]);
    await wait(100_000);
    expect(told.at(-1)).toEqual({ type: "missing", blocks: 577, pruned: true });
    node.joining.prunedBelow.clear();
    await wait();
    expect(told.at(-1)).toEqual({ type: "missing", blocks: 0 });
  });

  test("replace a stored block whose ID is not the next block's parent ID, even if the stored block has a certificate", async () => {
    const { runner, own, wait } = withoutPast();
    const [true100] = BLOCKS.slice(99);
    const false100 = { ...(true100 as (typeof BLOCKS)[0]), blockId: hashOf<BlockId>("made by former owners") };
    own.blocks[99] = false100;
    for (const block of BLOCKS.slice(FIRST - 1, 99)) own.blocks[block.header.height - 1] = block;
    for (const block of BLOCKS.slice(100, LAST)) own.blocks[block.header.height - 1] = block;
    runner.begin([]);
    await wait();
    expect([own.missing, own.blocks[99]?.blockId]).toEqual([null, true100?.blockId]);
  });

  test("are requested first from the peer that delivered the previous batch", async () => {
    const { runner, own, asked, wait } = withoutPast([silent, (range) => range]);
    runner.begin([]);
    await wait();
    expect(own.missing).toBeNull();
    expect(asked.filter((to) => to.startsWith(peerOf(2)))).toHaveLength(1);
  });

  test("are not requested again from a peer that sends one block at a time while another peer sends full batches", async () => {
    const { runner, own, asked, wait } = withoutPast([
      (range) => ({ ...range, blocks: range.blocks.slice(0, 1) }),
      (range) => range,
    ]);
    runner.begin([]);
    await wait();
    expect([own.missing, asked.filter((to) => to.startsWith(peerOf(2))).length]).toEqual([null, 1]);
  });

  test("get their certificates from another peer if the first one leaves them out", async () => {
    const { runner, own, wait } = withoutPast([bare, (range) => range]);
    runner.begin([]);
    await wait();
    const proofs = own.blocks.map(({ certificate }) => (certificate === null ? "-" : "c")).join("");
    expect(own.missing).toBeNull();
    expect(proofs).toContain("-".repeat(15));
    expect(proofs).not.toContain("-".repeat(16));
  });

  test("need only one request if two concurrent reads lack the same certificate", async () => {
    const { runner, own, asked } = withoutPast();
    const tip = present(BLOCKS.at(-1), "the newest block");
    own.blocks[BLOCKS.length - 1] = { ...tip, certificate: null, certified: false };
    const read = () => runner.whole.block(BLOCKS.length);
    expect(await Promise.all([read(), read()])).toEqual([tip, tip]);
    expect(asked).toHaveLength(1);
  });

  test("P30: are backfilled without erasing the certificate of the next block, which changes the validator set", async () => {
    const { runner, node, own } = withoutPast([bare]);
    node.sets.push({ from: LAST + 2, seats: table.validators });
    await runner.whole.blocks(LAST, 1, 1e9);
    expect(own.blocks[LAST - 1]?.certificate).toBeNull();
    expect(own.blocks[LAST]).toMatchObject({ certificate: BLOCKS[LAST]?.certificate, certified: true });
  });

  test("can be read from a peer even if the disk is too full to store them", async () => {
    const full = async () => {
      throw new StorageError("quota", "the disk is full");
    };
    const { runner } = withoutPast(undefined, () => ({ fill: full }));
    expect(await runner.whole.block(100)).toMatchObject({ blockId: CHAIN[99]?.blockId });
    expect((await runner.whole.blocks(200, 10, 1e9)).map(({ header }) => header.height)).toEqual(
      Array.from({ length: 10 }, (_, i) => 200 + i),
    );
  });

  test("are backfilled even if stored records in their range are damaged", async () => {
    const damaged = async () => {
      throw new StorageError("failed", "a record is damaged");
    };
    const { runner, own, wait } = withoutPast(undefined, ({ blocks }) => ({
      log: damaged,
      blocks: (from, countMax, bytesMax) =>
        from <= 200 && from + countMax > 200 && own.missing !== null ? damaged() : blocks(from, countMax, bytesMax),
    }));
    runner.begin([]);
    await wait();
    expect([own.missing, heightsOf(own)]).toEqual([null, BLOCKS.map(({ header }) => header.height)]);
  });

  test.each(["pause", "stop"] as const)(
    "are returned as null to a waiting read when the node is told to %s",
    async (end) => {
      const { runner, asked } = withoutPast([(range) => ({ ...range, from: 1 })]);
      const read = runner.whole.block(100);
      await new Promise(setImmediate);
      runner[end]();
      expect([asked.length, await read]).toEqual([1, null]);
    },
  );

  test("are not fetched in the background while the disk is full", async () => {
    const { runner, asked, wait } = withoutPast();
    runner.begin([]);
    runner.storageFull(true);
    await wait();
    expect(asked).toEqual([]);
  });

  test("are not requested while the validator is paused", async () => {
    const { runner, own, asked, wait } = withoutPast();
    runner.begin([]);
    runner.pause();
    await wait();
    expect([asked, own.missing, await runner.whole.block(100)]).toEqual([[], { from: FIRST, until: LAST + 1 }, null]);
  });
});

const after = (height: number): number[] => BLOCKS.map(({ header }) => header.height).filter((it) => it > height);
