import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import {
  BLOCK_DELIVERING_MAX_MS,
  createFetcher,
  DELIVERING_MAX_MS,
  due,
  FETCH_RETRY_MS,
  type Fetcher,
  forgetAnnounced,
  forgetHolder,
  forgetNeeded,
  got,
  need,
  noteDelivery,
  noteStream,
  want,
} from "./fetcher";

const [A, B, C] = ["a", "b", "c"].map((name) => hashOf<TxId>(name)) as [TxId, TxId, TxId];
const peer = (name: string): PeerId => name as PeerId;
const peers = (names: string): PeerId[] => [...names].map(peer);

/** What is asked of whom at this moment, as "peer: how many". */
const asked = (fetcher: Fetcher<TxId>, nowMs: number, anyone = ""): string =>
  [...due(fetcher, nowMs, peers(anyone))].map(([to, ids]) => `${to}${ids.length}`).join(" ");

describe("P23: a missing transaction", () => {
  test("is re-requested later if the asked peer is still delivering others, but only one interval later if a block needs it", () => {
    const fetcher = createFetcher<TxId>();
    for (const id of [A, B]) want(fetcher, id, peers("xy"), false);
    const askedAfterDelivery = (nowMs: number): string => {
      fetcher.deliveredAtMs.set(peer("x"), nowMs - 1);
      return asked(fetcher, nowMs);
    };
    expect([asked(fetcher, 0), askedAfterDelivery(2 * FETCH_RETRY_MS)]).toEqual(["x2", ""]);
    want(fetcher, A, [], true);
    expect([askedAfterDelivery(3 * FETCH_RETRY_MS), askedAfterDelivery(4 * FETCH_RETRY_MS)]).toEqual(["", "y1"]);
    got(fetcher, A);
    expect([askedAfterDelivery(DELIVERING_MAX_MS - 1), askedAfterDelivery(DELIVERING_MAX_MS)]).toEqual(["", "y1"]);
  });

  test("is requested from its only holder again once that holder has answered a later request", () => {
    const fetcher = createFetcher<TxId>();
    const askedAfter = (id: TxId, nowMs: number): string => {
      noteDelivery(fetcher, peer("x"), id, nowMs);
      got(fetcher, id);
      return asked(fetcher, nowMs);
    };
    for (const [atMs, id] of [A, B, C].entries()) {
      want(fetcher, id, peers("x"), false);
      asked(fetcher, atMs);
    }
    expect([askedAfter(A, 60_000), askedAfter(C, 60_001)]).toEqual(["", "x1"]);
  });

  test("that a block needs is requested from other peers if its holder delivers slowly", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), true);
    asked(fetcher, 0);
    noteDelivery(fetcher, peer("x"), B, BLOCK_DELIVERING_MAX_MS - 1);
    expect([-1, 0].map((ms) => asked(fetcher, BLOCK_DELIVERING_MAX_MS + ms, "xy"))).toEqual(["", "y1"]);
  });

  test("stays requested from its announcer when the block that needed it is dropped", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), false);
    for (const id of [A, B]) want(fetcher, id, peers("y"), true);
    asked(fetcher, 0);
    forgetNeeded(fetcher);
    expect([asked(fetcher, 1), asked(fetcher, FETCH_RETRY_MS)]).toEqual(["", "x1"]);
  });

  test.each<[string, (fetcher: Fetcher<TxId>) => unknown, number, string]>([
    ["one retry interval has passed", (it) => noteStream(it, peer("g"), true, 1), FETCH_RETRY_MS, "x1"],
    ["the stream has passed the block", (it) => noteStream(it, peer("g"), false, 1), 1, "x1"],
    ["the observer disconnects", (it) => forgetHolder(it, peer("g")), 1, "x1"],
    ["the observer announces it", (it) => want(it, A, peers("g"), false), 1, "g1"],
  ])("that a block needs is expected from an observer's stream until %s", (_, happen, atMs, request) => {
    const fetcher = createFetcher<TxId>();
    noteStream(fetcher, peer("g"), false, 0);
    need(fetcher, A, peers("x"), 0);
    expect(asked(fetcher, 0)).toBe("");
    happen(fetcher);
    expect(asked(fetcher, atMs)).toBe(request);
  });

  test("is expected from no stream after a stream has delivered nothing", () => {
    const fetcher = createFetcher<TxId>();
    const askedAt = (nowMs: number, id: TxId): string => {
      noteStream(fetcher, peer("g"), true, nowMs);
      need(fetcher, id, peers("x"), nowMs);
      return asked(fetcher, nowMs);
    };
    expect([askedAt(0, A), asked(fetcher, FETCH_RETRY_MS), askedAt(FETCH_RETRY_MS + 1, B)]).toEqual(["", "x1", "x1"]);
  });

  test("is requested from a second peer once the first peer's announcements are discarded", () => {
    const fetcher = createFetcher<TxId>();
    for (const id of [A, B]) want(fetcher, id, peers("x"), false);
    want(fetcher, A, peers("y"), false);
    expect(asked(fetcher, 0)).toBe("x2");
    forgetAnnounced(fetcher, peer("x"));
    expect([asked(fetcher, 1), [...fetcher.byId.keys()], [...fetcher.announced]]).toEqual(["y1", [A], [["y", 1]]]);
  });

  test("is requested from its first announcer, and from the next announcer after a timeout", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), false);
    want(fetcher, A, peers("y"), false);
    expect(asked(fetcher, 0)).toBe("x1");
    expect(asked(fetcher, FETCH_RETRY_MS - 1)).toBe("");
    expect(asked(fetcher, FETCH_RETRY_MS)).toBe("y1");
    expect(asked(fetcher, 2 * FETCH_RETRY_MS)).toBe("x1");
  });

  test("is batched with other requests to the same peer", () => {
    const fetcher = createFetcher<TxId>();
    for (const id of [A, B]) want(fetcher, id, peers("x"), false);
    want(fetcher, C, peers("y"), false);
    expect(due(fetcher, 0, [])).toEqual(
      new Map([
        [peer("x"), [A, B]],
        [peer("y"), [C]],
      ]),
    );
  });

  test("is no longer requested once it has arrived", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), true);
    expect([got(fetcher, A), got(fetcher, A)]).toEqual([true, false]);
    expect(asked(fetcher, 0, "xyz")).toBe("");
  });

  test("that no block needs is abandoned after five requests, or when no connected peer has it", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("xy"), false);
    const requests = Array.from({ length: 9 }, (_, i) => asked(fetcher, i * FETCH_RETRY_MS, "xyz"));
    expect(requests).toEqual(["x1", "y1", "x1", "y1", "x1", "", "", "", ""]);
    expect(fetcher.byId.size).toBe(0);
    want(fetcher, B, peers("x"), false);
    forgetHolder(fetcher, peer("x"));
    expect(asked(fetcher, 0, "xyz")).toBe("");
    expect(fetcher.byId.size).toBe(0);
  });

  test("that a block needs is requested from its holders first, then from all peers indefinitely", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), true);
    const requests = Array.from({ length: 8 }, (_, i) => asked(fetcher, i * FETCH_RETRY_MS, "wxyz"));
    expect(requests[0]).toBe("x1");
    expect(new Set(requests)).toEqual(new Set(["w1", "x1", "y1", "z1"]));
    expect(requests.slice(4).every((request) => request !== "")).toBe(true);
  });

  test("that a block needs is requested as soon as the first peer connects", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, [], true);
    expect(asked(fetcher, 0)).toBe("");
    expect(asked(fetcher, 1, "x")).toBe("x1");
  });

  test("stays marked as needed by a block despite later announcements and retries", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("x"), false);
    want(fetcher, A, [], true);
    want(fetcher, A, peers("y"), false);
    for (let i = 0; i < 20; i++) asked(fetcher, i * FETCH_RETRY_MS);
    expect(fetcher.byId.get(A)?.needed).toBe(true);
  });

  test("is requested from the next holder at once if the current holder disconnects", () => {
    const fetcher = createFetcher<TxId>();
    want(fetcher, A, peers("xy"), false);
    expect(asked(fetcher, 0)).toBe("x1");
    forgetHolder(fetcher, peer("x"));
    expect(asked(fetcher, 1)).toBe("y1");
  });

  test("is ignored if its announcer is over the per-peer limit, unless a block needs it", () => {
    const fetcher = createFetcher<TxId>();
    for (let i = 0; i < 4_097; i++) want(fetcher, `${i}` as TxId, peers("x"), false);
    expect(fetcher.byId.size).toBe(4_096);
    want(fetcher, A, peers("x"), true);
    want(fetcher, B, peers("y"), false);
    want(fetcher, C, peers("x"), false);
    expect([A, B, C].map((id) => fetcher.byId.has(id))).toEqual([true, true, false]);
  });

  test("stops counting against the announcing peer's limit once it arrives, a block needs it, it is abandoned, or the peer leaves", () => {
    const fetcher = createFetcher<TxId>();
    for (const id of [A, B, C]) want(fetcher, id, peers("xy"), false);
    expect([...fetcher.announced]).toEqual([["x", 3]]);
    got(fetcher, A);
    want(fetcher, B, [], true);
    expect([...fetcher.announced]).toEqual([["x", 1]]);
    forgetHolder(fetcher, peer("x"));
    expect([...fetcher.announced]).toEqual([["y", 1]]);
    for (let i = 0; i < 9; i++) asked(fetcher, i * FETCH_RETRY_MS);
    expect([...fetcher.announced]).toEqual([]);
  });

  test("is tracked with at most eight peers that have announced it", () => {
    const fetcher = createFetcher<TxId>();
    for (const holder of peers("abcdefghijklm")) want(fetcher, A, [holder], false);
    expect(fetcher.byId.get(A)?.holders).toEqual(peers("abcdefgh"));
  });
});

