import { expect, test } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import { ignoringAbsentServer } from "./seat";

const ABSENT: readonly HeadlessEvent[] = [
  { event: "offline" },
  { event: "warning", code: "unreachable", detail: "fetch failed" },
];

function passed(...events: readonly HeadlessEvent[]): HeadlessEvent[] {
  const told: HeadlessEvent[] = [];
  events.forEach(ignoringAbsentServer("http://localhost:3000", (event) => told.push(event)));
  return told;
}

test("a validator warns that the default server is unreachable only if it has reached that server before", () => {
  const other = { event: "warning", code: "peer-unreached", detail: "nothing listens there" } as const;
  expect(passed(...ABSENT, other, { event: "online" }, ...ABSENT)).toEqual([other, { event: "online" }, ...ABSENT]);
});

test("a validator that cannot find its table suggests both --peer and --server", () => {
  expect(passed({ event: "waiting", what: "server", detail: "" })).toMatchObject([
    { what: "server", detail: expect.stringMatching(/--peer.*--server/) },
  ]);
});
