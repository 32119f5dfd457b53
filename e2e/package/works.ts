/** What an installed package must do: the page answers, tabs make a transaction final, the command accepts its proof. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, expect } from "@playwright/test";
import { type Actor, createNetwork, expectFinal } from "@/e2e/helpers/actors";
import { VERSION } from "@/lib/base/version";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { must, type Shell } from "./people";

/** @param command `roundtable`, as it is typed there */
export async function expectToWork(shell: Shell, command: string, context: BrowserContext, seats = 1): Promise<void> {
  const server = await shell.serve(`${command} start`);
  const page = await context.newPage();
  await page.goto(server.origin);
  await expect(page.getByText(`Roundtable ${VERSION}`)).toBeVisible();
  await page.close();
  const network = createNetwork(context, server.origin);
  const tabs = await network.open(seats);
  const [ada] = tabs as [Actor];
  const { id } = await ada.submit("from the package");
  for (const tab of tabs) await expectFinal(tab, id);
  const proof = await ada.page.evaluate((txId) => (window.roundtable as RoundtableApi).proof(txId), id);
  writeFileSync(join(shell.folder, "proof.json"), proof ?? "");
  const { networkId } = await ada.status();
  expect(await must(shell, `${command} verify proof.json --network ${networkId}`)).toContain("from the package");
  expect(network.mishaps, "errors in the tabs' consoles").toEqual([]);
  await server.stop();
}
