/**
 * A certificate is a quorum of signatures over one value (P26), which anyone who knows the genesis can check.
 * Attestation and finality certificates name a block; a nullification certificate ends a round and contains each
 * signer's reason.
 */
import type { Bytes } from "@/lib/base/bytes";
import {
  type Codec,
  codec,
  fixedBytes,
  listUpTo,
  literal,
  mapped,
  type Part,
  refine,
  struct,
  u8,
  u32,
  u64,
  union,
} from "./codec";
import type { ChainConfig } from "./genesis";
import { type BlockId, blockIdPart, type Height, type Round, type Seat } from "./ids";
import { SEATS_MAX } from "./validatorSet";
import { NULLIFY_REASONS, type NullifyReason, type NullifyVote, type Vote } from "./votes";

interface Quorum {
  readonly height: Height;
  readonly round: Round;
  /** Ascending and distinct. */
  readonly signers: readonly Seat[];
  /** signatures[i] is by signers[i]. */
  readonly signatures: readonly Bytes[];
}

export interface AttestationCertificate extends Quorum {
  readonly type: "attest";
  readonly blockId: BlockId;
}
export interface FinalityCertificate extends Quorum {
  readonly type: "finality";
  readonly blockId: BlockId;
}
export interface NullificationCertificate extends Quorum {
  readonly type: "nullify";
  /** Why each signer voted to give up the round: `reasons[i]` is from the signed vote of `signers[i]`. */
  readonly reasons: readonly NullifyReason[];
}

/** P24: finality certificates for two different blocks of one height. */
export type Fork = readonly [FinalityCertificate, FinalityCertificate];

export type Certificate = AttestationCertificate | FinalityCertificate | NullificationCertificate;

/**
 * Returns a key for storing a certificate in a `Map`. Certificates of the same type, height and round get the same key,
 * because they are interchangeable even if their signers differ.
 */
export const certificateKey = (certificate: Pick<Certificate, "type" | "height" | "round">): string =>
  `${certificate.type}/${certificate.height}/${certificate.round}`;

/** Builds a certificate from a quorum of votes that have the same kind, round and value. They may be in any order. */
export function certificateFrom(votes: readonly Vote[]): Certificate {
  // Skip the sort if the votes are already in seat order, which is how a validator keeps them. Copying and sorting
  // would take longer than the rest of this function.
  const sorted = isAscending(votes) ? votes : [...votes].sort((a, b) => a.seat - b.seat);
  const first = sorted[0] as Vote;
  const { height, round } = first;
  const signers = sorted.map((vote) => vote.seat);
  const signatures = sorted.map((vote) => vote.signature);
  if (first.type !== "nullify") return { type: first.type, height, round, signers, signatures, blockId: first.blockId };
  const reasons = sorted.map((vote) => (vote as NullifyVote).reason);
  return { type: "nullify", height, round, signers, signatures, reasons };
}

function isAscending(votes: readonly Vote[]): boolean {
  for (let i = 1; i < votes.length; i++) if ((votes[i - 1] as Vote).seat > (votes[i] as Vote).seat) return false;
  return true;
}

/** Splits a certificate into the individual signed votes, one for each signer. */
export function votesIn(certificate: Certificate): Vote[] {
  const { type, height, round, signers, signatures } = certificate;
  return signers.map((seat, i) => {
    const signature = signatures[i] as Bytes;
    if (type === "nullify")
      return { type, height, round, seat, signature, reason: certificate.reasons[i] as NullifyReason };
    return { type, height, round, seat, signature, blockId: certificate.blockId };
  });
}

/** What is wrong with the form of a certificate on this chain, or undefined. Signatures are checked elsewhere. */
export function validateCertificate(certificate: Certificate, { n, q }: ChainConfig): string | undefined {
  const { signers, signatures } = certificate;
  if (signers.length < q) return `got ${signers.length} signers, want at least ${q}`;
  if (signers.length !== signatures.length) return `got ${signatures.length} signatures for ${signers.length} signers`;
  if (certificate.type === "nullify" && certificate.reasons.length !== signers.length)
    return `got ${certificate.reasons.length} reasons for ${signers.length} signers`;
  for (const [i, seat] of signers.entries()) {
    if (seat >= n) return `got signer ${seat}, want a seat below ${n}`;
    if (i > 0 && seat <= (signers[i - 1] as Seat)) return "got signers out of order, want each once, ascending";
  }
  return undefined;
}

/** Encodes ascending seats as an n-bit map. Seat 0 is the lowest bit of the first byte, and spare bits must be 0. */
const signersPart = (n: number): Part<readonly Seat[]> =>
  mapped<Bytes, readonly Seat[]>(
    fixedBytes(Math.ceil(n / 8)),
    (map) => {
      const signers: Seat[] = [];
      for (let seat = 0; seat < 8 * map.length; seat++)
        if (((map[seat >> 3] as number) >> (seat & 7)) & 1) signers.push(seat);
      const last = signers.at(-1) ?? 0;
      if (last >= n) throw new RangeError(`got bit ${last} set, want bits below ${n}`);
      return signers;
    },
    (signers) => {
      const map = new Uint8Array(Math.ceil(n / 8));
      for (const seat of signers) map[seat >> 3] = (map[seat >> 3] as number) | (1 << (seat & 7));
      return map;
    },
  );

const signaturesPart = listUpTo(SEATS_MAX, fixedBytes(64));

const reasonsPart = listUpTo(
  SEATS_MAX,
  refine(u8 as Part<NullifyReason>, (reason) =>
    reason in NULLIFY_REASONS ? undefined : `got nullify reason ${reason}, want 1 to 6`,
  ),
);

export interface CertificateParts {
  readonly attest: Part<AttestationCertificate>;
  readonly finality: Part<FinalityCertificate>;
  readonly nullify: Part<NullificationCertificate>;
  readonly any: Part<Certificate>;
  /** A set of seats as an n-bit map. */
  readonly seats: Part<readonly Seat[]>;
}

/** The certificate schemas for a set of n seats. They depend on n, because the signer map is n bits wide. */
export function certificateParts(n: number): CertificateParts {
  const seats = signersPart(n);
  const common = { height: u64, round: u32, signers: seats, signatures: signaturesPart };
  const attest = struct<AttestationCertificate>({ type: literal("attest"), ...common, blockId: blockIdPart });
  const finality = struct<FinalityCertificate>({ type: literal("finality"), ...common, blockId: blockIdPart });
  const nullify = struct<NullificationCertificate>({ type: literal("nullify"), ...common, reasons: reasonsPart });
  return {
    seats,
    attest,
    finality,
    nullify,
    any: union<Certificate>({ attest: [3, attest], finality: [4, finality], nullify: [5, nullify] }),
  };
}

export const certificateCodec = (n: number): Codec<Certificate> => codec("certificate", certificateParts(n).any);
