/** The page claims that a quorum is missing, or blames a firewall, only when it knows. */
import { expect, test } from "vitest";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import { watchLosses } from "@/lib/page/state/notices/lossWatch";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { phaseOf } from "@/lib/trace/phase";
import { counted, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { View } from "@/lib/trace/view";
import { createTabStore } from "@/lib/validator/session/store";
import { describeLeave } from "./leaving";
import { noticesOf } from "./notices";

const members = [1, 2, 3].map((seat) => ({ ...memberOf(seat), issuedAtMs: 0 }));
const stateOf = (view: View, more: Partial<PageState> = {}): PageState => ({
  ...initialPageState("7QK4MZ2X", "Ada", null),
  ...{ online: true, members, view, ...more },
});
const pass = (ms: number) => ({ type: "pass", ms }) as const;
const linked = [peerUp(1), peerUp(2), peerUp(3), entered()];

test("a round is shown as overdue once a validator votes to give it up; a passed deadline alone is not enough", () => {
  const lateMs = STARTED_MS + 60_000;
  expect(phaseOf(viewOf([entered()]), lateMs)).toBe("commit");
  expect(phaseOf(viewOf([entered(), pass(8_000), counted("nullify", 0)]), lateMs)).toBe("overdue");
  expect(phaseOf(viewOf([entered(), pass(8_000), counted("nullify", 1)], { seat: null }), lateMs)).toBe("overdue");
});

test("no validator is reported missing while the tab connects or its extra in-page validators start", () => {
  const loading = (ms: number): View => ({ ...viewOf([peerUp(1), entered(), pass(ms)]), beganAt: STARTED_MS });
  expect(noticesOf(stateOf(loading(12_000)))).toEqual([]);
  expect(noticesOf(stateOf(loading(16_000), { members: [], returning: 2 }))).toEqual([]);
  expect(noticesOf(stateOf(loading(16_000), { members: [] }))).toMatchObject([{ action: "startOver", also: "share" }]);
});

test("validators that seem silent count as missing only when a round has timed out", () => {
  expect(noticesOf(stateOf(viewOf([...linked, pass(7_900)])))).toEqual([]);
  expect(noticesOf(stateOf(viewOf([...linked, pass(8_000), counted("nullify", 0)])))).toMatchObject([
    { kind: "no-quorum" },
  ]);
});

test("after peers disconnect, the notice suggests a network problem only once the server has had time to detect closed tabs", () => {
  const store = createTabStore(stateOf(viewOf(linked)));
  const timers: (() => void)[] = [];
  watchLosses(store, (_, run) => {
    timers.push(run);
    return () => undefined;
  });
  store.setState({ view: viewOf([peerUp(1), entered()]) });
  const [early] = noticesOf(store.getState());
  expect(early).toMatchObject({ action: "links", also: "startOver", text: expect.not.stringContaining("firewall") });
  for (const run of timers) run();
  expect(noticesOf(store.getState())[0]?.text).toContain("The server still lists them");
});

test("tabs get time to return to a server that was down, before the page shows an error or offers a new table", () => {
  const store = createTabStore(stateOf(viewOf([entered()]), { online: false }));
  const timers: (() => void)[] = [];
  watchLosses(store, (_, run) => {
    timers.push(run);
    return () => undefined;
  });
  store.setState({ online: true, trouble: userErrorOf("no-route", "got x") });
  expect(noticesOf(store.getState())).toEqual([
    expect.objectContaining({
      tone: "warn",
      action: "links",
      text: expect.stringMatching(/^The server responds again/),
    }),
  ]);
  for (const run of timers) run();
  expect(noticesOf(store.getState())).toMatchObject([{ tone: "fail" }, { action: "startOver" }]);
});

test("if the server refuses to relay for a tab that has lost its links, the notice shows the reason at once", () => {
  const relayUse = { sessions: [], error: "The allowance is used up." };
  const [notice] = noticesOf(stateOf(viewOf([entered()]), { relayUse, hasFreshLoss: true }));
  expect(notice?.text).toMatch(/The allowance is used up\..* may be closed/);
  const watching = { relayUse, hasFreshLoss: true, trouble: userErrorOf("no-route", "got x") };
  expect(noticesOf(stateOf(viewOf([entered()], { seat: null }), watching))[0]?.kind).toBe("trouble");
});

test("a tab whose links go through the server is not told that the table runs without the server", () => {
  const titleWith = (...sessions: PageState["relayUse"]["sessions"]) =>
    noticesOf(stateOf(viewOf(linked), { online: false, relayUse: { sessions, error: null } }))[0]?.title;
  expect(titleWith()).toBe("The server is unreachable, but the table keeps running");
  expect(titleWith(memberOf(1).session)).toBe("The server is unreachable");
});

test("a late tab is not offered a seat while the table has no quorum", () => {
  const view = viewOf([peerUp(1), entered(), { type: "mode", mode: { type: "observing", why: "no-seat" } }], {
    seat: null,
  });
  const changing = { ...view, table: view.table && { ...view.table, params: { ...view.table.params, awayMs: 0 } } };
  const actions = (present: PageState["members"]) =>
    noticesOf(stateOf(changing, { members: present })).map(({ action }) => action);
  expect([actions(members), actions(members.slice(0, 1))]).toEqual([["standIn"], ["share"]]);
});

test("if resuming this browser's validators restores the quorum, the notice offers that instead of starting over", () => {
  const state = stateOf(viewOf([...linked, pass(8_000), counted("nullify", 0)]));
  expect(noticesOf(state, false, [1, 2])).toMatchObject([
    { action: "resumeAll", text: expect.stringMatching(/^Ben and Cai are paused/) },
  ]);
  expect(noticesOf(state, false, [1])).toMatchObject([{ action: "startOver" }]);
});

test("a non-voting tab is offered the start page if there is no quorum, and its notices never mention a seat", () => {
  const view = viewOf([peerUp(1), entered()], { seat: null });
  expect(noticesOf(stateOf(view, { members: members.slice(0, 1) }))).toMatchObject([
    { also: "home", text: expect.stringContaining("the invitation appears here") },
  ]);
  const [left] = noticesOf(stateOf(view, { left: true }));
  const [offline] = noticesOf(stateOf({ ...view, peers: [] }, { online: false }));
  for (const text of [left?.text, offline?.text, describeLeave(stateOf(view))]) expect(text).not.toContain("seat");
});

test("while the server is unreachable, the no-quorum notice offers no action", () => {
  const [notice] = noticesOf(stateOf(viewOf([peerUp(1), entered()]), { online: false }));
  expect(notice).toMatchObject({ kind: "no-quorum", action: "none" });
});

test("if this browser pauses too many validators, the no-quorum notice appears immediately", () => {
  const state = stateOf(viewOf(linked));
  expect(noticesOf(state, false, [1])).toEqual([]);
  expect(noticesOf(state, false, [1, 2])).toMatchObject([
    { title: "2 of 4 voting, 3 needed: the table waits", action: "resumeAll" },
  ]);
});
