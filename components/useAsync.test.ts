/** Tests `useAsync` in real React, whose renderer `lib/page` may not import. */
import { expect, test, vi } from "vitest";
import { useAsync } from "@/lib/page/state/useAsync";
import { runHook } from "./runHook";

type Task = Parameters<typeof useAsync<unknown>>[0];

const hookWith = (onError: () => void) => runHook((task: Task) => useAsync((run) => task(run), [task], onError));

test("the last result stays while a later task is pending, returns nothing or rejects", async () => {
  const onError = vi.fn();
  const { draw } = hookWith(onError);
  expect(await draw(async () => "first")).toBe("first");
  expect(await draw(() => new Promise(() => undefined))).toBe("first");
  expect(await draw(async () => undefined)).toBe("first");
  expect(await draw(() => Promise.reject("refused"))).toBe("first");
  expect(onError.mock.calls).toEqual([["refused"]]);
  expect(await draw(async () => null)).toBe(null);
});

test("a result or rejection is dropped if it arrives after a change of dependencies or the unmount", async () => {
  const onError = vi.fn();
  const { draw, end } = hookWith(onError);
  await draw(({ onEnd }) => new Promise((resolve) => onEnd(() => resolve("late"))));
  expect(await draw(({ onEnd }) => new Promise((_, reject) => onEnd(reject)))).toBe(undefined);
  await end();
  expect(onError).not.toHaveBeenCalled();
});

test("a resource is closed when its run ends, or at once if it opens after the end", async () => {
  const close = vi.fn();
  const { draw, end } = hookWith(vi.fn());
  await draw(async ({ onEnd }) => {
    onEnd(close);
    await new Promise<void>((resolve) => onEnd(resolve));
    onEnd(close);
  });
  expect(close).not.toHaveBeenCalled();
  await end();
  expect(close).toHaveBeenCalledTimes(2);
});
