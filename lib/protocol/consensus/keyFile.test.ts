/** P36: the consensus core's part for a validator whose keys may outlive its store. */
import { expect, test } from "vitest";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { Seating } from "./input";
import { block, finalized, peerOf, status, tipAfter } from "./testing/testMessages";
import { createTestSeat } from "./testing/testSeat";

test("P36: a founder listens without a time limit until f + 1 others have started", () => {
  const seat = createTestSeat({ mustHearOthers: true });
  expect([seat.state.mode.type, seat.pending("listen")]).toEqual(["listening", undefined]);
  const atGenesis = status({ height: 1, tipId: seat.state.tip.id });
  seat.hear(1, atGenesis);
  expect(seat.state.mode.type).toBe("listening");
  seat.hear(2, atGenesis);
  expect(seat.state.mode.type).toBe("active");
});

test.each<readonly [NonNullable<Seating["memory"]>, string, string]>([
  ["lost", "amnesiac", "forgot"],
  ["complete", "active", "raiseFloor"],
])("P36: a newcomer whose memory is %s is %s in its new seat", (memory, mode, effect) => {
  const made = block(sampleTable(4, { clearingMs: 0 }), 3, { round: 0 });
  const seat = createTestSeat({ seat: null });
  const certificate = finalized(made.blockId, [0, 2, 3], { round: 0 });
  seat.hear(2, certificate);
  const peers = new Map([0, 2, 3].map((other) => [peerOf(other), other]));
  const effects = seat.dispatch({
    type: "decided",
    tip: tipAfter(made),
    certificate,
    seating: { seat: 1, peers, memory },
  });
  expect(seat.state.mode.type).toBe(mode);
  expect(effects.map(({ type }) => type)).toContain(effect);
});
