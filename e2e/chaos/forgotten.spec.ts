/** A server that comes back without a table that was still waiting for validators. */
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import { expect } from "@playwright/test";
import { createNetwork, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { ROOT } from "@/lib/cli/tools";
import { serveBundle } from "@/tools/browser/served";

test("if the server loses a table that has not started yet, the page says that the table does not exist", async ({
  context,
}) => {
  const first = await serveBundle();
  const { port } = new URL(first.url);
  const network = createNetwork(context, first.url);
  const code = await network.room({ seats: 4 });
  const ada = await network.tab(code, "?new");
  await expectRole(ada, "waiting");
  await expect(ada.page.getByText("1 of 4 seats taken")).toBeVisible();
  await expect(ada.page.getByRole("button", { name: /^Fill with/ })).toBeEnabled();
  await first.kill();
  await expect(ada.page.getByRole("region", { name: "Notices" })).toContainText("keeps retrying", { timeout: JOIN_MS });
  await expect(ada.page.getByRole("button", { name: /^Fill with \d practice validators?$/ })).toBeDisabled();
  // With this file the table would be there again.
  await rm(resolve(ROOT, ".data", "lobbies", `${port}-${code}.json`));
  const second = await serveBundle(Number(port));
  await expect(ada.page.getByRole("heading", { name: "There is no table with this code" })).toBeVisible({
    timeout: JOIN_MS,
  });
  await expect(ada.page.getByRole("list", { name: "Seats" })).toHaveCount(0);
  await second.stop();
});
