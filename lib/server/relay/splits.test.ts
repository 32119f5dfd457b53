/** When a room that was moved to another server splits again. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import type { RelayNews } from "@/lib/server/hub";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { watchSplits } from "./splits";

test.each([
  ["moves again if the other server has restarted", "restarted", 15_000, 12_000, "move"],
  ["moves again after a later outage without a restart", "first", 100_000, 12_000, "move"],
  ["stays, with a warning, if the balancer sent its members straight back", "first", 100_000, 99_000, "warn"],
  ["moves again five minutes after the balancer sent its members back", "first", 300_000, 299_000, "move"],
])("a room that splits a second time %s", (_what, boot, laterMs, ageMs, outcome) => {
  const { hub, pass } = startServer();
  const news = new EventEmitter();
  const relayNews: RelayNews = { emit() {}, listen: (hear) => void news.on("heard", hear) };
  const done: string[] = [];
  watchSplits(
    { ...hub, relayNews },
    { newestAgeMs: () => ageMs, move: () => done.push("move"), onLastingSplit: () => done.push("warn") },
  );
  news.emit("heard", "first 7QK4MZ2X 0");
  pass(laterMs);
  news.emit("heard", `${boot} 7QK4MZ2X 0`);
  expect(done).toEqual(["move", outcome]);
});
