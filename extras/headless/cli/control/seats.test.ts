import { expect, test } from "vitest";
import { DUTIES, vitalsAfter } from "@/extras/headless/cli/validator/testing";
import { NodeError } from "@/lib/client/nodeError";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { tableOf } from "@/lib/trace/testing/samples";
import type { SessionApi } from "@/lib/validator/session/api";
import { NO_SEAT_COMMANDS } from "@/lib/validator/session/seatCommands";
import { createSeats } from "@/lib/validator/session/seatsApi";
import type { Session } from "@/lib/validator/session/session";
import { heldUpLines } from "./heldUp";
import { planAmendment } from "./requests";
import { respondTo, type SeatsState } from "./seats";

const newcomer = (name: string, key: number) => ({
  name,
  signingKey: hexId(key) as PublicKey,
  seat: 0,
  approvals: [],
  isVouched: false,
});

test("a seat handover is refused if the successor's key has changed since the operator confirmed it", async () => {
  const table = { ...tableOf(), params: { ...tableOf().params, awayMs: 0 } };
  let vitals = vitalsAfter([], { table, standIns: [newcomer("Eve", 7)] });
  const successors: unknown[] = [];
  const seats = { ...NO_SEAT_COMMANDS, handOver: async (key: unknown) => void successors.push(key) };
  const node = () => ({ ask: async () => DUTIES });
  const session = { store: { getState: () => vitals }, seats, node } as unknown as Session;
  const validator = {
    session,
    api: { seats: createSeats(session) } as SessionApi,
    vitals: () => vitals,
    hasKeyFile: true,
    origin: "https://table.example.org",
  };
  const handOver = (more: object) => respondTo(JSON.stringify({ action: "hand-over", ...more }), validator);

  const { effect } = (await handOver({ dryRun: true })) as SeatsState;
  expect(effect).toContain("to Eve");
  vitals = vitalsAfter([], { table, standIns: [newcomer("Eve", 8)] });
  expect(await handOver({ expect: effect })).toMatchObject({ error: { code: "changed" } });
  expect(successors).toEqual([]);
  await handOver({});
  expect(successors).toEqual([hexId(8)]);
});

test("P41: an amendment that changes no parameter is proposed only if it undoes another amendment", async () => {
  const params = unboundedParams(PRESETS.live);
  const { view } = vitalsAfter([], { table: { ...tableOf(), params } });
  const plan = (dryRun: () => Promise<void>) =>
    planAmendment(view, { params: { maxBlockTxs: params.maxBlockTxs } }, dryRun);
  expect(await plan(() => Promise.resolve())).toMatchObject({
    request: { type: "motion" },
    motion: { canBeUndone: true },
    effect: expect.stringContaining("restore"),
  });
  for (const code of ["refused", "no-seat"])
    expect(await plan(() => Promise.reject(new NodeError(code, "no")))).toMatchObject({ request: null });
  await expect(plan(() => Promise.reject(new NodeError("stopped", "gone")))).rejects.toThrow("gone");
});

test("`seats list` returns the table's URL, with the checkpoint of the last validator set change", async () => {
  const checkpoint = { height: 93, blockId: hexId(2) as BlockId };
  const vitals = vitalsAfter([], { table: tableOf(), checkpoint });
  const state = { ...vitals, roomCode: "7QK4MZ2X", networkId: hexId(1), checkpoint: null };
  const node = () => ({ ask: async () => state });
  const session = { store: { getState: () => state }, node, seats: NO_SEAT_COMMANDS } as unknown as Session;
  const api = { seats: createSeats(session) } as SessionApi;
  const validator = { session, api, vitals: () => vitals, hasKeyFile: true, origin: "https://table.example.org" };
  expect(await respondTo('{"action":"list"}', validator)).toMatchObject({
    link: `https://table.example.org/r/7QK4MZ2X#${hexId(1)}.93.${hexId(2)}`,
  });
});

test.each([
  ["prints no warning", 4, 0, null],
  [
    "warns that replacing and adding validators is blocked",
    4,
    1,
    "no other validator can be replaced, and no seat can be added; not connected: V0 (seat 0).",
  ],
  [
    "warns that replacing validators is blocked",
    6,
    1,
    "no other validator can be replaced; not connected: V0 (seat 0).",
  ],
  ["prints no warning", 7, 1, null],
])("`seats` %s if a table has %i validators with %i offline", (_, count, lost, words) => {
  const seats = Array.from({ length: count }, (_, seat) => newcomer(`V${seat}`, seat)).map((it, seat) => ({
    ...it,
    seat,
  }));
  const missing = seats.slice(0, lost).map((it) => ({ ...it, why: "not-connected" as const }));
  expect(heldUpLines({ seats, missing })).toEqual(words === null ? [] : [expect.stringContaining(words)]);
});

test("if the bridge delays a validator set change, `seats list` says so exactly once", () => {
  const bridge = { heldUp: "the committee is late" };
  const waits = ["Blocks from height 7 on are kept.", "Changes of the seats wait: the committee is late."];
  expect(heldUpLines({ seats: [], missing: [], bridge, waits })).toEqual(waits);
  expect(heldUpLines({ seats: [], missing: [], bridge, waits: [] })).toEqual(waits.slice(1));
  expect(heldUpLines({ seats: [], missing: [], bridge })).toEqual(waits.slice(1));
});
