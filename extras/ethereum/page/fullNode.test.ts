import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { EthereumError, FromEthereum, ToEthereum } from "@/extras/ethereum/browser/messages";
import type { Change } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { after, createTestValidator } from "@/lib/page/state/testing/testValidator";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { TABLE } from "@/lib/trace/testing/fixtures";
import { showStorageWarning } from "@/lib/validator/session/storageWarning";
import { createTableLink } from "@/lib/validator/session/tableLink";
import { openFullNode } from "./fullNode";
import type { EthereumWorker } from "./workerRun";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const HEAD = { number: 0, hash: "0x01", stateRoot: "0x02", tableHeight: 0 } as const;

const STATUS: ExecutorStatus = {
  keepFrom: 0,
  isReady: false,
  waiting: null,
  hasGivenUp: false,
  snapshot: null,
  firstBlock: 0,
  certified: null,
  differing: [],
  divergedAt: null,
};

function linkedValidator() {
  const validator = createTestValidator();
  const { link } = createTableLink(() => undefined);
  const report = vi.spyOn(link, "report");
  return {
    ...validator,
    session: { ...validator.session, tableLink: link },
    reported: () => report.mock.lastCall?.[0],
  };
}

/** The test plays the worker. e2e/transact/ethereumNodes.spec.ts runs the real one. */
function open() {
  const validator = linkedValidator();
  const sessions = [validator.session];
  const lasting = { getItem: () => null, setItem: vi.fn(), removeItem() {} };
  const told: ToEthereum[] = [];
  const worker: EthereumWorker = { postMessage: (it) => told.push(it), onmessage: null, onerror: null, terminate() {} };
  const genesis = { networkId: hexId(1), genesisTimeMs: 0, params: defaultEvm() };
  const node = openFullNode({
    session: validator.session,
    after,
    genesis,
    validators: () => sessions,
    memory: null,
    lasting,
    spawn: () => worker,
  });
  const say = (data: FromEthereum) => worker.onmessage?.(new MessageEvent("message", { data }));
  return {
    ...validator,
    ...node,
    say,
    told,
    lasting,
    status: (part: Partial<ExecutorStatus>) => say({ type: "status", status: { ...STATUS, ...part } }),
    addPractice() {
      const added = linkedValidator();
      sessions.push(added.session);
      validator.session.store.setState({});
      return added;
    },
    opens: () => told.filter((it) => it.type === "open"),
    requests: () => told.filter((it) => it.type === "request"),
    appended: (tableHeight = 0) => say({ type: "appended", tableHeight, head: HEAD }),
    async fail(cause: EthereumError["cause"]) {
      say({ type: "failed", cause, detail: "a fault" });
      await pass(5_000);
    },
  };
}

test.each([
  [
    "restarts with its stored data after each of three crashes",
    ["crash", "crash", "crash"],
    ["stored", "stored", "stored"],
    "starting",
  ],
  ["gives up after the fourth crash", ["crash", "crash", "crash", "crash"], ["stored", "stored", "stored"], "failed"],
  [
    "restarts with an empty store after one storage error, and in memory after two, despite crashes in between",
    ["store", "crash", "store", "crash"],
    ["fresh", "stored", "memory", "memory"],
    "starting",
  ],
  ["gives up after the third storage error", ["store", "store", "store"], ["fresh", "memory"], "failed"],
  [
    "restarts with an empty store after one storage error, and in memory after two",
    ["store", "store"],
    ["fresh", "memory"],
    "starting",
  ],
  [
    "keeps restarting if its worker fails to load four times",
    ["load", "load", "load", "load"],
    ["stored", "stored", "stored", "stored"],
    "starting",
  ],
] as const)("the Ethereum node %s", async (_, causes, modes, status) => {
  const { say, fail, opens, store } = open();
  say({ type: "opened", slot: 3 });
  for (const cause of causes) await fail(cause);
  expect(opens().slice(1)).toMatchObject(modes.map((mode) => ({ mode, slot: 3 })));
  expect(store.getState()).toMatchObject({ status, detail: expect.stringContaining("a fault") });
});

test("a second storage error after a healthy minute counts as the first: the node restarts with an empty store, not in memory", async () => {
  const { fail, appended, opens } = open();
  await fail("store");
  appended();
  await pass(60_000);
  await fail("store");
  expect(opens().map(({ mode }) => mode)).toEqual(["stored", "fresh", "fresh"]);
});

test("the node reports syncing, with the reason, until it has downloaded the chain's initial state (E15)", async () => {
  const { grow, say, status, appended, store } = open();
  grow(5);
  status({ waiting: "a piece is missing" });
  say({ type: "searched", tableHeight: 5 });
  await pass(100);
  expect(store.getState()).toMatchObject({ status: "syncing", detail: "This tab waits, because a piece is missing." });
  status({});
  appended(5);
  await pass(100);
  expect(store.getState()).toMatchObject({ status: "live", detail: null });
});

