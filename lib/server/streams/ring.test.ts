/** The ring against the plainest thing that could be one: a list of everything, cut from the front. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { createRing, RING_CHARS_MAX, RING_EVENTS_MAX } from "./ring";

test("law: the ring buffer holds the longest suffix of the pushed events that fits its limits", () => {
  const text = fc.nat(Math.floor(RING_CHARS_MAX / 20)).map((length) => "x".repeat(length));
  fc.assert(
    fc.property(fc.array(text, { maxLength: 400 }), fc.integer({ min: 1, max: 1_000 }), (texts, began) => {
      const ring = createRing(began);
      for (const pushed of texts) ring.push(pushed);
      const fits = (from: number) =>
        texts.length - from <= RING_EVENTS_MAX && charsOf(texts.slice(from)) <= RING_CHARS_MAX;
      const first = Array.from({ length: texts.length + 1 }, (_, from) => from).find(fits) as number;
      expect([ring.beganAtSeq, ring.firstSeq, ring.nextSeq]).toEqual([began, began + first, began + texts.length]);
      for (let seq = ring.firstSeq; seq < ring.nextSeq; seq++) expect(ring.at(seq)).toBe(texts[seq - began]);
    }),
    { numRuns: 30 },
  );
});

test("an event survives one periodic cleanup of the ring buffer, and the second cleanup frees its space", () => {
  const pool = { chars: 0 };
  const ring = createRing(7, pool);
  for (const text of ["a", "bb"]) ring.push(text);
  ring.age();
  ring.push("ccc");
  expect([ring.firstSeq, ring.at(7), pool.chars]).toEqual([7, "a", 6]);
  ring.age();
  expect([ring.firstSeq, ring.nextSeq, ring.at(9), pool.chars]).toEqual([9, 10, "ccc", 3]);
  ring.age();
  expect([ring.firstSeq, ring.nextSeq, pool.chars]).toEqual([10, 10, 0]);
});

test("reading an event that is not in the ring buffer throws", () => {
  expect(() => createRing(1).at(1)).toThrow("assertion failed");
});

const charsOf = (texts: readonly string[]): number => texts.reduce((sum, { length }) => sum + length, 0);
