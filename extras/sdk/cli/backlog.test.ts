import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createBacklog } from "./backlog";

test("a full backlog holds the caller back until its oldest task has ended", async () => {
  const backlog = createBacklog(3);
  let finish = (): void => {};
  await backlog.add(2, () => new Promise((resolve) => (finish = resolve)));
  const added = backlog.add(2, () => new Promise(() => {})).then(() => "added");
  expect(await Promise.race([added, setImmediate("held")])).toBe("held");
  finish();
  expect(await added).toBe("added");
});

test("after a task has failed, the backlog reports the failure and runs no later task", async () => {
  const backlog = createBacklog(3);
  await backlog.add(1, () => Promise.reject(new Error("timeout")));
  await backlog.add(1, async () => expect.unreachable());
  await expect(backlog.failure).rejects.toThrow("timeout");
  await expect(backlog.drained()).rejects.toThrow("timeout");
});
