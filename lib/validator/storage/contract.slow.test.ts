/** P12, P16–P22, P25: one contract for every kind of store; extras/headless tries it on SQLite. */
import "fake-indexeddb/auto";
import { describe, test } from "vitest";
import { SHAPE } from "./runs";
import { CONTRACT } from "./testing/contract";
import { skippedChecks } from "./testing/skipped";
import { indexedDbSubject, journaledSubject, memorySubject } from "./testing/subjects";

/** Runs of four ids: a log of a few dozen has runs of every level. */
const SHORT = { runIds: 4, bucketIds: 2, levels: 3 };
const subjects = [memorySubject, indexedDbSubject(SHORT), journaledSubject(SHORT)];

describe.each(subjects)("a store $kind", (subject) => {
  test.each(CONTRACT)("$sentence", (check) => check.run(subject));
});

describe("a store whose index of ids is in memory", () => {
  test.each(skippedChecks)("$sentence", (check) => check.run(indexedDbSubject(SHAPE)));
});
