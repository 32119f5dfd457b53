import { afterAll, describe, expect, test } from "vitest";
import { shareUntilFailure } from "./sharedServer";

const calls: string[] = [];
afterAll(() => expect(calls.at(-1)).toBe("stop"));

describe("a server that several tests share", () => {
  shareUntilFailure(
    async () => calls.push("start"),
    () => calls.push("stop"),
  );

  test("starts before the first test", () => expect(calls).toEqual(["start"]));

  test.fails("is kept after a passing test, and restarted before a failed test is retried", { retry: 1 }, () => {
    calls.push("attempt");
    expect.unreachable();
  });

  test("is also restarted after a test's last failed attempt", () =>
    expect(calls).toEqual(["start", "attempt", "stop", "start", "attempt", "stop", "start"]));
});
