import { afterAll, describe, expect, test } from "vitest";
import { shareUntilFailure } from "./sharedServer";

const calls: string[] = [];
afterAll(() => expect(calls.at(-1)).toBe("stop"));

describe("a shared server", () => {
  shareUntilFailure(
    async () => calls.push("start"),
    () => calls.push("stop"),
  );

  test("starts before the first test", () => expect(calls).toEqual(["start"]));

  test.fails("stays while tests pass, and is replaced for a retry", { retry: 1 }, () => {
    calls.push("attempt");
    expect.unreachable();
  });

  test("is replaced after the last attempt too", () =>
    expect(calls).toEqual(["start", "attempt", "stop", "start", "attempt", "stop", "start"]));
});
