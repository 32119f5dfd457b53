/** Validators without a browser: among themselves, and beside tabs. */
import { expect } from "@playwright/test";
import { expectBlocks, expectFinal, expectRole } from "@/e2e/helpers/actors";
import {
  expectOneChain,
  expectSameHeight,
  expectSequenced,
  expectValidating,
  type HeadlessActor,
  READY_MS,
  startHeadless,
} from "@/e2e/helpers/processes";
import { test as base } from "@/e2e/helpers/storedLobby";

const test = base.extend<{ start: (room: string, name: string) => HeadlessActor }>({
  start: ({ workspace, baseURL }, use) => use((room, name) => startHeadless(workspace, baseURL ?? "", room, name)),
});

test("four headless validators finalize transactions from stdin, and a killed validator regains its seat", {
  tag: "@long",
}, async ({ network: { room }, start }) => {
  const code = await room({ seats: 4 });
  const [ada, ben, cai, dee] = [start(code, "ada"), start(code, "ben"), start(code, "cai"), start(code, "dee")];
  await Promise.all([ada, ben, cai, dee].map(expectValidating));
  const ids = await Promise.all([ada, ben, cai, dee].map((actor) => actor.submit(`from ${actor.name}`)));
  const { seat, validators } = await tableOf(dee);
  // P16: what was accepted is durable, and so are the votes it gave.
  ids.push(await dee.submit("accepted, then killed"));
  expect(await dee.end("SIGKILL")).toBe(null);

  ids.push(await ada.submit("meanwhile"));
  await expectSequenced(ada, [ids.at(-1) ?? ""]);
  const back = start(code, "dee");
  await expectValidating(back);
  ids.push(await back.submit("back again"));
  for (const actor of [ada, ben, cai]) await expectSequenced(actor, ids);
  await expectSameHeight([ada, ben, cai, back]);
  expectOneChain([ada, ben, cai, dee, back]);
  expect(await tableOf(back)).toMatchObject({ seat, validators });

  const all = [ada, ben, cai, back];
  expect(await Promise.all(all.map((actor) => actor.end("SIGTERM")))).toEqual([0, 0, 0, 0]);
  for (const { told, err } of all) {
    expect(told().at(-1)?.event).toBe("stopped");
    expect(err).toEqual([]);
  }
});

test("three tabs and a headless validator finalize the same chain", async ({ network, start }) => {
  const code = await network.room({ seats: 4 });
  const process = start(code, "node");
  const [ada, ben, cai] = [await network.tab(code), await network.tab(code, "?new"), await network.tab(code, "?new")];
  const tabs = [ada, ben, cai];
  await Promise.all([expectValidating(process), ...tabs.map((tab) => expectRole(tab, "validating"))]);
  const ids = [(await ada.submit("from a tab")).id, await process.submit("from a process")];
  for (const tab of tabs) for (const id of ids) await expectFinal(tab, id);
  await expectSequenced(process, ids);
  // Its votes count: with a tab away, three are a quorum only with the process.
  await cai.pause();
  await expectBlocks(ada, 3);
  const height = (await ada.status()).tip.height;
  await expect.poll(() => expectOneChain([process]).get(height), { timeout: READY_MS }).toBe(await ada.blockId(height));
});

test("a headless validator reports a locked folder or unknown room, and survives bad input and EOF", async ({
  network,
  start,
}) => {
  const code = await network.room({ seats: 1 });
  const ada = start(code, "ada");
  await expectValidating(ada);
  const second = start(code, "ada");
  await expect.poll(() => second.err.join(), { timeout: READY_MS }).toContain("is in use by another validator");
  const lost = start("ZZZZZZZZ", "eve");
  await expect.poll(() => lost.told().at(-1), { timeout: READY_MS }).toMatchObject({ event: "stopped" });
  expect(lost.of("failed")).toMatchObject([{ code: "unknown-room" }]);
  await expectSequenced(ada, [await ada.submit("still here")]);

  ada.say("");
  await expect.poll(() => ada.of("refused")).toMatchObject([{ code: "malformed" }]);
  await expectSequenced(ada, [await ada.submit("after a line that was refused")]);
  ada.child.stdin?.end();
  const blocks = ada.of("block").length;
  await expect.poll(() => ada.of("block").length, { timeout: READY_MS }).toBeGreaterThan(blocks + 1);
});

test("tabs and headless validators warn on exit with pending transactions, and when the log of a version 2 table is nearly full", async ({
  storedLobby,
  workspace,
}) => {
  const { network, code } = await storedLobby(2, { awayMs: 600_000, maxLogSize: 40 });
  const start = () => startHeadless(workspace, network.origin, code, "node");
  const [process, ada] = [start(), await network.tab(code)];
  await Promise.all([expectValidating(process), expectRole(ada, "validating")]);
  const asksBeforeUnload = () =>
    ada.page.evaluate(() => !window.dispatchEvent(new Event("beforeunload", { cancelable: true })));
  expect(await asksBeforeUnload()).toBe(false);

  // Neither is a quorum alone.
  await ada.pause();
  const ids = [await process.submit("pending at the process")];
  expect(await process.end("SIGTERM")).toBe(0);
  expect(process.told().slice(-2)).toMatchObject([{ code: "not-final" }, { event: "stopped" }]);
  await ada.resume();
  ids.push((await ada.submit("pending at the tab")).id);
  await expect.poll(asksBeforeUnload).toBe(true);
  await ada.page.locator('a[href="/"]:visible').first().click();
  const question = ada.page.getByRole("dialog", { name: "Leave this page?" });
  await expect(question).toContainText("1 transaction that this tab accepted is not final yet");
  await question.getByRole("button", { name: "Stay" }).click();
  // The count survives a reload, at which the browser asks.
  const asked = ada.page.waitForEvent("dialog").then(async (dialog) => dialog.accept().then(() => dialog.type()));
  await ada.reload();
  expect(await asked).toBe("beforeunload");
  await expect.poll(asksBeforeUnload, { timeout: READY_MS }).toBe(true);

  const back = start();
  for (const id of ids) await expectFinal(ada, id);
  await expect.poll(asksBeforeUnload).toBe(false);

  const notices = ada.page.getByRole("region", { name: "Notices" });
  await Promise.all(Array.from({ length: 30 }, (_, i) => ada.submit(`filling ${i}`)));
  await expect(notices).toContainText("The log holds 32 of at most 40 transactions", { timeout: READY_MS });
  await expect.poll(() => back.of("warning").map((it) => it.code)).toContain("log-nearly-full");
  const last = await Promise.allSettled(Array.from({ length: 8 }, (_, i) => ada.submit(`last ${i}`)));
  expect(last.filter(({ status }) => status === "fulfilled")).toHaveLength(3);
  await expect(notices).toContainText("The table's log is full");
  await expect.poll(() => back.of("warning").map((it) => it.code)).toContain("log-full");
});

async function tableOf(actor: HeadlessActor) {
  await expect.poll(() => actor.of("table"), { message: `${actor.name} knows the table` }).toHaveLength(1);
  return actor.of("table")[0] as ReturnType<typeof actor.of<"table">>[number];
}
