import { afterEach, expect, test, vi } from "vitest";
import { viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { runningOf } from "./running";
import type { Validator } from "./validator";

afterEach(() => void vi.restoreAllMocks());

const VOTING = viewOf([{ type: "mode", mode: { type: "validating" } }]);
const NAMES = ["Ada", "Ben", "Cai", "Dee"];

/** Each look takes two seconds, as on an overloaded machine. Resolves to the names of the running validators, or to the refusal. */
async function namesAt(viewAt: (seat: number, look: number) => Partial<View>) {
  let reads = 0;
  vi.spyOn(performance, "now").mockImplementation(() => 500 * reads);
  const validators = NAMES.map((name, seat) => {
    const view = async (): Promise<View> => ({ ...VOTING, seat, ...viewAt(seat, Math.floor(reads++ / NAMES.length)) });
    return { name, view } as Validator;
  });
  const found = await runningOf(validators);
  if (typeof found === "string") return found;
  return [
    ...[...found.running.values()].map(({ name }) => name),
    ...[...found.late.values()].map(({ name }) => `late ${name}`),
  ];
}

test.each([
  ["three views are", [1, 2, 3]],
  ["one view is", [1]],
])("all validators count as running if %s always several blocks old", async (_, late) => {
  expect(await namesAt((seat, look) => ({ height: 10 + look - (late.includes(seat) ? 6 : 0) }))).toEqual(NAMES);
});

test("a validator that is behind and gets no block does not count", async () => {
  expect(await namesAt((seat, look) => ({ height: seat === 1 ? 4 : 10 + look }))).toEqual([
    "Ada",
    "Cai",
    "Dee",
    "late Ben",
  ]);
});

test("without a quorum, the refusal names the validators that are behind", async () => {
  const views: Partial<View>[] = [{ height: 10 }, { height: 4 }, { mode: { type: "paused" } }, { height: 10 }];
  expect(await namesAt((seat) => views[seat] ?? {})).toBe(
    "The table has 2 of 4 running, and needs 3 to end a round. Ben is behind, and waits for block 4.",
  );
});
