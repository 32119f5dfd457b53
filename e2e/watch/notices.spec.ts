/**
 * What stands above the view when not all is well: a sentence, and the one thing to do. Most of it is brought about for
 * real; what a healthy validator never reports (a halt, a lost memory) is put into the mouth of its worker, as the very
 * picture it would send.
 */
import { expect, type Locator, type Page } from "@playwright/test";
import { type Actor, createNetwork, expectBlocks, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { withoutRelay } from "@/e2e/helpers/walls";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { Mode, TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { serveBundle } from "@/tools/browser/served";

/** A link that is cut is noticed, and one that does not come up is given up, some seconds later. */
const CUT_MS = 45_000;
/** Longer than who only looks at another tab for a moment stays away. */
const AWAY_MS = 30_000;
const CLOCK_OFF_MS = 18_000;

const notices = (page: Page): Locator => page.getByRole("region", { name: "Notices" });

async function expectNotice(
  page: Page,
  title: string | RegExp,
  text: string,
  ...actions: readonly (string | null)[]
): Promise<void> {
  await expect(notices(page).getByText(title)).toBeVisible({ timeout: CUT_MS });
  await expect(notices(page).getByText(text)).toBeVisible();
  await expect(notices(page).getByRole("button")).toHaveText(actions.filter((action) => action !== null));
}

const inMode = (mode: Mode): readonly TraceFact[] => [{ type: "mode", mode }];
const halted: TraceFact = { type: "halted", height: 7, blockIds: ["aa", "bb"] as never, liars: [1, 3] };
const others = [peerUp(1), peerUp(2), peerUp(3), entered()];

const REPORTED: readonly (readonly [readonly TraceFact[], string, string, string | null, number?])[] = [
  [[halted], "Two final blocks at height 7: halted", "Ben and Dee", "Export the evidence"],
  [
    inMode({ type: "stopped", code: "storage", detail: "got no room for a vote" }),
    "Your validator has stopped",
    "It stopped voting to stay safe. Reason: got no room for a vote.",
    "Reload",
  ],
  [
    inMode({ type: "amnesiac", heard: 1, needed: 3 }),
    "Vote history lost: asking peers, 1 of 3 heard",
    "a height where voting is safe",
    null,
  ],
  [inMode({ type: "amnesiac", heard: 0, needed: 2 }), "too small to recover it", "a new table", "Start over", 3],
  [
    inMode({ type: "listening", heard: 1, needed: 2 }),
    "Syncing before voting: 1 of 2 peers heard",
    "After a restart",
    null,
  ],
  [
    inMode({ type: "observing", why: "seat-in-use" }),
    "You are watching: your seat is open in another tab",
    "Continue in the other tab",
    "Use the seat here",
  ],
  [
    inMode({ type: "observing", why: "no-seat" }),
    "You are watching: no seat was free",
    "verifies every block",
    "To the start page",
  ],
  [[{ type: "unserved", by: 40 }], "40 blocks are missing here", "keeps retrying", null],
  [[{ type: "storage", full: true }], "This disk is almost full", "to leave room for its votes", "Free space"],
];

test("each condition that a validator reports shows a notice with at most one action", async ({ network }) => {
  const page = await network.context.newPage();
  await page.addInitScript(keepWorker);
  const ada = await network.visit(page, await network.room({ seats: 1 }), "?new");
  await expectRole(ada, "validating");
  for (const [facts, title, text, action, n = 4] of REPORTED) {
    await page.evaluate(
      report,
      viewOf([...others.filter((it) => !("seat" in it) || (it.seat ?? 0) < n), ...facts], { n }),
    );
    await expectNotice(page, title, text, action);
  }
  await page.evaluate(report, viewOf(others));
  await expect(notices(page).getByRole("button")).toHaveCount(0);
});

/** Runs inside the page. */
function keepWorker(): void {
  window.Worker = class extends Worker {
    constructor(...args: ConstructorParameters<typeof Worker>) {
      super(...args);
      // A page has another one, which paints.
      if (args[1]?.name === "validator") window.validator = this;
    }
  };
}

/** Runs inside the page: from now on its worker says nothing but this. */
function report(view: View): void {
  const { validator } = window;
  window.hear ??= validator.onmessage;
  validator.onmessage = null;
  window.hear?.call(validator, new MessageEvent("message", { data: { type: "batch", snapshot: view, events: [] } }));
}

test("notices distinguish unreachable validators from closed tabs", { tag: "@long" }, async ({ network, context }) => {
  await context.addInitScript(keepLinks);
  await withoutRelay(context);
  const [ada, ben, cai, dee] = (await network.open(4)) as [Actor, Actor, Actor, Actor];
  await cut(ben);
  await cut(cai);
  await expectNotice(
    ada.page,
    /^No connection to .+: 2 of 4 connected, 3 needed$/,
    "may be closed",
    "Show the links",
    "Start over",
  );
  await notices(ada.page).getByRole("button", { name: "Show the links" }).click();
  await expect(ada.page.getByRole("heading", { name: "2 of 4 voting, 3 needed ·" })).toBeVisible({ timeout: JOIN_MS });
  await ben.page.close();
  await cai.page.close();
  await expectNotice(ada.page, "No quorum: 1 more tab needed", "Nothing is lost", "Reopen", "Start over");
  await expectRole(dee, "validating");
});

test("with the server down, a notice says that the table keeps running, or that nothing responds if the tab also loses its peers", {
  tag: "@long",
}, async ({ context }) => {
  await context.addInitScript(keepLinks);
  const served = await serveBundle();
  try {
    const [ada, ben] = (await createNetwork(context, served.url).open(4)) as [Actor, Actor];
    await served.stop();
    await expectNotice(
      ada.page,
      "The server is unreachable, but the table keeps running",
      "Direct links do not need the server",
      null,
    );
    await expectBlocks(ada, 1);
    await cut(ben);
    await expectNotice(ben.page, "Neither the server nor any validator responds", "reconnects automatically", null);
    await expectBlocks(ada, 1);
  } finally {
    await served.stop();
  }
});

test("a notice reports clock skew, a tab switch adds none, and a second notice waits behind a count", async ({
  network,
  context,
}) => {
  await context.addInitScript((aheadMs) => {
    const { now } = Date;
    window.aheadMs = aheadMs;
    Date.now = () => now() + window.aheadMs;
  }, CLOCK_OFF_MS);
  const [ada] = (await network.open(1)) as [Actor];
  const { page } = ada;
  await expectNotice(page, /^This clock is \d+\.\d s ahead of the server's$/, "Rounds do not depend on clocks", null);
  await page.evaluate(show, "hidden");
  await expectBlocks(ada, 2);
  await page.evaluate((awayMs) => {
    window.aheadMs += awayMs;
  }, AWAY_MS);
  await page.evaluate(show, "visible");
  await expectBlocks(ada, 2);
  await expect(notices(page).getByRole("button")).toHaveCount(0);
  await page.keyboard.press("Space");
  await expectNotice(page, "View frozen", "behind", "Go live", "+1");
  await expect(notices(page).getByText(/^This clock/)).toBeHidden();
  await notices(page).getByRole("button", { name: "Details and other notices" }).click();
  await expect(notices(page).getByText(/^This clock/)).toBeVisible();
});

/** Runs inside the page. */
function show(visibility: string): void {
  Object.defineProperty(document, "visibilityState", { configurable: true, value: visibility });
  document.dispatchEvent(new Event("visibilitychange"));
}

/** Runs inside the page: links can be cut later. */
function keepLinks(): void {
  const links = new Set<RTCPeerConnection>();
  let isCut = false;
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      // Relays alone, of which there are none: what a network that blocks everything leaves.
      super(isCut ? { ...configuration, iceTransportPolicy: "relay" } : configuration);
      links.add(this);
    }
  };
  window.cutLinks = () => {
    isCut = true;
    for (const link of links) link.close();
  };
}

const cut = ({ page }: Actor): Promise<void> => page.evaluate(() => window.cutLinks());

declare global {
  interface Window {
    validator: Worker;
    hear: Worker["onmessage"];
    cutLinks: () => void;
    aheadMs: number;
  }
}
