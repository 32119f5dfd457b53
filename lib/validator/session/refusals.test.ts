/** P42: the mesh reports a refusal at once, while the view comes from the worker and lags on a busy machine. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { MeshEvent } from "@/lib/network/links/ports";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { viewOf } from "@/lib/trace/testing/samples";
import { followRefusals } from "./activeSession";
import { initialState } from "./state";
import { createTabStore } from "./store";

const LINKED = viewOf([{ type: "peerUp", peer: "ada", seat: 0, session: "ada" }]);
const LINK_UP = { peer: "ada" as PeerId, session: "ada", seatKey: "ada" as PublicKey, direct: false };
const OF_STRANGER = { type: "turnedAway", key: "mallory" as PublicKey } as const;

function open() {
  const store = createTabStore({ ...initialState("7QK4MZ2X", "Eve", null), view: LINKED });
  let handle: (event: MeshEvent) => void;
  function on(handler: typeof handle): () => void {
    handle = handler;
    return () => undefined;
  }
  const posted: string[] = [];
  followRefusals(store, { on }, { post: ({ type }) => void posted.push(type) }, undefined);
  return {
    emit: (event: MeshEvent) => handle(event),
    show: (height: number, isLinked: boolean) =>
      store.setState({ view: { ...LINKED, tip: { ...LINKED.tip, height }, peers: isLinked ? LINKED.peers : [] } }),
    hearStanding: () => store.setState({ view: { ...LINKED, agenda: { ...LINKED.agenda, releases: ["2.0.0"] } } }),
    posted,
    count: () => store.getState().refusalCount,
    isUnlisted: () => store.getState().unlisted !== null,
  };
}

test("a tab reports denied read access only once it is connected to no validator", () => {
  const { emit, show, isUnlisted } = open();
  emit(OF_STRANGER);
  expect(isUnlisted()).toBe(false);
  show(0, false);
  expect(isUnlisted()).toBe(true);
});

test("a tab stops reporting denied read access only when a validator treats it as a reader, and not after a link or a block", () => {
  const { emit, show, hearStanding, isUnlisted } = open();
  show(0, false);
  emit(OF_STRANGER);
  show(1, false);
  expect(isUnlisted()).toBe(true);
  show(1, true);
  expect(isUnlisted()).toBe(true);
  show(2, true);
  expect(isUnlisted()).toBe(true);
  hearStanding();
  expect(isUnlisted()).toBe(false);
});

test("a tab does not show a denial of read access if it has connected to a validator since", () => {
  const { emit, show, isUnlisted } = open();
  emit(OF_STRANGER);
  emit({ type: "linkUp", ...LINK_UP });
  show(0, false);
  expect(isUnlisted()).toBe(false);
});

test("only a validator's refusals are counted, so a stranger cannot close a gateway's table", () => {
  const { emit, show, count, posted } = open();
  show(0, false);
  emit(OF_STRANGER);
  expect(count()).toBe(0);
  const key = present(LINKED.table?.validators[0], "a validator").signingKey;
  for (const want of [1, 2]) {
    emit({ type: "turnedAway", key });
    expect(count()).toBe(want);
  }
  expect(posted).toEqual(["turnedAway", "turnedAway"]);
});
