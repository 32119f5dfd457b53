/** E17: makes and checks the signatures of votes. */
import { fromPublicKey } from "ox/Address";
import type { Hex } from "ox/Hex";
import { getPublicKey, randomPrivateKey, recoverAddress, sign } from "ox/Secp256k1";
import { fromBytes, toBytes } from "ox/Signature";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { bindingBytes } from "@/lib/protocol/chain/stateBinding";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import type { Certificate, Vote } from "./format";

export interface StateSigner {
  /** In lower case. */
  readonly address: Hex;
  sign(digest: Hex): Bytes;
}

/** Each vote carries its binding, so an executor makes a new key at each start, and never stores it. */
export const createStateSigner = (privateKey: Hex = randomPrivateKey()): StateSigner => ({
  address: lowerCase(fromPublicKey(getPublicKey({ privateKey }))),
  sign: (payload) => Uint8Array.from(toBytes(sign({ payload, privateKey }))),
});

/** Whether the vote's seat has bound the key that has signed this digest. */
export type CheckVote = (digest: Hex, vote: Vote) => boolean;

/** The signer's address in lower case; null if the signature is malformed. */
export type Recover = (digest: Hex, signature: Bytes) => Hex | null;

export function createVoteCheck(networkId: string, recover: Recover = recoverInScript): CheckVote {
  /** The last valid binding of each seat, which all votes of one run of its executor repeat. */
  const bound = new Map<string, string>();
  return (digest, { signingKey, binding, signature }) => {
    const address = canonical(recover)(digest, signature);
    if (address === null) return false;
    const claim = address + toHex(binding);
    if (bound.get(signingKey) === claim) return true;
    if (!verifyZip215(binding, bindingBytes(networkId, address), fromHex(signingKey))) return false;
    remember(bound, signingKey, claim, 2 * SEATS_MAX);
    return true;
  };
}

/** The first vote of each of these seats, in seat order and unchecked. Votes of other keys count for nothing (P34). */
export const votesOfSeats = ({ votes }: Pick<Certificate, "votes">, seats: readonly string[]): Vote[] =>
  seats.flatMap((seat) => votes.find(({ signingKey }) => signingKey === seat) ?? []);

const HALF_ORDER = "7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0";

/** Refuses all forms but EIP-2's. Libraries differ on them, and a vote that one node has accepted must be valid for every client. */
export const canonical =
  (recover: Recover): Recover =>
  (digest, signature) =>
    isCanonical(signature) ? recover(digest, signature) : null;

const isCanonical = (signature: Bytes): boolean =>
  (signature[64] === 27 || signature[64] === 28) && toHex(signature.subarray(32, 64)) <= HALF_ORDER;

function recoverInScript(payload: Hex, signature: Bytes): Hex | null {
  try {
    return lowerCase(recoverAddress({ payload, signature: fromBytes(signature) }));
  } catch {
    return null;
  }
}

const lowerCase = (address: Hex): Hex => `0x${address.slice(2).toLowerCase()}`;
