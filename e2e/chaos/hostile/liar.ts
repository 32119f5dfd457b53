/** A holder of a real seat that means ill: what it knows, and how it signs what an honest validator would not. */
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type BlockId, type Height, idOf, type Round, type Seat } from "@/lib/protocol/chain/ids";
import type { Status } from "@/lib/protocol/chain/status";
import { signedBytes, type Unsigned, type Vote } from "@/lib/protocol/chain/votes";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { SessionApi } from "@/lib/validator/session/api";
import type { Sight, Tap } from "./tap";

export interface Liar {
  readonly tap: Tap;
  readonly sight: Sight & { readonly status: Status };
  readonly seat: Seat;
  readonly key: SigningKey;
}

/** Where the validator inside stands. It says so itself only while a neighbour seems to lack something (P13). */
export async function standing(api: SessionApi): Promise<Status> {
  const tip = await api.block(api.status().tip.height);
  if (tip === null) throw new Error("no block yet");
  const height = tip.header.height + 1;
  return {
    height,
    tipId: tip.blockId,
    tipCertificate: tip.certificate,
    voteFloor: height,
    idleFrom: height,
    round: 0,
    attestation: null,
    nullified: new Uint8Array(0),
    seen: { commitment: false, proposal: false, attest: [], nullify: [], finality: [] },
  };
}

/** A block that does not exist. */
export const nobodysBlock = (n: number): BlockId => idOf<BlockId>("rt/fault/v1", Uint8Array.of(n));

/** By any key, in the name of any seat. */
export async function signed({ table }: Sight, key: SigningKey, vote: Unsigned<Vote>): Promise<Vote> {
  return { ...vote, signature: await key.sign(signedBytes(table.networkId, vote)) } as Vote;
}

export const finality = (height: Height, round: Round, seat: Seat): Unsigned<Vote> => ({
  type: "finality",
  height,
  round,
  seat,
  blockId: nobodysBlock(0),
});

/** One signature, its own, under the names of a quorum. */
export async function signedAlone({ sight, key, seat }: Liar, height: Height): Promise<FinalityCertificate> {
  const vote = await signed(sight, key, finality(height, 0, seat));
  const votes = Array.from({ length: sight.table.q }, (_, i) => ({ ...vote, seat: i }));
  return certificateFrom(votes) as FinalityCertificate;
}
