/** The table before it starts, for those who are not sure of a seat. */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectRole, expectSameTip, JOIN_MS, test } from "@/e2e/helpers/actors";
import { withoutRelay } from "@/e2e/helpers/walls";

test("before a table starts, a tab that is only watching can take a free seat and become a validator", async ({
  network,
}) => {
  const code = await network.room({ seats: 3 });
  const ada = await network.tab(code, "?new");
  const guest = await network.tab(code, "?watch");
  const witness = await network.tab(code, "?watch");
  await expect(guest.page.getByText("You are watching, without a seat.")).toBeVisible();
  const ben = await network.tab(code, "?new");
  await guest.page.getByRole("link", { name: "Take a free seat" }).click();
  for (const tab of [ada, ben, guest]) await expectRole(tab, "validating");
  await expectRole(witness, "observing");
  await expect(witness.page.getByRole("link", { name: "Take a free seat" })).toBeHidden();
  await expectBlocks(witness, 2);
  expect([(await guest.status()).seat, (await witness.status()).seat]).toEqual([2, null]);
});

test("in a small window, the lobby's seats and buttons are on the first screen", { tag: "@long" }, async ({
  network,
}) => {
  const { page } = await network.tab(await network.room({ seats: 7 }), "?new");
  await expect(page.getByRole("link", { name: "sandbox" })).toBeVisible();
  const labels = page.getByRole("list", { name: "Seats" }).locator("li > span");
  await expect(labels).toHaveCount(7);
  const controls = page.getByRole("complementary", { name: "Fill or start the table" }).locator("button:visible, p");
  for (const [width, height] of [
    [1_366, 650],
    [683, 650],
    [960, 430],
    [844, 340],
    [720, 340],
  ] as const) {
    await page.setViewportSize({ width, height });
    for (const part of await labels.or(controls).all()) await expect(part).toBeInViewport({ ratio: 0.99 });
  }
  await page.getByRole("main").getByRole("button", { name: "Invite" }).click();
  await expect(page.getByRole("dialog", { name: "Share this table" })).toBeVisible();
});

test("a user who waits alone in the lobby can open the sandbox and keep the seat", { tag: "@long" }, async ({
  network,
}) => {
  const code = await network.room({ seats: 2 });
  const ada = await network.tab(code, "?new");
  const offer = ada.page.getByRole("link", { name: "sandbox" });
  const [sandbox] = await Promise.all([ada.page.waitForEvent("popup"), offer.click()]);
  await expect(sandbox.getByRole("button", { name: "Freeze", exact: true })).toBeVisible();
  await sandbox.close();
  const ben = await network.tab(code, "?new");
  for (const tab of [ada, ben]) await expectRole(tab, "validating");
  await expect(offer).toBeHidden();
});

test("tabs that cannot connect show an alert, and the table starts once they can", { tag: "@long" }, async ({
  network,
  context,
}) => {
  await context.addInitScript(keepApart);
  await withoutRelay(context);
  const code = await network.room({ seats: 2 });
  const tabs = [await network.tab(code, "?new"), await network.tab(code, "?new")];
  for (const { page } of tabs) {
    await expect(page.getByRole("main").getByRole("alert")).toContainText("You have no connection with", {
      timeout: JOIN_MS,
    });
    await expect(page.getByText("The table starts when both are connected to each other.")).toBeVisible();
    // The server itself tells tabs how they are seen from outside.
    expect(await page.evaluate(() => window.iceServers)).toMatch(/^stun:127\.0\.0\.1:\d+$/);
    await page.evaluate(() => {
      window.isApart = false;
    });
  }
  for (const tab of tabs) await expectRole(tab, "validating");
});

test("two tabs that neither WebRTC nor the server connects are linked through a third", { tag: "@long" }, async ({
  network,
  context,
}) => {
  await withoutRelay(context);
  await context.addInitScript(partTwo);
  const tabs = await network.open(3);
  const [ada, ben] = tabs as [Actor, Actor, Actor];
  for (const tab of [ada, ben])
    await expect.poll(async () => (await tab.status()).peers.length, { timeout: JOIN_MS }).toBe(2);
  const ways = await Promise.all(tabs.map(({ page }) => page.evaluate(() => window.connected)));
  expect(ways, "connections of WebRTC in each tab").toEqual([1, 1, 2]);
  await expectBlocks(ada, 1);
  await expectSameTip(...tabs);
});

/** Runs inside the page: the first two tabs of the browser do not see each other's addresses. */
function partTwo(): void {
  window.connected = 0;
  const number = Number(localStorage.getItem("tabs") ?? 0);
  localStorage.setItem("tabs", `${number + 1}`);
  const mark = (tab: number) => `a=x-tab-${tab}\r\n`;
  const hidden = new WeakSet<RTCPeerConnection>();
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      this.addEventListener("connectionstatechange", () => {
        if (this.connectionState === "connected") window.connected++;
      });
    }
    override get localDescription() {
      const own = super.localDescription;
      return own && ({ type: own.type, sdp: `${own.sdp}${mark(number)}` } as RTCSessionDescription);
    }
    override async setRemoteDescription(theirs: RTCSessionDescriptionInit): Promise<void> {
      const isHidden = number < 2 && theirs.sdp?.includes(mark(1 - number));
      const sdp = isHidden ? theirs.sdp?.replace(/a=candidate:.*\r\n/g, "") : theirs.sdp;
      if (isHidden) hidden.add(this);
      await super.setRemoteDescription({ type: theirs.type, sdp: sdp ?? "" });
    }
    // On a busy machine candidates miss the description and are sent after it.
    override async addIceCandidate(candidate?: RTCIceCandidateInit | null): Promise<void> {
      if (!hidden.has(this)) await super.addIceCandidate(candidate);
    }
  };
}

/** Runs inside the page: connections may use relays alone, of which there are none, until it is said otherwise. */
function keepApart(): void {
  window.isApart = true;
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(window.isApart ? { ...configuration, iceTransportPolicy: "relay" } : configuration);
      window.iceServers = String(configuration?.iceServers?.flatMap(({ urls }) => urls));
    }
  };
}

declare global {
  interface Window {
    isApart: boolean;
    iceServers: string;
    connected: number;
  }
}
