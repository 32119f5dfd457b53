/** P42: the mesh reports a refusal at once, while the view comes from the worker and lags on a busy machine. */
import { expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { MeshEvent } from "@/lib/network/links/ports";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { viewOf } from "@/lib/trace/testing/samples";
import { followRefusals } from "./refusals";
import { initialState } from "./state";
import { createTabStore } from "./store";

const LINKED = viewOf([{ type: "peerUp", peer: "ada", seat: 0, session: "ada" }]);
const LINK_UP = { peer: "ada" as PeerId, session: "ada", seatKey: "ada" as PublicKey, direct: false };

function open() {
  const store = createTabStore({ ...initialState("7QK4MZ2X", "Eve", null), view: LINKED });
  let handle: (event: MeshEvent) => void;
  function on(handler: typeof handle): () => void {
    handle = handler;
    return () => undefined;
  }
  followRefusals(store, { on }, undefined);
  return {
    emit: (event: MeshEvent) => handle(event),
    show: (height: number, isLinked: boolean) =>
      store.setState({ view: { ...LINKED, tip: { ...LINKED.tip, height }, peers: isLinked ? LINKED.peers : [] } }),
    isUnlisted: () => store.getState().unlisted !== null,
  };
}

test("shows a refusal only together with a view that has no link to a validator", () => {
  const { emit, show, isUnlisted } = open();
  emit({ type: "turnedAway" });
  expect(isUnlisted()).toBe(false);
  show(0, false);
  expect(isUnlisted()).toBe(true);
});

test("a block that arrived before the refusal does not end the refusal, but a block over a new link does", () => {
  const { emit, show, isUnlisted } = open();
  show(0, false);
  emit({ type: "turnedAway" });
  show(1, false);
  expect(isUnlisted()).toBe(true);
  show(1, true);
  expect(isUnlisted()).toBe(true);
  show(2, true);
  expect(isUnlisted()).toBe(false);
});

test("drops a refusal that a new link to a validator has overtaken", () => {
  const { emit, show, isUnlisted } = open();
  emit({ type: "turnedAway" });
  emit({ type: "linkUp", ...LINK_UP });
  show(0, false);
  expect(isUnlisted()).toBe(false);
});
