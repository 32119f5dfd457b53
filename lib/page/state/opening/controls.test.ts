/** Two tabs of one browser, which talk over a real BroadcastChannel. */
import { expect, onTestFinished, test, vi } from "vitest";
import { NO_PRACTICE } from "@/lib/page/state/lab/practice";
import { tabAt } from "@/lib/page/state/testing/testTab";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { partition } from "@/lib/scenarios/partition";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { Question } from "@/lib/validator/port/port";
import type { NodeClient } from "@/lib/validator/session/node";
import type { Self } from "@/lib/validator/session/state";
import { openControls } from "./controls";

/** The tab of seat 0 or 1, linked with the other one. */
function tabOf(seat: number, roomCode = "7QK4MZ2X") {
  const asked: Question["type"][] = [];
  const ask = async ({ type }: Question) => ({ healed: 0, count: asked.push(type) });
  const node = { ask, post: () => undefined } as unknown as NodeClient;
  const session = { ...tabAt({ view: viewOf([peerUp(1 - seat), entered()], { seat }) }).session, node: () => node };
  session.store.setState({ roomCode, self: { session: hexId(0x50 + seat), purpose: "seat" } as Self });
  const page = new EventTarget();
  const controls = openControls(page, session, NO_PRACTICE, []);
  onTestFinished(controls.close);
  return { ...controls, page, asked };
}

test("the lab's buttons can inject faults into other tabs of the same table, but window.roundtable only into its own page", async () => {
  const [stranger, ada] = [tabOf(1, "0THER000"), tabOf(0), tabOf(1)];
  await vi.waitFor(() => expect(ada.faults.seats()).toEqual([0, 1]));
  expect([ada.pageFaults.seats(), stranger.faults.seats()]).toEqual([[0], [1]]);
});

test("if the tab that runs a scenario reloads, its faults in other tabs are removed, and those tabs stop sending it their state", async () => {
  const [ada, ben] = [tabOf(0), tabOf(1)];
  await vi.waitFor(() => expect(ada.faults.seats()).toEqual([0, 1]));
  expect(ada.lab.run(partition)).toBeNull();
  await vi.waitFor(() => expect(ben.asked).toContain("inject"));
  ada.page.dispatchEvent(new Event("pagehide"));
  await vi.waitFor(() => expect(ben.asked.at(-1)).toBe("heal"));
  await vi.waitFor(() => expect(ada.browser.sessionOf(1).store.getState().view.seq).toBe(0));
});
