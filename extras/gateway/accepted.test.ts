import { afterEach, expect, test, vi } from "vitest";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { LISTED_MS } from "./archive/pending";
import { trackAccepted } from "./table";

afterEach(() => vi.useRealTimers());

test("a gateway keeps its pending transactions from expiring in the database until they are final, even after a database outage", async () => {
  vi.useFakeTimers();
  const [network, first, second] = ["n" as NetworkId, "first" as TxId, "second" as TxId];
  const listedMs = new Map<TxId, number>();
  let isDown = true;
  const accepted = trackAccepted({
    async keep(entries) {
      if (isDown) throw new Error("the database is down");
      for (const { id } of entries) listedMs.set(id, Date.now());
      return [];
    },
    has: async ({ id }) => listedMs.has(id),
    sweep: async () => undefined,
  });
  const listed = () => [...listedMs].filter(([, atMs]) => Date.now() - atMs < LISTED_MS).map(([id]) => id);
  await accepted.add(network, [first, second]);
  isDown = false;
  await vi.advanceTimersByTimeAsync(3 * LISTED_MS);
  expect(listed()).toEqual([first, second]);
  accepted.forget([first]);
  await vi.advanceTimersByTimeAsync(LISTED_MS);
  expect(listed()).toEqual([second]);
  accepted.close();
  await vi.advanceTimersByTimeAsync(LISTED_MS);
  expect(listed()).toEqual([]);
});
