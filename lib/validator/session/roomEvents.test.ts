import { describe, expect, test } from "vitest";
import { type ProblemCode, problemOf, refuse } from "@/lib/network/signaling/problem";
import type { RoomView, SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { userErrorOf } from "@/lib/trace/texts/userError";
import { onSignaling, type RoomSide, showStartRefusal } from "./roomEvents";
import { initialState } from "./state";
import { createTabStore } from "./store";

const members = [0, 1, 2].map(memberOf);
const keys = members.map(({ seatKey }) => seatKey as PublicKey);
const [adas, bens, cais] = keys as [PublicKey, PublicKey, PublicKey];

/** A tab in a lobby of three, how many presences it has sent, and what was posted to its worker. */
function tabOf(signingKey: PublicKey | null) {
  const store = createTabStore(initialState("7QK4MZ2X", "Ada", null));
  store.setState({ members, lobbySeats: keys, acknowledged: [1] });
  const said = { presences: 0, posted: [] as string[] };
  const active: RoomSide = {
    store,
    networkId: null,
    hasRefused: false,
    opened: { signingKey },
    node: { post: ({ type }) => said.posted.push(type) },
    refresh: async () => void said.presences++,
  };
  return { active, store, said };
}

const freed = (seatKeys: readonly PublicKey[]): SignalingEvent => ({
  type: "freed",
  attempt: 0,
  seatKeys: [...seatKeys],
  reason: "silent",
  seats: keys.filter((key) => !seatKeys.includes(key)),
});

test("a slow response from the server is not mistaken for clock skew", async () => {
  const { active, store } = tabOf(bens);
  const room = { nowMs: Date.now() - 8_000, members, seats: keys, draft: null, networks: [] } as unknown as RoomView;
  const joined = { room, seat: 1, iceServers: [], tookMs: 9_000 };
  await onSignaling(active, { type: "joined", joined });
  expect(store.getState().clockOffMs).toBe(0);
  await onSignaling(active, { type: "joined", joined: { ...joined, tookMs: 0 } });
  expect(store.getState().clockOffMs).toBeGreaterThanOrEqual(8_000);
});

describe("P25: after a failed attempt to start a table,", () => {
  test("a tab removes the unresponsive members from their lobby seats, and shows their names", async () => {
    const { active, store, said } = tabOf(bens);
    await onSignaling(active, freed([adas, cais]));
    expect(store.getState()).toMatchObject({
      lobbySeats: [bens],
      acknowledged: null,
      freed: { names: ["Ada", "Cai"], reason: "silent" },
    });
    expect(said.presences).toBe(0);
  });

  test("a tab that lost its seat for not responding asks the server for a seat again", async () => {
    const { active, said } = tabOf(adas);
    await onSignaling(active, freed([adas]));
    expect(said.presences).toBe(1);
  });

  test("a tab does not ask to be a validator again if it refused the draft genesis or is only watching", async () => {
    const [refusing, watching] = [tabOf(adas), tabOf(null)];
    refusing.active.hasRefused = true;
    refusing.store.setState({ trouble: userErrorOf("no-route", "got no response") });
    for (const { active } of [refusing, watching]) await onSignaling(active, freed([adas]));
    expect([refusing, watching].map(({ said }) => said.presences)).toEqual([0, 0]);
  });
});

test("P25: a tab is asked to sign a draft genesis only if the draft lists its key as a validator", async () => {
  const validators = [adas, bens].map((signingKey) => ({ signingKey, vrfKey: signingKey, name: "" }));
  const genesis = { version: 1, roomCode: "7QK4MZ2X", name: "", params: PRESETS.live, genesisTimeMs: 7, validators };
  for (const [key, posted] of [
    [adas, ["draft"]],
    [cais, []],
    [null, []],
  ] as const) {
    const { active, store, said } = tabOf(key);
    store.setState({ acknowledged: null });
    await onSignaling(active, { type: "draft", draft: { genesis, attempt: 3, deadlineMs: 9 } });
    expect(said.posted).toEqual(posted);
    expect(store.getState()).toMatchObject({ acknowledged: [], freed: null });
  }
});

test.each<[string, ProblemCode, "acknowledge" | "presence", string | null]>([
  ["no error if the server says that the tab signed an outdated draft genesis", "wrong-attempt", "acknowledge", null],
  ["an error if the server finds the tab's genesis signature invalid", "bad-signature", "acknowledge", "bad-signature"],
  ["an error if the server says that the room is full", "room-full", "presence", "room-full"],
])("a tab shows %s", async (_, code, about, shown) => {
  const { active, store } = tabOf(adas);
  await onSignaling(active, { type: "problem", about, problem: problemOf(refuse(code, "got one more")) });
  expect(store.getState().trouble?.code ?? null).toBe(shown);
});

test.each<[string, SignalingEvent]>([
  ["no-route", { type: "left", session: memberOf(1).session, reason: "expired", path: "local" }],
  ["unreachable", { type: "online" }],
])("a lobby's error %s ends with its cause, and other errors stay", async (code, event) => {
  const { active, store } = tabOf(adas);
  for (const stored of [code, "disk-full"]) {
    store.setState({ trouble: userErrorOf(stored, "got x") });
    await onSignaling(active, event);
    expect(store.getState().trouble === null).toBe(stored === code);
  }
});

test("a refused start is shown until the lobby changes", async () => {
  const { active, store } = tabOf(adas);
  showStartRefusal(store, userErrorOf("rate-limited", "got x"));
  store.setState({ name: "Eve" });
  expect(store.getState().trouble?.code).toBe("rate-limited");
  await onSignaling(active, freed([cais]));
  expect(store.getState().trouble).toBeNull();
});
