/** P32: a validator that has lost its seat erases its key. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createTestHosts } from "./testing/testHosts";

async function leaveTable(failingErasures: number) {
  const hosts = await createTestHosts(5);
  const tab = present(hosts.tabs[0], "a tab");
  tab.failErasures(failingErasures);
  await hosts.until(() => tab.finalHeight() > 2);
  const key = present(tab.said.find((it) => it.type === "opened")?.signingKey, "a key");
  const question = { type: "request", request: { type: "motion", motion: { type: "remove", key } } } as const;
  for (const other of hosts.tabs.slice(1)) void other.post({ type: "ask", asked: [{ id: -1, question }] });
  await hosts.until(tab.hasBegunErasing);
  return { hosts, tab };
}

test("P32: a validator that is closed just after it has lost its seat erases its key first", async () => {
  const { hosts, tab } = await leaveTable(0);
  const erasedAtClose = tab.post({ type: "close" }).then(tab.isKeyErased);
  await hosts.pass(1_000);
  expect(await erasedAtClose).toBe(true);
});

test("P32: a former validator that cannot erase its key keeps running, and erases the key at its next start", async () => {
  const { hosts, tab } = await leaveTable(1);
  await hosts.pass(1_000);
  expect([tab.isKeyErased(), await tab.mode()]).toEqual([false, "observing"]);
  void tab.post({ type: "restart" });
  await hosts.pass(1_000);
  expect(tab.isKeyErased()).toBe(true);
});
