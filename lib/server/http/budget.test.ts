import { expect, test } from "vitest";
import { createBudget } from "./budget";

const SIZE = { total: 100, perClient: 40, waitingPerClient: 2 };
const NEVER = new AbortController().signal;

test("clients that take all they can of a shared memory budget still leave room for a new client", () => {
  const budget = createBudget(SIZE);
  const shares = ["a", "b", "c", "d"].map((client) => {
    let taken = 0;
    while (budget.tryTake(client, 1) !== null) taken++;
    return taken;
  });
  expect(shares).toEqual([40, 30, 15, 7]);
  expect(budget.tryTake("e", 4)).not.toBeNull();
});

test("a client's requests wait in order, up to a limit, and delay no other client", async () => {
  const budget = createBudget(SIZE);
  const first = budget.tryTake("a", 30);
  const served: number[] = [];
  const waiting = [30, 1].map((amount) => budget.take("a", amount, 60_000, NEVER).then(() => served.push(amount)));
  expect(await budget.take("a", 1, 60_000, NEVER)).toBeNull();
  expect([served, budget.isWanted("a"), budget.isWanted("b")]).toEqual([[], true, false]);
  budget.tryTake("b", 30)?.release();
  first?.release();
  first?.release();
  first?.resize(5);
  await Promise.all(waiting);
  expect([served, budget.used]).toEqual([[30, 1], 31]);
});

test("an aborted request unblocks the next waiting request", async () => {
  const budget = createBudget(SIZE);
  budget.tryTake("a", 30);
  const client = new AbortController();
  const [large, small] = [budget.take("a", 30, 60_000, client.signal), budget.take("a", 5, 60_000, NEVER)];
  client.abort();
  expect([await large, (await small) !== null]).toEqual([null, true]);
  expect([await budget.take("a", 30, 1, NEVER), budget.used]).toEqual([null, 35]);
});

test("a single request above the per-client memory limit is granted, and blocks that client's next request", () => {
  const budget = createBudget(SIZE);
  expect([budget.tryTake("a", 60) !== null, budget.tryTake("a", 1)]).toEqual([true, null]);
});
