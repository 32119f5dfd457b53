import { describe, expect, test } from "vitest";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import {
  block,
  counted,
  drawn,
  EXITED_IDLE,
  entered,
  heard,
  IDLE,
  peerUp,
  proposed,
  viewOf,
} from "@/lib/trace/testing/samples";
import { describeSeat, isShort, isSilent, linkOf, onlineOf, type SeatLink, seatSummaries } from "./seatSummary";

const nobody = { members: [], online: true };

describe("a validator's displayed status", () => {
  test("includes only the actions in the round that this tab has seen", () => {
    const view = viewOf([
      peerUp(2),
      entered(),
      drawn(2),
      proposed(2),
      counted("attest", 0),
      counted("attest", 2),
      counted("finality", 0),
      counted("nullify", 3, { reason: 2 }),
    ]);
    expect(seatSummaries(view, nobody).map((it) => describeSeat(it))).toEqual([
      "Seat 0, Ada, you, committed, attested, voted final",
      "Seat 1, Ben, offline",
      "Seat 2, Cai, connected, must propose, attested".replace("must propose", "proposed"),
      "Seat 3, Dee, offline, voted to give up the round",
    ]);
  });

  test("becomes offline only after a grace period for the first connections", () => {
    const since = (ms: number) => {
      const view = viewOf([peerUp(2), entered(), drawn(1), { type: "pass", ms }]);
      return { ...view, beganAt: STARTED_MS };
    };
    const links = (view: ReturnType<typeof since>) => [0, 1, 2, 3].map((seat) => linkOf(view, seat, nobody));
    expect(links(since(2_000))).toEqual(["self", "linking", "linked", "linking"]);
    expect(isShort(links(since(2_000)), 3)).toBe(false);
    expect(isSilent(since(2_000), 1)).toBe(false);
    expect(links(since(7_100))).toEqual(["self", "away", "suspect", "away"]);
    expect(isShort(links(since(7_100)), 3)).toBe(true);
    expect(isSilent(since(7_100), 1)).toBe(true);
    // An observer links with a few seats only, and takes the server's word for the others.
    expect(linkOf({ ...since(2_000), seat: null }, 1, nobody)).toBe("away");
  });

  test("P14: does not become silent while the table is idle and no block is due", () => {
    const rest = [peerUp(1), IDLE, heard(1), { type: "pass", ms: 20_000 }] as const;
    expect(linkOf(viewOf(rest), 1, nobody)).toBe("linked");
    // Until an empty block is due nobody has to say anything.
    expect(linkOf(viewOf([...rest, { type: "pass", ms: 42_000 }]), 1, nobody)).toBe("linked");
    expect(linkOf(viewOf([...rest, { type: "pass", ms: 44_000 }]), 1, nobody)).toBe("suspect");
    expect(linkOf(viewOf([...rest, EXITED_IDLE]), 1, nobody)).toBe("linked");
    expect(linkOf(viewOf([...rest, EXITED_IDLE, { type: "pass", ms: 20_000 }]), 1, nobody)).toBe("suspect");
  });

  test("does not repeat the seat number if that is also the validator's name", () => {
    const [summary] = seatSummaries(viewOf([]), nobody);
    expect(summary && describeSeat({ ...summary, name: "seat 0" })).toBe("Seat 0, you");
  });

  test("has as its head the last final block that the validator is known to have voted for", () => {
    const heads = (signers: readonly number[] | null) =>
      seatSummaries(viewOf([{ type: "final", block: block(1, { signers }), synced: false }]), nobody).map(
        ({ head }) => head !== null,
      );
    expect(heads([0, 2, 3])).toEqual([true, false, true, true]);
    expect(heads(null)).toEqual([false, false, false, false]);
    const behind = [block(1), block(2, { signers: [0, 1, 3] })].map(
      (it) => ({ type: "final", block: it, synced: false }) as const,
    );
    expect(seatSummaries(viewOf(behind), nobody)[2]?.head).toBe(block(1).id);
    // The certificate keeps the first quorum; a vote that came besides was cast all the same.
    const late = viewOf([
      entered(),
      counted("attest", 1),
      { type: "final", block: block(1, { signers: [0, 2, 3] }), synced: false },
    ]);
    expect(seatSummaries(late, nobody)[1]?.head).toBe(block(1).id);
  });

  test.each<[string, SeatLink, Parameters<typeof linkOf>[2]]>([
    ["the server lists the validator", "reported", { members: [memberOf(1)], online: true }],
    ["the server does not list the validator", "away", { members: [memberOf(3)], online: true }],
    ["the server is unreachable", "unknown", { members: [memberOf(1)], online: false }],
  ])("without a link to the validator, if %s, is “%s”", (_what, link, serverPresence) => {
    expect(linkOf(viewOf([entered()]), 1, serverPresence)).toBe(link);
  });

  test("is connecting, not unreachable, for a grace period after the validator rejoins", () => {
    const linkAfter = (ms: number, issuedAtMs: number) =>
      linkOf(viewOf([entered(), { type: "pass", ms }]), 1, {
        members: [{ ...memberOf(1), issuedAtMs: STARTED_MS + issuedAtMs }],
        online: true,
      });
    expect(linkAfter(62_000, 60_000)).toBe("linking");
    expect(linkAfter(66_000, 60_000)).toBe("reported");
    // A clock that is ahead does not hide for longer that the link is missing.
    expect(linkAfter(60_000, 600_000)).toBe("reported");
  });

  test("is “present” in a non-voting tab that is not connected to the validator, if the server lists the validator", () => {
    const view = viewOf([entered(), peerUp(2)], { seat: null });
    expect(linkOf(view, 1, { members: [memberOf(1)], online: true })).toBe("present");
    expect(linkOf(view, 1, { members: [], online: true })).toBe("away");
  });

  test.each<[string, boolean, readonly SeatLink[]]>([
    [
      "counts towards the quorum if a non-voting tab knows the validator only from the server",
      false,
      ["linked", "present", "present", "away"],
    ],
    ["does not count towards the quorum if it is offline", true, ["linked", "present", "away", "away"]],
    [
      "does not make a non-voting tab report a missing quorum if it is unknown",
      false,
      ["linked", "unknown", "unknown", "unknown"],
    ],
    [
      "does not count towards the quorum in a validator's tab if it is unknown",
      true,
      ["self", "linked", "unknown", "unknown"],
    ],
    [
      "does not count towards the quorum in a validator's tab if only the server lists the validator",
      true,
      ["self", "linked", "reported", "reported"],
    ],
    ["counts towards the quorum while it is connecting", false, ["self", "linked", "linking", "away"]],
    [
      "“connecting” does not hide a missing quorum if two of four validators are offline",
      true,
      ["self", "linking", "away", "away"],
    ],
  ])("%s", (_, short, links) => expect(isShort(links, 3)).toBe(short));

  test.each([
    ["online while it votes", { type: "validating" }, 3],
    ["offline while it is paused", { type: "paused" }, 2],
    ["offline while it waits to hear from its peers", { type: "listening", heard: 0, needed: 2 }, 2],
    ["offline after it has lost its stored votes", { type: "amnesiac", heard: 0, needed: 2 }, 2],
    ["offline after it has halted", { type: "halted" }, 2],
  ] as const)("counts the local validator as %s", (_what, mode, online) => {
    expect(onlineOf(["self", "linked", "linked", "suspect"], { mode })).toBe(online);
  });

  test("is connected if a link exists, whatever the server reports", () => {
    expect(linkOf(viewOf([peerUp(1)]), 1, { members: [], online: true })).toBe("linked");
    expect(linkOf(viewOf([]), 0, { members: [], online: false })).toBe("self");
  });

  const linkAfter = (...steps: Parameters<typeof viewOf>[0]) =>
    linkOf(viewOf([peerUp(1), entered(), ...steps]), 1, nobody);
  const pass = (ms: number) => ({ type: "pass", ms }) as const;

  test("P13: becomes silent if no valid message arrives in time, even while the link is up", () => {
    expect(linkAfter(pass(6_900))).toBe("linked");
    expect(linkAfter(pass(7_100))).toBe("suspect");
    expect(linkAfter(pass(7_100), heard(1))).toBe("linked");
    expect(linkAfter(pass(4_000), heard(1), pass(6_900))).toBe("linked");
    expect(linkAfter(pass(4_000), heard(1, false), heard(2), pass(3_100))).toBe("suspect");
  });

  test("does not become silent during the wait for an empty block, even if a transaction just arrived", () => {
    const view = viewOf([peerUp(1), entered(), pass(6_500)]);
    const table = view.table && { ...view.table, params: { ...view.table.params, idleMs: 4_000 } };
    expect(linkOf({ ...view, table, pool: { ...view.pool, waiting: 1 } }, 1, nobody)).toBe("linked");
  });

  test("P13: in a long-overdue round, becomes silent after 40 s without a message, but not after 20 s", () => {
    expect(linkAfter(pass(40_000), heard(1), pass(20_000))).toBe("linked");
    expect(linkAfter(pass(20_000), heard(1), pass(40_000))).toBe("suspect");
  });

  test("does not become silent because the local validator is or was paused", () => {
    const paused = [{ type: "mode", mode: { type: "paused" } }, pass(60_000)] as const;
    expect(linkAfter(...paused)).toBe("linked");
    expect(linkAfter(...paused, { type: "mode", mode: { type: "validating" } })).toBe("linked");
  });
});