test("a request waits until the node has caught up, and rejects with the node's error", async () => {
  const { provider, grow, appended, requests, say } = open();
  grow(100);
  const response = provider.request({ method: "eth_call" }).catch((error) => error);
  appended(0);
  await pass(100);
  expect(requests()).toEqual([]);
  appended(100);
  await pass(0);
  const error = { code: 3, message: "execution reverted", data: "0x01" };
  say({ type: "response", id: requests()[0]?.id ?? 0, text: JSON.stringify({ error }) });
  expect(await response).toMatchObject(error);
});

test("a node that has fallen far behind delays JSON-RPC requests until it has caught up, except eth_syncing", async () => {
  const { provider, show, appended, requests } = open();
  appended();
  show({ behindBy: 100 });
  for (const method of ["eth_getBalance", "eth_syncing"]) void provider.request({ method });
  await pass(100);
  expect(requests()).toMatchObject([{ text: expect.stringContaining("eth_syncing"), isCurrent: false }]);
  show({ behindBy: 0 });
  await pass(0);
  expect(requests()[1]).toMatchObject({ text: expect.stringContaining("eth_getBalance"), isCurrent: true });
});

test("P19: if the table restricts who may submit, a non-validator's tab tells its Ethereum node to refuse eth_sendRawTransaction", async () => {
  const { provider, show, appended, requests } = open();
  appended();
  const restricted = { ...TABLE, params: { ...TABLE.params, submitters: [] } };
  for (const [table, seat] of [
    [TABLE, null],
    [restricted, 0],
    [restricted, null],
  ] as const) {
    show({ table, seat });
    void provider.request({ method: "eth_sendRawTransaction" });
    await pass(0);
  }
  expect(requests().map(({ refusal }) => refusal?.split(":")[0])).toEqual([undefined, undefined, "not-submitter"]);
});

test("a request fails if the node does not start, or stops first", async () => {
  const { provider, appended, fail } = open();
  const events: string[] = [];
  provider.on("connect", () => events.push("connect")).on("disconnect", () => events.push("disconnect"));
  const codeOf = () => provider.request({ method: "eth_blockNumber" }).catch(({ code }) => code);
  const early = codeOf();
  await pass(30_000);
  appended();
  const lost = codeOf();
  await fail("crash");
  appended();
  expect([await early, await lost, events]).toEqual([-32002, 4900, ["connect", "disconnect", "connect"]]);
});

test("the provider routes account methods to the signer, and notifies listeners until removed", async () => {
  const { provider, setSigner, say } = open();
  const listener = vi.fn();
  provider.on("accountsChanged", listener).on("message", listener);
  setSigner({ accounts: ["0x0a"], methods: { eth_sendTransaction: async (params) => params } });
  expect(await provider.request({ method: "eth_requestAccounts" })).toEqual(["0x0a"]);
  expect(await provider.request({ method: "eth_sendTransaction", params: [1] })).toEqual([1]);
  provider.removeListener("accountsChanged", listener);
  setSigner(null);
  const data = { subscription: "0x1", result: 7 };
  say({ type: "notification", socket: 0, text: JSON.stringify({ params: data }) });
  expect(listener.mock.calls).toEqual([[["0x0a"]], [{ type: "eth_subscription", data }]]);
});

test.each(["almost full", "full"])("the node stores only its pool if the validator's disk is %s", async (disk) => {
  const { say, show, session, appended, fail, loadHistory, opens, store } = open();
  say({ type: "opened", slot: 3 });
  appended();
  if (disk === "full") showStorageWarning(session.store, { code: "disk-full", detail: "" });
  else show({ storageFull: true });
  await pass(0);
  expect(store.getState()).toMatchObject({ status: "starting", detail: expect.stringContaining("disk is full") });
  say({ type: "opened", slot: 3 });
  appended();
  show({ storageFull: false });
  showStorageWarning(session.store, null);
  await pass(60_000);
  expect(store.getState()).toMatchObject({ status: "live", durable: false });
  await loadHistory();
  for (const cause of ["crash", "store", "store"] as const) await fail(cause);
  expect(opens().slice(1)).toMatchObject(["pool", "pool", "pool", "pool", "memory"].map((mode) => ({ mode, slot: 3 })));
});

test("the page hands a pool that is in no store to its next worker, and uses a store again once that pool is empty", async () => {
  const { say, fail, loadHistory, opens } = open();
  const row = (key: number, value: number | null): Change => [
    "pending",
    Uint8Array.of(key),
    value === null ? null : Uint8Array.of(value),
  ];
  say({ type: "opened", slot: null });
  say({ type: "pool", changes: [row(1, 1), row(2, 2)] });
  say({ type: "pool", changes: [row(1, null), row(2, 3)] });
  await loadHistory();
  await fail("crash");
  say({ type: "pool", changes: [row(2, null)] });
  await fail("crash");
  const kept = { mode: "beside", pool: [row(2, 3)] };
  expect(opens().slice(1)).toMatchObject([kept, kept, { mode: "stored", pool: [] }]);
});

