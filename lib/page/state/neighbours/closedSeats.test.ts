import { expect, test, vi } from "vitest";
import { noticesOf } from "@/components/notices/notices";
import { tabsToReopen } from "@/components/notices/reopenNotice";
import { storeNameOf } from "@/lib/base/storeNames";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import { createTabStore } from "@/lib/validator/session/store";
import { watchClosedSeats } from "./closedSeats";

const ROOM = "7QK4MZ2X";
const alone = viewOf([entered()]);
const nameOf = (seat: number) => storeNameOf(ROOM, alone.table?.validators[seat]?.signingKey ?? "ff".repeat(32));

/** The state of a tab without links. @param held null without Web Locks */
async function stateWith(stored: readonly number[], held: readonly number[] | null): Promise<PageState> {
  const store = createTabStore(initialPageState(ROOM, "Ada", null));
  const after = vi.fn(() => () => undefined);
  watchClosedSeats(store, {
    stored: async () => stored.map(nameOf),
    locks: held === null ? undefined : { query: async () => ({ held: held.map((seat) => ({ name: nameOf(seat) })) }) },
    practice: () => [],
    after,
  });
  store.setState({ view: alone, online: true });
  await vi.waitFor(() => expect(after).toHaveBeenCalled());
  return store.getState();
}

test.each([
  ["no tab holds its lock", [0, 1, 2, 3], [0, 2], [1, 3], "reopen"],
  ["it is absent, where there are no locks", [0, 1, 2], null, [1, 2], "reopen"],
  ["its key is in this browser, and still has a seat", [0, 1, 9], [0], [1], "startOver"],
])("a validator can be reopened only if %s", async (_, stored, held, closed, action) => {
  const state = await stateWith(stored, held);
  expect(state.closed.map(({ seat }) => seat)).toEqual(closed);
  expect(noticesOf(state)).toMatchObject([{ action }]);
});

test("the notice reopens the fewest tabs that restore the quorum, and none without the server", async () => {
  const state = await stateWith([0, 1, 2, 3], [0]);
  expect(tabsToReopen(state)).toHaveLength(2);
  const withPractice = state.closed.map((it) => (it.seat > 1 ? { ...it, query: "watch" } : it));
  expect(tabsToReopen({ ...state, closed: withPractice })).toEqual(["watch"]);
  expect(tabsToReopen({ ...state, online: false })).toEqual([]);
  const view = viewOf([peerUp(1), peerUp(2), entered()]);
  expect(tabsToReopen({ ...state, view, closed: state.closed.slice(2) })).toEqual([]);
});
