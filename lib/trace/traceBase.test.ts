import { describe, expect, test } from "vitest";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import { BEFORE_ALL, reduce } from "./reduce";
import { changed, pathsOf, SAMPLES, valueAt } from "./testing/traceSamples";
import { readBase } from "./traceBase";

const VIEW = manyEvents(400).reduce(reduce, BEFORE_ALL);
const without = <T extends object>(whole: T, field: keyof T): object =>
  Object.fromEntries(Object.entries(whole).filter(([key]) => key !== field));

describe("the initial UI state in an exported event file", () => {
  test("is parsed unchanged, including its rounds and validators", () => {
    expect(VIEW.rounds.length).toBeGreaterThan(0);
    expect(VIEW.seats.length).toBeGreaterThan(0);
    expect(readBase(VIEW)).toEqual({ ok: true, value: VIEW });
  });

  test.each([
    "failed",
    "decided",
    "final",
    "pool",
    "seats",
    "peers",
    "transactions",
    "checked",
    "behindBy",
    "newest",
    "behindSince",
    "unserved",
    "storageFull",
    "faults",
    "halt",
  ] as const)("gets a default for the field `%s` if an older file lacks it", (field) => {
    expect(readBase(without(VIEW, field))).toEqual({ ok: true, value: { ...VIEW, [field]: BEFORE_ALL[field] } });
  });

  test("defaults nested fields that an older file lacks", () => {
    const [round, seat] = [VIEW.rounds[0] as object, VIEW.seats[0] as object];
    const old = {
      ...VIEW,
      checked: without(VIEW.checked, "synced"),
      rounds: [without(round as (typeof VIEW.rounds)[number], "refused")],
      seats: [without(seat as (typeof VIEW.seats)[number], "clockOffMs")],
    };
    expect(readBase(old)).toEqual({
      ok: true,
      value: {
        ...VIEW,
        checked: { ...VIEW.checked, synced: 0 },
        rounds: [{ ...round, refused: null }],
        seats: [{ ...seat, clockOffMs: null }],
      },
    });
  });

  test.each([
    ["no state at all", undefined, "got no base, want the view before the first event"],
    ["no height", without(VIEW, "height"), "got no base.height, want what was there before the first event"],
    ["a string for rounds", { ...VIEW, rounds: "many" }, 'got base.rounds "many", want a list'],
    ["null for the pool", { ...VIEW, pool: null }, "got base.pool null, want its fields"],
    ["a number for a round", { ...VIEW, rounds: [7] }, "got base.rounds.0 7, want its fields"],
    ["a validator without its statistics", { ...VIEW, seats: [{}] }, /^got no base\.seats\.0\.committed, want /],
  ])("is rejected with the field's path, given %s", (_, value, detail) => {
    const read = readBase(value);
    expect(read.ok).toBe(false);
    if (!read.ok) expect(read.error).toMatch(detail);
  });

  test("is rejected with the field's path if any field has a wrong type or is unknown", () => {
    const odd = Object.values(SAMPLES)
      .flat()
      .map((fact, i) => ({ ...fact, seq: VIEW.seq + i + 1, at: VIEW.at, causeSeq: null }))
      .reduce(reduce, VIEW);
    expect(readBase(odd)).toEqual({ ok: true, value: odd });
    for (const path of pathsOf(odd)) {
      const value = valueAt(odd, path);
      const wrongs = [
        [[]],
        { more: 1 },
        Number.NaN,
        1e300,
        ...(value === null ? [] : [typeof value === "number" ? "7" : 7]),
      ];
      for (const wrong of wrongs) {
        const read = readBase(changed(odd, path, wrong));
        expect(read, `${path.join(".")} as ${JSON.stringify(wrong)}`).toMatchObject({ ok: false });
        if (!read.ok) expect(read.error).toMatch(new RegExp(`^got (no )?base\\.${path.join("\\.")}`));
      }
    }
  });
});
