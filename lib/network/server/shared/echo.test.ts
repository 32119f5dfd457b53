/** When a server takes its notifications for missing, and for working again. */
import { expect, test } from "vitest";
import { createDatabaseHealth } from "@/lib/network/postgres/health";
import { createEcho } from "./echo";

test.each([
  ["shshshshshsh", "ok", false, 0],
  ["sshhsshhsshh", "ok", false, 0],
  ["sss", "ok", true, 0],
  ["sssss", "no-notifications", true, 1],
  ["ssssshhhhssssshhh", "no-notifications", true, 2],
  ["ssssshshsh", "ok", false, 1],
])(
  "after Postgres notifications in the order %s (s: sent, h: received), the database health is %s",
  (steps, state, polls, reconnects) => {
    const health = createDatabaseHealth(() => undefined, 0);
    let count = 0;
    const echo = createEcho(health, () => count++);
    for (const step of steps) (step === "s" ? echo.sent : echo.heard)();
    expect([health.state, echo.isMissing(), count]).toEqual([state, polls, reconnects]);
  },
);
