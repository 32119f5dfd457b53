import fc from "fast-check";
import { expect, test } from "vitest";
import { createSerialQueue } from "./serialQueue";

test("property: queued tasks run in order and never overlap, and each caller gets its own task's result", async () => {
  const tasks = fc.array(fc.record({ turns: fc.nat(5), fails: fc.boolean() }), { maxLength: 20 });
  await fc.assert(
    fc.asyncProperty(tasks, async (list) => {
      const inTurn = createSerialQueue();
      const steps: string[] = [];
      const results = await Promise.allSettled(
        list.map(({ turns, fails }, at) =>
          inTurn(async () => {
            steps.push(`begin ${at}`);
            for (let turn = 0; turn < turns; turn++) await undefined;
            steps.push(`end ${at}`);
            if (fails) throw at;
            return at;
          }),
        ),
      );
      expect(steps).toEqual(list.flatMap((_, at) => [`begin ${at}`, `end ${at}`]));
      expect(results).toEqual(
        list.map(({ fails }, at) => (fails ? { status: "rejected", reason: at } : { status: "fulfilled", value: at })),
      );
    }),
  );
});

test("a task starts only after the call that queues it has returned", async () => {
  const steps: string[] = [];
  const done = createSerialQueue()(async () => void steps.push("task"));
  steps.push("caller");
  await done;
  expect(steps).toEqual(["caller", "task"]);
});
