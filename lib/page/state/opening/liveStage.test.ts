import { expect, test } from "vitest";
import { NodeError } from "@/lib/client/nodeError";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { tabAt } from "@/lib/page/state/testing/testTab";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { viewOf } from "@/lib/trace/testing/samples";
import { createTabStore } from "@/lib/validator/session/store";
import { createLiveStage } from "./controls";

const NOBODY = {
  seated: () => [],
  running: () => [],
  practice: () => [],
  sessionOf(): never {
    throw new NodeError("not-yours", "");
  },
};
const NO_FAULTS = { inject: () => Promise.reject(new NodeError("left", "")), healAll: () => Promise.resolve(0) };

test("the lab can observe a table from its start until the tab leaves, and again after a rejoin", () => {
  const store = createTabStore(initialPageState("7QK4MZ2X", "Ada", null));
  const stage = createLiveStage({ ...tabAt({ view: viewOf([]) }).session, store }, NOBODY, NO_FAULTS, () => STARTED_MS);
  expect(stage.sight()).toBeNull();
  store.setState({ view: viewOf([]) });
  expect(stage.sight()).toMatchObject({ nowMs: STARTED_MS, view: { table: { n: 4 } } });
  store.setState({ left: true });
  expect(stage.sight()).toBeNull();
  store.setState({ left: false });
  expect(stage.sight()).not.toBeNull();
});
