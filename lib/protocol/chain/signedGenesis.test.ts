import { describe, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { ascii } from "@/lib/protocol/crypto/hash";
import { type Genesis, networkIdOf } from "./genesis";
import type { NetworkId, PublicKey } from "./ids";
import { PRESETS } from "./params";
import { acknowledgementBytes, openSignedGenesis, type SignedGenesis, signedGenesisCodec } from "./signedGenesis";
import { hashOf } from "./testing/samples";

const keyOf = (index: number) => toHex(vrfKey(new Uint8Array(32).fill(index)).publicKey) as PublicKey;

const GENESIS: Genesis = {
  version: 1,
  roomCode: "7K3QX9AB",
  name: "two",
  params: PRESETS.fast,
  genesisTimeMs: 1,
  validators: [
    { signingKey: keyOf(1), vrfKey: keyOf(2), name: "ada" },
    { signingKey: keyOf(3), vrfKey: keyOf(4), name: "ben" },
  ],
};
const RECORD: SignedGenesis = {
  genesis: GENESIS,
  attempt: 3,
  acknowledgements: [new Uint8Array(64).fill(1), new Uint8Array(64).fill(2)],
};

describe("P25: a signed genesis", () => {
  test("requires every validator's signature over the network ID and the attempt number", () => {
    const opened = openSignedGenesis(RECORD);
    if (!opened.ok) throw new Error(opened.error.detail);
    const bytes = acknowledgementBytes(networkIdOf(GENESIS), 3);
    expect(opened.value.table.networkId).toBe(networkIdOf(GENESIS));
    expect(opened.value.toVerify.map(({ key, signature }) => [toHex(key), signature[0]])).toEqual([
      [keyOf(1), 1],
      [keyOf(3), 2],
    ]);
    for (const check of opened.value.toVerify) expect(check.bytes).toEqual(bytes);
  });

  test("P26: is signed under its own domain tag", () => {
    const id = hashOf<NetworkId>("n");
    expect(toHex(acknowledgementBytes(id, 258))).toBe(`${toHex(ascii("rt/acknowledge/v1"))}${id}00000102`);
  });

  test.each<readonly [string, SignedGenesis]>([
    ["one validator's signature missing", { ...RECORD, acknowledgements: RECORD.acknowledgements.slice(1) }],
    ["one signature too many", { ...RECORD, acknowledgements: [...RECORD.acknowledgements, new Uint8Array(64)] }],
    ["no signatures", { ...RECORD, acknowledgements: [] }],
    ["an unknown genesis version", { ...RECORD, genesis: { ...GENESIS, version: 9 } }],
  ])("with %s is refused", (_, record) => {
    expect(openSignedGenesis(record)).toMatchObject({ ok: false, error: { code: "bad-genesis" } });
  });

  test("round-trips through the codec", () => {
    expect(signedGenesisCodec.decode(signedGenesisCodec.encode(RECORD))).toEqual({ ok: true, value: RECORD });
  });
});
