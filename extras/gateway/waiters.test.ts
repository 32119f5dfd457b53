import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createListeners } from "@/lib/base/listeners";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { ArchivableBlock, TableArchive } from "./archive/archive";
import type { Observer } from "./observer";
import { createWaiters, WAITERS_MAX } from "./waiters";

const [A, B] = ["a", "b"] as [TxId, TxId];
const WAIT_MS = 1_000;
const LOG_SIZE_MAX = 100;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp() {
  const fail = (error: unknown) => expect.fail(String(error));
  const [grown, halts] = [createListeners<ArchivableBlock>(fail), createListeners<string>(fail)];
  const handlers = new Map<string, (event: object) => void>();
  const observer = { on: (type: string, handler: () => void) => void handlers.set(type, handler) };
  const archive = { config: { n: 4, params: { maxLogSize: LOG_SIZE_MAX } } } as TableArchive;
  const [closing, client] = [new AbortController(), new AbortController()];
  const waiters = createWaiters(observer as unknown as Observer, { archive, grown, halts }, closing.signal);
  return {
    halts,
    closing,
    client,
    add: (id: TxId) => waiters.add(id, WAIT_MS, id === A ? client.signal : new AbortController().signal),
    grow: (txIds: readonly TxId[], logSize: number) => grown.emit({ txIds, header: { logSize } } as ArchivableBlock),
    emit: (type: string) => handlers.get(type)?.({ ids: [A] }),
  };
}

test.each<[string, readonly TxId[], (given: ReturnType<typeof setUp>) => void]>([
  ["a block with another transaction", [], ({ grow }) => grow(["c" as TxId], 1)],
  ["a block with the transaction", [A, A], ({ grow }) => grow([A], 1)],
  ["the transaction's expiry", [A, A], ({ emit }) => emit("expired")],
  ["an unsendable transaction", [A, A], ({ emit }) => emit("unsendable")],
  ["a disconnect", [A, A], ({ client }) => client.abort()],
  ["a block that closes the log", [A, A, B], ({ grow }) => grow([], LOG_SIZE_MAX)],
  ["a cut-off observer", [A, A, B], ({ emit }) => emit("pruned")],
  ["a halt", [A, A, B], ({ halts }) => halts.emit("two blocks")],
  ["the table's closing", [A, A, B], ({ closing }) => closing.abort()],
  ["the end of the waiting time", [A, A, B], () => vi.advanceTimersByTime(WAIT_MS)],
])("%s wakes the waiters %j", async (_what, want, happen) => {
  const given = setUp();
  const woken: TxId[] = [];
  for (const id of [A, A, B]) void given.add(id)?.ended.then(() => woken.push(id));
  happen(given);
  await vi.advanceTimersByTimeAsync(0);
  expect([woken, vi.getTimerCount()]).toEqual([want, 3 - want.length]);
});

test("a request beyond the limit does not wait, and a wait that ends twice frees one place", () => {
  const { add } = setUp();
  const [first] = Array.from({ length: WAITERS_MAX }, () => add(B));
  expect(add(B)).toBe(null);
  first?.end();
  first?.end();
  expect([add(B), add(B)]).toEqual([expect.anything(), null]);
});
