/** The records without which a validator cannot start: a correction counts only if a hash or a signature confirms it. */

import { unboundedParams } from "@/lib/protocol/chain/params";
import { stamped } from "@/lib/protocol/chain/stamp";
import "fake-indexeddb/auto";
import { openDB } from "idb";
import { describe, expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { configOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { acknowledgementBytes } from "@/lib/protocol/chain/signedGenesis";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey } from "@/lib/protocol/crypto/signer";
import { guard } from "./checksum";
import { numberKey, setKey } from "./keys";
import { createSeat, openSeat, seatName } from "./seats";
import { sampleBlock, sampleIdentity, samplePublicKey } from "./testing/samples";

const signer = await generateSigningKey(crypto.subtle);
const ada = {
  signingKey: toHex(signer.publicKey) as PublicKey,
  vrfKey: toHex(vrfKey(vrfKeygen()).publicKey) as PublicKey,
  name: "ada",
};
const config = configOf({ ...sampleTable(1).genesis, validators: [ada] });
const { genesis, networkId } = config;
const signedGenesis = {
  genesis,
  attempt: 0,
  acknowledgements: [await signer.sign(acknowledgementBytes(networkId, 0))],
};
const set = { from: 2, seats: [{ ...ada, name: "ben" }], params: unboundedParams(genesis.params) };
const empty = sampleBlock(null, []);
const header = {
  ...empty.header,
  ...extensionOf(config, [], []),
  seatsAfter: setHashOf(networkId, set),
  seedAfter: stamped(empty.header.seedAfter, set.params),
};
const vote = { type: "finality", height: 1, round: 0, blockId: blockIdOf(header) } as const;
const signatures = [await signer.sign(signedBytes(networkId, { ...vote, seat: 0 }))];
const certificate = { ...vote, signers: [0], signatures };
const block = { ...empty, header, blockId: vote.blockId, certificate, certified: true };

const flipped = (bytes: Bytes, at: number): Bytes => bytes.map((byte, i) => (i === at ? byte ^ 1 : byte));

describe.each([
  ["genesis", "marks", "sealed"],
  ["validator set", "marks", setKey(set.from)],
  ["block", "blocks", numberKey(1)],
])("a stored %s", (_, table, key) => {
  async function bootWith(name: string, damage: (guarded: Bytes) => Bytes) {
    const [identity, publicKey] = [sampleIdentity(name), samplePublicKey(`${name} ${key}`)];
    const created = await createSeat(identity, publicKey);
    await created.write({ signedGenesis, promisedAttempt: 0, promisedNetwork: networkId });
    await created.write({ final: { blocks: [block], tiles: [], set } });
    created.close();
    const seat = seatName(identity.roomCode, publicKey);
    const database = await openDB(seat);
    await database.put(table, damage(await database.get(table, key)), key);
    database.close();
    const store = await openSeat(seat);
    return store.boot().finally(store.close);
  }

  test("is read as it was written after one bit has flipped", async () => {
    const image = await bootWith("one bit", (guarded) => flipped(guarded, 20));
    expect(image).toMatchObject({ intact: true, signedGenesis, sets: [set], tip: block });
  });

  test.each([20, -30, -40])(
    "fails to load if the checksum mistakes heavier damage for one flipped bit (damage at offset %i)",
    async (at) => {
      const booted = bootWith(`heavy ${at}`, (guarded) => {
        const bytes = guarded.slice(0, -4);
        return flipped(guard(`${table}/${key}`, flipped(bytes, at < 0 ? bytes.length + at : at)), 0);
      });
      await expect(booted).rejects.toMatchObject({ code: "failed" });
    },
  );
});
