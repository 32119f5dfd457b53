import { describe, expect, test } from "vitest";
import { PRESET_NAMES } from "@/lib/protocol/chain/params";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import {
  emptyForm,
  errorsOf,
  firstErrorOf,
  PARAM_TEXTS,
  PRESET_TEXTS,
  paramsOf,
  quorumSentence,
  SEAT_STEP_MAX,
  seatsAt,
  stepOfSeats,
  type TableForm,
} from "./tableForm";

const form = (changes: Partial<TableForm>): TableForm => ({ ...emptyForm, ...changes });

describe("the form for a new table", () => {
  test.each(PRESET_NAMES)("the preset %s is offered, and valid with its defaults", (preset) => {
    expect(PRESET_TEXTS.map((text) => text.preset)).toContain(preset);
    expect(firstErrorOf(errorsOf(form({ preset })))).toBeUndefined();
  });

  test("lists nine distinct parameters", () => {
    expect(new Set(PARAM_TEXTS.map(({ name }) => name)).size).toBe(9);
  });

  test("tables of 4 to 16 seats allow sealing, unless the form says otherwise", () => {
    const seats = [1, 3, 4, 16, 17];
    expect(seats.map((n) => paramsOf(form({ seats: n })).sealedMax)).toEqual([
      undefined,
      undefined,
      256,
      256,
      undefined,
    ]);
    expect(seats.every((n) => !firstErrorOf(errorsOf(form({ seats: n }))))).toBe(true);
    expect(paramsOf(form({ overrides: { sealedMax: "0" } })).sealedMax).toBe(0);
    expect(paramsOf(form({ seats: 20, overrides: { sealedMax: "32" } })).sealedMax).toBe(32);
  });

  test("an entered value overrides the preset's value", () => {
    expect(paramsOf(form({ overrides: { roundMs: " 4000 " } })).roundMs).toBe(4_000);
    expect(paramsOf(form({ overrides: { roundMs: "4,000" } })).roundMs).toBe(4_000);
    expect(paramsOf(form({ overrides: { roundMs: "" } })).roundMs).toBeNaN();
  });

  test.each<[string, Partial<TableForm>, RegExp]>([
    ["a name of 41 characters", { name: "я".repeat(41) }, /41 characters/],
    ["a name with a control character", { name: "a\u0007b" }, /control/],
    ["0 seats", { seats: 0 }, /1 to 64/],
    ["65 seats", { seats: 65 }, /1 to 64/],
    ["2.5 seats", { seats: 2.5 }, /1 to 64/],
    ["a seat count that is not a number", { seats: Number.NaN }, /1 to 64/],
    ["a round of 12 ms", { overrides: { roundMs: "12" } }, /250 to 600000 ms/],
    ["a number in exponent notation", { overrides: { roundMs: "1e3" } }, /whole number/],
    ["a deduplication window below 1024", { overrides: { dedupWindow: "1000" } }, /1024 to 67108864 transactions/],
    ["a word as the limit of sealed transactions", { overrides: { sealedMax: "many" } }, /0 to 4096 transactions/],
    ["sealed transactions with three seats", { seats: 3, overrides: { sealedMax: "8" } }, /at least 4/],
    ["an idle wait that takes nearly the whole round", { overrides: { idleMs: "5900" } }, /clearingMs \+ idleMs/],
    ["the whitepaper's proposer selection with one seat", { seats: 1, delegation: "whitepaper" }, /at least 2 seats/],
    ["a block size limit below the transaction size limit", { overrides: { maxBlockBytes: "2048" } }, /maxTxBytes/],
  ])("rejects %s, and says why", (_, changes, words) => {
    const errors = errorsOf(form(changes));
    expect(firstErrorOf(errors)).toBeDefined();
    expect(JSON.stringify(errors)).toMatch(words);
  });

  test("the slider offers every seat count up to 16, and the maximum as its last step", () => {
    const offered = Array.from({ length: SEAT_STEP_MAX + 1 }, (_, step) => seatsAt(step));
    expect(offered.slice(0, 16)).toEqual(Array.from({ length: 16 }, (_, at) => at + 1));
    expect(offered.at(-1)).toBe(SEATS_MAX);
    expect(offered.map(stepOfSeats)).toEqual(offered.map((_, step) => step));
    // Values between the slider's steps can be typed.
    expect([30, 63, Number.NaN].map((seats) => seatsAt(stepOfSeats(seats)))).toEqual([28, 56, 1]);
  });

  test.each([
    [1, "One seat decides alone: fine for a quick look, but no fault tolerance."],
    [2, "All 2 must agree. The table stops if a validator is offline."],
    [3, "All 3 must agree. The table stops if a validator is offline."],
    [4, "3 of 4 must agree. The table keeps working if one validator is offline or dishonest."],
    [7, "5 of 7 must agree. The table keeps working if 2 validators are offline or dishonest."],
    [64, "43 of 64 must agree. The table keeps working if 21 validators are offline or dishonest."],
  ])("P2: explains the quorum of %i seats as: %s", (seats, words) => expect(quorumSentence(seats)).toBe(words));
});

test("P40: the form rejects a clock drift limit of one hour only if the table has an Ethereum chain", () => {
  const errorOf = (ethereum: boolean) => errorsOf(form({ ethereum, overrides: { maxDriftMs: "3600000" } })).together;
  expect([errorOf(false), errorOf(true)]).toEqual([undefined, expect.stringContaining("at most 60000")]);
});

test.each<[Partial<TableForm>, RegExp]>([
  [{ name: "x".repeat(500) }, /^Correct “Name”: \w/],
  [{ seats: 0 }, /^Correct “Seats”: From 1 to 64 seats\.$/],
  [{ overrides: { roundMs: "soon" } }, /^Correct “Round, ms” under “All parameters”: A whole number from/],
  [{ overrides: { roundMs: "1000", clearingMs: "2000" } }, /^Correct “All parameters”: \w/],
])("the reason why a table cannot start names the invalid option (%#)", (changes, reason) => {
  expect(firstErrorOf(errorsOf(form(changes)))).toMatch(reason);
});
