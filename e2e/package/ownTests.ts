/** Another project's Playwright tests on the installed package: those of the manual, the example, and one that fails. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import { launchOptions } from "@/e2e/helpers/launch";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { read } from "@/tools/checks/docPages";
import { blocksIn } from "@/tools/checks/markdown";
import { leftoversIn } from "./leftovers";
import { must, type Shell } from "./people";
import { SAME_NAMES } from "./sameNames";

const STRICT = { strict: true, noUncheckedIndexedAccess: true, module: "nodenext", noEmit: true, types: ["node"] };

const STEP_REPORTER = `module.exports = class {
  onTestEnd(_, { steps }) {
    for (const { title, location } of steps) require("node:fs").appendFileSync("steps.txt", location?.line + " " + title + "\\n");
  }
};`;

/** The top level of the report of the README's test, with the lines of the test. */
const STEPS = [
  "4 Open a table of 4 tabs",
  "5 A validator fails to propose",
  '8 Expect "toHaveLength"',
  "9 Expect Ben to finalize the transaction",
  "10 Expect Ada, Ben, Cai, Dee to agree",
];

const FAILING = `import { test as theirs, mergeTests } from "@playwright/test";
import { expect, type Tab, test as ours } from "roundtable/playwright";

const test = mergeTests(theirs, ours).extend<{ tabs: [Tab, Tab] }>({
  tabs: [async ({ roundtable }, use) => use(await roundtable.open(2)), { timeout: 100_000 }],
});

test("one of two cannot go on", async ({ roundtable, tabs: [ada, ben] }) => {
  await roundtable.partition([ada], [ben]);
  await roundtable.partition([ben], [ada]);
  // A view also lists the faults of this browser's other tabs.
  const ownFaults = () => ada.view().then(({ faults, seat }) => faults.filter((fault) => fault.seat === seat));
  await expect.poll(ownFaults).toMatchObject([{ fault: { observers: true } }]);
  await roundtable.heal();
  await ben.reload();
  await expect(async () => expect(ada).not.toFinalize(\`0x\${"0".repeat(64)}\`)).rejects.toThrow("Ethereum");
  const seat: number | null | undefined = await ada.page.evaluate(() => window.roundtable?.status().seat);
  // @ts-expect-error A devnet without an Ethereum chain has no such endpoint.
  void (async () => (await roundtable.devnet()).rpc);
  await ben.pause();
  const { id } = await ada.submit(\`from seat \${seat}\`);
  await expect(ada).not.toFinalize(id, { timeout: 200 });
  await expect(ada).toFinalize(id, { timeout: 200 });
});`;

const SHARED = `import type { EvmDevnet } from "roundtable/devnet";
import { expect, test } from "roundtable/playwright";

test.use({ devnetOptions: { seats: 1, chainId: 7 }, launchOptions: { executablePath: "no-such-browser" } });
let first: EvmDevnet;
test.beforeAll(({ devnet }) => void (first = devnet));

test("leaves faults behind", async () => {
  await first.validators[0]?.pause();
  await first.outage(503);
  expect((await fetch(first.api)).status).toBe(503);
});

test("finds the same devnet healed", async ({ devnet }) => {
  expect(devnet).toMatchObject({ networkId: first.networkId, chainId: 7 });
  expect((await fetch(devnet.api)).status).toBe(200);
  await expect(devnet.validators).toFinalize((await devnet.validators[0].submit("hello")).id);
});`;

const OWN = `import { type Devnet, expect, test as ours } from "roundtable/playwright";

const test = ours.extend<{ seats: number }>({ seats: 1 }).extend<{ devnet: Devnet }>({
  devnet: async ({ roundtable, seats }, use) => use(await roundtable.devnet({ seats })),
});
test("has its own devnet", ({ devnet }) => expect(devnet.validators).toHaveLength(1));

const automatic = ours.extend<{ devnet: string; devnetOptions: string }>({
  devnetOptions: ["mine", { option: true }],
  devnet: [({ devnetOptions }, use) => use(devnetOptions), { auto: true }],
});
automatic("has its own option", ({ devnet }) => expect(devnet).toBe("mine"));

const wrapped = ours.extend({ devnet: ({ devnet }, use) => use({ ...devnet, code: "mine" }) });
wrapped("wraps the shared devnet", ({ devnet }) => expect(devnet).toMatchObject({ code: "mine", chainId: 31337 }));`;

