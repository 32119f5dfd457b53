/**
 * P28: a set of validators, with the first height that it decides. The genesis has the first set; headers of version 2
 * name the one that decides the next height by its hash.
 */
import { fromHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { isAcceptableKey } from "@/lib/protocol/crypto/ed25519";
import { codec, listUpTo, struct, u64 } from "./codec";
import { type Height, idOf, type NetworkId, type PublicKey, publicKeyPart, type SetHash } from "./ids";
import { namePart, validateRecordedName } from "./names";
import type { Params } from "./params";

/** Each height takes about n² vote messages, which is too much for a browser tab with more seats. */
export const SEATS_MAX = 64;

export interface Validator {
  readonly signingKey: PublicKey;
  readonly vrfKey: PublicKey;
  readonly name: string;
}

export interface ValidatorSet {
  /** The first height that it decides. Part of the hash, so that a decision about a set is never valid for a later one. */
  readonly from: Height;
  /** In seat order. */
  readonly seats: readonly Validator[];
  /** All parameters, from the first amendment on (P40). The set's hash and its codec leave them out. */
  readonly params?: Params;
}

export const validatorPart = struct<Validator>({ signingKey: publicKeyPart, vrfKey: publicKeyPart, name: namePart });

export const validatorSetPart = struct<Omit<ValidatorSet, "params">>({
  from: u64,
  seats: listUpTo(SEATS_MAX, validatorPart),
});
export const validatorSetCodec = codec("validator set", validatorSetPart);

export const setHashOf = (networkId: NetworkId, set: ValidatorSet): SetHash =>
  idOf<SetHash>("rt/seats/v1", fromHex(networkId), validatorSetCodec.encode(set));

/** What P1 finds wrong with these seats, or undefined. */
export function validateSeats(seats: readonly Validator[]): string | undefined {
  if (seats.length < 1 || seats.length > SEATS_MAX) return `got ${seats.length} seats, want 1 to ${SEATS_MAX}`;
  for (const { name } of seats) {
    const error = validateRecordedName(name);
    if (error !== undefined) return error;
  }
  return validateKeys(seats);
}

/**
 * Keys that were found acceptable. Whether a change is possible is asked at every height, about sets that differ by one
 * validator, and each check of a key takes as long as a signature.
 */
const accepted = new Map<PublicKey, true>();

function isAcceptable(key: PublicKey): boolean {
  if (accepted.has(key)) return true;
  const isGood = isAcceptableKey(fromHex(key));
  if (isGood) remember(accepted, key, true, 8 * SEATS_MAX);
  return isGood;
}

/** Every key must be unique in the set: no signature may count for two seats or two purposes. */
function validateKeys(seats: readonly Validator[]): string | undefined {
  const seen = new Set<PublicKey>();
  for (const [seat, { signingKey, vrfKey }] of seats.entries()) {
    for (const key of [signingKey, vrfKey]) {
      if (seen.has(key)) return `got key ${key} twice, want each key once`;
      seen.add(key);
      if (!isAcceptable(key)) return `got key ${key} of seat ${seat}, want a canonical point of large order`;
    }
  }
  return undefined;
}
