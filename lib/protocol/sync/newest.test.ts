import { describe, expect, test } from "vitest";
import type { Height } from "@/lib/protocol/chain/ids";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { wireOf } from "@/lib/protocol/wire/codec";
import { newestDue, noteNewest, takeNewest } from "./newest";
import { arrive, noteHead, requestsDue, type Sync } from "./sync";
import { peer, rangeOf, syncWith, written } from "./testing/neighbours";

const requested = (sync: Sync, tip: Height, nowMs: number) => [
  ...newestDue(sync, tip, nowMs),
  ...requestsDue(sync, tip, nowMs),
];
const due = (sync: Sync, tip: Height, nowMs = 0): string[] => written(requested(sync, tip, nowMs));

describe("P22: a validator that is far behind", () => {
  test("requests the newest blocks first, and later the blocks finalized since", () => {
    const sync = syncWith({ a: 100_000 });
    expect(due(sync, 0)).toEqual(["a 99977+24"]);
    arrive(sync, peer("a"), rangeOf(99_977, 24), 10);
    expect(takeNewest(sync)?.range.from).toBe(99_977);
    noteNewest(sync, 100_000);
    expect(due(sync, 0, 10)).toEqual(["a 1+256"]);
    noteHead(sync, peer("a"), 100_003);
    arrive(sync, peer("a"), rangeOf(1, 256), 20);
    expect(due(sync, 0, 20)).toEqual(["a 257+256"]);
    arrive(sync, peer("a"), rangeOf(257, 256), 30);
    expect(due(sync, 0, 2_100)).toEqual(["a 100001+3"]);
  });

  test("backs off its requests for the newest blocks if none of them can be verified", () => {
    const sync = syncWith({ a: 100_000 });
    const askedAtS: number[] = [];
    for (let second = 0; second < 30; second++)
      for (const { from, count } of requested(sync, 0, second * 1_000)) {
        if (from > 1) askedAtS.push(second);
        arrive(sync, peer("a"), rangeOf(from, count), second * 1_000);
        takeNewest(sync);
        sync.ranges.clear();
      }
    expect(askedAtS).toEqual([0, 2, 6, 14]);
  });

  test("requests the newest blocks from another peer if one peer claims a false height", () => {
    const sync = syncWith({ liar: 9_000_000, honest: 100_000 });
    expect(due(sync, 0)).toEqual(["liar 8999977+24", "honest 1+256"]);
    arrive(sync, peer("liar"), rangeOf(8_999_977, 0), 100);
    arrive(sync, peer("honest"), rangeOf(1, 256), 100);
    expect(due(sync, 0, 2_000)).toEqual(["honest 99977+24"]);
  });

  test("makes only encodable requests, however large a height a faulty peer claims", () => {
    const [liar, other] = [Number.MAX_SAFE_INTEGER, 2 ** 40];
    const requests = requested({ ...syncWith({ liar, other }), wholeUntil: 0 }, 5, 0);
    expect(requests.map(({ from }) => from)).toEqual([liar - 23, 6]);
    const wire = wireOf(sampleTable(4));
    for (const { from, count } of requests)
      expect(wire.decode(wire.encode({ type: "wantRange", from, count }))).toMatchObject({ ok: true });
  });
});
