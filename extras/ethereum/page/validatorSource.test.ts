import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createFeed } from "@/extras/ethereum/host/feed";
import { after, createTestValidator } from "@/lib/page/state/testing/testValidator";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { LEFT, type Progress, validatorSource } from "./validatorSource";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, at) => first + at);
const pass = (ms = 100) => vi.advanceTimersByTimeAsync(ms);

/** The worker takes a millisecond for each list. */
function open(params = defaultEvm(), onAppend = () => {}) {
  const validator = createTestValidator();
  const heights: number[] = [];
  const reports: Progress[] = [];
  const onProgress = (progress: Progress) => void reports.push(progress);
  const feed = createFeed(
    (wake) => validatorSource({ session: validator.session, genesis: { params }, onProgress }, wake),
    (blocks) => {
      heights.push(...blocks.map(({ height }) => height));
      onAppend();
      after(1, () => feed.appended(heights.at(-1) ?? 0));
    },
  );
  return { ...validator, feed, heights, reports };
}

test("the block feed resumes after the last block that the EVM worker has executed, and delivers each new block once", async () => {
  const { feed, grow, heights, reports } = open();
  grow(40);
  feed.appended(3);
  for (const height of range(41, 50)) {
    grow(height);
    await pass(1);
  }
  await pass();
  expect(heights).toEqual(range(4, 50));
  expect([reports[0]?.status, reports.at(-1)?.status]).toEqual(["syncing", "live"]);
});

test("the block feed reports syncing until the worker has executed the missing blocks, and then live", async () => {
  const { feed, grow, heights, reports } = open();
  grow(3);
  feed.appended(0);
  await pass(0);
  expect([heights, reports.at(-1)?.status]).toEqual([[1, 2, 3], "syncing"]);
  await pass();
  expect(reports.at(-1)?.status).toBe("live");
});

test("in a hidden tab, the block feed delivers new blocks without waiting for a timer or a render", async () => {
  const { feed, grow, heights } = open();
  feed.appended(0);
  grow(2, true);
  await pass(0);
  expect(heights).toEqual([1, 2]);
});

test("the block feed stops at a missing block, reports its height, and continues once the block is backfilled", async () => {
  const { feed, grow, chain, heights, reports } = open();
  chain.missing.add(5);
  grow(9);
  feed.appended(0);
  await pass(5_000);
  expect(heights).toEqual(range(1, 4));
  expect(reports.at(-1)).toEqual({ status: "syncing", detail: "This tab is waiting for block 5 of the table." });
  chain.missing.clear();
  await pass(1_100);
  expect([heights, reports.at(-1)?.status]).toEqual([range(1, 9), "live"]);
});

test("the block feed waits at a pruned block, and continues once the worker has loaded a later snapshot (E18)", async () => {
  const { feed, grow, chain, heights, reports } = open();
  chain.first = 30;
  grow(40);
  feed.appended(0);
  await pass(5_000);
  expect(new Set(reports.map(({ status }) => status))).toEqual(new Set(["syncing"]));
  feed.appended(35);
  await pass();
  expect([heights, reports.at(-1)?.status]).toEqual([range(36, 40), "live"]);
});

test("with version 1 of the EVM rules, the block feed fails permanently if required blocks are pruned", async () => {
  const { feed, grow, chain, heights, reports } = open({ ...defaultEvm(), rules: undefined });
  chain.first = 30;
  grow(40);
  feed.appended(0);
  await pass(5_000);
  expect([heights, new Set(reports.map(({ status }) => status))]).toEqual([[], new Set(["failed"])]);
  expect(reports[0]?.detail).toMatch(/needs block 1 of the table.*before 30/);
});

test("the block feed pauses when the tab leaves the table, and continues when the tab rejoins", async () => {
  const { feed, grow, session, heights, reports } = open();
  feed.appended(0);
  session.store.setState({ left: true });
  grow(3);
  await pass();
  expect([heights, reports.at(-1)?.detail]).toEqual([[], expect.stringContaining("has left the table")]);
  session.store.setState({ left: false });
  await pass();
  expect(heights).toEqual([1, 2, 3]);
});

test("a read that fails because the tab leaves is not reported as a fault", async () => {
  const { feed, grow, chain, session, reports } = open();
  chain.missing.add(1);
  grow(1);
  feed.appended(0);
  session.store.setState({ left: true });
  await pass();
  expect(new Set(reports)).toEqual(new Set([LEFT]));
});

test("the block feed reports syncing while a new non-voting node has no block, or while the node is far behind", async () => {
  const { feed, grow, show, reports } = open();
  show({ seat: null });
  feed.appended(0);
  show({ behindBy: 100 });
  grow(2);
  await pass();
  expect(new Set(reports.map(({ status }) => status))).toEqual(new Set(["syncing"]));
  show({ behindBy: 0 });
  expect(reports.at(-1)?.status).toBe("live");
});

test("a reloaded tab is live only when it has heard from its peers and has all of their blocks", async () => {
  const { feed, grow, show, session, reports } = open();
  session.store.setState({ online: null });
  grow(5);
  feed.appended(5);
  await pass(5_000);
  show({ checked: { ...session.store.getState().view.checked, messages: 1 }, behindBy: 3 });
  await pass();
  expect(new Set(reports.map(({ status }) => status))).toEqual(new Set(["syncing"]));
  show({ behindBy: 0, tip: { ...session.store.getState().view.tip, height: 8 } });
  grow(8);
  await pass(1_100);
  expect(reports.at(-1)?.status).toBe("live");
});

test("the feed becomes live even if a new block is finalized after each read", async () => {
  const { feed, grow, chain, reports } = open(defaultEvm(), () => grow(chain.tip + 1));
  grow(40);
  feed.appended(0);
  await pass();
  expect(reports.at(-1)?.status).toBe("live");
});

test("the block feed becomes live even if the validator always stays one block behind its peers", async () => {
  const { feed, grow, show, reports } = open();
  show({ behindBy: 1 });
  feed.appended(0);
  for (const height of range(1, 5)) {
    grow(height);
    await pass();
  }
  expect([reports[0]?.status, reports.at(-1)?.status]).toEqual(["syncing", "live"]);
});

test("the block feed becomes live after a timeout if no peer responds, so that users can still escape to Layer 1 (B5)", async () => {
  const { feed, grow, session, reports } = open();
  session.store.setState({ online: null });
  grow(5);
  feed.appended(5);
  await pass(16_000);
  expect([reports[0]?.status, reports.at(-1)?.status]).toEqual(["syncing", "live"]);
});

test("a closed feed delivers no blocks, even from a read in progress", async () => {
  const { feed, grow, heights } = open();
  grow(3);
  feed.appended(0);
  feed.close();
  await pass();
  expect([heights, vi.getTimerCount()]).toEqual([[], 0]);
});
