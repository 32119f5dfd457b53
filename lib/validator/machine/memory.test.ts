import { describe, expect, test } from "vitest";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { attestation, carrying, status } from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { createTestNode, type TestNode } from "@/lib/validator/machine/testing/testNode";

const of = (what: Parameters<typeof carrying>[0]) => carrying(what) as WireMessage;
const modeOf = ({ node }: TestNode): string => node.core.mode.type;

/**
 * Creates a validator that has lost data: it receives a vote signed with its own key, but has no record of the vote.
 */
function amnesiac(n: number): TestNode {
  const seat = createTestNode({ n });
  for (const other of [0, 2, 3].filter((it) => it < n)) seat.link(other);
  seat.settle(seat.hear(2, of(attestation(1, hashOf("forgotten"), { round: 0 }))));
  return seat;
}

describe("P17: a validator that has lost stored data", () => {
  test("still knows of the loss after a restart", () => {
    const first = amnesiac(4);
    expect(modeOf(first)).toBe("amnesiac");
    const second = createTestNode({ tables: first.tables, restarted: true });
    expect(modeOf(second)).toBe("amnesiac");
  });

  test("becomes active again after storing a minimum voting height above its lost votes, which survives a restart", () => {
    const first = amnesiac(4);
    for (const other of [0, 2, 3]) first.settle(first.hear(other, of(status())));
    expect([modeOf(first), first.node.core.voteFloor]).toEqual(["active", 4]);
    const second = createTestNode({ tables: first.tables, restarted: true });
    expect([modeOf(second), second.node.core.voteFloor]).toEqual(["listening", 4]);
  });

  test("never votes again at a table too small for recovery, even after restarts", () => {
    const first = amnesiac(3);
    expect(first.node.core.seat).toBe(null);
    expect(createTestNode({ n: 3, tables: first.tables, restarted: true }).node.core.seat).toBe(null);
  });
});
