/**
 * P25: how a chain is founded. The server drafts a genesis, and every validator in it signs an acknowledgement. The
 * genesis with all n acknowledgements is the signed genesis, which anyone can verify.
 */

import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { ascii } from "@/lib/protocol/crypto/hash";
import { codec, fixedBytes, listUpTo, struct, u32 } from "./codec";
import { type ChainConfig, type Genesis, genesisPart, openChainConfig } from "./genesis";
import type { NetworkId } from "./ids";
import { pack } from "./packing";
import { type Rejection, reject } from "./rejection";
import { SEATS_MAX } from "./validatorSet";

export interface SignedGenesis {
  readonly genesis: Genesis;
  readonly attempt: number;
  /**
   * Each validator's signature of the network ID and `attempt`, in seat order. Collecting all signatures may take
   * several attempts, and `attempt` is the number of the attempt that succeeded.
   */
  readonly acknowledgements: readonly Bytes[];
}

const TAG = ascii("rt/acknowledge/v1");

export const acknowledgementBytes = (networkId: NetworkId, attempt: number): Bytes =>
  concatBytes(TAG, fromHex(networkId), pack(u32, attempt));

export const signedGenesisPart = struct<SignedGenesis>({
  genesis: genesisPart,
  attempt: u32,
  acknowledgements: listUpTo(SEATS_MAX, fixedBytes(64)),
});

export const signedGenesisCodec = codec("signed genesis", signedGenesisPart);

/**
 * One validator's signature of the genesis (its acknowledgement), with the key and the signed bytes needed to verify
 * it.
 */
export interface Acknowledgement {
  readonly key: Bytes;
  readonly bytes: Bytes;
  readonly signature: Bytes;
}

/** Returns the configuration of a signed genesis, and the n signatures that the caller must verify before using it. */
export function openSignedGenesis(
  record: SignedGenesis,
): Result<{ table: ChainConfig; toVerify: Acknowledgement[] }, Rejection> {
  const opened = openChainConfig(record.genesis);
  if (!opened.ok) return opened;
  const table = opened.value;
  if (record.acknowledgements.length !== table.n)
    return err(reject("bad-genesis", `got ${record.acknowledgements.length} acknowledgements, want ${table.n}`));
  const bytes = acknowledgementBytes(table.networkId, record.attempt);
  const toVerify = record.acknowledgements.map((signature, seat) => ({
    key: fromHex((table.validators[seat] as { signingKey: string }).signingKey),
    bytes,
    signature,
  }));
  return ok({ table, toVerify });
}
