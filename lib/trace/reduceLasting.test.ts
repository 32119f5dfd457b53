import { describe, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { BLOCK, blockAt, certified, counted, drawn, entered, final, proposed, viewOf } from "./testing/fixtures";
import type { TraceFact } from "./trace";
import { DECIDED_ROUNDS_MAX, FAILED_ROUNDS_MAX, POOL_SHOWN_MAX } from "./view";

describe("the UI state across heights", () => {
  test("lists failed rounds with their nullify votes, but not the round that finalized the block", () => {
    const view = viewOf([
      entered(0),
      counted("nullify", 0, 2),
      certified("nullify", 0),
      entered(1, "nullified"),
      { ...final(1), block: { ...blockAt(1), finalRound: 1 } } as TraceFact,
      entered(0, "decided", 2),
    ]);
    expect(view.failed.map(({ height, round, nullified }) => [height, round, nullified.length])).toEqual([[1, 0, 1]]);
    expect(view.rounds.map(({ round }) => round)).toEqual([0]);
  });

  test("P23: keeps a bounded number of failed rounds", () => {
    const rounds = Array.from({ length: 3 * FAILED_ROUNDS_MAX }, (_, i) => [
      entered(0, "decided", 2 * i + 1),
      entered(1, "nullified", 2 * i + 1),
      entered(0, "decided", 2 * i + 2),
    ]);
    expect(viewOf(rounds.flat()).failed).toHaveLength(FAILED_ROUNDS_MAX);
  });

  test("keeps the rounds that finalized the latest blocks, with their votes", () => {
    const heights = Array.from({ length: DECIDED_ROUNDS_MAX + 2 }, (_, i) => i + 1);
    const facts = heights.flatMap((it) => [counted("attest", 0, it % 4), final(it), entered(0, "decided", it + 1)]);
    const { decided } = viewOf([entered(0), ...facts]);
    expect(decided.map(({ height, attested }) => [height, attested.map(({ seat }) => seat)])).toEqual(
      heights.slice(2).map((it) => [it, [it % 4]]),
    );
  });

  test("tracks each validator's highest voted height and clock offset", () => {
    const timed = { ...blockAt(1), id: BLOCK, timestampMs: 1_050 };
    const peer = { peer: "dee" as PeerId, seat: 3 as const, session: "" };
    const measured = { ...peer, rttMs: 20, bytesIn: 0, bytesOut: 0, queuedBytes: 0, dropped: 0, suspect: false };
    const steps: TraceFact[] = [
      entered(0),
      proposed(0, 3),
      counted("attest", 0, 2),
      { type: "final", block: timed, synced: false },
      { ...counted("attest", 0, 3), height: 5 } as TraceFact,
      { ...counted("attest", 0, 3), height: 4 } as TraceFact,
    ];
    const { seats } = viewOf([{ type: "peerUp", ...peer }, { type: "links", links: [measured] }, ...steps]);
    expect(seats.map(({ votedAt }) => votedAt)).toEqual([null, null, 1, 5]);
    // The proposal came at 1 003 and was 10 ms on its way.
    expect(seats.map(({ clockOffMs }) => clockOffMs)).toEqual([null, null, null, 57]);
    // How long it was on its way is not known without a round trip.
    expect(viewOf(steps).seats[3]?.clockOffMs).toBeNull();
  });
});

describe("the UI state's list of mempool transactions", () => {
  const [a, b, c] = ["a", "b", "c"].map((name) => hashOf<TxId>(name)) as [TxId, TxId, TxId];
  const pooled = (ids: TxId[], own = false): TraceFact => ({
    type: "pooled",
    count: ids.length,
    ids,
    own,
    sizes: ids.map(() => 40),
  });
  const shown = (facts: readonly TraceFact[]) => viewOf(facts).pool.shown.map(({ id }) => id);

  test("shows each pending transaction's size and origin until its block is final", () => {
    const { pool } = viewOf([pooled([a], true), pooled([b, c]), { type: "pool", waiting: 3, own: 1 }]);
    expect(pool.shown.map(({ id, bytes, own }) => [id, bytes, own])).toEqual([
      [a, 40, true],
      [b, 40, false],
      [c, 40, false],
    ]);
    expect(shown([pooled([a, b, c]), { type: "final", block: { ...blockAt(1), txIds: [b] }, synced: false }])).toEqual([
      a,
      c,
    ]);
  });

  test("drops the oldest entries if the mempool has become smaller than the list", () => {
    expect(shown([pooled([a, b, c]), { type: "pool", waiting: 1, own: 0 }])).toEqual([c]);
    expect(shown([pooled([a, b, c]), { type: "pool", waiting: 0, own: 0 }])).toEqual([]);
  });

  test("P23: is bounded", () => {
    const many = Array.from({ length: POOL_SHOWN_MAX }, (_, i) =>
      pooled([hashOf<TxId>(`${i}`), hashOf<TxId>(`${i}'`)]),
    );
    expect(shown(many)).toHaveLength(POOL_SHOWN_MAX);
  });
});

test("the UI state counts the messages, votes and blocks that the validator has verified, excluding its own votes", () => {
  const message = (verified: boolean | null): TraceFact => ({
    type: "message",
    kind: "vote",
    of: "attest",
    height: 1,
    round: 0,
    direction: "in",
    peer: "p",
    from: 2,
    to: 1,
    sentAt: null,
    recvAt: 1,
    bytes: 100,
    verified,
  });
  const { checked } = viewOf([
    entered(0),
    message(true),
    message(false),
    message(null),
    drawn(0, 0, 3),
    counted("attest", 0, 1),
    counted("attest", 0, 2),
    certified("attest", 0),
    final(1),
  ]);
  expect(checked).toEqual({ votes: 1, draws: 1, certificates: 1, blocks: 1, synced: 0, messages: 1, refused: 1 });
});
