import { expect, test } from "vitest";
import { ALONE_MAX_MS, createAttendance, STALLED_MS, STAY_MIN_MS } from "./attendance";

/** An attendance with two observers, and tables that say when theirs enters and leaves. */
function setUp() {
  const said: string[] = [];
  const clock = { nowMs: 0 };
  const table = (name: string, hasStarted: boolean, hasSeat: boolean) => {
    const made = {
      isSeatHere: hasSeat,
      hasSeat: (): boolean => made.isSeatHere,
      hasStarted: () => hasStarted,
      enter: () => void said.push(`+${name}`),
      leave: () => void said.push(`-${name}`),
    };
    return made;
  };
  return { said, clock, table, attendance: createAttendance(() => clock.nowMs, 2) };
}

test("a gateway at its table limit makes room for a running table by dropping abandoned tables, then unstarted ones, but no running one", () => {
  const { said, table, attendance } = setUp();
  for (const each of [table("lobby", false, true), table("deserted", true, false)]) attendance.request(each);
  expect(attendance.isFull()).toBe(false);
  const granted = ["a", "b", "c"].map((name) => attendance.request(table(name, true, true)));
  expect([granted, said.slice(2)]).toEqual([
    [true, true, false],
    ["-deserted", "+a", "-lobby", "+b"],
  ]);
  expect([attendance.isFull(), attendance.request(table("lobby", false, true))]).toEqual([true, false]);
});

test("a gateway at its table limit drops a table that has stopped making blocks, to follow another table", () => {
  const { said, clock, table, attendance } = setUp();
  const [running, stalled, next] = [
    table("running", true, true),
    table("stalled", true, true),
    table("next", true, true),
  ];
  for (const each of [running, stalled]) attendance.request(each);
  clock.nowMs = STALLED_MS - 1;
  attendance.progressed(running);
  expect(attendance.request(next)).toBe(false);
  clock.nowMs = STALLED_MS;
  expect([attendance.request(next), said.slice(2)]).toEqual([true, ["-stalled", "+next"]]);
});

test("a gateway that is full of abandoned tables drops the least recently requested one for a new table, but only after a minimum time", () => {
  const { said, clock, table, attendance } = setUp();
  const [a, b, c] = [table("a", true, false), table("b", true, false), table("c", true, false)];
  expect([a, b, c].map(attendance.request)).toEqual([true, true, false]);
  clock.nowMs = STAY_MIN_MS;
  expect([[a, c].map(attendance.request), said.slice(2)]).toEqual([
    [true, true],
    ["-b", "+c"],
  ]);
});

test("the gateway stops following a table one day after it last saw a validator there", () => {
  const { said, clock, table, attendance } = setUp();
  const visited = table("visited", true, false);
  attendance.request(visited);
  const lookAt = (nowMs: number, isSeatHere: boolean) => {
    [clock.nowMs, visited.isSeatHere] = [nowMs, isSeatHere];
    attendance.look();
    return said.at(-1);
  };
  expect(lookAt(ALONE_MAX_MS - 1, true)).toBe("+visited");
  expect(lookAt(2 * ALONE_MAX_MS - 2, false)).toBe("+visited");
  expect(lookAt(2 * ALONE_MAX_MS - 1, false)).toBe("-visited");
});
