import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createStore } from "zustand/vanilla";
import type { EthereumHead } from "@/extras/ethereum/host/messages";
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
  ["that matches this tab's newest block is shown as equal", reportOf(5), ["equal"]],
  ["that matches an earlier block is shown as equal", reportOf(2), ["equal"]],
  ["with another state root is shown as different", reportOf(5, 5, 9), ["different"]],
  ["with another block hash is shown as different", reportOf(5, 9), ["different"]],
  ["for a block that this tab lacks is shown as ahead", reportOf(6), ["ahead"]],
  ["with a negative block number is ignored", `-${reportOf(5)}`, []],
  ["with a block number beyond the safe integers is ignored", `${"9".repeat(20)}${reportOf(5)}`, []],
  ["with a truncated root is ignored", reportOf(5).slice(0, -1), []],
  ["without content is ignored", null, []],
])("a peer's state root report %s", async (_, query, expected) => {
  const { hear, verdicts } = open();
  hear(query);
  await turns();
  expect(verdicts()).toEqual(expected);
});

test("a peer's state root for a later block is compared once this tab has that block, and is removed when the peer disconnects", async () => {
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

test("a state root report is ignored if its sender is not a connected peer", async () => {
  const { hear, verdicts } = open();
  hear(reportOf(5, 9), hexId(77) as SessionId);
  await turns();
  expect(verdicts()).toEqual([]);
});

test("a tab sends its state root at most once a second: on a new block, on a peer's first report, and otherwise only periodically", async () => {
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
