/** A host, and guests whose phones join over plain http, scan twice, pause when asked and lock their screens. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, type Page } from "@playwright/test";
import { createNetwork, expectBlocks, expectFinal, expectRole, JOIN_MS } from "@/e2e/helpers/actors";
import { keepBehind, lookAway } from "@/e2e/helpers/behind";
import { test } from "@/e2e/helpers/ownBrowsers";
import { plainOf, SWITCHES } from "@/e2e/helpers/plainHttp";
import { button, EDGE_CASES, lastFailure, nameOf, notices, press, readHeldRound } from "@/e2e/helpers/visitor";
import { STEADY_BLOCK_MS, WEAKENED_BLOCK_MS } from "@/e2e/helpers/waits";

const PHONE = {
  viewport: { width: 390, height: 664 },
  hasTouch: true,
  isMobile: true,
  reducedMotion: "reduce",
} as const;
const STUDENTS = ["Grace", "Alan", "Barbara", "Leslie", "Nancy", "Edsger", "Radia"];
const FROZEN_MS = 60_000;
/**
 * Time for 64 draws, one every 3 s, and for the failed round. They all miss the host with a chance of (7/8)⁶⁴, once in 5,000
 * runs. The other edge cases need no luck.
 */
const HOST_DRAWN_MS = 64 * 3_000 + STEADY_BLOCK_MS;
const SOON = { timeout: JOIN_MS };

test("a guest on a phone gets one seat, cannot start the table, and rejoins after a screen lock", async ({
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
  await page.goto("about:blank");
  await expect(first.page.getByText("1 of 4 seats taken")).toBeVisible(SOON);
  await expect(first.page.getByText(/^The host is away/)).toBeVisible({ timeout: JOIN_MS });
  await expect(first.page.getByRole("link", { name: "start your own" })).toBeVisible();
  await page.goto(`/r/${room}`);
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

test("a table of one desktop and seven phones shows three kinds of failed round, and keeps running after two phones sleep", async ({
  page: host,
  network,
  startBrowser,
  baseURL,
}) => {
  test.setTimeout(720_000);
  const hostTab = network.adopt(host);
  await host.setViewportSize({ width: 1_366, height: 768 });
  await host.goto("/");
  await expect(button(host, "Start a table")).toBeEnabled(SOON);
  await host.getByRole("link", { name: "Options" }).click();
  await host.getByLabel("Number of seats").fill("8");
  await press(host, "Start this table");
  await expect(host.getByText("1 of 8 seats taken")).toBeVisible(SOON);

  // Each phone has a context of its own. The last two share the browser that is frozen.
  const [awake, locked] = [await startBrowser(undefined, SWITCHES), await startBrowser(undefined, SWITCHES)];
  const phones: Page[] = [];
  for (const [at, name] of STUDENTS.entries()) {
    const phone = await (at < 5 ? awake : locked).context.browser()?.newPage(PHONE);
    if (phone === undefined) throw new Error("the phones' browser has closed");
    phones.push(phone);
    phone.on("pageerror", (error) => expect.soft(error, `an error on ${name}'s phone`).toBeNull());
    await keepBehind(phone);
    await phone.goto(plainOf(baseURL) + new URL(host.url()).pathname);
    expect(await phone.evaluate(() => isSecureContext)).toBe(false);
    await phone.getByRole("textbox", { name: "Your name" }).fill(name, SOON);
    await press(phone, "Save");
    if (phones.length < STUDENTS.length) await expect(phone.getByText(`You have seat ${at + 1}`)).toBeVisible(SOON);
    await lookAway(phone);
  }
  const expectVoting = (count: number) =>
    expect(host.getByText(`${count} of 8 voting`).filter({ visible: true }).first()).toBeVisible({
      timeout: 2 * JOIN_MS,
    });
  await expectVoting(8);
  for (const name of STUDENTS) await expect(host.getByRole("main")).toContainText(name);

  await press(host, "Present");
  for (const { label, says } of EDGE_CASES) {
    await press(host.getByRole("group", { name: "Edge cases" }), label);
    // The host's own validator can fail to commit or to propose, but it takes three to leave too few signatures.
    const asked: Page[] = [];
    if (label === "Too few signatures") {
      const request = await lastFailure(host)
        .getByText(/Ask .+ to press Pause/)
        .textContent(SOON);
      asked.push(...phones.filter((_, at) => request?.includes(`${STUDENTS[at]} (seat`)));
      expect(asked).toHaveLength(2);
    }
    for (const phone of asked) await expect(notices(phone)).toContainText("asks you to pause", SOON);
    // Together, because after one pause a single late signature fails the round, which ends the other request.
    await Promise.all(asked.map((phone) => press(notices(phone), "Pause")));
    const timeout = label === "Fails to propose" ? HOST_DRAWN_MS : 2 * WEAKENED_BLOCK_MS;
    await expect(button(lastFailure(host), "Next")).toBeVisible({ timeout });
    // Until the height is final, a resumed phone may still attest, and the page then says that the signatures came too late.
    if (asked.length > 0) await expectBlocks(hostTab, 1, WEAKENED_BLOCK_MS);
    for (const phone of asked) {
      await expect(notices(phone)).toContainText("You can resume now", SOON);
      await press(notices(phone), "Resume");
      await lookAway(phone);
    }
    await readHeldRound(host, says);
    await press(lastFailure(host), "Go live");
    await expectVoting(8);
  }

  await locked.signalRenderers("SIGSTOP");
  await Promise.all([pause(FROZEN_MS), expectVoting(6)]);
  await locked.signalRenderers("SIGCONT");
  await expectVoting(8);

  // With two others paused, each block needs both phones that were frozen.
  for (const phone of phones.slice(0, 2)) {
    await press(phone.getByRole("banner"), /^Pause/);
    await expect(button(phone.getByRole("banner"), /^Resume/)).toBeVisible(SOON);
    await lookAway(phone);
  }
  const height = async () => Number((await host.getByRole("banner").textContent())?.match(/#(\d+)/)?.[1]);
  await expectVoting(6);
  await expect.poll(height, { timeout: 3 * WEAKENED_BLOCK_MS }).toBeGreaterThan((await height()) + 2);
});
