import { expect, test } from "vitest";
import type { Order } from "@/extras/devnet/protocol";
import type { Session } from "@/lib/validator/session/session";
import { createOrders } from "./orders";

test("a withdrawn order leaves no fault for the next order to see, even if its validator was still injecting it", async () => {
  const active = { id: 7, seat: 0, fault: { type: "pause" }, sinceMs: 0, untilMs: 1 } as const;
  const asked: unknown[] = [];
  let respond = (): void => undefined;
  const responded = new Promise<void>((resolve) => {
    respond = resolve;
  });
  const state = { view: { seat: 0, table: { n: 1, f: 0 }, faults: [], past: [] } };
  const session = {
    store: {
      getState: () => state,
      subscribe(listener: (now: typeof state) => void) {
        queueMicrotask(() => listener(state));
        return () => undefined;
      },
    },
    onEvent: () => undefined,
    node: () => ({
      ask(question: unknown) {
        asked.push(question);
        return responded.then(() => ({ active }));
      },
    }),
  };
  const orders = createOrders([session as unknown as Session], []);
  const obey = (id: number, order: Order) => orders.obey({ type: "order", id, order, untilMs: Date.now() + 60_000 });

  void obey(1, { type: "inject", seat: 0, fault: active.fault, forMs: 1 });
  await expect.poll(() => asked.length).toBe(1);
  void orders.withdraw(1);
  const listed = obey(2, { type: "list" });
  respond();
  expect((await listed)?.faults).toEqual([]);
  expect(asked).toMatchObject([{ type: "inject" }, { type: "heal", fault: 7 }]);
});
