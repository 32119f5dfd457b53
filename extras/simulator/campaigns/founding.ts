/**
 * Simulates the founding of a table with a malicious server (P25). The server drafts one attempt after another, keeps
 * every acknowledgement, shows different drafts to different validators, and sends any record that it can complete. The
 * validators run the real lobby on in-memory stores, and restart. All validators that start must start the same
 * network, and none may start with an attempt lower than one it has acknowledged.
 */

import { emptyDisk } from "@/extras/simulator/hosts/disk";
import { fail, Violation } from "@/extras/simulator/oracle/state";
import type { Broken } from "@/extras/simulator/run";
import { EPOCH_MS } from "@/extras/simulator/world/clock";
import { drawerOf, SYMBOLIC, signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import type { MemoryTables } from "@/lib/validator/storage/tables";
import { createLobby, type Lobby } from "@/lib/validator/worker/lobby";

const ROOM = "S1MN0DES";
const DRAFTS_MAX = 6;
const STEPS = 80;

interface Participant {
  readonly seat: number;
  readonly disk: MemoryTables;
  lobby: Lobby;
  /** The highest attempt that the validator has signed. */
  acknowledged: number;
  began: string | null;
}

interface Draft {
  readonly genesis: Genesis;
  readonly attempt: number;
  /** By seat; the server keeps all of them. */
  readonly signatures: Map<number, Bytes>;
}

const verifier: Verifier = {
  verify: async (signature, bytes, key) => SYMBOLIC.verify({ signature, bytes, key }),
};

/** Runs the founding for a seed. Returns the violation, or null if there is none. */
export async function runFounding(seed: number): Promise<Broken | null> {
  const random = randomStream(seed, "sealing");
  const participants = await Promise.all(Array.from({ length: integer(random, 1, 4) }, (_, seat) => join(seat)));
  const drafts: Draft[] = [];
  try {
    let underWay: Promise<void>[] = [];
    for (let step = 0; step < STEPS; step++) {
      underWay.push(act(random, participants, drafts));
      // Several steps run concurrently, even on the same validator, before all of them are awaited.
      if (chance(random, 0.5)) continue;
      await Promise.all(underWay);
      underWay = [];
    }
    await Promise.all(underWay);
  } catch (cause) {
    if (cause instanceof Violation) return { invariant: cause.invariant, detail: cause.message, stack: null };
    const stack = cause instanceof Error ? (cause.stack ?? null) : null;
    return { invariant: "assertion", detail: String(cause), stack };
  }
  return null;
}

async function act(random: Random, participants: readonly Participant[], drafts: Draft[]): Promise<void> {
  const participant = pick(random, participants);
  const draw = integer(random, 0, 99);
  if (draw < 15 || drafts.length === 0) return draft(random, participants, drafts);
  if (draw < 65) return acknowledge(participant, pick(random, drafts));
  const complete = drafts.filter(({ signatures }) => signatures.size === participants.length);
  if (draw < 92) return complete.length === 0 ? undefined : begin(participants, participant, pick(random, complete));
  return restart(participant);
}

/** Drafts a new attempt, or sometimes a different network with the number of the last attempt. */
function draft(random: Random, participants: readonly Participant[], drafts: Draft[]): void {
  if (drafts.length >= DRAFTS_MAX) return;
  const last = drafts.at(-1)?.attempt ?? -1;
  const attempt = chance(random, 0.2) ? Math.max(0, last) : last + 1;
  const validators = participants.map(({ seat }) => ({
    signingKey: signerOf(seat).publicKey,
    vrfKey: drawerOf(seat).publicKey,
    name: `seat ${seat}`,
  }));
  const genesis = {
    version: 1,
    roomCode: ROOM,
    name: "sealing",
    params: PRESETS.live,
    genesisTimeMs: EPOCH_MS + drafts.length,
    validators,
  };
  drafts.push({ genesis, attempt, signatures: new Map() });
}

async function acknowledge(participant: Participant, { genesis, attempt, signatures }: Draft): Promise<void> {
  // A seat that has started answers with its signed genesis (lib/validator/worker/host).
  if (participant.began !== null) return;
  const said = await participant.lobby.acknowledge(genesis, attempt);
  if (!said.ok) return;
  if (participant.disk.promisedAttempt < attempt)
    fail("S1", `seat ${participant.seat} signed attempt ${attempt} before it was durable`);
  const { signedGenesis } = participant.disk;
  if (signedGenesis !== null && networkIdOf(signedGenesis.genesis) !== networkIdOf(genesis))
    fail("S1", `seat ${participant.seat} has begun with attempt ${signedGenesis.attempt} and signs ${attempt}`);
  participant.acknowledged = Math.max(participant.acknowledged, attempt);
  signatures.set(participant.seat, said.value.signature);
}

async function begin(
  participants: readonly Participant[],
  participant: Participant,
  { genesis, attempt, signatures }: Draft,
): Promise<void> {
  const acknowledgements = participants.map(({ seat }) => signatures.get(seat) as Bytes);
  const record: SignedGenesis = { genesis, attempt, acknowledgements };
  if (participant.began !== null) return;
  const taken = await participant.lobby.take(record, "page");
  if (!taken.ok) return;
  if (attempt < participant.acknowledged)
    fail(
      "S1",
      `seat ${participant.seat} begins with attempt ${attempt}, and has acknowledged ${participant.acknowledged}`,
    );
  participant.began = taken.value.networkId;
  const other = participants.find(({ began }) => began !== null && began !== participant.began);
  if (other !== undefined) fail("S1", `seats ${participant.seat} and ${other.seat} begin with two networks`);
}

/** Restarts the validator, which keeps only its store. */
async function restart(participant: Participant): Promise<void> {
  participant.lobby = await openLobby(participant.seat, participant.disk);
  const { signedGenesis } = participant.disk;
  if (participant.began !== null && signedGenesis === null)
    fail("S1", `seat ${participant.seat} has forgotten with which network it began`);
}

async function join(seat: number): Promise<Participant> {
  const disk = emptyDisk(ROOM);
  return { seat, disk, lobby: await openLobby(seat, disk), acknowledged: -1, began: null };
}

async function openLobby(seat: number, disk: MemoryTables): Promise<Lobby> {
  const store = createMemoryStore(disk);
  const key = signerOf(seat);
  const signing: SigningKey = {
    publicKey: key.vrf.publicKey,
    sign: async (message) => SYMBOLIC.sign(key, message),
    stored: { type: "raw", secretKey: key.seed },
  };
  const image = await store.boot();
  const opened = {
    store,
    image,
    keys: { signing, vrf: drawerOf(seat).vrf, vrfSecret: drawerOf(seat).seed },
    why: null,
    durable: true,
    reopen: async () => ({ store, image }),
    release: () => {},
  };
  if (toHex(signing.publicKey) !== key.publicKey) fail("S1", "a seat signs with another key than the genesis has");
  return createLobby({ roomCode: ROOM, networkId: null }, opened, verifier, () => EPOCH_MS);
}
