/** Which offer of a new table a page follows, and the settings that a new table gets. */
import { expect, onTestFinished, test, vi } from "vitest";
import { requestLike } from "@/components/seats/newTable";
import { openOffer } from "@/components/shell/openOffer";
import { parse } from "@/lib/network/signaling/fields";
import { createRoomSchema } from "@/lib/network/signaling/messages";
import type { Offer } from "@/lib/network/signaling/offer";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { defaultEvm, defaultRules, EVM_MAX_TX_BYTES, type EvmParams } from "@/lib/protocol/chain/evmParams";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type Params, unboundedParams } from "@/lib/protocol/chain/params";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { block, tableOf, viewOf } from "@/lib/trace/testing/samples";
import { createTabStore } from "@/lib/validator/session/store";
import { exchangeOffers } from "./offers";

const [ada, ben, sam] = [await createPerson("Ada"), await createPerson("Ben"), await createPerson("Ada")];
const cai = await createPerson("Cai");
const table = {
  ...tableOf(2),
  validators: [ada, ben].map(({ seatKey }, seat) => ({ name: ["Ada", "Ben"][seat] ?? "", signingKey: seatKey })),
};

const offerOf = async (person: Person, next: string, afterMs = 0, networkId = table.networkId) =>
  person.offer(next, await person.presence(table.roomCode, { networkId, issuedAtMs: STARTED_MS + afterMs }));

async function followed(...offers: readonly Offer[]) {
  const store = createTabStore({ ...initialPageState(table.roomCode, "Cai", null), view: { ...viewOf([]), table } });
  await exchangeOffers({ crypto, fetch: async () => Response.json({ offers }) }, store);
  return store.getState().offer;
}

test("a page shows an invitation to a new table only if a current validator has signed it, and names that validator", async () => {
  const real = await offerOf(ben, "N3XT0000");
  const others = [
    await offerOf(sam, "0THER000"),
    await offerOf(ada, "0THER000", 0, "ab".repeat(32) as NetworkId),
    { ...real, next: "0THER000" },
  ];
  expect(await followed(...others)).toBeNull();
  expect(await followed(...others, real)).toMatchObject({ by: "Ben", code: "N3XT0000" });
});

test("of two invitations to a new table, the first wins if they are 2 s apart, and the second if they are 2 minutes apart", async () => {
  const first = await offerOf(ada, "N3XT0000");
  expect(await followed(first, await offerOf(ben, "0THER000", 2_000))).toMatchObject({ by: "Ada" });
  expect(await followed(first, await offerOf(ben, "0THER000", 120_000))).toMatchObject({ by: "Ben" });
});

test("an invitation to a new table is not replaced by another made 25 s later, but is by another made 50 s later", async () => {
  const view = {
    ...viewOf([]),
    table: { ...table, validators: [...table.validators, { name: "Cai", signingKey: cai.seatKey }] },
  };
  const store = createTabStore({ ...initialPageState(table.roomCode, "Dee", null), view });
  const offers: Offer[] = [];
  const codes = [];
  for (const [at, person] of [ada, ben, cai].entries()) {
    offers.push(await offerOf(person, `N3XT000${at}`, at * 25_000));
    await exchangeOffers({ crypto, fetch: async () => Response.json({ offers }) }, store);
    codes.push(store.getState().offer?.code);
  }
  expect(codes).toEqual(["N3XT0000", "N3XT0000", "N3XT0002"]);
});

test("an invitation to a new table expires once the old table has produced blocks for ten more minutes", () => {
  const offer = { by: "Ada", code: "N3XT0000", issuedAtMs: STARTED_MS };
  const after = (ms: number) => ({ ...viewOf([]), blocks: [block(1, { timestampMs: STARTED_MS + ms })] });
  expect([60_000, 660_000].map((ms) => openOffer({ offer, view: after(ms) }))).toEqual([offer, null]);
});

