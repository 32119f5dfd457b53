import { expect, test } from "vitest";
import type { Presence } from "@/lib/network/signaling/presence";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { initialState, type TabState } from "@/lib/validator/session/state";
import { statusOf } from "./status";

const LINKS = [1, 2, 3].map(peerUp);
const peerDown = (seat: number) => ({ type: "peerDown", peer: `peer ${seat}`, seat }) as TraceFact;

/** Seat 0 of four, in a room that lists the three others. */
function stateAfter(...facts: readonly TraceFact[]): TabState {
  const { table, peers } = viewOf(LINKS);
  const members = peers.map(({ seat, session }) => ({ session, seatKey: table?.validators[seat ?? 0]?.signingKey }));
  return {
    ...initialState("7QK4MZ2X", "Ada", null),
    online: true,
    members: members as Presence[],
    view: viewOf(facts),
  };
}

test("players whose links have ended are offline, although the room still lists them", () => {
  const linked = new Set<string>();
  const hasQuorum = (...facts: readonly TraceFact[]) => statusOf(stateAfter(...facts), "", linked).hasQuorum;
  expect(hasQuorum(peerUp(1))).toBe(true);
  expect(hasQuorum(...LINKS)).toBe(true);
  expect(hasQuorum(...LINKS, peerDown(2), peerDown(3))).toBe(false);
});

test("players whose links are up, and whose validators have long been silent, are offline", () => {
  const state = stateAfter(...LINKS, { type: "mode", mode: { type: "validating" } }, entered());
  const hasQuorumAfter = (ms: number) =>
    statusOf({ ...state, view: { ...state.view, at: state.view.at + ms } }, "", new Set()).hasQuorum;
  expect([0, 60_000].map(hasQuorumAfter)).toEqual([true, false]);
});

test("blocks count as pruned only while a player is linked", () => {
  const codeAfter = (...facts: readonly TraceFact[]) =>
    statusOf(stateAfter(...facts, { type: "unserved", by: 9 }), "", new Set()).error?.code;
  expect([codeAfter(peerUp(1)), codeAfter()]).toEqual(["pruned", undefined]);
});

test("P43: a halt on a lost branch is not reported as a fork", () => {
  const errorAt = (...rounds: readonly number[]) => {
    const state = stateAfter();
    const halt = { height: 7, certificates: rounds.map((round) => ({ round })) } as unknown as View["halt"];
    return statusOf({ ...state, view: { ...state.view, halt } }, "", new Set()).error;
  };
  expect(errorAt(0, 1)).toMatchObject({ code: "halted", detail: expect.stringContaining("two final blocks") });
  expect(errorAt(0, 2 ** 31)).toMatchObject({ code: "halted", detail: expect.stringContaining("was revived") });
});
