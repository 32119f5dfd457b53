import { describe, expect, test } from "vitest";
import { noticesOf, stuckNotice } from "@/components/notices/notices";
import { seatNews } from "@/components/seats/selectors/seatNews";
import { present } from "@/lib/base/assert";
import { amendedBy } from "@/lib/page/selectors/amendmentText";
import { eventLine } from "@/lib/page/selectors/eventText";
import { emptyForm, PRESET_TEXTS, paramsOf } from "@/lib/page/state/joining/tableForm";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import type { Header } from "@/lib/protocol/chain/header";
import type { PublicKey, Seed, SetHash } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { changeTransaction, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { stamped } from "@/lib/protocol/chain/stamp";
import type { Motion } from "@/lib/protocol/chain/standing";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { AgendaView, TraceEvent, TraceFact } from "@/lib/trace/trace";
import { EMPTY_AGENDA, type View } from "@/lib/trace/view";
import { draftOf, EMPTY_FORM, hasPace, paramRows, withPace } from "./amendForm";
import { motionCards, removalRefusal } from "./motions";

const PARAMS = unboundedParams(PRESETS.fast);
const KEY = hexId(77) as PublicKey;
const amend = (name: string, value: number) =>
  ({ type: "amend", amendment: { values: [{ name, value }], keys: [] } }) as const;

function viewWith(agenda: Partial<AgendaView> = {}, facts: readonly TraceFact[] = []): View {
  const view = viewOf([peerUp(1), peerUp(2), peerUp(3), entered(), ...facts]);
  const table = { ...present(view.table, "a table"), params: PARAMS };
  return { ...view, table, agenda: { ...EMPTY_AGENDA, seat: 0, ...agenda } };
}
const table = present(viewWith().table, "a table");
const pending = (motion: Motion) => viewWith({ motions: [{ id: hexId(1), motion, seats: [1], obstacle: null }] });

describe("the amendment form", () => {
  test("includes only the changed values, as the CLI command does", () => {
    const draft = draftOf(table, { ...EMPTY_FORM, values: { roundMs: " 2000 ", idleMs: `${PARAMS.idleMs}` } });
    expect(draft).toMatchObject({ value: { amendment: amend("roundMs", 2_000).amendment } });
  });

  test("accepts one key per line, including with CRLF line endings", () => {
    const added = { readers: `\r\n${KEY.toUpperCase()}\r\n`, submitters: "" };
    const changes = [{ name: "readers", after: "listed" }, { name: `reader ${KEY}` }];
    expect(draftOf(table, { ...EMPTY_FORM, added })).toMatchObject({ value: { changes } });
  });

  test.each(["", "soon", "-1", "1.5", "1"])("rejects a roundMs of %j with a reason", (roundMs) => {
    expect(draftOf(table, { ...EMPTY_FORM, values: { roundMs } })).toEqual({
      ok: false,
      error: expect.stringMatching(/got .*want /),
    });
  });
});

test("a peer's invalid amendment lists no changes, and bidi controls in its text are escaped", () => {
  const [card] = motionCards(pending(amend("round\u202eMs", 1)));
  expect(card).toMatchObject({ changes: [], obstacle: expect.stringContaining('"round\\u202eMs"') });
});

test.each([
  ["maxBlockTxs", 1, "all but stop the table"],
  ["roundMs", 600_000, "all but stop the table"],
  ["maxDriftMs", 500, "all but stop the table"],
  ["maxTxBytes", 2 ** 17, "cannot be undone"],
  ["sealedMax", 256, "cannot be undone"],
])("a proposed amendment that sets %s to %i shows a warning with the words “%s”", (name, value, warning) => {
  expect(motionCards(pending(amend(name, value)))[0]?.notes.join()).toContain(warning);
});

test("a proposed amendment warns that approving it replaces the operator's earlier request", () => {
  const own = { id: hexId(2), request: { type: "motion", motion: amend("maxBlockTxs", 500) }, expiresAtMs: 1 } as const;
  const view = viewWith({
    ...pending(amend("maxBlockTxs", 600)).agenda,
    requests: [own],
  });
  const [card] = motionCards(view);
  expect(card?.notes.join()).toMatch(/replaces your earlier request \w+ \(maxBlockTxs: 10000 -> 500\)/);
});

test("a pending validator removal warns that the fault tolerance f decreases", () => {
  const key = present(table.validators[2], "a seat").signingKey;
  expect(motionCards(pending({ type: "remove", key }))[0]?.notes.join()).toContain("Warning: f falls from 1 to 0.");
});

test("notices and event descriptions distinguish an amendment from a validator removal", () => {
  const params = { ...PARAMS, roundMs: 2_000 };
  const seated = { type: "seated", from: 5, seat: 0, peers: [], params } as const;
  const amended = { ...seated, validators: table.validators, paramsBefore: PARAMS };
  const removed = { ...seated, validators: table.validators.toSpliced(1, 1) };
  const told = (fact: TraceFact) => [
    seatNews(viewWith({}, [fact, peerUp(1), peerUp(2)]), { members: [], online: null }, 0)[0]?.title,
    eventLine({ ...fact, seq: 1, at: 0, causeSeq: null } as TraceEvent, table).text,
  ];
  expect(told(amended)).toEqual(["The table is amended from #5", "Amendment from height 5: roundMs: 1000 → 2000"]);
  expect(told(removed)).toEqual([
    expect.stringMatching(/^3 seats from #5: .* is no longer/),
    expect.stringMatching(/^Validator set/),
  ]);
});

test("a block with an amendment transaction is shown as amending the table only if its header commits to new parameters", () => {
  const change = { ...amend("roundMs", 2_000), before: hexId(2) as SetHash, until: 9 };
  const body = [changeTransaction({ change, consent: NO_CONSENT, approvals: [] })];
  const withSeed = (seedAfter: Seed) => amendedBy({ header: { seedAfter } as Header, body });
  expect(withSeed(hexId(3) as Seed)).toBeNull();
  expect(withSeed(stamped(hexId(3) as Seed, PARAMS))).toEqual(["roundMs = 2000"]);
});

test.each([
  ["a validator is offered a revival of the table", 0, true, "revive"],
  ["a non-voting tab is told that the table is stuck, and is offered no action", null, true, "none"],
  ["a non-voting tab does not report a stuck table until that is certain", null, false, undefined],
])("P43: if too many validators may have lost their data, %s", (_, seat, isCertain, action) => {
  const view = viewWith({ seat, stuck: { lost: isCertain ? [1, 2] : [1], apart: [], absent: [3], isCertain } });
  const notices = noticesOf({ ...initialPageState("7QK4MZ2X", "Ada", null), online: true, view });
  expect(notices.find(({ kind }) => kind === "stuck")?.action).toBe(action);
});

test.each([
  ["no revival is offered while the round is at most 5 s overdue", 6_000, undefined],
  ["a revival is offered once the round is over 5 s overdue", 6_001, "revive"],
])("P43: if one validator has lost its data, %s", (_, heardAt, action) => {
  const known = viewWith({ seat: 0, weakened: { lost: [1], apart: [], absent: [], isCertain: false } });
  const peers = [1, 2, 3].map((seat) => ({ seat, heardAt }) as View["peers"][number]);
  const view = { ...known, peers, rounds: [{ enteredAt: 0, deadlineMs: 1_000 } as View["rounds"][number]] };
  expect(stuckNotice({ ...initialPageState("7QK4MZ2X", "Ada", null), view })?.action).toBe(action);
});

test("the default table finds its own pace, can choose every other, and is not advised to turn sealing off", () => {
  const params = paramsOf(emptyForm);
  for (const { preset } of PRESET_TEXTS)
    expect(draftOf({ ...table, params }, withPace(EMPTY_FORM, preset))?.ok).toBe(
      preset === "steady" ? undefined : true,
    );
  expect(PRESET_TEXTS.find(({ preset }) => hasPace(params, EMPTY_FORM, preset))?.title).toBe("Steady");
  expect(paramRows(params).find(({ name }) => name === "sealedMax")?.text).toContain("it stays on");
});

test("a removal is offered only if the parameters allow the smaller table", () => {
  const sealing = { ...table, params: paramsOf(emptyForm) };
  expect(removalRefusal(table)).toBeNull();
  expect(removalRefusal({ ...sealing, n: 5 })).toBeNull();
  expect(removalRefusal(sealing)).toContain("sealed transactions need 4 seats");
  expect(removalRefusal({ ...table, n: 2, params: { ...PARAMS, delegation: "whitepaper" } })).toContain("needs 2");
});

test("Approve is offered beside an obstacle only if the validator would accept the approval", () => {
  const motions = [{ id: hexId(1), motion: amend("roundMs", 2_000), seats: [1], obstacle: "got x" }];
  const views = [viewWith({ motions }), pending(amend("roundMs", 1))];
  expect(views.flatMap(motionCards).map(({ mayApprove }) => mayApprove)).toEqual([true, false]);
});
