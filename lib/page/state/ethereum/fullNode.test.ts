import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { EthereumFault, FromEthereum, ToEthereum } from "@/lib/evm/browser/messages";
import { after, createTestValidator } from "@/lib/page/state/testing/testValidator";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { showStorageWarning } from "@/lib/validator/session/storageWarning";
import { openFullNode } from "./fullNode";
import type { EthereumWorker } from "./workerRun";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const HEAD = { number: 0, hash: "0x01", stateRoot: "0x02", tableHeight: 0 } as const;

/** The test plays the worker. e2e/ethereumNodes.spec.ts runs the real one. */
function open() {
  const validator = createTestValidator();
  const told: ToEthereum[] = [];
  const worker: EthereumWorker = { postMessage: (it) => told.push(it), onmessage: null, onerror: null, terminate() {} };
  const genesis = { networkId: hexId(1), genesisTimeMs: 0, params: defaultEvm() };
  const node = openFullNode({ session: validator.session, after, genesis, memory: null, spawn: () => worker });
  const say = (data: FromEthereum) => worker.onmessage?.(new MessageEvent("message", { data }));
  return {
    ...validator,
    ...node,
    say,
    opens: () => told.filter((it) => it.type === "open"),
    requests: () => told.filter((it) => it.type === "request"),
    appended: (tableHeight = 0) => say({ type: "appended", tableHeight, head: HEAD }),
    async fail(cause: EthereumFault["cause"]) {
      say({ type: "failed", cause, detail: "a fault" });
      await pass(5_000);
    },
  };
}

test.each([
  [["crash", "crash", "crash"], ["stored", "stored", "stored"], "starting"],
  [["crash", "crash", "crash", "crash"], ["stored", "stored", "stored"], "failed"],
  [["store", "crash", "store", "crash"], ["fresh", "stored", "memory", "memory"], "starting"],
  [["store", "store", "store"], ["fresh", "memory"], "failed"],
  [["store", "store"], ["fresh", "memory"], "starting"],
  [["load", "load", "load", "load"], ["stored", "stored", "stored", "stored"], "starting"],
] as const)("after the faults %s the restarts are %s, and the node is %s", async (causes, modes, status) => {
  const { say, fail, opens, store } = open();
  say({ type: "opened", slot: 3 });
  for (const cause of causes) await fail(cause);
  expect(opens().slice(1)).toMatchObject(modes.map((mode) => ({ mode, slot: 3 })));
  expect(store.getState()).toMatchObject({ status, detail: expect.stringContaining("a fault") });
});

test("a fault after a healthy minute does not count as a repetition", async () => {
  const { fail, appended, opens } = open();
  await fail("store");
  appended();
  await pass(60_000);
  await fail("store");
  expect(opens().map(({ mode }) => mode)).toEqual(["stored", "fresh", "fresh"]);
});

test("a node is not live while its chain lacks its first accounts (E15)", async () => {
  const { grow, say, appended, store } = open();
  grow(5);
  say({ type: "searched", tableHeight: 5, waiting: "a piece is missing" });
  await pass(100);
  expect(store.getState()).toMatchObject({ status: "syncing", detail: "This tab waits, because a piece is missing." });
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

test("a node that has fallen far behind holds requests back again, except eth_syncing", async () => {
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

test("the provider asks the signer first, and tells its listeners until they are removed", async () => {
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

test.each(["almost full", "full"])("the store gives way for good if the validator's disk is %s", async (disk) => {
  const { say, show, session, appended, fail, opens, store } = open();
  say({ type: "opened", slot: 3 });
  appended();
  if (disk === "full") showStorageWarning(session.store, { code: "disk-full", detail: "" });
  else show({ storageFull: true });
  expect(store.getState()).toMatchObject({ status: "starting", detail: expect.stringContaining("disk is full") });
  say({ type: "opened", slot: null });
  appended();
  show({ storageFull: false });
  showStorageWarning(session.store, null);
  await pass(60_000);
  expect(store.getState()).toMatchObject({ status: "live", durable: false });
  await fail("crash");
  expect(opens().slice(1)).toMatchObject([{ mode: "memory", slot: 3 }, { mode: "memory" }]);
});

test("a full disk restarts neither a chain in memory nor a closed node", () => {
  const [inMemory, closed] = [open(), open()];
  inMemory.say({ type: "opened", slot: null });
  closed.close();
  for (const { show, opens } of [inMemory, closed]) {
    show({ storageFull: true });
    expect(opens()).toHaveLength(1);
  }
});
