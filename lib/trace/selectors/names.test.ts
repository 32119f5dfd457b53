import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { validateName } from "@/lib/protocol/chain/names";
import {
  atStart,
  calledIn,
  describeNameError,
  friendlyName,
  nameParts,
  ownName,
  practiceName,
  rememberName,
} from "./names";

describe("validator names", () => {
  test("a generated name is valid in a genesis", () => {
    fc.assert(
      fc.property(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), (dice) => {
        expect(validateName(friendlyName(() => dice))).toBeUndefined();
      }),
    );
  });

  test("a user's name is stored and reused", () => {
    const remembers = memoryStorage();
    const first = ownName(remembers, () => 0.3);
    expect(ownName(remembers, () => 0.9)).toBe(first);
    rememberName(remembers, "Grace");
    expect(ownName(remembers, () => 0.9)).toBe("Grace");
    expect(rememberName(remembers, " Ame\u0301lie ")).toBe("Am\u00e9lie");
    expect(ownName(remembers, () => 0.9)).toBe("Am\u00e9lie");
  });

  test("the suffix “(practice)” is reserved for extra in-page validators, whose names avoid those of users", () => {
    expect(describeNameError("Ada (practice)")).toMatch(/practice validators/);
    expect(describeNameError("Ada")).toBeUndefined();
    expect(describeNameError("\u3164")).toMatch(/visible character/);
    const remembers = memoryStorage();
    rememberName(remembers, "Ada (practice)");
    expect(ownName(remembers, () => 0)).toBe("Amber Badger");
    expect(practiceName(["Ada", "Ben (practice)"])).toBe("Cai (practice)");
  });

  test("duplicate names are shown with their seat numbers", () => {
    const named = (...names: string[]) => names.map((name) => ({ name }));
    expect(calledIn(named("Ada", "Ben", "Ada (practice)"), 0)).toBe("Ada (seat 0)");
    expect(calledIn(named("Ada", "Ben", "Ada (practice)"), 1)).toBe("Ben");
    expect(calledIn(named("Ada", "Ben", "Ada (practice)"), 2)).toBe("Ada (seat 2)");
    expect(calledIn(named("Ada"), 3)).toBe("seat 3");
    expect(calledIn(undefined, 3)).toBe("seat 3");
  });

  test("a seat label is capitalized at the start of a sentence, but a user's lowercase name is not", () => {
    expect(["seat 2", "seat 0 and seat 1", "seat of power", "ada"].map(atStart)).toEqual([
      "Seat 2",
      "Seat 0 and seat 1",
      "seat of power",
      "ada",
    ]);
  });

  test("an invalid stored name is replaced with a generated name", () => {
    const remembers = memoryStorage();
    rememberName(remembers, "‮");
    expect(ownName(remembers, () => 0)).toBe("Amber Badger");
  });

  test("a name is generated even without storage", () => {
    expect(ownName(null, () => 0)).toBe("Amber Badger");
  });

  test("extra validators that run inside the page get unique names that end in “(practice)”", () => {
    const names: string[] = [];
    for (let seat = 0; seat < 16; seat++) names.push(practiceName(names));
    expect(new Set(names).size).toBe(16);
    for (const name of names) {
      expect(validateName(name)).toBeUndefined();
      expect(nameParts(name).isPractice).toBe(true);
    }
    expect(nameParts("Ada (practice)").short).toBe("Ada");
    expect(nameParts("Ada")).toEqual({ short: "Ada", isPractice: false });
  });
});
