/** P13: a Status message reports this validator's progress, so that a peer can send what this validator lacks. */
import type { Bytes } from "@/lib/base/bytes";
import type { AttestationCertificate, CertificateParts, FinalityCertificate } from "./certificate";
import { bytesUpTo, flag, nullable, type Part, struct, u32, u64 } from "./codec";
import { type BlockId, blockIdPart, type Height, type Round, type Seat } from "./ids";

export interface Status {
  /** The height being decided. */
  readonly height: Height;
  /** The ID of the last final block (the tip), which is at height − 1. */
  readonly tipId: BlockId;
  /**
   * The tip's finality certificate, which proves that the chain has reached `height`. Null only at height 1, where the
   * tip is the genesis.
   */
  readonly tipCertificate: FinalityCertificate | null;
  readonly round: Round;
  readonly attestation: AttestationCertificate | null;
  /**
   * A bitmap of the rounds for which the sender has a nullification certificate. Trailing zero bytes are omitted. Bit 0
   * stands for the first round of the sender's current era. An era is a range of 8,192 rounds, and only a revival
   * starts a new one (era.ts).
   */
  readonly nullified: Bytes;
  readonly voteFloor: Height;
  /**
   * P14: the first height at which the sender would allow idle mode (one empty block a minute). The sender raises this
   * height whenever it sees activity, such as a transaction.
   */
  readonly idleFrom: Height;
  /** Which messages of its current round the sender already has. The peer responds with only the missing messages. */
  readonly seen: SeenOfRound;
}

export interface SeenOfRound {
  readonly commitment: boolean;
  readonly proposal: boolean;
  readonly attest: readonly Seat[];
  readonly nullify: readonly Seat[];
  readonly finality: readonly Seat[];
}

/**
 * The maximum size of `Status.nullified`, a bitmap with one bit per round (P14, P23). This size limits a height to
 * 8,192 rounds in each era (era.ts). That many rounds take more than a day, even with the fastest preset.
 */
export const NULLIFIED_BYTES_MAX = 1024;
export const ROUNDS_MAX = 8 * NULLIFIED_BYTES_MAX;
/**
 * P44: validators give up a round without waiting if its committer or proposer has been silent, but only in rounds
 * below this number. In later rounds they always wait for the full timeout. Liveness therefore does not depend on which
 * validators seem silent.
 */
export const SKIPPED_ROUNDS_MAX = 16;

export function roundsToBitmap(rounds: Iterable<Round>): Bytes {
  const known = [...rounds];
  const highest = known.reduce((max, round) => Math.max(max, round), -1);
  const map = new Uint8Array(Math.min(NULLIFIED_BYTES_MAX, (highest >> 3) + 1));
  for (const round of known) map[round >> 3] = (map[round >> 3] as number) | (1 << (round & 7));
  return map;
}

export const bitmapHas = (map: Bytes, round: Round): boolean => (((map[round >> 3] ?? 0) >> (round & 7)) & 1) === 1;

export const statusPart = ({ attest, finality, seats }: CertificateParts): Part<Status> =>
  struct<Status>({
    height: u64,
    tipId: blockIdPart,
    tipCertificate: nullable(finality),
    round: u32,
    attestation: nullable(attest),
    nullified: bytesUpTo(NULLIFIED_BYTES_MAX),
    voteFloor: u64,
    idleFrom: u64,
    seen: struct<SeenOfRound>({ commitment: flag, proposal: flag, attest: seats, nullify: seats, finality: seats }),
  });
