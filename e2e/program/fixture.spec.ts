/** The fixture where a test could hang, or pass without having checked anything. */
import { expect, test, type Validator } from "@/lib/playwright/index";

const BRIEFLY = { timeout: 200 };

test.use({ roundtableServer: `http://localhost:${process.env.ROUNDTABLE_E2E_PORT}` });

test("toFinalize and its negation both fail if only some validators have finalized the transaction", async ({
  roundtable,
}) => {
  const { validators } = await roundtable.devnet();
  const [ada, ben, cai, dee] = validators;
  await expect(validators).toFinalize((await ada.submit("pay Cai 1")).id);
  const earlier = await dee.view();
  await dee.pause();
  const { id } = await ada.submit("pay Ben 5");
  await expect([ada, ben, cai]).toFinalize(id.toUpperCase());
  await expect(dee).not.toFinalize(id, BRIEFLY);
  await expect(validators).not.toAgree(BRIEFLY);
  const withLateView = { ...ada, view: async () => earlier };
  await expect(expect([withLateView, dee]).toAgree(BRIEFLY)).rejects.toThrow(`is not final at ${dee.name}.`);
  await expect(expect(validators).toFinalize(id, BRIEFLY)).rejects.toThrow(`is not final at ${dee.name}.`);
  await expect(expect([dee, ada]).not.toFinalize(id)).rejects.toThrow(`is final at ${ada.name}.`);
});

test("a matcher fails if it has nothing to check", async ({ roundtable }) => {
  const [ada, ben] = await roundtable.open(2);
  await ben.pause();
  const { id } = await ada.submit("pay Ben 5");
  await expect(async () => expect([]).not.toFinalize(id)).rejects.toThrow("needs validators");
  await expect(async () => expect(ada).not.toFinalize(id.slice(1))).rejects.toThrow("want the id");
  await expect(async () => expect([ada, ada]).toAgree()).rejects.toThrow("two or more");
  for (const timeout of [-1, 0, Number.NaN])
    await expect(expect(ada).not.toFinalize(id, { timeout })).rejects.toThrow("want a positive number");
  // A real table may finalize an empty block before the pause.
  const blockless = [ada, ben].map((tab) => ({ ...tab, blockId: () => tab.blockId(1_000) }));
  await expect(expect(blockless).not.toAgree(BRIEFLY)).rejects.toThrow("None has a final block");
  const pruned = { ...ada, transaction: async () => ({ type: "unknown", first: 2 }) as const };
  await expect(expect(pruned).not.toFinalize(id, BRIEFLY)).rejects.toThrow("a block that is missing at Ada");
  const leaving = { ...ada, transaction: () => ada.transaction(id).finally(ada.close) };
  await expect(expect(leaving).not.toFinalize(id, BRIEFLY)).rejects.toThrow(
    "Ada does not respond, because its tab is closed.",
  );
});

test("toAgree needs few responses from validators that finalize a block for each response", async () => {
  let responses = 0;
  const racing = ["Ada", "Ben"].map((name) => ({
    name,
    view: async () => ({ tip: { height: 1 } }),
    blockId: async (height: number) => (height <= 1 + ++responses ? `block ${height}` : null),
  }));
  await expect(racing as unknown as Validator[]).toAgree();
  expect(responses).toBeLessThanOrEqual(2 * 6);
});

test("toAgree passes for a single validator once it has a final block", async ({ roundtable }) => {
  await expect(await roundtable.open(1)).toAgree();
});

test("validator tabs and non-voting tabs finalize a transaction in a browser without WebRTC", async ({
  roundtable,
  roundtableContext,
}) => {
  // WebKit has no idle callbacks either.
  await roundtableContext.addInitScript(() => {
    for (const name of Object.getOwnPropertyNames(window))
      if (/^(webkit)?RTC|IdleCallback$/.test(name)) Reflect.deleteProperty(window, name);
  });
  const [ada, ben] = await roundtable.open(2);
  expect(await ada.page.evaluate(() => typeof RTCPeerConnection)).toBe("undefined");
  await ben.reload();
  const tabs = [ada, ben, await roundtable.watch(ada)];
  await expect(tabs).toFinalize((await ada.submit("pay Ben 5")).id);
  // The validators of a devnet have WebRTC.
  const devnet = await roundtable.devnet({ seats: 1 });
  await expect(await roundtable.watch(devnet)).toFinalize((await devnet.validators[0].submit("pay Ada 1")).id);
});

test("failRound plays each edge case on a devnet, and keeps the test's own faults and log", async ({ roundtable }) => {
  const [ada] = (await roundtable.devnet()).validators;
  const own = await ada.inject({ type: "withhold", what: "finality", rounds: 1, from: 1_000_000 });
  const first = await ada.round((await ada.view()).height + 1);
  expect(await ada.rounds()).toContainEqual({ ...first, signers: expect.any(Array), attesters: expect.any(Array) });
  for (const [step, reason] of [
    ["commit", "no-commitment"],
    ["propose", "no-proposal"],
    ["sign", "no-quorum"],
  ] as const) {
    const failed = await roundtable.failRound(step);
    expect(failed.reason).toBe(reason);
    expect((await ada.round(failed.height)).round).toBeGreaterThan(failed.round);
  }
  await ada.round(first.height + 18);
  expect(await ada.round(first.height), "from the store").toEqual({ ...first, attesters: [], nullifiers: [] });
  await expect.poll(ada.view).toMatchObject({ final: 0, faults: [own] });
});

test("failRound, join and reopen say why they cannot act", async ({ roundtable }) => {
  await expect(roundtable.failRound("sign")).rejects.toThrow("needs a table");
  const [ada, ben] = await roundtable.open(2);
  await expect(roundtable.failRound("vote" as "sign")).rejects.toThrow('want "commit", "propose" or "sign"');
  await expect(roundtable.failRound("sign")).rejects.toThrow("this one has 2");
  await expect(ada.reopen()).rejects.toThrow("is open");
  await expect(ada.round(0)).rejects.toThrow("want an integer");
  await ben.delay(300);
  await ada.reload();
  expect((await ada.status()).role).toBe("validating");
  await Promise.all([ada.pause(), ada.resume()]);
  const watcher = await roundtable.watch(ada);
  await Promise.all([ben.pause(), watcher.pause()]);
  await expect(roundtable.join()).rejects.toThrow("a quorum of 2");
  await ada.reload();
  expect((await ada.status()).role).toBe("listening");

  const net = await roundtable.devnet();
  const [alfa, bravo, charlie, delta] = net.validators;
  await expect(roundtable.failRound("sign")).rejects.toThrow("several tables");
  await net.partition([alfa, bravo], [charlie, delta]);
  await expect(roundtable.failRound("commit", net)).rejects.toThrow("stands still");
  await Promise.all([alfa.pause(), bravo.pause()]);
  await expect(roundtable.failRound("commit", alfa)).rejects.toThrow("has 2 of 4 running");
});

test("reload resolves for a tab that the test has cut off from the signaling API", async ({ roundtable }) => {
  const [ada] = await roundtable.open(4);
  await ada.page.route("**/api/**", (route) => route.abort());
  await ada.reload();
  expect((await ada.status()).online).toBe(false);
});

test("open resolves only when every tab shows its table, so that a key press is not lost", async ({ roundtable }) => {
  const tabs = await roundtable.open(4);
  const isDrawn = () =>
    document.querySelector("main[aria-label]") !== null && document.querySelector("header") !== null;
  expect(await Promise.all(tabs.map(({ page }) => page.evaluate(isDrawn)))).toEqual([true, true, true, true]);
});