test.each([
  ["version 2", table.params],
  ["version 3", unboundedParams(table.params)],
])("starting over from a genesis %s table copies its settings, with a seat for each current member", (_, params) => {
  const state = { members: [0, 1, 2].map((seat) => memberOf(seat)), room: null, record: null };
  const request = parse(createRoomSchema, requestLike({ ...table, params }, state));
  expect(request).toMatchObject({
    ok: true,
    value: { name: "Tea", seats: 3, params: { roundMs: 8_000 }, api: false },
  });
  expect(request).not.toHaveProperty("value.params.maxLogSize");
});

test("starting over from a genesis version 1 table makes room for a validator set change", () => {
  const params = { ...table.params, awayMs: undefined, maxTxBytes: 1_024, maxBlockBytes: 2_048 };
  expect(requestLike({ ...table, params }, { members: [], room: null, record: null })).toMatchObject({
    params: { maxTxBytes: 4_096, maxBlockBytes: 4_096 },
  });
});

test("starting over from a chain with the first rules asks for the window and the clock drift of the second rules", () => {
  const evm = { ...defaultEvm(), rules: undefined };
  const { params } = startedOver({ evm, maxDriftMs: 3_600_000 });
  expect([params?.dedupWindow, params?.maxDriftMs]).toEqual([undefined, 60_000]);
  expect(startedOver({ evm, dedupWindow: 2_048 }).params?.dedupWindow).toBe(2_048);
});

function startedOver(given: Partial<Params>) {
  const params = unboundedParams({ ...table.params, maxTxBytes: EVM_MAX_TX_BYTES, ...given });
  const request = parse(createRoomSchema, requestLike({ ...table, params }, { members: [], room: null, record: null }));
  return request.ok ? request.value : expect.fail(request.error.detail);
}

test.each(["readers", "submitters"] as const)(
  "starting over from a table with an allowlist of %s creates an invitation-only table",
  (list) => {
    expect(startedOver({ [list]: [sam.seatKey] })).toMatchObject({
      byInvitation: true,
      params: { [list]: [sam.seatKey] },
    });
    expect(startedOver({}).byInvitation).toBeUndefined();
  },
);

const HASH = "ab".repeat(32);
const carriedFrom = {
  networkId: HASH,
  height: 9,
  logRoot: HASH,
  blockNumber: 3,
  blockHash: HASH,
  stateRoot: HASH,
  remainderHash: HASH,
};
const bridged = { ...defaultEvm(), faucet: false, l1: { chainId: 900, deadlineSeconds: 60 } };

test.each<[string, EvmParams, EvmParams]>([
  ["an imported state", { ...defaultEvm(), rules: { ...defaultRules(), chainId: 7 }, carriedFrom }, defaultEvm()],
  ["a genesis allocation", { ...defaultEvm(), rules: { ...defaultRules(), alloc: [HASH] } }, defaultEvm()],
  ["a bridge", bridged, bridged],
])(
  "starting over from an Ethereum chain with %s creates an empty chain that does not inherit the chain ID",
  (_, evm, wanted) => {
    expect(startedOver({ evm }).params?.evm).toEqual(wanted);
  },
);

test.each([
  ["succeeds after three 429 responses", 3, "N3XT0000"],
  ["gives up if the server always responds with 429", Number.POSITIVE_INFINITY, "too many"],
])("sending an invitation to a new table %s", async (_, refusals, outcome) => {
  const own = await offerOf(ada, "N3XT0000");
  const store = createTabStore({ ...initialPageState(table.roomCode, "Ada", null), view: { ...viewOf([]), table } });
  let asked = 0;
  const fetch = async () =>
    asked++ < refusals ? Response.json({ detail: "too many" }, { status: 429 }) : Response.json({ offers: [own] });
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const ended = exchangeOffers({ crypto, fetch }, store, own).then(
    () => store.getState().offer?.code,
    ({ message }: Error) => message,
  );
  await vi.runAllTimersAsync();
  expect(await ended).toBe(outcome);
});

test("a new table is not named after the old table's code", () => {
  const unnamed = { ...table, name: `Table ${table.roomCode}` };
  expect(requestLike(unnamed, { members: [], room: null, record: null })).not.toHaveProperty("name");
});
