/** Two web servers over one Postgres, and four real tabs split over them: one table, whichever server is killed. */
import { test as base, expect } from "@playwright/test";
import { createNetwork, expectFinal, expectOnline, expectRole, expectSameTip } from "@/e2e/helpers/actors";
import { POSTGRES_FOLDER, startPostgres } from "@/extras/postgres/testing/postgres";
import { type Served, serveBundle } from "@/tools/browser/served";

const test = base.extend<{ env: Readonly<Record<string, string>> }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the fixtures a fixture needs off its parameter.
  async env({}, use, testInfo) {
    if (POSTGRES_FOLDER === undefined) return testInfo.skip(true, "there is no Postgres on this machine");
    const postgres = await startPostgres();
    await use({ DATABASE_URL: postgres.url });
    await postgres.remove();
  },
});

test("tabs on two web servers form one table, and keep finalizing when a server is killed", async ({
  env,
  context,
}) => {
  let one: Served = await serveBundle(undefined, env);
  const two: Served = await serveBundle(undefined, env);
  const [here, there] = [createNetwork(context, one.url), createNetwork(context, two.url)];
  const code = await here.room({ seats: 4 });
  const tabs = [
    await here.tab(code, "?new"),
    await there.tab(code, "?new"),
    await here.tab(code, "?new"),
    await there.tab(code, "?new"),
  ] as const;
  for (const tab of tabs) await expectRole(tab, "validating");
  const first = await tabs[0].submit("over two servers");
  for (const tab of tabs) await expectFinal(tab, first.id);

  await one.kill();
  await expectOnline([tabs[0], tabs[2]], false);
  const second = await tabs[0].submit("over one server");
  const guest = await there.tab(code, "?watch");
  for (const tab of [...tabs, guest]) await expectFinal(tab, second.id);
  one = await serveBundle(Number(new URL(one.url).port), env);
  await expectOnline(tabs, true);
  await expectSameTip(...tabs, guest);
  await Promise.all([one.stop(), two.stop()]);
  expect([...here.mishaps, ...there.mishaps]).toEqual([]);
});
