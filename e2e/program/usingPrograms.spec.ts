/** Runs every JavaScript program of docs/reference/window-roundtable.md in the console of a validator's tab. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect } from "@playwright/test";
import { expectGuest, expectRole, test } from "@/e2e/helpers/actors";
import { EVM } from "@/e2e/helpers/ethereumNodes";
import { programArgs, ROOT } from "@/lib/cli/tools";

/** The programs by the heading above them. */
const PROGRAMS = readFileSync(resolve(ROOT, "docs/reference/window-roundtable.md"), "utf8")
  .split(/^#+ /m)
  .flatMap((section) =>
    Array.from(section.matchAll(/^```(?:js|javascript|ts)\n(.*?)^```/gms), ([, code = ""]) => ({
      heading: section.split("\n", 1)[0]?.replaceAll("`", "") ?? "",
      code,
    })),
  );

test("the code examples in docs/reference/window-roundtable.md work as documented", async ({ network }) => {
  const room = await network.room({ seats: 1 });
  const ada = await network.tab(room, "?new");
  await expect.poll(async () => (await ada.status()).role).toBe("validating");
  const printed: string[] = [];
  ada.page.on("console", (message) => message.type() === "log" && printed.push(message.text()));
  const left = [...PROGRAMS];
  /** The transaction of the first program, to which later ones refer. */
  let id = "";
  /** Runs the program under a heading, and returns an expression over its variables. */
  function run<T>(heading: string, result: string, { page } = ada): Promise<T> {
    const at = left.findIndex((program) => program.heading === heading);
    expect(at, `a program under “${heading}”`).toBeGreaterThanOrEqual(0);
    return page.evaluate(`(async (id) => { { ${left.splice(at, 1)[0]?.code}\nreturn ${result}; } })("${id}")`);
  }
  const verifying = [
    ...programArgs("extras/sdk/commands/verify.ts"),
    "-",
    `--network=${(await ada.status()).networkId}`,
  ];
  function expectVerified(input: string): void {
    const verify = spawnSync(process.execPath, verifying, { input });
    expect([verify.status, String(verify.stdout)]).toEqual([0, expect.stringContaining("pay Ada 5")]);
  }

  id = await run("window.roundtable", "id");
  await expect.poll(() => printed).toHaveLength(1);
  expectVerified(printed.pop() ?? "");
  expect(await run("status", "[role, seat, height > tip.height]")).toEqual(["validating", 0, true]);
  expect(await run("view", "newest.id")).toMatch(/^[0-9a-f]{64}$/);
  expect(await run("transaction", "type")).toBe("final");
  expect(await run("block", "[header.height > 0, Array.isArray(txIds)]")).toEqual([true, true]);
  expect(await run("recentTransactions", "[waiting, final.map((it) => it.id)]")).toEqual([[], [id]]);
  expectVerified(await run("receipt", "file"));
  expectVerified(await run("proof", "text"));
  expect(await run("trace", "blocks.flatMap(({ block }) => block.txIds)")).toEqual([id]);
  expect(await run("exportTrace", "text")).toContain(id);

  await run("on", "void (window.stopPrinting = stop)");
  expect(await run("submit", "[id.length, duplicate]")).toEqual([64, false]);
  await expect.poll(() => printed).toContainEqual(expect.stringMatching(/^\d+ 1$/));
  await ada.page.evaluate("stopPrinting()");
  expect(await run("faults.inject", "fault.fault.type")).toBe("withhold");
  // The list comes from the view, which the worker updates in batches.
  await expect.poll(() => ada.page.evaluate(() => window.roundtable?.faults.list())).toEqual([]);

  const eve = await network.tab(room, "?watch");
  await expectGuest(eve);
  await eve.page.evaluate(() => window.roundtable?.seats.standIn());
  await expect.poll(() => ada.page.evaluate(() => window.roundtable?.seats.list()?.standIns.length)).toBe(1);
  await run("seats.vouch", "undefined");
  await expect.poll(async () => (await eve.status()).seat, { timeout: 60_000 }).toBe(1);

  // The remaining programs need a table with sealing and an Ethereum chain.
  await Promise.all([ada.page.close(), eve.page.close()]);
  const bob = await network.tab(await network.room({ seats: 4, params: { ...EVM, sealedMax: 8 } }), "?new");
  bob.page.on("console", (message) => message.type() === "log" && printed.push(message.text()));
  await bob.page.getByRole("button", { name: /^Fill with \d practice validators?$/ }).click();
  await expectRole(bob, "validating");
  id = await run("submitSealed", "id", bob);
  expect(await run("opening", "opening.state", bob)).toBe("opened");
  await expect.poll(() => printed).toContain("buy 5 at 101");
  expect(await run("ethereum", "number", bob)).toBe("0x0");

  expect(left, "programs that this test does not run").toEqual([]);
});
