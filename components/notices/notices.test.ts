import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import type { NoticeKind } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import type { BlockId, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { seatName } from "@/lib/trace/selectors/rounds";
import { entered, heard, peerUp, viewOf } from "@/lib/trace/testing/samples";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { Mode } from "@/lib/trace/trace";
import type { Self } from "@/lib/validator/session/state";
import { noticesOf } from "./notices";

const ROOM = { seatsMax: 4 } as NonNullable<PageState["room"]>;
const SELF: Self = {
  session: "",
  signingKey: null,
  purpose: "observer",
  why: "asked",
  durable: true,
  overPlainHttp: false,
};
const everybody = [peerUp(1), peerUp(2), peerUp(3), entered()];
const stateOf = (changes: Partial<PageState>): PageState => ({
  ...initialPageState("7QK4MZ2X", "Ada", null),
  online: true,
  view: viewOf(everybody),
  ...changes,
});
const kinds = (changes: Partial<PageState>): readonly NoticeKind[] =>
  noticesOf(stateOf(changes)).map(({ kind }) => kind);
const inMode = (mode: Mode, n = 4) => ({ view: viewOf([...everybody, { type: "mode", mode }], { n }) });

describe("notices", () => {
  test("there are none when all is well", () => expect(kinds({})).toEqual([]));

  test("a proposer that is consistently late is named, along with possible harmless explanations", () => {
    const view = viewOf(everybody);
    const seats = view.seats.map((it, seat) => ({
      ...it,
      delaysMs: Array(8).fill(seat === 2 ? view.table?.params.roundMs : 5),
    }));
    const [notice, ...more] = noticesOf(stateOf({ view: { ...view, seats } }));
    expect([notice?.title, more]).toEqual([`${seatName(view, 2)} proposes consistently late`, []]);
    expect(notice?.text).toContain("slow link");
  });

  test("a replaced validator that may no longer submit is told that it cannot send its pending transaction", () => {
    const { view } = inMode({ type: "observing", why: "replaced" });
    const status = { type: "refused", code: "not-submitter", detail: "" } as const;
    const transactions = [{ id: "ab".repeat(32) as TxId, status, at: 0, finalAt: null }];
    expect(noticesOf(stateOf({ view }))[0]?.text).toContain("Nothing that you submitted is lost");
    expect(noticesOf(stateOf({ view: { ...view, transactions } }))[0]?.text).toContain("cannot send");
  });

  test.each<[string, Partial<PageState>, readonly NoticeKind[]]>([
    [
      "a tab that has left says so, and hides earlier errors",
      { left: true, trouble: userErrorOf("crash", ""), online: false },
      ["left"],
    ],
    ["a paused validator says so", inMode({ type: "paused" }), ["paused"]],
    [
      "a validator that waits for peers before voting says so",
      inMode({ type: "listening", heard: 1, needed: 2 }),
      ["listening"],
    ],
    [
      "a validator that is recovering from lost votes says so",
      inMode({ type: "amnesiac", heard: 1, needed: 3 }),
      ["amnesiac"],
    ],
    [
      "a validator that has lost votes at a table of three says that the table has ended",
      inMode({ type: "amnesiac", heard: 1, needed: 3 }, 3),
      ["table-over"],
    ],
    [
      "a crashed validator says that it has stopped",
      inMode({ type: "stopped", code: "crash", detail: "got x" }),
      ["stopped"],
    ],
    ["a tab that chose not to vote shows no notice", inMode({ type: "observing", why: "asked" }), []],
    [
      "a tab whose seat is already in use says that it does not vote",
      inMode({ type: "observing", why: "seat-in-use" }),
      ["observing"],
    ],
    ["a clock error is shown as an error notice", { trouble: userErrorOf("clock-off", "got x") }, ["trouble"]],
    ["a failed peer connection alone causes no notice", { trouble: userErrorOf("no-route", "got x") }, []],
    ["a tab with peers reports a lost signaling server", { online: false }, ["signaling-lost"]],
    [
      "a sole validator does not report a lost signaling server",
      { online: false, view: viewOf([entered()], { n: 1 }) },
      [],
    ],
    [
      "a tab without server and peers says that it is offline",
      { online: false, view: viewOf([entered()]) },
      ["offline"],
    ],
    // A tab with no network at all cannot blame a firewall or the server.
    [
      "an offline tab does not also report failed peer connections",
      { online: false, trouble: userErrorOf("no-route", "got x"), view: viewOf([entered()]) },
      ["offline"],
    ],
    [
      "a tab that has left does not say that it is offline",
      { online: false, left: true, view: viewOf([entered()]) },
      ["left"],
    ],
    ["a clock that is 1.8 s behind is reported", { clockOffMs: -1_800 }, ["clock-off"]],
    ["a clock that is 0.3 s behind is not reported", { clockOffMs: -300 }, []],
    ["a clock that is 1.8 s ahead is reported", { clockOffMs: 1_800 }, ["clock-off"]],
    ["a clock that is 0.3 s ahead is not reported", { clockOffMs: 300 }, []],
    ["full storage is reported", { view: viewOf([...everybody, { type: "storage", full: true }]) }, ["storage-full"]],
    ["a tab that catches up calls no peer absent", { view: viewOf([{ type: "behind", by: 40 }]) }, []],
    [
      "a lag of 2 blocks is reported if no peer serves them",
      { view: viewOf([...everybody, { type: "unserved", by: 2 }]) },
      ["behind"],
    ],
    ["storage that is not durable is reported", { self: { ...SELF, durable: false } }, ["not-durable"]],
    ["a page served over plain HTTP shows a warning", { self: { ...SELF, overPlainHttp: true } }, ["plain-http"]],
    [
      "a private key that scripts can read causes a warning",
      { self: { ...SELF, isKeyReadable: true } },
      ["readable-key"],
    ],
    [
      "the plain HTTP warning replaces the warning about a readable key",
      { self: { ...SELF, isKeyReadable: true, overPlainHttp: true } },
      ["plain-http"],
    ],
    ["a tab that the browser has discarded says so", { wasDiscarded: true }, ["discarded"]],
    [
      "a wrong clock is reported above the plain HTTP warning",
      { self: { ...SELF, overPlainHttp: true }, clockOffMs: 18_000 },
      ["clock-off", "plain-http"],
    ],
  ])("%s", (_, changes, expected) => expect(kinds(changes)).toEqual(expected));

  test.each([
    [18_000, "18.0 s ahead of"],
    [-1_800, "1.8 s behind"],
    [-45_000, "45.0 s behind"],
    [-60_200, "1 minute behind"],
    [3_599_990, "1 hour ahead of"],
    [-180_000_000, "2 days behind"],
  ])("a clock that is off by %i ms is %s the server's", (clockOffMs, words) =>
    expect(noticesOf(stateOf({ clockOffMs })).map(({ title }) => title)).toEqual([
      `This clock is ${words} the server's`,
    ]),
  );

  test.each([
    [1, "1 block is missing here, and no peer is serving it"],
    [2, "2 blocks are missing here, and no peer is serving them"],
  ])("report %i missing blocks that no peer serves", (by, title) => {
    const view = viewOf([...everybody, { type: "unserved", by }]);
    expect(noticesOf(stateOf({ view })).map((notice) => notice.title)).toEqual([title]);
  });

  test("if the quorum needs validators that ran inside a closed page, the notice says how to restore them, and offers a new table", () => {
    const view = viewOf([peerUp(1), entered()]);
    const called = (...names: string[]) => {
      const validators = view.table?.validators.map((one, seat) => ({ ...one, name: names[seat] ?? one.name })) ?? [];
      const table = view.table === null ? null : { ...view.table, validators };
      return noticesOf(stateOf({ view: { ...view, table }, members: [memberOf(1)] }))[0];
    };
    expect(called("Ada", "Ben", "Cai (practice)", "Dee (practice)")).toMatchObject({
      title: "2 of 4 voting, 3 needed: the table waits",
      text: expect.stringMatching(/Cai and Dee have left.*with the practice validators of its page/),
      action: "startOver",
    });
  });

  test("offline validators are distinguished from unreachable validators", () => {
    const view = viewOf([peerUp(1), entered()]);
    const [absent] = noticesOf(stateOf({ view, members: [memberOf(1)] }));
    expect(absent).toMatchObject({
      title: "2 of 4 voting, 3 needed: the table waits",
      action: "startOver",
      also: "share",
    });
    expect(noticesOf(stateOf({ view, members: [memberOf(1)] }), true)[0]).toMatchObject({ action: "none" });
    const [split] = noticesOf(stateOf({ view, members: [memberOf(1), memberOf(2), memberOf(3)] }));
    expect(split?.title).toBe("No connection to Cai and Dee: 2 of 4 connected, 3 needed");
    expect(split?.text).toMatch(/^The server still lists them, and this tab keeps trying/);
    const relayUse = { sessions: [], error: "The relay is off." };
    const [refused] = noticesOf(stateOf({ view, members: [memberOf(1), memberOf(2), memberOf(3)], relayUse }));
    expect(refused?.text).toMatch(/^There is no direct path so far\. The relay is off\./);
    // Without the server, the tab cannot tell an offline validator from an unreachable one.
    expect(kinds({ view, members: [memberOf(2)], online: false })).toEqual(["no-quorum", "signaling-lost"]);
  });

  test("a non-voting tab relies on the server's member list for validators that it is not connected to", () => {
    const watching = (n: number) =>
      viewOf([peerUp(1), peerUp(2), entered(), { type: "mode", mode: { type: "observing", why: "asked" } }], {
        n,
        seat: null,
      });
    const seven = [0, 1, 2, 3, 4, 5, 6].map(memberOf);
    expect(kinds({ view: watching(7), members: seven })).toEqual([]);
    expect(kinds({ view: watching(7), members: seven.slice(0, 4) })).toEqual(["no-quorum"]);
    const turnedAway = viewOf([entered(), { type: "mode", mode: { type: "observing", why: "no-seat" } }], {
      seat: null,
    });
    expect(kinds({ view: turnedAway, members: [memberOf(0)] })).toEqual(["no-quorum", "observing"]);
    // Without the server, the tab cannot tell which other validators are online.
    expect(kinds({ view: watching(7), members: seven, online: false })).toEqual(["signaling-lost"]);
  });

  test("the lobby reports an unreachable server, because the table cannot start without the server", () => {
    const lobby = { view: initialPageState("7QK4MZ2X", "Ada", null).view, room: ROOM };
    expect(kinds({ ...lobby, online: true })).toEqual([]);
    expect(kinds({ ...lobby, online: false })).toEqual(["lobby-lost"]);
    expect(kinds({ ...lobby, online: false, trouble: userErrorOf("no-route", "got x") })).toEqual(["lobby-lost"]);
    const trouble = userErrorOf("no-route", "got x");
    expect(kinds({ ...lobby, trouble })).toEqual([]);
    expect(kinds({ ...lobby, trouble, linkage: { seats: [], unlinked: [[0, 1]], starting: false } })).toEqual([]);
    expect(kinds({ ...lobby, room: null, online: false, trouble: userErrorOf("unreachable", "got nothing") })).toEqual([
      "trouble",
    ]);
  });

  test("connected but silent validators are named, and do not count towards the quorum", () => {
    const steps = [peerUp(1), peerUp(2), peerUp(3), entered(), { type: "pass", ms: 9_000 }, heard(2)] as const;
    const [silent] = noticesOf(stateOf({ view: viewOf(steps), members: [memberOf(1), memberOf(2), memberOf(3)] }));
    expect(silent?.title).toBe("2 of 4 voting, 3 needed: the table waits");
    expect(silent?.text).toContain("Ben and Dee are connected but not voting");
  });

  test("after a fork, the halt notice comes first, and names the validators that signed both conflicting blocks", () => {
    const view = viewOf([
      peerUp(1),
      { type: "halted", height: 7, blockIds: ["aa" as BlockId, "bb" as BlockId], liars: [1, 3] },
    ]);
    const [first] = noticesOf(stateOf({ view }));
    expect(first?.kind).toBe("halted");
    expect(first?.text).toContain("Ben and Dee");
  });

  test("on a lost branch, the halt notice accuses nobody, and says how to follow the table again", () => {
    const blockIds = ["aa" as BlockId, "bb" as BlockId] as const;
    const certificates = blockIds.map((blockId, era) => ({
      blockId,
      round: era * ROUNDS_MAX,
      signers: [],
      signatures: [],
    }));
    const [first] = noticesOf(
      stateOf({ view: viewOf([{ type: "halted", height: 7, blockIds, liars: [], certificates }]) }),
    );
    expect(first).toMatchObject({ title: expect.stringContaining("revived"), text: expect.stringContaining("Forget") });
  });
});

describe("a notice claims only what holds now", () => {
  const lobby = { view: initialPageState("7QK4MZ2X", "Ada", null).view, room: ROOM };

  test("an injected partition is not blamed on the other validators, and the first button heals it", () => {
    const cut = {
      type: "fault",
      id: 1,
      seat: 0,
      fault: { type: "cut", seats: [2, 3] },
      sinceMs: 0,
      untilMs: 1e6,
    } as const;
    const view = viewOf([...everybody, cut, { type: "pass", ms: 9_000 }, heard(1)]);
    const [first] = noticesOf(stateOf({ view, members: [1, 2, 3].map(memberOf) }));
    expect(first).toMatchObject({ action: "heal", text: "An injected fault drops messages between validators." });
  });

  test("too few seats are no longer reported when a second seat is taken", () => {
    const refused = { ...lobby, trouble: userErrorOf("too-few-seats", "got 1") };
    expect(kinds({ ...refused, lobbySeats: ["aa"] as PublicKey[] })).toEqual(["trouble"]);
    expect(kinds({ ...refused, lobbySeats: ["aa", "bb"] as PublicKey[] })).toEqual([]);
  });

  test("a stopped validator claims no progress, of its own or of the table", () => {
    const view = { ...inMode({ type: "stopped", code: "crash", detail: "" }).view, behindBy: 40 };
    const notices = noticesOf(stateOf({ view, online: false, trouble: userErrorOf("crash", "") }));
    expect(notices.map(({ kind }) => kind)).toEqual(["stopped", "trouble", "signaling-lost"]);
    expect(JSON.stringify(notices)).not.toMatch(/continue|keeps running/);
  });

  test("a watcher is not told that it keeps a seat", () => {
    const notices = noticesOf(stateOf({ ...lobby, self: SELF, online: false, wasDiscarded: true }));
    expect(notices.map(({ text }) => /(its|your) seat/i.test(text))).toEqual([false, false]);
  });
});

test("the address of a seat whose keys are lost first offers to stand in, and then says that the tab waits", () => {
  function first(why: "no-seat" | "standing-in", peers = [0, 2, 3], behindBy = 0) {
    const mode = { type: "observing", why } as const;
    const view = viewOf([...peers.map((seat) => peerUp(seat)), entered(), { type: "mode", mode }], { seat: null });
    const table = present(view.table, "a table");
    const changing = { ...view, behindBy, table: { ...table, params: { ...table.params, awayMs: 0 } } };
    return noticesOf(stateOf({ view: changing, missingKeyStart: table.validators[1]?.signingKey ?? "" }))[0];
  }
  expect(first("no-seat")).toMatchObject({ kind: "seat-missing", action: "standIn", also: "chooseName" });
  expect(first("no-seat", [0, 2, 3], 50), "while it catches up").toMatchObject({ kind: "seat-missing" });
  expect(first("standing-in")).toMatchObject({ title: "You are waiting for a seat", action: "chooseName" });
  expect(first("no-seat", [0]), "without a quorum").toMatchObject({ kind: "seat-missing", action: "dismiss" });
});
