import { expect, test } from "vitest";
import { setOwnPaused, setPaused } from "@/lib/page/state/actions/pauses";
import { tabAt } from "@/lib/page/state/testing/testTab";
import { entered, viewOf } from "@/lib/trace/testing/samples";
import { withLiveActions } from "./liveActions";
import type { Tab } from "./tab";

async function modeAfter(act: (page: Tab, original: Tab) => unknown): Promise<string> {
  const tab = tabAt({ view: viewOf([entered()]) });
  tab.player.store.setState({ mode: "held", seq: 1 });
  // The test tab has no validator, so some actions reject.
  await Promise.allSettled([act(withLiveActions(tab), tab)]);
  return tab.player.store.getState().mode;
}

test.each<[string, (tab: Tab) => unknown]>([
  ["submitting", (tab) => tab.submit("pay Ben 5")],
  ["pausing the own validator", (tab) => setOwnPaused(tab, true)],
  ["resuming another validator", (tab) => setPaused(tab, 1, false)],
  ["injecting a fault", ({ faults }) => faults.inject({ type: "pause" })],
  ["healing", ({ faults }) => faults.healAll()],
  ["starting load", ({ load }) => load.start()],
  ["handing a seat over", async ({ session }) => session.seats.handOver(null)],
  ["leaving", ({ session }) => session.leave()],
])("%s returns a held view to live", async (_, act) => {
  expect(await modeAfter(act)).toBe("live");
});

test("reading, and the actions of scripts and scenarios, leave the view held", async () => {
  expect(await modeAfter(({ faults }) => faults.list())).toBe("held");
  expect(await modeAfter((_, { faults }) => faults.healAll())).toBe("held");
});