test("P23: under random events, a transaction is requested from only one connected peer at a time", () => {
  const step = fc.oneof(
    fc.record({
      type: fc.constant("want" as const),
      id: fc.constantFrom(A, B, C),
      who: fc.constantFrom(..."wxyz"),
      needed: fc.boolean(),
    }),
    fc.record({ type: fc.constant("wait" as const), ms: fc.constantFrom(1, 100, FETCH_RETRY_MS) }),
    fc.record({ type: fc.constant("leave" as const), who: fc.constantFrom(..."wxyz") }),
    fc.record({ type: fc.constant("got" as const), id: fc.constantFrom(A, B, C) }),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const fetcher = createFetcher<TxId>();
      const there = new Set("wxyz");
      const open = new Map<TxId, { readonly to: PeerId; readonly atMs: number }>();
      let nowMs = 0;
      for (const it of steps) {
        if (it.type === "want" && there.has(it.who)) want(fetcher, it.id, [peer(it.who)], it.needed);
        if (it.type === "wait") nowMs += it.ms;
        if (it.type === "got" && got(fetcher, it.id)) open.delete(it.id);
        if (it.type === "leave") {
          there.delete(it.who);
          forgetHolder(fetcher, peer(it.who));
          for (const [id, { to }] of open) if (to === it.who) open.delete(id);
        }
        for (const [to, ids] of due(fetcher, nowMs, [...there].map(peer)))
          for (const id of ids) {
            expect(there.has(to)).toBe(true);
            expect(nowMs - (open.get(id)?.atMs ?? Number.NEGATIVE_INFINITY)).toBeGreaterThanOrEqual(FETCH_RETRY_MS);
            open.set(id, { to, atMs: nowMs });
          }
      }
    }),
    { numRuns: 300 },
  );
});
