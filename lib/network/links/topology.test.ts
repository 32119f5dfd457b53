import { describe, expect, test } from "vitest";
import { ROOM_SESSIONS_MAX, type SessionId } from "@/lib/network/signaling/fields";
import { admit, createRoster, current, dismiss, type Member } from "./roster";
import { seatKeyOf } from "./testing/memoryTable";
import { LINKS_WANTED, SERVED_MAX, type Self, serves, wanted } from "./topology";

const id = (at: number): SessionId => at.toString(16).padStart(64, "0") as SessionId;
const free = (): boolean => false;
const inUse = (): boolean => true;
/** Nobody has a link, and nobody failed to answer yet. */
const FRESH = { isLinked: free, isUp: free, mayTry: inUse, failures: () => 0 };

/** Sessions 1 … seats are seats, those behind them observers. */
function roster(seats: number, observers: number) {
  const all = createRoster();
  for (let at = 1; at <= seats + observers; at++)
    admit(all, { session: id(at), seatKey: at <= seats ? seatKeyOf(`seat${at}`) : null, issuedAtMs: at }, free);
  return all;
}
const seat = (at: number): Self => ({ session: id(at), seatKey: seatKeyOf(`seat${at}`) });
const observer = (at: number): Self => ({ session: id(at), seatKey: null });
const sessions = (members: readonly Member[]): SessionId[] => members.map(({ session }) => session);

describe("the list of known peers", () => {
  test("uses a validator's most recently started session, even if an older session announces itself again", () => {
    const all = roster(2, 0);
    admit(all, { session: id(9), seatKey: seatKeyOf("seat1"), issuedAtMs: 50 }, free);
    expect(sessions(current(all))).toEqual([id(2), id(9)]);
    admit(all, { session: id(1), seatKey: seatKeyOf("seat1"), issuedAtMs: 99 }, free);
    expect(sessions(current(all))).toEqual([id(2), id(9)]);
  });

  test("falls back to a validator's older session when the newer session leaves", () => {
    const all = roster(2, 0);
    admit(all, { session: id(9), seatKey: seatKeyOf("seat1"), issuedAtMs: 50 }, free);
    dismiss(all, id(9));
    expect(sessions(current(all)).sort()).toEqual([id(1), id(2)]);
  });

  test("breaks a tie between two sessions independently of their order of arrival", () => {
    for (const order of [
      [1, 2],
      [2, 1],
    ]) {
      const all = createRoster();
      for (const at of order) admit(all, { session: id(at), seatKey: seatKeyOf("one"), issuedAtMs: 7 }, free);
      expect(sessions(current(all))).toEqual([id(2)]);
    }
  });

  test("evicts the least recently seen session, but never a connected session (P23)", () => {
    const all = roster(0, 1_000);
    expect(all.members.size).toBe(2 * ROOM_SESSIONS_MAX);
    expect(all.members.has(id(1_000))).toBe(true);
    admit(all, { session: id(5_000), seatKey: null, issuedAtMs: 0 }, inUse);
    expect(all.members.size).toBe(2 * ROOM_SESSIONS_MAX + 1);
  });

  test("keeps the validators, however many non-voting peers announce themselves", () => {
    expect(sessions(current(roster(2, 300)))).toEqual(expect.arrayContaining([id(1), id(2)]));
  });
});

describe("a validator", () => {
  test("dials every other validator and no non-voting peer", () => {
    const targets = wanted(seat(2), current(roster(4, 5)), FRESH);
    expect(sessions(targets).sort()).toEqual([id(1), id(3), id(4)]);
  });

  test("does not dial another session of its own seat", () => {
    const all = roster(2, 0);
    admit(all, { session: id(9), seatKey: seatKeyOf("seat1"), issuedAtMs: 50 }, free);
    expect(sessions(wanted(seat(1), current(all), FRESH))).toEqual([id(2)]);
  });

  test("that knows few validators also dials newcomers, which may have taken over seats", () => {
    const all = roster(1, 3);
    const newcomers = [11, 12, 13, 14].map(id);
    for (const session of newcomers) admit(all, { session, seatKey: seatKeyOf(session), issuedAtMs: 20 }, free, null);
    const targets = sessions(wanted(seat(9), current(all), FRESH));
    expect(targets[0]).toBe(id(1));
    expect(targets).toHaveLength(LINKS_WANTED);
    expect(newcomers).toEqual(expect.arrayContaining(targets.slice(1)));
    const silent = wanted(seat(9), current(all), { ...FRESH, failures: ({ seatKey }) => (seatKey === null ? 0 : 1) });
    expect(silent).toHaveLength(1 + LINKS_WANTED);
    const linked = new Set(targets);
    const then = wanted(seat(9), current(all), { ...FRESH, isLinked: (session) => linked.has(session) });
    expect(new Set(sessions(then))).toEqual(linked);
  });

  test("has eight inbound slots, for non-voting peers only", () => {
    const [one, watcher] = [current(roster(1, 0))[0], current(roster(0, 1))[0]] as [Member, Member];
    expect(serves(seat(7), watcher, SERVED_MAX - 1, true)).toBe(true);
    expect(serves(seat(7), watcher, SERVED_MAX, true)).toBe(false);
    expect(serves(seat(7), one, 0, true)).toBe(false);
  });
});

