import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { canonicalText, DEPTH_MAX, fromText, toText } from "./plainText";

/** Plain data of every kind that a state or a message is made of. */
const someValue = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, false, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY),
    fc.integer(),
    fc.string(),
    fc.uint8Array({ maxLength: 9 }),
    fc.array(fc.option(tie("value"), { nil: undefined }), { maxLength: 4 }),
    fc.array(fc.tuple(fc.string(), tie("value")), { maxLength: 4 }).map((entries) => new Map(entries)),
    fc.array(fc.integer(), { maxLength: 4 }).map((items) => new Set(items)),
    fc.dictionary(fc.stringMatching(/^[a-z]{1,6}$/), tie("value"), { maxKeys: 4, noNullPrototype: true }),
  ),
})).value;

describe("the text encoding of structured values", () => {
  test("decodes every encoded value to an equal value", () => {
    fc.assert(
      fc.property(someValue, (value) => {
        const back = fromText(toText(value));
        expect(back.ok && back.value).toEqual(value);
        expect(back.ok && canonicalText(back.value)).toBe(canonicalText(value));
      }),
    );
  });

  test("decodes several references to one object as one shared object", () => {
    const block = { txIds: ["a"] };
    const back = fromText(toText({ blocks: new Map([["b", block]]), lastFinal: block, others: [block] }));
    if (!back.ok) throw new Error(back.error);
    const { blocks, lastFinal, others } = back.value as {
      blocks: Map<string, object>;
      lastFinal: object;
      others: object[];
    };
    expect(blocks.get("b")).toBe(lastFinal);
    expect(others[0]).toBe(lastFinal);
  });

  test("resolves a reference that precedes its target, and rejects a value that refers to itself", () => {
    const block = { txIds: ["a"] };
    const { late, early } = JSON.parse(toText({ late: block, early: block })) as Record<string, unknown>;
    const back = fromText(JSON.stringify({ early, late }));
    expect(back).toEqual({ ok: true, value: { early: block, late: block } });
    const both = back.ok ? (back.value as { late: object; early: object }) : null;
    expect(both?.late).toBe(both?.early);
    // One that refers to itself is no value.
    expect(fromText('{"$id":0,"$is":[{"$ref":0}]}').ok).toBe(false);
  });

  test("has a canonical form that ignores the order of object fields, but not the order of map entries", () => {
    expect(canonicalText({ a: 1, b: 2 })).toBe(canonicalText({ b: 2, a: 1 }));
    expect(
      canonicalText(
        new Map([
          ["a", 1],
          ["b", 2],
        ]),
      ),
    ).not.toBe(
      canonicalText(
        new Map([
          ["b", 2],
          ["a", 1],
        ]),
      ),
    );
  });

  test.each([
    ["{", "got {, want JSON"],
    ['{"$bytes":"0g"}', 'got $bytes with "0g"'],
    ['{"$ref":7}', "got $ref with 7"],
    ['{"$map":[[1]]}', "got a map entry that is not a key-value pair"],
    ['{"$number":{"valueOf":1,"toString":1}}', "got $number with a list or an object"],
    ['{"$unknown":1}', "got $unknown with 1"],
    [
      `${"[".repeat(DEPTH_MAX + 2)}${"]".repeat(DEPTH_MAX + 2)}`,
      `got values nested more than ${DEPTH_MAX} levels deep`,
    ],
  ])("rejects the invalid input %s", (text, error) => {
    expect(fromText(text)).toEqual({ ok: false, error });
  });
});

test("a thing that contains itself is refused, also through a second thing", () => {
  for (const text of [
    '{"$id":1,"$is":[{"$bytes":"00"},{"$ref":1}]}',
    '[{"$ref":2},{"$id":1,"$is":[{"$id":2,"$is":[{"$ref":1}]}]}]',
  ])
    expect(fromText(text)).toEqual({ ok: false, error: "got a value that contains itself" });
});

describe("references that stand for far more than the text are refused:", () => {
  const often = (thing: object): unknown[] => Array(1_000).fill(thing);
  const long = "x".repeat(10_000);

  test.each([
    ["each level refers twice to the next", toText(Array.from({ length: 25 }).reduce((below) => [below, below], [0]))],
    ["a long list", toText(often(Array(5_000).fill(0)))],
    ["a long string", toText(often([long]))],
    ["a long name of a field", toText(often({ [long]: 0 }))],
    ["many bytes", toText(often(new Uint8Array(5_000)))],
  ])("%s", (_what, text) => {
    expect(fromText(text)).toEqual({ ok: false, error: expect.stringContaining("references that repeat too much") });
  });
});

test("a block that ten places refer to is read", () => {
  const places = Array(10).fill({ body: new Uint8Array(100_000) });
  expect(fromText(toText(places)).ok).toBe(true);
});

test("a field named __proto__ stays a field", () => {
  const read = fromText('{"__proto__":{"$bytes":"01"}}');
  expect(read.ok && Object.entries(Object(read.value))).toEqual([["__proto__", Uint8Array.of(1)]]);
});
