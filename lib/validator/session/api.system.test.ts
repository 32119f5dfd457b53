import { expect, test } from "vitest";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { createPerson, foundTable } from "@/lib/network/signaling/testing/fixtures";
import { emptyRoom } from "@/lib/network/signaling/testing/signalingFakes";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { bundleFromText, verifyBundle } from "@/lib/protocol/lightClient/bundle";
import { realChain } from "@/lib/protocol/lightClient/testing/realChain";
import { counted, entered, viewOf } from "@/lib/trace/testing/samples";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { FromNode, NodeResponse, ToNode } from "@/lib/validator/port/port";
import { NO_SEAT_COMMANDS } from "@/lib/validator/session/seatCommands";
import { createApi } from "./api";
import { createNodeClient, type WorkerLike } from "./node";
import type { Session } from "./session";
import { initialState, type Self, type TabState } from "./state";
import { createTabStore } from "./store";

/** A session that has joined, and whose validator answers this to every question. */
function joined(response: NodeResponse, view = viewOf([])): Session {
  const worker: WorkerLike = {
    onmessage: null,
    onerror: null,
    postMessage(message: ToNode) {
      if (message.type !== "ask") return;
      const data: FromNode = { type: "responses", responses: message.asked.map(({ id }) => ({ id, response })) };
      worker.onmessage?.(new MessageEvent("message", { data }));
    },
    terminate: () => undefined,
  };
  const node = createNodeClient(worker);
  const nothing = () => undefined;
  const done = () => Promise.resolve();
  return {
    store: createTabStore({ ...initialState("7QK4MZ2X", "Ada", null), view }),
    node: () => node,
    onEvents: () => nothing,
    onEvent: () => nothing,
    start: done,
    pause: nothing,
    resume: nothing,
    exitIdle: nothing,
    seats: NO_SEAT_COMMANDS,
    begin: async () => undefined,
    rename: done,
    leave: nothing,
    rejoin: done,
  };
}

test("proof() returns the text of a proof file that can be verified offline (P21)", async () => {
  const [bundle] = (await realChain()).bundles;
  if (bundle === undefined) throw new Error("no transaction in the block");
  const file = await createApi(joined({ type: "proof", proof: bundle })).proof(bundle.txId);
  const read = bundleFromText(file ?? "");
  if (!read.ok) throw new Error(read.error);
  expect(
    await verifyBundle(
      read.value,
      createVerifier(),
      () => 0,
      () => undefined,
    ),
  ).toBe(true);
});

test("proof() returns null for a transaction that is not final, and rejects a malformed ID", async () => {
  const api = createApi(joined({ type: "proof", proof: null }));
  expect(await api.proof("ab".repeat(32))).toBeNull();
  await expect(api.proof("pay ada 5")).rejects.toThrow("got pay ada 5, want 64 hexadecimal digits");
});

test("status() reports the validator's current round, even if votes for a later round have arrived", () => {
  const view = viewOf([entered(), counted("attest", 2, { round: 1 })]);
  expect(createApi(joined({ type: "proof", proof: null }, view)).status()).toMatchObject({ height: 1, round: 0 });
});

test("status() reports a non-voting tab as 'joining' until the tab is in a lobby or has loaded the genesis", async () => {
  const why = "seat-in-use";
  const session = joined({ type: "proof", proof: null }, viewOf([{ type: "mode", mode: { type: "observing", why } }]));
  const roleOf = (state: Partial<TabState>) => {
    session.store.setState(state);
    return createApi(session).status().role;
  };
  const self: Self = { session: "", signingKey: null, purpose: "observer", why, durable: true, overPlainHttp: false };
  const table = { params: PRESETS.fast, genesisTimeMs: 0 };
  const started = await foundTable("7QK4MZ2X" as RoomCode, table, [await createPerson("Ada")]);
  expect(roleOf({})).toBe("joining");
  expect(roleOf({ self })).toBe("joining");
  const view = { ...session.store.getState().view, table: null };
  const roleAfter = (code: string) => roleOf({ view, trouble: userErrorOf(code, "") });
  expect(["unknown-room", "storage"].map(roleAfter), "it cannot get any further").toEqual(["observing", "observing"]);
  expect(["rate-limited", "room-sealed"].map(roleAfter), "it joins again").toEqual(["joining", "joining"]);
  expect(roleOf({ room: { ...emptyRoom(), networks: [] } })).toBe("observing");
  expect(roleOf({ room: { ...emptyRoom(), networks: [started] } })).toBe("joining");
  expect(roleOf({ record: started.record })).toBe("observing");
});

test("the page API's exitIdle() wakes the node from idle mode", () => {
  let exits = 0;
  createApi({ ...joined({ type: "proof", proof: null }), exitIdle: () => void exits++ }).exitIdle();
  expect(exits).toBe(1);
});

test("seats.vouch(), which approves a candidate validator, throws for an unknown key, an invalid index or a non-voting tab", () => {
  const eve = { name: "Eve", signingKey: hexId(7) as PublicKey, seat: 1, approvals: [], isVouched: false };
  const words: unknown[] = [];
  const seats = { ...NO_SEAT_COMMANDS, vouch: async (...given: unknown[]) => void words.push(given) };
  const at = (seat: number | null) =>
    createApi({
      ...joined({ type: "proof", proof: null }, viewOf([{ type: "standIns", standIns: [eve], away: [] }], { seat })),
      seats,
    }).seats;
  expect(at(0).list()).toMatchObject({ from: 1, standIns: [eve], vouchersNeeded: 2 });
  void at(0).vouch(`0x${eve.signingKey}`, 1);
  expect(words).toEqual([[eve.signingKey, 1]]);
  expect(() => at(0).vouch(hexId(8))).toThrow(/got key 08.*, want the key of a candidate/);
  expect(() => at(0).vouch(eve.signingKey, 5)).toThrow("got seat 5, want at most 4");
  expect(() => at(0).vouch("eve")).toThrow("got eve, want a signing key: 64 hexadecimal digits");
  expect(() => at(null).vouch(eve.signingKey)).toThrow("got a tab without a seat");
});
