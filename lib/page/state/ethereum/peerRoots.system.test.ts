import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createStore } from "zustand/vanilla";
import type { EthereumHead } from "@/lib/evm/host/messages";
import type { PageMessages, Received } from "@/lib/network/links/pageMessages";
import type { SessionId } from "@/lib/network/signaling/fields";
import { after, createTestValidator } from "@/lib/page/state/testing/testValidator";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { peerUp, viewOf } from "@/lib/trace/testing/samples";
import { startingState } from "./fullNode";
import type { EthereumState } from "./node";
import { exchangeRoots } from "./peerRoots";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const headAt = (number: number): EthereumHead => ({
  number,
  hash: `0x${hexId(number)}`,
  stateRoot: `0x${hexId(100 + number)}`,
  tableHeight: number,
});
const reportOf = (number: number, hash = number, root = 100 + number) => `${number}.${hexId(hash)}.${hexId(root)}`;
const turns = (count = 1) => vi.advanceTimersByTimeAsync(1_000 * count);

/** The tab has block 5, and a link to seat 2. */
function open() {
  const { session, show } = createTestValidator();
  show(viewOf([peerUp(2)]));
  const peer = session.store.getState().view.peers[0]?.session as SessionId;
  const store = createStore<EthereumState>(() => ({
    ...startingState(1),
    head: headAt(5),
  }));
  const sent: (string | null)[] = [];
  let receive = (_: Received): void => {};
  const channel: PageMessages = {
    send: (_, query) => sent.push(query),
    on(handler) {
      receive = handler;
      return () => {};
    },
    close() {},
  };
  exchangeRoots({
    session: { ...session, roots: () => channel },
    store,
    headsAt: async (numbers) => numbers.filter((number) => number <= (store.getState().head?.number ?? 0)).map(headAt),
    after,
  });
  const verdicts = () => store.getState().peers.map(({ verdict }) => verdict);
  return { store, show, sent, verdicts, hear: (query: string | null, from = peer) => receive({ from, query }) };
}

test.each([
  ["the same block", reportOf(5), ["equal"]],
  ["an earlier block", reportOf(2), ["equal"]],
  ["another state root", reportOf(5, 5, 9), ["different"]],
  ["another block hash", reportOf(5, 9), ["different"]],
  ["a later block", reportOf(6), ["ahead"]],
  ["a negative number", `-${reportOf(5)}`, []],
  ["a number beyond the safe integers", `${"9".repeat(20)}${reportOf(5)}`, []],
  ["a short root", reportOf(5).slice(0, -1), []],
  ["nothing", null, []],
])("checks a peer's state root report with %s", async (_, query, expected) => {
  const { hear, verdicts } = open();
  hear(query);
  await turns();
  expect(verdicts()).toEqual(expected);
});

test("rechecks a peer's root once this tab has the block, and drops the peer on disconnect", async () => {
  const { store, show, hear, verdicts } = open();
  hear(reportOf(6, 6, 9));
  await turns();
  store.setState({ head: headAt(6) });
  await turns();
  expect(store.getState().peers).toMatchObject([{ name: "Cai", seat: 2, number: 6, verdict: "different" }]);
  show({ peers: [] });
  await turns();
  expect(verdicts()).toEqual([]);
});

test("does not display a session that has no link with this tab", async () => {
  const { hear, verdicts } = open();
  hear(reportOf(5, 9), hexId(77) as SessionId);
  await turns();
  expect(verdicts()).toEqual([]);
});

test("reports its root at most once a second, answers a peer's first report, and rarely repeats", async () => {
  const { store, sent, hear } = open();
  for (const number of [6, 7, 8]) store.setState({ head: headAt(number) });
  await turns(3);
  expect(sent).toEqual([reportOf(5), reportOf(8)]);
  for (let turn = 0; turn < 5; turn++) {
    hear(reportOf(turn));
    await turns();
  }
  expect(sent).toHaveLength(3);
  await turns(10);
  expect(sent).toHaveLength(4);
});
