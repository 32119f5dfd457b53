/** P36: what a validator with a key file signs, and when its empty store counts as lost memory. */
import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { attemptAfter, type PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { emptyTables } from "@/lib/validator/storage/tables";
import { waitBeforeSigningMs } from "./founding";
import { createLobby } from "./lobby";

const WRITTEN_MS = 1_700_000_000_000;
/** The founder starts five hours after the file was written. */
const START_MS = WRITTEN_MS + 5 * 3_600_000;

const vrfSecret = vrfKeygen();
const keys = { signing: await generateSigningKey(), vrf: vrfKey(vrfSecret), vrfSecret };
const [signingKey, vrf] = [toHex(keys.signing.publicKey) as PublicKey, toHex(keys.vrf.publicKey) as PublicKey];
const genesis: Genesis = {
  version: 3,
  roomCode: "R00MC0DE",
  name: "a table",
  params: unboundedParams(PRESETS.live),
  genesisTimeMs: WRITTEN_MS,
  validators: [{ signingKey, vrfKey: vrf, name: "Ada" }],
};
const FILE: PinnedGenesis = { genesis, api: false };
const FIRST = attemptAfter(FILE, START_MS);

async function recordOf(attempt: number): Promise<SignedGenesis> {
  const signature = await keys.signing.sign(acknowledgementBytes(networkIdOf(genesis), attempt));
  return { genesis, attempt, acknowledgements: [signature] };
}

/** A validator with an empty store, two seconds after it has opened the store. */
async function startAt(createdAtMs: number, pinned: PinnedGenesis | null = FILE, openedAtMs = createdAtMs) {
  const { roomCode } = genesis;
  const { stored } = await generateSigningKey();
  const tables = emptyTables({ roomCode, signingKey: stored, vrfSecret: vrfKeygen(), purpose: "seat", createdAtMs });
  const store = createMemoryStore(tables);
  const reopen = async () => ({ store, image: await store.boot() });
  const opened = { ...(await reopen()), keys, why: null, durable: true, isOfKeyFile: true, reopen, release: () => {} };
  const open = { roomCode, networkId: networkIdOf(genesis), pinned: pinned ?? undefined };
  let nowMs = openedAtMs;
  const lobby = createLobby(open, opened, createVerifier(crypto.subtle), () => nowMs);
  nowMs += 2_000;
  return { ...lobby, isIntact: async () => (await store.boot()).intact };
}

test("P36: once a table starts from the genesis that a validator signed, the validator trusts its store and signs no other draft", async () => {
  const founder = await startAt(START_MS);
  expect(await founder.acknowledge(genesis, FIRST)).toMatchObject({ ok: true });
  expect(await founder.take(await recordOf(FIRST), "page")).toMatchObject({ ok: true });
  expect(await founder.isIntact()).toBe(true);
  expect(await founder.acknowledge(genesis, FIRST + 1)).toMatchObject({ ok: false });
});

test("P36: a validator whose store is newer than a draft genesis refuses to sign the draft, and assumes that it has lost votes", async () => {
  const restored = await startAt(START_MS + 1_000);
  expect(await restored.acknowledge(genesis, FIRST)).toMatchObject({
    error: { detail: expect.stringContaining("older than this validator's store") },
  });
  expect(await restored.take(await recordOf(FIRST), "page")).toMatchObject({ ok: true });
  expect(await restored.isIntact()).toBe(false);
});

test("P36: a validator assumes that its store has lost votes if the store has no record of signing the table's genesis", async () => {
  const founder = await startAt(START_MS);
  await founder.acknowledge(genesis, FIRST);
  await founder.take(await recordOf(FIRST + 1), "page");
  expect(await founder.isIntact()).toBe(false);
});

test("P36: a validator restored from its key file accepts the table's original genesis, even after signing a newer draft", async () => {
  const restored = await startAt(START_MS + 60_000);
  expect(await restored.acknowledge(genesis, FIRST + 60)).toMatchObject({ ok: true });
  expect(await restored.take(await recordOf(FIRST), "peer")).toMatchObject({ ok: true });
  expect(await restored.isIntact()).toBe(false);
});

test.each<readonly [string, Genesis, number, string]>([
  ["a genesis that differs from its genesis file", { ...genesis, name: "another" }, FIRST, "of the genesis file"],
  ["a draft genesis that is dated in the future", genesis, FIRST + 60, "ahead of the local clock"],
  [
    "a draft genesis that enables the API although the genesis file disables it",
    genesis,
    FIRST + 2 ** 30,
    '"api": false',
  ],
])("P36: a validator refuses to sign %s", async (_, drafted, attempt, cause) => {
  const founder = await startAt(START_MS);
  expect(await founder.acknowledge(drafted, attempt)).toMatchObject({
    error: { detail: expect.stringContaining(cause) },
  });
});

test("P36: a validator with a key file but no genesis file signs no genesis", async () => {
  const founder = await startAt(WRITTEN_MS, null);
  expect(await founder.acknowledge(genesis, 0)).toMatchObject({ ok: false });
});

test("P36: a validator waits before it signs a draft genesis that is dated a few seconds ahead of its clock", () => {
  const waits = [FIRST - 1, FIRST + 2, FIRST + 60].map((attempt) => waitBeforeSigningMs(FILE, attempt, START_MS));
  expect(waits).toEqual([0, 3_010, 0]);
});

test("P36: a validator whose store was created with the clock a year ahead can sign the genesis once the clock is correct", async () => {
  const founder = await startAt(START_MS + 365 * 86_400_000, FILE, START_MS);
  expect(await founder.acknowledge(genesis, FIRST - 1)).toMatchObject({ ok: false });
  expect(await founder.acknowledge(genesis, FIRST)).toMatchObject({ ok: true });
});

test("P36: a validator refuses a genesis file that is dated in the future, and advises writing a new file", async () => {
  const founder = await startAt(WRITTEN_MS - 3_600_000);
  expect(await founder.acknowledge(genesis, 0)).toMatchObject({
    error: { detail: expect.stringContaining("write a new genesis file") },
  });
});
