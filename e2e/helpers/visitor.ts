/** What a visitor does and reads, by the visible buttons alone. */
import { setTimeout } from "node:timers/promises";
import { expect, type FrameLocator, type Locator, type Page } from "@playwright/test";
import { type Actor, expectRole, JOIN_MS, type Network } from "./actors";
import { keepBehind } from "./behind";

const LAPTOP = { width: 1_366, height: 768 };

/** The buttons of the edge cases, P10's reason, and what the page says afterwards. */
export const EDGE_CASES = [
  {
    label: "Fails to commit",
    reason: "no-commitment",
    says: /was the committer, but its VRF commitment did not arrive/,
  },
  { label: "Fails to propose", reason: "no-proposal", says: /drew .+ to propose, but no block arrived/ },
  { label: "Too few signatures", reason: "no-quorum", says: /got only \d+ of the \d+ signatures that it needed/ },
] as const;

export const button = (within: Page | Locator | FrameLocator, name: string | RegExp): Locator =>
  within.getByRole("button", { name, exact: typeof name === "string" });

/** The longest time that systems allow between the clicks of a double click. */
const DOUBLE_CLICK_MS = 500;
let pressed = { name: "", atMs: 0 };

/** Presses a button again no sooner than a person would, because the page drops the second click of a double click. */
export async function press(within: Page | Locator | FrameLocator, name: string | RegExp): Promise<void> {
  if (String(name) === pressed.name) await setTimeout(Math.max(0, pressed.atMs + DOUBLE_CLICK_MS - performance.now()));
  await button(within, name).click({ timeout: JOIN_MS });
  pressed = { name: String(name), atMs: performance.now() };
}

export const notices = (page: Page): Locator => page.getByRole("region", { name: "Notices" });
export const lastFailure = (page: Page | FrameLocator): Locator =>
  page.getByRole("region", { name: "Last failed round" });

/** Runs after each step, with the page in which the visitor acted or arrived. */
export type AfterStep = (actor: Actor) => Promise<void>;

/** One press for the table, and one for each further tab. The first tab stays in sight, or all do as windows of size `tile`. */
export async function openTabs(
  network: Network,
  seats: number,
  after?: AfterStep,
  tile?: typeof LAPTOP,
): Promise<Actor[]> {
  const page = await network.context.newPage();
  await page.setViewportSize(tile ?? LAPTOP);
  await page.goto(network.origin);
  await expect(button(page, "Start a table")).toBeEnabled({ timeout: JOIN_MS });
  if (seats !== 4) await page.getByLabel("Number of seats").fill(String(seats));
  await press(page, "Start a table");
  const actors = [network.adopt(page)];
  while (actors.length < seats) {
    await expect(button(page, "Open another tab")).toBeInViewport({ timeout: JOIN_MS });
    await after?.(actors.at(-1) as Actor);
    const [opened] = await Promise.all([network.context.waitForEvent("page"), press(page, "Open another tab")]);
    actors.push(network.adopt(opened));
    await opened.waitForFunction(() => window.roundtable !== undefined, undefined, { timeout: JOIN_MS });
    await (tile === undefined ? keepBehind(opened, true) : opened.setViewportSize(tile));
  }
  for (const actor of actors) await expectRole(actor, "validating");
  return actors;
}

/** The name that the page shows for a validator. */
export const nameOf = ({ page }: Actor): Promise<string> =>
  page.evaluate(() => {
    const { table, seat = null } = window.roundtable?.view() ?? {};
    return (seat !== null && table?.validators[seat]?.name) || "";
  });

export async function playEdgeCase(page: Page, edgeCase: (typeof EDGE_CASES)[number]): Promise<void> {
  await press(page.getByRole("group", { name: "Edge cases" }), edgeCase.label);
  await readHeldRound(page, edgeCase.says);
  await press(lastFailure(page), "Go live");
}

/** A busy page can submit its sample payment after the proposal, and then says so. */
const WAITING_OR_LATE = /“([^“]+?)” (?:was waiting for a block|arrived later in this round)/;

/** Steps from the start of the held round until its payment is final. @param says what did not arrive */
export async function readHeldRound(page: Page | FrameLocator, says: RegExp): Promise<void> {
  const card = lastFailure(page);
  const step = card.getByRole("status");
  await expect(step).toContainText(/^Step 1 of \d: .+ turn of/, { timeout: JOIN_MS });
  const payment = await namedPayment(step, WAITING_OR_LATE);
  const draw = (await step.textContent())?.includes("of 5") ? [/drew .+ to propose/] : [];
  for (const text of [...draw, says, /voted to give up/, /(round \d+|the table) finalized block/]) {
    await press(card, "Next");
    await expect(step).toContainText(text);
    await expect(step).toBeInViewport({ ratio: 1 });
  }
  await expect(step).toContainText(`“${payment}” is final in block #`);
}

/** The controls that are in the window and not covered. */
export const controlsIn = (page: Page): Promise<string[]> =>
  page.locator("a[href], button, input, select, textarea, summary").evaluateAll((all) =>
    all.flatMap((control) => {
      const { x, y, width, height } = control.getBoundingClientRect();
      const hit = document.elementFromPoint(x + width / 2, y + height / 2);
      const isShown =
        width > 1 &&
        hit !== null &&
        (control.contains(hit) || (hit.contains(control.parentElement) && control.matches(":disabled")));
      return isShown ? [control.ariaLabel ?? control.textContent] : [];
    }),
  );

/** The payment that the first step of a held round names. */
export async function namedPayment(step: Locator, named = /“(.+?)” was waiting for a block/): Promise<string> {
  await expect(step).toContainText(named, { timeout: JOIN_MS });
  return named.exec((await step.textContent()) ?? "")?.[1] ?? "";
}
