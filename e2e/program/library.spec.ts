/** Four friends use an app that runs their validators with `roundtable/browser`. */
import { expect, type Page } from "@playwright/test";
import { enter, expectLines, expectStatus, seat, send, statusOf, test } from "@/e2e/helpers/app";
import { createClient } from "@/extras/sdk/client";
import type { JoinedTable } from "@/lib/browser/api";
import { createTable } from "@/tools/harness/tables";

test("four players derive one state, whatever they submit, also when players leave and return", async ({ app }) => {
  const people = await Promise.all([app.person(), app.person(), app.person(), app.person()]);
  const pages = await Promise.all(people.map((person) => app.open(person)));
  const [ada, ben, cai, dee] = pages as [Page, Page, Page, Page];
  const link = await seat(pages, app.server);
  expect(link).toMatch(/\/r\/\w{8}#\w{64}$/);
  const lines = ["Ada: hello", "Ben: sealed"];

  await test.step("copies, forgeries and a refused move change nothing", async () => {
    const { id } = await send(ada, "hello");
    await send(ben, "sealed", true);
    await expect(send(cai, "throw")).rejects.toThrow("move-refused: no such move");
    const forgotten = cai.evaluate(() =>
      table.replicate({ namespace: 9, initial: 0 as unknown, apply: () => undefined }).send(1),
    );
    await expect(forgotten).rejects.toThrow("got undefined from apply, want the next state");
    await dee.evaluate(async (id) => {
      const { tx } = await table.waitForReceipt({ id });
      const text = new TextDecoder().decode(tx.payload);
      const [author, other] = table.status().seats;
      const sent = [
        await table.submit(text, 7, Uint8Array.of(1)),
        await table.submitSealed(text, 7),
        await table.submit(text.replace(`${author?.key}`, `${other?.key}`), 7),
        await table.submit(text.replace("hello", "hullo"), 7),
        await table.submit("no move", 7),
      ];
      for (const each of sent) await table.waitForReceipt(each);
    }, id);
    await dee.evaluate(() => Promise.all(["1", "2", "2"].map((move) => chat.send(move))));
    lines.push("Dee: 1", "Dee: 2", "Dee: 2");
    await expectLines(pages, lines);
  });

  await test.step("a reload, and a second joining as in StrictMode, keep the seat", async () => {
    await ada.reload();
    await ada.evaluate(async (given) => {
      const [first] = await Promise.all([library.joinTable(given), enterTable(given)]);
      first.leave();
    }, link);
    await expectStatus(ada, { seat: 0, isCaughtUp: true });
    expect(await ada.evaluate(() => chat.state())).toEqual(lines);
  });

  const second = await app.open(people[1]);
  await test.step("a second tab watches, and takes over when the first closes", async () => {
    await enter(second, link);
    await expectStatus(second, { seat: null, isSecondTab: true });
    await expect(send(second, "too early")).rejects.toThrow("no-seat");
    await ben.close();
    await expectStatus(second, { seat: 1, isSecondTab: false });
    await send(second, "again");
    lines.push("Ben: again");
  });

  await test.step("without two players a move waits, and is applied once when one returns", async () => {
    await Promise.all([cai.close(), dee.close()]);
    await expectStatus(ada, { hasQuorum: false });
    const waiting = send(ada, "waited");
    const returned = await app.open(people[2]);
    await enter(returned, link);
    await waiting;
    lines.push("Ada: waited");
    await expectLines([ada, second, returned], lines);
    expect((await statusOf(ada)).seats.map(({ isOnline }) => isOnline)).toEqual([true, true, true, false]);
  });

  await test.step("a latecomer watches, and the dashboard shows the table", async () => {
    const late = await app.open(await app.person());
    await enter(late, link, { name: "Eve" });
    await expectStatus(late, { stage: "running", seat: null, isCaughtUp: true, error: null });
    expect(await late.evaluate(() => chat.state())).toEqual(lines);
    await expect(send(late, "mine")).rejects.toThrow("no-seat");
    await late.goto(link);
    await expect.poll(() => late.evaluate(() => window.roundtable?.status().final ?? 0)).toBeGreaterThan(lines.length);
    await expect(late.getByText("Dee").first()).toBeVisible();
  });

  await test.step("forgetTable deletes a seat only after it has been left", async () => {
    await expect(ada.evaluate((given) => library.forgetTable(given), link)).rejects.toThrow("in-use");
    const stored = await ada.evaluate(async (given) => {
      table.leave();
      await library.forgetTable(given);
      return [table.status().stage, await indexedDB.databases()];
    }, link);
    expect(stored).toEqual(["left", []]);
  });
});

test("of two tabs that open at once one takes over in the lobby, and no call outlasts its validator", async ({
  app,
}) => {
  const person = await app.person();
  const [one, other] = [await app.open(person), await app.open(person)];
  const link = await one.evaluate((server) => library.createTable(server), app.server);
  await Promise.all([enter(one, link), enter(other, link)]);
  const [first, second] = (await statusOf(one)).isSecondTab ? [other, one] : [one, other];
  await expectStatus(second, { seat: null, isSecondTab: true, freeSeats: 3 });
  await first.close();
  await expectStatus(second, { seat: 0, isSecondTab: false, freeSeats: 3 });

  await test.step("a move can follow start at once, and a new replica is not caught up", async () => {
    await second.evaluate(() => table.start().then(() => chat.send("first")));
    await expectStatus(second, { isCaughtUp: true });
    const isCaughtUp = await second.evaluate(() => {
      table.replicate({ namespace: 7, initial: 0, apply: (count) => count + 1 });
      return table.status().isCaughtUp;
    });
    expect(isCaughtUp).toBe(false);
  });

  await test.step("the browser clears the seat's data", async () => {
    const devtools = await person.newCDPSession(second);
    await devtools.send("Storage.clearDataForOrigin", { origin: app.origin, storageTypes: "all" });
    await expect(send(second, "lost")).rejects.toThrow("storage");
    await expectStatus(second, { error: "storage", hasQuorum: false, isCaughtUp: false });
  });
});

type Log = Pick<JoinedTable, "submit" | "submitSealed" | "waitForReceipt" | "watchNamespace">;

/** Runs in a page and in Node, so it uses nothing from outside. */
async function contract(log: Log, namespace: number) {
  const codeOf = (call: () => unknown) =>
    Promise.resolve()
      .then(call)
      .then(
        () => "none",
        ({ name, code }) => `${name} ${code}`,
      );
  const [first, again] = [await log.submit("pay", namespace), await log.submit("pay", namespace)];
  const { txId, tx, text, ...place } = await log.waitForReceipt(first);
  const sealed = await log.submitSealed("secret", namespace);
  const seen: unknown[] = [];
  await new Promise<void>((done) => {
    const stop = log.watchNamespace({
      namespace,
      onBlock({ txIds, body }) {
        seen.push(...body.map(({ payload, sealed }) => [new TextDecoder().decode(payload), sealed ?? false]));
        if (txIds.includes(sealed.id)) done(stop());
      },
    });
  });
  const id = "ab".repeat(32);
  const refusals = [
    await codeOf(() => log.submit("", namespace)),
    await codeOf(() => log.submit("x".repeat(300_000), namespace)),
    await codeOf(() => log.submit("pay", -1)),
    await codeOf(() => log.submit("never", namespace, undefined, { signal: AbortSignal.abort() })),
    await codeOf(() => log.waitForReceipt({ id: "12" })),
    await codeOf(() => log.waitForReceipt({ id, timeoutMs: 100 })),
    await codeOf(() => log.waitForReceipt({ id, signal: AbortSignal.timeout(50) })),
    await codeOf(() => log.watchNamespace({ namespace } as never)),
  ];
  const receipt = [txId === first.id, tx.namespace === namespace, JSON.parse(text).format, Object.keys(place).sort()];
  return { duplicates: [first.duplicate, again.duplicate, again.id === first.id], receipt, seen, refusals };
}

test("a tab and a gateway's client keep the same contract, and errors name their cause", async ({ app }) => {
  const person = await app.person();
  const code = await createTable(app.server, { seats: 4, preset: "fast", params: { sealedMax: 16 }, api: true });
  const pages = await Promise.all([0, 1, 2, 3].map(() => app.open(person)));
  const [page] = pages as [Page];
  await enter(page, `${app.server}/r/${code}`, { seatPerTab: true });
  await expectStatus(page, { stage: "lobby", seat: 0, freeSeats: 3 });
  await expect(send(page, "early")).rejects.toThrow("not-started");
  for (const other of pages.slice(1)) await enter(other, `${app.server}/r/${code}`, { seatPerTab: true });
  await expectStatus(page, { isCaughtUp: true });
  const { link } = await statusOf(page);
  const ofGateway = await contract(createClient({ url: app.server, table: link }), 8);
  expect(ofGateway.seen).toEqual([
    ["pay", false],
    ["secret", true],
  ]);
  expect(ofGateway.refusals).not.toContain("none");
  expect(await page.evaluate(`(${contract})(table, 9)`)).toEqual(ofGateway);

  const create = (on: Page, server: string) => on.evaluate((at) => library.createTable(at), server);
  await expect(create(page, "localhost")).rejects.toThrow("malformed: got server localhost");
  await expect(enter(page, `${app.server}/r/AAAAAAAA`)).rejects.toThrow("unknown-table");
  const stranger = await app.open(await app.person(), app.origin.replace("localhost", "127.0.0.1"));
  const remedy = `add ${new URL(stranger.url()).origin} to API_ORIGINS`;
  await expect(create(stranger, app.server)).rejects.toThrow(remedy);
  await expect(enter(stranger, link)).rejects.toThrow(remedy);
  expect(app.log().filter((line) => line.includes(remedy))).toHaveLength(1);
  await expect(enter(await app.open(person, `${app.origin}/no-workers`), link)).rejects.toThrow("worker-src");
  await app.stopServer();
  await expect(create(page, app.server)).rejects.toThrow(`unreachable: ${app.server}`);
  await expect(enter(await app.open(await app.person()), link)).rejects.toThrow(`unreachable: ${app.server}`);
});
