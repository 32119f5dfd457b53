/** Which started table a tab follows, and which it refuses, whatever the source (P25). */
import { beforeAll, describe, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { sleep } from "@/lib/base/sleep";
import { CHANGING_SET_VERSION, type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { AWAY_MS, PRESETS } from "@/lib/protocol/chain/params";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { emptyTables, type MemoryTables } from "@/lib/validator/storage/tables";
import type { Opened } from "./identity";
import { createLobby, type Introducer } from "./lobby";

const ROOM = "R00MC0DE";
const verifier = createVerifier(globalThis.crypto.subtle);

interface Sitter {
  readonly signing: SigningKey;
  readonly vrf: ReturnType<typeof vrfKey>;
  readonly vrfSecret: ReturnType<typeof vrfKeygen>;
}

let ada: Sitter;
let ben: Sitter;
let eve: Sitter;
/** Ada's and Ben's table, and one that Eve has started by herself under the same code. */
let ours: SignedGenesis;
let eves: SignedGenesis;

beforeAll(async () => {
  [ada, ben, eve] = [await sitter(), await sitter(), await sitter()];
  ours = await signedBy([ada, ben]);
  eves = await signedBy([eve]);
});

const FOLLOWED: readonly (readonly [string, () => Sitter | null, () => SignedGenesis, Introducer])[] = [
  ["a validator accepts a genesis that includes its key, even from a peer", () => ada, () => ours, "peer"],
  [
    "a non-voting node whose URL names no network ID accepts the genesis that its own page provides",
    () => null,
    () => ours,
    "page",
  ],
  [
    "a node accepts a genesis that omits its key if the genesis comes from the node's own page",
    () => eve,
    () => ours,
    "page",
  ],
];

test.each(FOLLOWED)("%s", async (_, who, record, introducedBy) => {
  const lobby = await lobbyOf(who(), null);
  expect(await lobby.take(record(), introducedBy)).toMatchObject({ ok: true });
});

describe("the genesis of another table, sent by a peer,", () => {
  test.each<[string, () => Sitter | null]>([
    ["a validator", () => ada],
    ["a non-voting node", () => null],
  ])("is ignored by %s", async (_, who) => {
    const lobby = await lobbyOf(who(), null);
    expect(await lobby.take(eves, "peer")).toMatchObject({
      ok: false,
      error: { code: "wrong-network", action: "ignore" },
    });
  });

  test("is accepted if the join URL names that table's network ID", async () => {
    const lobby = await lobbyOf(null, idOf(eves));
    expect(await lobby.take(eves, "peer")).toMatchObject({ ok: true });
  });
});

test.each(["page", "peer", "store"] as const)(
  "if the join URL names a network ID, another network's genesis is refused (source of the genesis: %s)",
  async (introducedBy) => {
    const lobby = await lobbyOf(ada, idOf(eves));
    expect(await lobby.take(ours, introducedBy)).toMatchObject({
      ok: false,
      error: { code: "wrong-network", action: "reject" },
    });
  },
);

test("a genesis with another room code is refused", async () => {
  const lobby = await lobbyOf(ada, null);
  const elsewhere = await signedBy([ada, ben], "0THERR0M");
  expect(await lobby.take(elsewhere, "page")).toMatchObject({ ok: false, error: { code: "wrong-network" } });
});

test("a genesis with an invalid signature of one validator is refused", async () => {
  const lobby = await lobbyOf(ada, null);
  const [first, second] = ours.acknowledgements as [Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>];
  const forged = {
    ...ours,
    acknowledgements: [first, Uint8Array.from(second, (byte, i) => (i === 40 ? byte ^ 1 : byte))],
  };
  expect(await lobby.take(forged, "page")).toMatchObject({ ok: false, error: { code: "bad-signature" } });
});

test("a validator that has signed a newer draft genesis refuses an older genesis", async () => {
  const lobby = await lobbyOf(ada, null);
  const genesis = genesisOf([ada, ben], ROOM, Date.now());
  expect(await lobby.acknowledge(genesis, 1)).toMatchObject({ ok: true });
  expect(await lobby.take(ours, "page")).toMatchObject({ ok: false, error: { code: "stale" } });
});

test("a validator finishes signing one draft genesis before it accepts another genesis", async () => {
  let signNow = (): void => undefined;
  const isAsked = new Promise<void>((resolve) => {
    signNow = resolve;
  });
  const sign: SigningKey["sign"] = async (message) => {
    await isAsked;
    return ada.signing.sign(message);
  };
  const lobby = await lobbyOf({ ...ada, signing: { ...ada.signing, sign } }, null);
  const happened: string[] = [];
  const signed = lobby
    .acknowledge(genesisOf([ada, eve], ROOM, Date.now()), ours.attempt)
    .then(({ ok }) => happened.push(`signed: ${ok}`));
  const begun = lobby.take(ours, "page").then(({ ok }) => happened.push(`begun: ${ok}`));
  await sleep(50);
  signNow();
  await Promise.all([signed, begun]);
  expect(happened).toEqual(["signed: true", "begun: true"]);
});

describe("a validator that restarts after signing a draft genesis", () => {
  const at = Date.now();

  test("signs the same draft again, but no conflicting or older draft", async () => {
    const tables = await tablesOf(ada);
    const drafts = [genesisOf([ada, ben], ROOM, at), genesisOf([ada, eve], ROOM, at)] as const;
    const first = await (await lobbyOf(ada, null, tables)).acknowledge(drafts[0], 3);
    const again = await lobbyOf(ada, null, tables);
    expect(await again.acknowledge(drafts[1], 3)).toMatchObject({ ok: false, error: { code: "bad-genesis" } });
    expect(await again.acknowledge(drafts[0], 2)).toMatchObject({ ok: false, error: { code: "bad-genesis" } });
    expect(await again.acknowledge(drafts[0], 3)).toEqual(first);
    expect(first.ok).toBe(true);
  });

  test("refuses to sign that draft again if it has since signed a later draft", async () => {
    const tables = await tablesOf(ada);
    const [early, late] = [genesisOf([ada, ben], ROOM, at), genesisOf([ada, eve], ROOM, at)];
    const before = await lobbyOf(ada, null, tables);
    for (const [attempt, genesis] of [early, late].entries()) await before.acknowledge(genesis, attempt);
    const after = await lobbyOf(ada, null, tables);
    expect(await after.acknowledge(early, 0)).toMatchObject({ ok: false, error: { code: "bad-genesis" } });
    expect(await after.acknowledge(early, 1)).toMatchObject({ ok: false, error: { code: "bad-genesis" } });
  });
});

async function sitter(): Promise<Sitter> {
  const vrfSecret = vrfKeygen();
  return { signing: await generateSigningKey(), vrf: vrfKey(vrfSecret), vrfSecret };
}

const genesisOf = (sitters: readonly Sitter[], roomCode: string, genesisTimeMs: number): Genesis => ({
  version: CHANGING_SET_VERSION,
  roomCode,
  name: "a table",
  params: { ...PRESETS.live, awayMs: AWAY_MS },
  genesisTimeMs,
  validators: sitters.map(({ signing, vrf }, seat) => ({
    signingKey: toHex(signing.publicKey) as PublicKey,
    vrfKey: toHex(vrf.publicKey) as PublicKey,
    name: `seat ${seat}`,
  })),
});

async function signedBy(sitters: readonly Sitter[], roomCode = ROOM): Promise<SignedGenesis> {
  const genesis = genesisOf(sitters, roomCode, 1_700_000_000_000);
  const bytes = acknowledgementBytes(networkIdOf(genesis), 0);
  return {
    genesis,
    attempt: 0,
    acknowledgements: await Promise.all(sitters.map(({ signing }) => signing.sign(bytes))),
  };
}

const idOf = ({ genesis }: SignedGenesis): NetworkId => networkIdOf(genesis);

async function tablesOf(who: Sitter | null): Promise<MemoryTables> {
  const { stored } = await generateSigningKey();
  const purpose = who === null ? "observer" : "seat";
  return emptyTables({ roomCode: ROOM, signingKey: stored, vrfSecret: vrfKeygen(), purpose, createdAtMs: 0 });
}

/** The lobby of a tab with that seat, or of one that only watches; of one that comes back if the tables do. */
async function lobbyOf(who: Sitter | null, networkId: NetworkId | null, tables?: MemoryTables) {
  const store = createMemoryStore(tables ?? (await tablesOf(who)));
  const reopen = async () => ({ store, image: await store.boot() });
  const opened: Opened = {
    ...(await reopen()),
    keys: who,
    why: who === null ? "asked" : null,
    durable: false,
    reopen,
    release: () => {},
  };
  return createLobby({ roomCode: ROOM, networkId }, opened, verifier, () => Date.now());
}
