import { afterEach, expect, test, vi } from "vitest";
import type { Validator } from "@/lib/scenarios/driver/validator";
import { viewOf } from "@/lib/trace/testing/samples";
import { expect as expectOf } from "./matchers";

afterEach(() => void vi.useRealTimers());

function validatorOf(name: string, respond: <T>(value: T) => Promise<T>): Validator {
  const calls = {
    view: () => respond(viewOf([])),
    transaction: () => respond({ type: "unknown" }),
    blockId: () => respond(null),
  };
  return { name, inject: vi.fn(), ...calls } as unknown as Validator;
}

const both = [validatorOf("Ada", async (value) => value), validatorOf("Ben", () => new Promise(() => undefined))];

test.each([
  ["toFinalize", () => expectOf(both).toFinalize("0".repeat(64))],
  ["toAgree", () => expectOf(both).toAgree()],
])("the headline of %s names the validator that is silent", async (_, match) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const failed = expect(match()).rejects.toThrow(/Waited \d+ ms\. Ben does not respond \(no response within/);
  await vi.runAllTimersAsync();
  await failed;
});
