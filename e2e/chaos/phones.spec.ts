/** A host's lobby, and a guest whose phone joins over plain http, scans twice and locks its screen. */
import { expect } from "@playwright/test";
import { createNetwork, expectFinal, expectRole, JOIN_MS } from "@/e2e/actors";
import { test } from "@/e2e/ownBrowsers";
import { plainOf, SWITCHES } from "@/e2e/plainHttp";
import { button, nameOf, notices, press } from "@/e2e/visitor";

test("a guest has one seat, cannot start the table, and returns after a lock", async ({
  page,
  context,
  startBrowser,
  baseURL,
}) => {
  const host = createNetwork(context, baseURL ?? "").adopt(page);
  await page.goto("/");
  await press(page, "Start a table");
  await expectRole(host, "waiting");
  const { room } = await host.status();
  const phone = await startBrowser(undefined, SWITCHES);
  async function scan() {
    const tab = await phone.context.newPage();
    await tab.setViewportSize({ width: 390, height: 664 });
    await (await phone.context.newCDPSession(tab)).send("Emulation.setTouchEmulationEnabled", { enabled: true });
    return createNetwork(phone.context, plainOf(baseURL)).visit(tab, room);
  }
  /** Lasts until the server has removed the phone from the room. */
  async function lock(): Promise<void> {
    await phone.signalRenderers("SIGSTOP");
    const members = async () => JSON.stringify((await (await page.request.get(`/api/rooms/${room}`)).json()).members);
    await expect.poll(members, { timeout: 2 * JOIN_MS }).not.toContain("Grace");
    await phone.signalRenderers("SIGCONT");
  }

  const first = await scan();
  await first.page.getByRole("textbox", { name: "Your name" }).fill("Grace");
  await press(first.page, "Save");
  await expect(first.page.getByText("You have seat 1")).toBeVisible();
  await expect(notices(first.page).getByText("Keep your screen on")).toBeVisible();
  expect((await notices(first.page).boundingBox())?.height).toBeLessThan(56);
  await press(first.page, "Details and other notices");
  await expect(notices(first.page).getByText("This page was loaded over plain http")).toBeVisible();
  await host.reload();
  await expect(button(page, "Start now with 2 seats")).toBeVisible({ timeout: JOIN_MS });
  await expect(button(first.page, /^(Fill|Start now|Open another|Seat \d)/)).toHaveCount(0);

  const second = await scan();
  await press(second.page, "Use the seat here");
  await expect(second.page.getByText(/^You have seat \d/)).toBeVisible({ timeout: JOIN_MS });
  await expect(notices(first.page)).toContainText("You have left the table");
  await lock();
  await press(page, "Start now with 2 seats");
  await expectRole(second, "validating");
  expect(await nameOf(second)).toBe("Grace");
  await lock();
  await expectFinal(second, (await host.submit("needs both votes")).id);
});
