/** Catching up beside peers who bring little, or bring it as late as they may. Time passes when it is told to. */
import { describe, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import { RANGE_BLOCKS_MAX } from "@/lib/protocol/wire/limits";
import { countIn } from "./gaps";
import { ageGoal, arrive, createSync, dropPeer, nextRange, noteClaim, noteHead, requestsDue } from "./sync";
import { due, peer, rangeOf } from "./testing/neighbours";

const TARGET = 10_000;
const STEP_MS = 100;
const HONEST = ["honest 1", "honest 2"];

interface Asked {
  readonly to: PeerId;
  readonly from: number;
  readonly count: number;
  readonly atMs: number;
}

/** How long it takes with two peers who answer within a step, and others who answer just before they are given up. */
function catchUp(liars: readonly string[], part: (count: number) => number): number {
  const sync = createSync();
  let [tip, nowMs] = [0, 0];
  let under: Asked[] = [];
  for (; tip < TARGET && nowMs < 600_000; nowMs += STEP_MS) {
    for (const name of [...liars, ...HONEST]) noteHead(sync, peer(name), TARGET);
    const here = under.filter(({ atMs }) => atMs <= nowMs);
    under = under.filter(({ atMs }) => atMs > nowMs);
    for (const { to, from, count } of here) arrive(sync, to, rangeOf(from, count), nowMs);
    for (let next = nextRange(sync, tip); next !== null; next = nextRange(sync, tip)) tip += countIn(next.range);
    for (const { to, from, count } of requestsDue(sync, tip, nowMs)) {
      const lies = liars.includes(to);
      const atMs = nowMs + (lies ? sync.timeoutMs - STEP_MS : STEP_MS);
      under.push({ to, from, count: lies ? part(count) : count, atMs });
    }
  }
  return nowMs;
}

/** Each peer has sent one block in 500 ms, most of which was latency. */
function measured(names: string) {
  const sync = createSync();
  for (const name of names) {
    noteHead(sync, peer(name), 100);
    sync.paces.set(peer(name), 500);
    sync.transfers.set(peer(name), { blocks: 1, bytes: 30_000, tookMs: 500 });
  }
  return sync;
}

describe("P22: a peer that responds just before the timeout", () => {
  test.each<readonly [string, readonly string[], (count: number) => number]>([
    ["with one block", ["liar"], () => 1],
    ["with all that was asked for", ["liar"], (count) => count],
    ["with one block, as do seven other peers,", Array.from({ length: 8 }, (_, i) => `liar ${i}`), () => 1],
  ])("%s delays sync only briefly", (_, liars, part) => {
    expect(catchUp(liars, part)).toBeLessThan(15_000);
  });

  test("does not raise the timeout with a partial response", () => {
    const sync = createSync();
    noteHead(sync, peer("a"), 600);
    requestsDue(sync, 0, 0);
    arrive(sync, peer("a"), rangeOf(1, 1), 4_900);
    expect(sync.timeoutMs).toBe(5_000);
    requestsDue(sync, 1, 4_900);
    arrive(sync, peer("a"), rangeOf(2, 256), 9_700);
    expect(sync.timeoutMs).toBe(9_600);
  });
});

describe("P22: the block range right after the tip", () => {
  test("is requested in small parts from a second peer after half the timeout", () => {
    const sync = createSync();
    noteHead(sync, peer("a"), 100);
    expect(due(sync, 0, 0)).toEqual(["a 1+100"]);
    for (const name of "bc") noteHead(sync, peer(name), 100);
    expect([due(sync, 0, 2_499), due(sync, 0, 2_500), due(sync, 0, 2_600)]).toEqual([[], ["b 1+4"], []]);
  });

  test("is requested again after 1 s from a peer that has responded quickly, and after 2 s from a third peer", () => {
    const sync = createSync();
    for (const name of "abc") noteHead(sync, peer(name), 512);
    expect(due(sync, 0, 0)).toEqual(["a 1+256", "b 257+256"]);
    arrive(sync, peer("b"), rangeOf(257, 256), 50);
    expect([due(sync, 0, 999), due(sync, 0, 1_000)]).toEqual([[], ["b 1+4"]]);
    expect([due(sync, 0, 1_999), due(sync, 0, 2_000)]).toEqual([[], ["c 1+4"]]);
  });

  test("is requested from the same peer again only when the response counts as lost", () => {
    const sync = createSync();
    const asked = [0, 5_000, 19_999, 20_000].map((nowMs) => {
      noteHead(sync, peer("a"), 100);
      return due(sync, 0, nowMs);
    });
    expect(asked).toEqual([["a 1+100"], [], [], ["a 1+100"]]);
  });

  test("is requested from a quick peer in time, however slow the other peers have made themselves look", () => {
    const sync = createSync();
    for (const [name, tookMs] of Object.entries({ liar: 60_000, helper: 60_000, honest: 1_500 })) {
      noteHead(sync, peer(name), 100);
      sync.transfers.set(peer(name), { blocks: 100, bytes: 1_000_000, tookMs });
    }
    expect([0, 2_499, 3_000].map((nowMs) => due(sync, 0, nowMs))).toEqual([["liar 1+100"], [], ["honest 1+100"]]);
  });

  test("is requested in small parts after 1 s if no measured peer could have sent it yet", () => {
    const sync = measured("ab");
    expect([0, 999, 1_000].map((nowMs) => due(sync, 0, nowMs))).toEqual([["a 1+100"], [], ["b 1+4"]]);
    due(sync, 100, 1_500);
    expect(sync.transfers.size).toBe(0);
  });

  test("is requested again from the only peer after 20 s, although its last response was small", () => {
    const sync = measured("a");
    const asked = [0, 10_000, 20_000].map((nowMs) => {
      noteHead(sync, peer("a"), 100);
      return due(sync, 0, nowMs);
    });
    expect(asked).toEqual([["a 1+100"], [], ["a 1+100"]]);
  });

  test("does not count as lacking while the peers are only late", () => {
    const sync = createSync({ landmark: 0, wholeUntil: 0 });
    for (const nowMs of [0, 5_000, 6_000]) {
      noteHead(sync, peer("a"), 100);
      due(sync, 0, nowMs);
    }
    expect(sync.lacked).toBe(0);
  });

  test("is requested first from peers that responded in full, then new peers, then peers that failed", () => {
    const sync = createSync();
    const told = () => {
      for (const name of "abc") noteHead(sync, peer(name), 10_000);
    };
    told();
    requestsDue(sync, 0, 0);
    arrive(sync, peer("a"), rangeOf(1, 1), 100);
    arrive(sync, peer("b"), rangeOf(257, 1), 200);
    arrive(sync, peer("c"), rangeOf(513, 256), 300);
    noteHead(sync, peer("d"), 10_000);
    expect(requestsDue(sync, 1, 300).map(({ to }) => to)).toEqual(["c", "d", "a", "b"]);
    dropPeer(sync, peer("c"));
    expect(sync.paces.has(peer("c"))).toBe(false);
  });
});

describe("P33: a peer's claimed height", () => {
  test("without a proof does not delay requests to a peer with a proven height, even after many timeouts", () => {
    const sync = createSync();
    for (let nowMs = 0; nowMs <= 200_000; nowMs += 1_000) {
      noteClaim(sync, peer("liar"), 1_000);
      requestsDue(sync, 0, nowMs);
    }
    expect(sync.timeoutMs).toBe(80_000);
    const askedAtMs = sync.requests.get(peer("liar"))?.askedAtMs ?? 0;
    noteHead(sync, peer("honest"), 100);
    expect(due(sync, 0, askedAtMs + 2_500)).toEqual(["honest 1+100"]);
  });

  test("stops being the sync target after too many validator set changes, until a peer proves a height again", () => {
    const sync = createSync();
    noteHead(sync, peer("former validators"), 1e9);
    expect([ageGoal(sync, 2, { height: 10, round: 0 }), sync.goal]).toEqual([false, 1e9]);
    noteHead(sync, peer("honest"), 100);
    expect([ageGoal(sync, 2, { height: 20, round: 0 }), sync.goal]).toEqual([true, 20]);
    noteHead(sync, peer("honest"), 100);
    expect([ageGoal(sync, 2, { height: 30, round: 0 }), sync.goal]).toEqual([false, 100]);
  });
});

test("P22: an observer that keeps reconnecting delays the request for an outline by less than three minutes", () => {
  const sync = createSync({ landmark: 0, wholeUntil: 0 });
  let isOutlineAsked = false;
  for (let second = 0; second < 180 && !isOutlineAsked; second++) {
    const link = Math.floor(second / 3);
    if (second % 3 === 0) noteClaim(sync, peer(`observer ${link}`), 5);
    for (const name of HONEST) noteHead(sync, peer(name), 5);
    for (let turn = 0; turn < 4; turn++) {
      for (const { to, from, count } of requestsDue(sync, 0, 1_000 * second)) {
        if (!HONEST.includes(to)) continue;
        isOutlineAsked ||= count > RANGE_BLOCKS_MAX;
        arrive(sync, to, rangeOf(from, 0), 1_000 * second);
      }
      if (turn === 0) dropPeer(sync, peer(`observer ${link - 1}`));
    }
  }
  expect(isOutlineAsked).toBe(true);
});
