/**
 * P28: a validator set, with the first height that it decides. The genesis has the first set. If the genesis has
 * version 2 or later, each header contains the hash of the set that decides the next height.
 */
import { fromHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { isAcceptableKey } from "@/lib/protocol/crypto/ed25519";
import { codec, listUpTo, struct, u64 } from "./codec";
import { type Height, idOf, type NetworkId, type PublicKey, publicKeyPart, type SetHash } from "./ids";
import { namePart, validateRecordedName } from "./names";
import type { Params } from "./params";

/** The most seats at a table. Each height takes about n² vote messages, so more seats would overload a browser tab. */
export const SEATS_MAX = 64;

export interface Validator {
  readonly signingKey: PublicKey;
  readonly vrfKey: PublicKey;
  readonly name: string;
}

export interface ValidatorSet {
  /**
   * The first height that the set decides. This height is part of the set's hash, so two sets with the same members
   * still have different hashes. A validator's signed approval of a change therefore cannot be replayed for a later
   * set.
   */
  readonly from: Height;
  /** The validators, in seat order. */
  readonly seats: readonly Validator[];
  /**
   * The chain parameters that apply at the heights that this set decides. The field is absent until the parameters are
   * first amended (P40). The parameters are not part of the set's hash or encoding.
   */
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

/** Checks the seats against P1. Returns what is wrong with them, or undefined. */
export function validateSeats(seats: readonly Validator[]): string | undefined {
  if (seats.length < 1 || seats.length > SEATS_MAX) return `got ${seats.length} seats, want 1 to ${SEATS_MAX}`;
  for (const { name } of seats) {
    const error = validateRecordedName(name);
    if (error !== undefined) return error;
  }
  return validateKeys(seats);
}

/**
 * Caches the keys that passed `isAcceptableKey`, because checking a key takes as long as checking a signature. The same
 * keys are checked again and again: at every height, a node validates possible next validator sets, and each of them
 * differs from the current set by only one validator.
 */
const accepted = new Map<PublicKey, true>();

function isAcceptable(key: PublicKey): boolean {
  if (accepted.has(key)) return true;
  const isGood = isAcceptableKey(fromHex(key));
  if (isGood) remember(accepted, key, true, 8 * SEATS_MAX);
  return isGood;
}

/**
 * Returns what is wrong with the seats' keys, or undefined. Each key must be a valid curve point (`isAcceptableKey`).
 * Each key must also be unique in the set, so that no signature can count for two seats or two purposes.
 */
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
