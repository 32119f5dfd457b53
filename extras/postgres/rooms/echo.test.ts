/** When a server takes its notifications for missing, and for working again. */
import { expect, test } from "vitest";
import { createDatabaseHealth } from "@/extras/postgres/client/health";
import { createEcho } from "./connect";

test.each([
  ["arrive one by one", "shshshshshsh", "ok", false, 0],
  ["arrive in pairs", "sshhsshhsshh", "ok", false, 0],
  ["are lost three times", "sss", "ok", true, 0],
  ["are lost five times", "sssss", "no-notifications", true, 1],
  ["are lost in two long runs", "ssssshhhhssssshhh", "no-notifications", true, 2],
  ["are lost for a while and then arrive again", "ssssshshsh", "ok", false, 1],
])(
  "if a server's own Postgres notifications %s, it reports the database's health as $2",
  (_, steps, state, polls, reconnects) => {
    const health = createDatabaseHealth(() => undefined, 0);
    let count = 0;
    const echo = createEcho(health, () => count++);
    for (const step of steps) (step === "s" ? echo.sent : echo.heard)();
    expect([health.state, echo.isMissing(), count]).toEqual([state, polls, reconnects]);
  },
);