describe("an observer (non-voting peer)", () => {
  test("dials three validators, and keeps its existing links", () => {
    const members = current(roster(10, 10));
    const first = wanted(observer(99), members, FRESH);
    expect(first).toHaveLength(LINKS_WANTED);
    expect(first.every(({ seatKey }) => seatKey !== null)).toBe(true);
    const [kept] = [id(15)];
    const then = wanted(observer(99), members, { ...FRESH, isLinked: (session) => session === kept });
    expect(sessions(then)).toContain(kept);
    expect(then).toHaveLength(LINKS_WANTED);
  });

  test("dials other observers only if too few validators have free slots", () => {
    const members = current(roster(4, 3));
    const full = new Set([id(1), id(2), id(3)]);
    const targets = wanted(observer(99), members, { ...FRESH, mayTry: ({ session }) => !full.has(session) });
    expect(sessions(targets)[0]).toBe(id(4));
    expect(targets.filter(({ seatKey }) => seatKey === null)).toHaveLength(2);
  });

  test("dials one other validator and two observers after a validator did not respond", () => {
    const members = current(roster(4, 10));
    const [first] = wanted(observer(99), members, FRESH);
    const targets = wanted(observer(99), members, { ...FRESH, failures: (member) => (member === first ? 1 : 0) });
    const seats = targets.filter(({ seatKey }) => seatKey !== null);
    expect([targets.length, seats.length]).toEqual([LINKS_WANTED, 1]);
    expect(seats).not.toContain(first);
  });

  test("tries all peers before it retries an observer", () => {
    const members = current(roster(4, 10));
    const asked = new Map<SessionId, number>();
    const failures = ({ session }: Member): number => asked.get(session) ?? 0;
    for (let round = 0; round < 7; round++)
      for (const { session } of wanted(observer(99), members, { ...FRESH, failures }))
        asked.set(session, (asked.get(session) ?? 0) + 1);
    expect(asked.size).toBe(members.length);
    const watchers = members.filter(({ seatKey }) => seatKey === null);
    expect(watchers.map(({ session }) => asked.get(session)).filter((times) => times !== 1)).toHaveLength(2);
  });

  test("accepts other observers only while it reaches a validator", () => {
    const watcher = current(roster(0, 1))[0] as Member;
    expect(serves(observer(99), watcher, 0, false)).toBe(false);
    expect(serves(observer(99), watcher, 0, true)).toBe(true);
  });

  test("selects validators so that the load of many observers is spread", () => {
    const members = current(roster(8, 0));
    const load = new Map<SessionId, number>();
    for (let at = 100; at < 300; at++)
      for (const { session } of wanted(observer(at), members, FRESH)) load.set(session, (load.get(session) ?? 0) + 1);
    expect(load.size).toBe(8);
    for (const links of load.values()) expect(links).toBeGreaterThan(40);
  });
});

describe("an observer (non-voting peer) that is configured to link with all validators", () => {
  const members = current(roster(7, 5));
  const self = { ...observer(8), linksWithAll: true };

  test("dials every validator once its first link is up", () => {
    const isUp = (session: SessionId): boolean => session === id(2);
    const targets = wanted(self, members, { ...FRESH, isLinked: isUp, isUp });
    expect(sessions(targets).sort()).toEqual([1, 2, 3, 4, 5, 6, 7].map(id));
  });

  test("falls back to another observer if no validator answers, even while dials to validators are pending", () => {
    const crowd = current(roster(64, 5));
    const isUp = (session: SessionId): boolean => session > id(64) && dials.includes(session);
    const failed: SessionId[] = [];
    let dials: SessionId[] = [];
    for (let step = 0; step < 200 && !dials.some(isUp); step++) {
      // The oldest dial goes unanswered, and its seat may be tried again ten steps later.
      failed.push(...dials.splice(0, 1));
      dials = sessions(
        wanted({ ...self, session: id(99) }, crowd, {
          isUp,
          isLinked: (session) => dials.includes(session),
          mayTry: ({ session }) => !failed.slice(-10).includes(session),
          failures: ({ session }) => failed.filter((each) => each === session).length,
        }),
      ).sort((a, b) => Number(dials.includes(b)) - Number(dials.includes(a)) || dials.indexOf(a) - dials.indexOf(b));
    }
    expect(dials.some(isUp)).toBe(true);
  });
});
