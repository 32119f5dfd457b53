import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shared } from "./sharing";

describe("structural sharing", () => {
  it("returns the previous object for an equal copy", () => {
    const before = { seats: [{ seat: 0, name: "Ada" }], at: null };
    expect(shared(before, structuredClone(before))).toBe(before);
  });

  it("reuses unchanged subtrees", () => {
    const before = { round: { votes: [1, 2] }, peers: [{ rtt: 3 }] };
    const after = shared(before, { round: { votes: [1, 2] }, peers: [{ rtt: 4 }] });
    expect(after).not.toBe(before);
    expect(after.round).toBe(before.round);
    expect(after.peers).toEqual([{ rtt: 4 }]);
  });

  it.each([
    ["a removed key", { a: 1, b: 2 }, { a: 1 }],
    ["an added key", { a: 1 }, { a: 1, b: undefined }],
    ["a renamed key whose value is undefined", { a: undefined }, { b: undefined }],
    ["a shorter list", [1, 2], [1]],
    ["a list in the place of an object", {}, []],
  ] as const)("does not reuse the previous object if the difference is %s", (_, before: unknown, next: unknown) => {
    const after = shared(before, next);
    expect(after).not.toBe(before);
    expect(after).toEqual(next);
  });

  const json = fc.json().map((text): unknown => JSON.parse(text));

  it("always returns a value equal to the new value", () => {
    fc.assert(
      fc.property(json, json, (before, next) => {
        expect(shared(before, next)).toEqual(next);
      }),
    );
  });

  it("returns the previous value for a copy of any JSON value", () => {
    fc.assert(
      fc.property(json, (value) => {
        expect(shared(value, JSON.parse(JSON.stringify(value)))).toBe(value);
      }),
    );
  });
});
