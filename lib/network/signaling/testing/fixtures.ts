/**
 * People for tests: real keys, real signatures, so that nothing which takes a presence or a dial message needs to be told
 * that it is only a test.
 */

import { toHex } from "@/lib/base/bytes";
import { type DialMessage, signDialMessage, type UnsignedDialMessage } from "@/lib/network/signaling/dialMessage";
import { bytesOf, type RoomCode, type SessionId, type SignatureHex } from "@/lib/network/signaling/fields";
import type { Draft, SignedAcknowledgement } from "@/lib/network/signaling/messages";
import { type Offer, signOffer } from "@/lib/network/signaling/offer";
import { type Presence, SIGNAL_VERSION, signPresence, type UnsignedPresence } from "@/lib/network/signaling/presence";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";

export interface Person {
  readonly session: SessionId;
  readonly seatKey: PublicKey;
  readonly vrfKey: PublicKey;
  /** A signed presence, for a seat unless `about` says otherwise. */
  presence(room: RoomCode, about?: Partial<UnsignedPresence>): Promise<Presence>;
  dialMessage(to: SessionId, room: RoomCode, about?: Partial<UnsignedDialMessage>): Promise<DialMessage>;
  acknowledge(draft: Pick<Draft, "attempt" | "genesis">): Promise<SignedAcknowledgement>;
  offer(next: RoomCode, presence: Presence): Promise<Offer>;
  /** The same seat in another tab: a fresh session key. */
  reloaded(): Promise<Person>;
}

type Key = Pick<SigningKey, "publicKey" | "sign">;
/** Makes a new Ed25519 key. */
export type MakeKey = () => Promise<Key>;

export const createPerson = (name: string): Promise<Person> =>
  createPersonWith(() => generateSigningKey(crypto.subtle), name);

async function createPersonWith(makeKey: MakeKey, name: string): Promise<Person> {
  const seat = await makeKey();
  // A VRF key is a point of the same curve; nothing here draws with it.
  const vrf = await makeKey();
  return personWith(name, seat, keyOf(vrf), makeKey);
}

/** The record of a table at which these people sit and have all acknowledged. */
export async function foundTable(
  room: RoomCode,
  about: Pick<Genesis, "params" | "genesisTimeMs"> & Partial<Pick<Genesis, "version">>,
  people: readonly Person[],
): Promise<{ record: SignedGenesis; networkId: NetworkId }> {
  const genesis: Genesis = {
    version: 1,
    ...about,
    roomCode: room,
    name: "A table",
    validators: people.map(({ seatKey, vrfKey }) => ({ signingKey: seatKey, vrfKey, name: "Somebody" })),
  };
  const signed = await Promise.all(people.map((person) => person.acknowledge({ attempt: 0, genesis })));
  const acknowledgements = signed.map(({ signature }) => bytesOf(signature));
  return { record: { genesis, attempt: 0, acknowledgements }, networkId: networkIdOf(genesis) };
}

async function personWith(name: string, seat: Key, vrfKey: PublicKey, makeKey: MakeKey): Promise<Person> {
  const session = await makeKey();
  const sessionId = toHex(session.publicKey) as SessionId;
  const seatKey = keyOf(seat);
  return {
    session: sessionId,
    seatKey,
    vrfKey,
    presence(room, about = {}) {
      const seated = about.role !== "observer";
      const unsigned: UnsignedPresence = {
        version: SIGNAL_VERSION,
        room,
        session: sessionId,
        seatKey: seated ? seatKey : null,
        vrfKey: seated ? vrfKey : null,
        name,
        role: "seat",
        practice: false,
        networkId: null,
        seq: 0,
        issuedAtMs: 1_700_000_000_000,
        ...about,
      };
      return signPresence(unsigned, session, seated ? seat : null);
    },
    dialMessage: (to, room, about = {}) =>
      signDialMessage(
        {
          version: SIGNAL_VERSION,
          room,
          from: sessionId,
          to,
          connectionId: "ab".repeat(16),
          seq: 0,
          kind: "offer",
          body: "v=0",
          issuedAtMs: 1_700_000_000_000,
          ...about,
        },
        session,
      ),
    async acknowledge({ attempt, genesis }) {
      const networkId = networkIdOf(genesis);
      const signature = toHex(await seat.sign(acknowledgementBytes(networkId, attempt))) as SignatureHex;
      return { attempt, networkId, seatKey, signature };
    },
    offer: (next, presence) => signOffer(presence, next, session),
    reloaded: () => personWith(name, seat, vrfKey, makeKey),
  };
}

const keyOf = ({ publicKey }: Key): PublicKey => toHex(publicKey) as PublicKey;