/**
 * @param shell in a CommonJS project that has the package, `@playwright/test` and Node's types
 * @param page at the server whose `/replay` opens the trace
 */
export async function expectOwnTests(shell: Shell, page: Page): Promise<void> {
  await writeTests(shell);
  await must(shell, `node "${toolEntry("typescript")}"`);

  const temporary = join(shell.folder, "tmp");
  mkdirSync(temporary);
  // An app's own variables must not reach Roundtable.
  const { said } = await shell.run(`TMPDIR="${temporary}" PORT=1 DATABASE_URL=none NO_COLOR=1 npx playwright test`);
  expect(said).toMatch(/1 failed\n.*one of two cannot go on.*\n {2}32 passed/);
  expect(said).toMatch(
    /not final at Ada\.\s+Ada: seat \d.*The transaction is \w+ here\.\s+Ben: seat \d.* It is paused\./,
  );
  expect(leftoversIn(temporary)).toEqual([]);
  const steps = readFileSync(join(shell.folder, "steps.txt"), "utf8");
  expect(steps).toContain(STEPS.join("\n"));
  expect(readFileSync(join(shell.folder, /test-results\/\S+\/rounds\.txt/.exec(said)?.[0] ?? ""), "utf8")).toMatch(
    /rounds at Ada:\nblock +round +outcome +reason +committer.*\n\d+ +\d+ +\w+ +\S+ +(Ada|Ben)/,
  );

  const trace = /test-results\/\S+\/Ada\.ndjson/.exec(said)?.[0] ?? "";
  expect(readFileSync(join(shell.folder, trace), "utf8")).toContain('"Ben"');
  await page.goto("/replay");
  await page.locator("input[type=file]").setInputFiles(join(shell.folder, trace));
  await expect(page.getByRole("group", { name: "Validators" })).toContainText("Ben");
}

export async function expectOldestPlaywright(shell: Shell): Promise<void> {
  await writeTests(shell);
  const range: string = JSON.parse(read("package.json")).peerDependencies["@playwright/test"];
  await must(shell, `npm install --save-dev @playwright/test@${range.replace(">=", "")}.0`);
  await must(shell, "npx playwright test tabs.spec.ts shop.spec.ts shared.spec.ts names.spec.ts");
}

async function writeTests(shell: Shell): Promise<void> {
  const write = (name: string, text = ""): void => writeFileSync(join(shell.folder, name), text);
  const [quorum, edgeCases, devnet, ...unknown] = blocksIn(read("docs/sequencer/playwright.md"), "js");
  expect(unknown).toEqual([]);
  expect(blocksIn(read("README.md"), "js").slice(1)).toEqual([read("examples/playwright/tabs.spec.ts")]);
  expect(read("examples/playwright/shop.spec.ts")).toContain(edgeCases);
  for (const name of ["playwright", "dapp"]) copyTree(join(ROOT, "examples", name), join(shell.folder, name));
  await must(shell, "cd playwright && npm install");
  write("quorum.spec.ts", quorum);
  write("devnet.spec.ts", devnet);
  write("shared.spec.ts", SHARED);
  write("own.spec.ts", OWN);
  write("names.spec.ts", SAME_NAMES);
  write("failing.spec.ts", FAILING);
  write("tsconfig.json", JSON.stringify({ compilerOptions: STRICT }));
  write("steps.cjs", STEP_REPORTER);
  const reporter = [["list"], ["./steps.cjs"]];
  const config = { workers: 2, timeout: 120_000, reporter, use: { launchOptions: await launchOptions() } };
  write("playwright.config.mjs", `export default ${JSON.stringify(config)};`);
}
