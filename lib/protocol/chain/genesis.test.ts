import { describe, expect, test } from "vitest";
import { concatBytes, toHex } from "@/lib/base/bytes";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { type Genesis, genesisCodec, networkIdOf, openChainConfig, seatOf, validateGenesis } from "./genesis";
import type { PublicKey } from "./ids";
import { PRESETS } from "./params";
import { hashOf } from "./testing/samples";
import { SEATS_MAX, type Validator } from "./validatorSet";
import { genesisTip } from "./validity";

const keyOf = (index: number): PublicKey => toHex(vrfKey(new Uint8Array(32).fill(index + 1)).publicKey) as PublicKey;
const KEYS = Array.from({ length: 8 }, (_, i) => keyOf(i));

const GENESIS: Genesis = {
  version: 1,
  roomCode: "7K3QX9AB",
  name: "Reading group",
  params: PRESETS.live,
  genesisTimeMs: 1_700_000_000_000,
  validators: [0, 1, 2, 3].map((seat) => ({
    signingKey: KEYS[2 * seat] as PublicKey,
    vrfKey: KEYS[2 * seat + 1] as PublicKey,
    name: `seat ${seat}`,
  })),
};

const [ada, ben, cai, dee] = GENESIS.validators as [Validator, Validator, Validator, Validator];
/** Changes the first validator. Its keys can be any text, so that the tests can try bad ones. */
const withAda = (change: { readonly [K in keyof Validator]?: string | undefined }): Genesis => ({
  ...GENESIS,
  validators: [{ ...ada, ...change } as Validator, ben, cai, dee],
});

describe("P1: a genesis", () => {
  test("that is valid yields a chain config with n, f, q, the parameters and the network ID", () => {
    const opened = openChainConfig(GENESIS);
    expect(opened).toMatchObject({ ok: true, value: { n: 4, f: 1, q: 3, params: PRESETS.live } });
    if (opened.ok) expect(opened.value.networkId).toBe(networkIdOf(GENESIS));
  });

  test("is hashed with a domain tag to give the network ID", () => {
    const expected = sha256(concatBytes(ascii("rt/genesis/v1"), genesisCodec.encode(GENESIS)));
    expect(networkIdOf(GENESIS)).toBe(toHex(expected));
  });

  test("acts as block 0, with the network ID as block ID, the genesis time and no transactions", () => {
    const opened = openChainConfig(GENESIS);
    if (!opened.ok) throw new Error(opened.error.detail);
    expect(genesisTip(opened.value)).toMatchObject({
      height: 0,
      id: opened.value.networkId,
      timestampMs: GENESIS.genesisTimeMs,
      logSize: 0,
      logRoot: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    });
  });

  test.each<readonly [string, Genesis]>([
    ["name", { ...GENESIS, name: "Reading groups" }],
    ["room code", { ...GENESIS, roomCode: "7K3QX9AC" }],
    ["time", { ...GENESIS, genesisTimeMs: GENESIS.genesisTimeMs + 1 }],
    ["parameter", { ...GENESIS, params: { ...PRESETS.live, idleMs: 999 } }],
    ["delegation", { ...GENESIS, params: { ...PRESETS.live, delegation: "whitepaper" } }],
    ["seat order", { ...GENESIS, validators: [ben, ada, cai, dee] }],
    ["seat's name", withAda({ name: "seat zero" })],
    ["seat's keys", withAda({ signingKey: KEYS[1], vrfKey: KEYS[0] })],
    ["number of seats", { ...GENESIS, validators: [ada, ben, cai] }],
  ])("with a different %s has a different network ID", (_, other) => {
    expect(openChainConfig(other).ok).toBe(true);
    expect(networkIdOf(other)).not.toBe(networkIdOf(GENESIS));
  });

  test.each<readonly [string, Genesis, string]>([
    ["another version", { ...GENESIS, version: 2 }, "genesis version 2"],
    ["a room code in lower case", { ...GENESIS, roomCode: "7k3qx9ab" }, "room code"],
    ["a time before the epoch", { ...GENESIS, genesisTimeMs: -1 }, "genesis time"],
    ["a fractional time", { ...GENESIS, genesisTimeMs: 0.5 }, "genesis time"],
    ["no validators", { ...GENESIS, validators: [] }, "got 0 seats"],
    ["a nameless room", { ...GENESIS, name: "" }, "an empty name"],
    ["a right-to-left override in a name", withAda({ name: "\u202eeda" }), "direction"],
    ["a parameter out of range", { ...GENESIS, params: { ...PRESETS.live, roundMs: 249 } }, "roundMs"],
    ["one signing key twice", withAda({ signingKey: KEYS[2] }), "twice"],
    ["one VRF key twice", withAda({ vrfKey: KEYS[3] }), "twice"],
    ["a VRF key that signs for another seat", withAda({ vrfKey: KEYS[2] }), "twice"],
    ["one key for both purposes", withAda({ vrfKey: KEYS[0] }), "twice"],
    ["a key of order 4", withAda({ signingKey: "00".repeat(32) }), "large order"],
    ["the identity point as key", withAda({ signingKey: `01${"00".repeat(31)}` }), "large order"],
    ["a VRF key of order 2", withAda({ vrfKey: `ec${"ff".repeat(30)}7f` }), "large order"],
    ["a non-canonical key", withAda({ signingKey: `ee${"ff".repeat(30)}7f` }), "large order"],
    ["a key off the curve", withAda({ signingKey: `02${"00".repeat(31)}` }), "large order"],
    [
      "whitepaper delegation and one validator",
      { ...GENESIS, params: { ...PRESETS.live, delegation: "whitepaper" }, validators: [ada] },
      "at least 2 seats",
    ],
  ])("with %s is rejected", (_, genesis, why) => {
    expect(openChainConfig(genesis)).toMatchObject({ ok: false, error: { code: "bad-genesis", action: "reject" } });
    expect(validateGenesis(genesis)).toContain(why);
  });

  test(`has at most ${SEATS_MAX} seats`, () => {
    const validators = Array.from({ length: SEATS_MAX + 1 }, (_, seat) => ({
      signingKey: hashOf<PublicKey>(`signing ${seat}`),
      vrfKey: hashOf<PublicKey>(`vrf ${seat}`),
      name: "x",
    }));
    expect(validateGenesis({ ...GENESIS, validators })).toContain("65 seats");
    expect(() => genesisCodec.encode({ ...GENESIS, validators })).toThrow();
  });
});

test("seatOf returns the genesis seat of a signing key, and null for a VRF key", () => {
  const opened = openChainConfig(GENESIS);
  if (!opened.ok) throw new Error(opened.error.detail);
  expect(KEYS.map((key) => seatOf(opened.value, key))).toEqual([0, null, 1, null, 2, null, 3, null]);
});