test("when the disk fills up, the Ethereum node is not restarted if it already runs in memory or has been closed", async () => {
  const [inMemory, closed] = [open(), open()];
  inMemory.say({ type: "opened", slot: null });
  closed.close();
  for (const { show, opens } of [inMemory, closed]) {
    show({ storageFull: true });
    await pass(0);
    expect(opens()).toHaveLength(1);
  }
});

test.each([
  ["with a store tells the page's validators to keep the blocks that it needs to restart", 3, 40],
  ["without a store tells the page's validators to keep all blocks", null, 0],
])("E19: an Ethereum node %s", (_, slot, keepFrom) => {
  const { say, status, reported, addPractice } = open();
  say({ type: "opened", slot });
  status({ keepFrom: 40, isReady: true });
  for (const progress of [reported(), addPractice().reported()]) expect(progress).toEqual({ keepFrom, isReady: true });
});

test("once the validator has pruned blocks, the Ethereum store is deleted only if it is corrupt", async () => {
  const { say, status, chain, show, fail, loadHistory, opens, reported, lasting } = open();
  say({ type: "opened", slot: 3 });
  status({ keepFrom: 40 });
  // The view does not show the pruning yet.
  chain.first = 30;
  show({ storageFull: true });
  expect(reported()?.keepFrom).toBe(0);
  expect(await loadHistory()).toBe(false);
  expect([opens().length, reported()?.keepFrom]).toEqual([1, 40]);
  await fail("store");
  await fail("store");
  expect(opens().map(({ mode }) => mode)).toEqual(["stored", "stored", "beside"]);
  show({ firstKept: 30 });
  expect(lasting.setItem.mock.calls).toEqual([[expect.stringContaining("seat-store"), "3"]]);

  const damaged = open();
  damaged.chain.first = 30;
  await damaged.fail("damage");
  expect(damaged.opens().at(-1)?.mode).toBe("fresh");
});

test("loading the full history restarts the node with an empty store, but only once the validator has backfilled all blocks", async () => {
  const { show, loadHistory, opens } = open();
  for (const missing of [5, 0]) {
    show({ missing });
    await loadHistory();
  }
  expect(opens()).toMatchObject([{ history: "recent" }, { mode: "fresh", history: "all" }]);
});

test("a permanently failed Ethereum node reports that the tab is not ready to become a validator", async () => {
  const [crashed, refused] = [open(), open()];
  for (let count = 0; count < 4; count++) await crashed.fail("crash");
  refused.status({ waiting: "the state is too large", hasGivenUp: true });
  for (const { store, reported } of [crashed, refused])
    expect([store.getState().status, reported()?.isReady]).toEqual(["failed", false]);
  await expect(refused.provider.request({ method: "eth_call" })).rejects.toThrow("the state is too large");
});

test("while a snapshot replaces the chain, the provider emits disconnect, and holds requests until it reconnects", async () => {
  const { provider, say, appended, requests } = open();
  const events: string[] = [];
  provider.on("connect", () => events.push("connect")).on("disconnect", () => events.push("disconnect"));
  appended();
  say({ type: "closed" });
  void provider.request({ method: "eth_call" });
  await pass(1_000);
  expect(requests()).toEqual([]);
  appended();
  await pass(0);
  expect([requests().length, events]).toEqual([1, ["connect", "disconnect", "connect"]]);
});

test.each(["is paused", "has left", "is cut off"])(
  "the Ethereum node reads blocks from another validator in the page if the tab's own validator %s",
  async (how) => {
    const { show, session, appended, addPractice, told } = open();
    appended();
    const practice = addPractice();
    if (how === "is paused") show({ mode: { type: "paused" } });
    if (how === "has left") session.store.setState({ left: true });
    practice.grow(how === "is cut off" ? 9 : 1);
    await pass(0);
    expect(told.at(-1)?.type).toBe("append");
  },
);

test("the displayed list of state signers does not flicker if a validator signs late, but drops a validator that never signs", async () => {
  const { status, store } = open();
  const state = { ...HEAD, tableBlockId: "0x", timestampMs: 0, blockHash: "0x", remainderHash: "0x" } as const;
  const certify = (blockNumber: number, keys: string) =>
    status({ certified: { ...state, blockNumber, signers: [...keys] } });
  const shown = new Set<string>();
  certify(1, "abcd");
  store.subscribe(({ certified }) => shown.add(`${certified?.blockNumber} ${certified?.signers.join("")}`));
  certify(2, "dba");
  certify(2, "dbac");
  certify(3, "abc");
  await pass(3_000);
  expect([...shown]).toEqual(["2 abcd", "3 abc"]);
});
