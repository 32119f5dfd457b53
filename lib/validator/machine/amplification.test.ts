/** P23: a peer that repeats itself, or connects again and again, cannot make a node flood its other peers. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey, SetHash } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW, type Params } from "@/lib/protocol/chain/params";
import { NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { FORWARD_RATE } from "@/lib/validator/machine/mempool/spreading";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { VOUCH_NEWS_RATE } from "@/lib/validator/machine/state/requestState";
import { ASK_FORWARD_RATE } from "@/lib/validator/machine/state/seatingState";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { admit } from "./admit";

const BYSTANDER = 2;
const GUEST = "9/0" as PeerId;
const GUEST_KEY = "ab".repeat(32) as PublicKey;

function linkedValidator(params: Partial<Params> = {}): TestNode {
  const validator = createTestNode({ params: { dedupWindow: DEDUP_WINDOW, ...params } });
  for (const seat of [0, BYSTANDER]) validator.link(seat);
  return validator;
}

const connect = (validator: TestNode, key: PublicKey | null = null): NodeEffect[] => [
  ...validator.dispatch({ type: "peerUp", peer: GUEST, seat: null, key }),
  ...validator.hear(GUEST, { type: "hello", sealed: validator.signedGenesis }),
];

const typesTo = (effects: readonly NodeEffect[], to: number | PeerId) => sentTo(effects, to).map(({ type }) => type);

test("P23: a peer's level, even a low one, and its upgrade notice cause no effect", () => {
  const validator = linkedValidator();
  connect(validator);
  const levels = [0, 1, 2, 3].flatMap((level) => validator.hear(GUEST, { type: "level", level }));
  expect([...levels, ...validator.hear(GUEST, { type: "upgrade" })]).toEqual([]);
});

test("P23: when an allowlisted reader proves its key, the validator sends its status to that reader only", () => {
  const validator = linkedValidator({ readers: [GUEST_KEY] });
  connect(validator);
  const effects = validator.hear(GUEST, { type: "submitter", key: GUEST_KEY } as WireMessage);
  expect([typesTo(effects, GUEST), typesTo(effects, BYSTANDER)]).toEqual([["standing", "status"], []]);
});

test("P23: when a validator grants a peer read access by endorsing the peer's key, only that peer is sent a status message", () => {
  const validator = linkedValidator({ readers: [] });
  connect(validator, GUEST_KEY);
  const standing = { type: "standing", release: "1", lostUntil: 0, motions: [], revival: null, bound: null } as const;
  const seated = validator.table.validators.map(({ signingKey }) => signingKey);
  const effects = [[GUEST_KEY], seated, []].flatMap((vouched) => validator.hear(0, { ...standing, vouched }));
  expect([typesTo(effects, GUEST), typesTo(effects, BYSTANDER)]).toEqual([["standing", "status"], []]);
});

test.each([
  ["endorses a peer's key", { type: "vouch", key: GUEST_KEY, seat: 3 }],
  ["names a peer as the successor", { type: "leave", successor: GUEST_KEY }],
] as const)(
  "P23: when an operator %s and so grants read access, only that peer is sent a status message",
  (_, input) => {
    const validator = linkedValidator({ readers: [] });
    connect(validator, GUEST_KEY);
    const effects = validator.dispatch(input);
    expect(typesTo(effects, GUEST)).toContain("status");
    expect(typesTo(effects, BYSTANDER)).not.toContain("status");
  },
);

test("P42: when an operator withdraws an endorsement and repeats it at the same height, the peer is sent a status message again", () => {
  const validator = linkedValidator({ readers: [] });
  connect(validator, GUEST_KEY);
  const vouch = { type: "vouch", key: GUEST_KEY, seat: 3 } as const;
  validator.dispatch(vouch);
  validator.dispatch({ type: "retract", id: `vouch-${GUEST_KEY}` });
  expect(typesTo(validator.dispatch(vouch), GUEST)).toEqual(["invite", "status", "standing"]);
});

test.each([
  ["a public table", {}],
  ["a table with a reader allowlist", { readers: [] }],
])(
  "P23: when an operator of %s endorses 40 keys in a row, broadcasts are rate-limited, and peers still learn the last key",
  (_, params) => {
    const validator = linkedValidator(params);
    const keys = Array.from({ length: 40 }, (_, at) => at.toString(16).padStart(64, "0") as PublicKey);
    const standingsIn = (effects: readonly NodeEffect[]) =>
      sentTo(effects, BYSTANDER).filter(({ type }) => type === "standing");
    const effects = keys.flatMap((key) => validator.dispatch({ type: "vouch", key, seat: 3 }));
    expect(standingsIn(effects)).toHaveLength(1 + VOUCH_NEWS_RATE.burst);
    validator.wait(1_000);
    expect(standingsIn(validator.hear(0, { type: "level", level: 2 }))).toMatchObject([{ vouched: keys.slice(-1) }]);
  },
);

test("P23: a peer cannot bypass the rate limit on relayed validator set change requests by reconnecting", () => {
  const validator = linkedValidator();
  const removal = { type: "remove", before: validator.table.setHash as SetHash, seat: 3 } as const;
  function askOnNewLink(until: number): NodeEffect[] {
    const ask = { type: "ask", change: { ...removal, until }, consent: NO_CONSENT } as const;
    return [
      ...validator.link(3),
      ...validator.hear(3, ask),
      ...validator.dispatch({ type: "peerDown", peer: peerOf(3) }),
    ];
  }
  const flood = Array.from({ length: 100 }, (_, at) => askOnNewLink(100 + at)).flat();
  expect(typesTo(flood, BYSTANDER)).toEqual(Array(ASK_FORWARD_RATE.burst).fill("ask"));
  validator.wait(1_000);
  expect(typesTo(askOnNewLink(200), BYSTANDER)).toEqual(["ask"]);
});

test("P23: after a peer has sent another network's genesis, even its correct handshake is refused on that connection", () => {
  const validator = linkedValidator();
  connect(validator);
  const { node, signedGenesis } = validator;
  const foreign = { ...signedGenesis, genesis: { ...signedGenesis.genesis, name: "another table" } };
  const admissions = [signedGenesis, foreign, signedGenesis].map((signedGenesis) =>
    admit(node, GUEST, { type: "hello", sealed: signedGenesis }, 0),
  );
  expect(admissions).toMatchObject(["deliver", { code: "wrong-network" }, { code: "wrong-network" }]);
});

test("P23: after an initial burst, a validator forwards a non-validator's transactions in at most 50 batches a second", () => {
  const validator = linkedValidator();
  connect(validator);
  const delays = Array.from({ length: 2 * FORWARD_RATE.burst }, (_, at) => {
    const message = { type: "transactions", txs: [txOf(`${at}`)], after: ["none"], pendingAt: 0 } as const;
    const [delayMs = 0] = validator
      .settle(validator.hear(GUEST, message))
      .flatMap((effect) => (effect.type === "schedule" && effect.timer.type === "flush" ? [effect.delayMs] : []));
    validator.wait(delayMs);
    expect(typesTo(validator.dispatch({ type: "timer", timer: { type: "flush" }, lateMs: 0 }), BYSTANDER)).toEqual([
      "transactions",
    ]);
    return delayMs;
  });
  expect(new Set(delays.slice(0, FORWARD_RATE.burst))).toEqual(new Set([5]));
  expect(delays.slice(-50).reduce((sum, delayMs) => sum + delayMs)).toBeGreaterThanOrEqual(980);
});

test("P23: a peer whose read access is granted and revoked repeatedly at one height is sent only one status message", () => {
  const validator = linkedValidator({ readers: [] });
  connect(validator, GUEST_KEY);
  const standing = { type: "standing", release: "1", lostUntil: 0, motions: [], revival: null, bound: null } as const;
  const toggle = (key: PublicKey) =>
    [[key], [], [key], []].flatMap((vouched) => validator.hear(0, { ...standing, vouched }));
  const ofStranger = toggle("cd".repeat(32) as PublicKey);
  expect(ofStranger.filter(({ type }) => type === "send")).toEqual([]);
  expect(typesTo(toggle(GUEST_KEY), GUEST)).toEqual(["standing", "status"]);
});

test.each([
  ["add", 4, true],
  ["add", 5, false],
  ["replace", 3, true],
  ["replace", 4, false],
  ["replace", 255, false],
] as const)("P31: a request to %s seat %i at a table of four is admitted: %s", (type, seat, isAdmitted) => {
  const { node, table } = linkedValidator();
  const newcomer = present(table.validators[0], "an identity");
  const change = { type, before: table.setHash as SetHash, until: 100, seat, newcomer };
  expect(admit(node, peerOf(BYSTANDER), { type: "ask", change, consent: NO_CONSENT }, 0) === "verify").toBe(isAdmitted);
});

test("P31: an invitation to a seat beyond the largest table is ignored", () => {
  const { node } = linkedValidator();
  const admissions = [63, 64].map((seat) => admit(node, peerOf(BYSTANDER), { type: "invite", seat }, 0));
  expect(admissions).toMatchObject(["deliver", { action: "ignore" }]);
});
