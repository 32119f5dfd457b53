/**
 * Verifies that the log is append-only. A consistency proof shows that the log of an older final block is a prefix of
 * the log of a newer block (P21, RFC 9162 §2.1.4).
 */
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { verifyConsistency } from "@/lib/protocol/merkle/verify";
import { checkForm, checkSignatures } from "./certificate";
import { flipBit } from "./inclusion";
import { decidingSet, type KnownSets } from "./sets";
import { type CheckStep, type Finding, fails, holds, runChecks } from "./steps";

export type SignedHead = Pick<BlockDetail, "header" | "certificate">;

export interface Growth {
  readonly older: SignedHead;
  readonly newer: SignedHead;
  readonly proof: readonly Bytes[];
}

/**
 * Verifies that both blocks are final, and that the older block's log is a prefix of the newer block's log. Resolves to
 * true if so. Calls `emit` after each step.
 */
export function verifyGrowth(
  { older, newer, proof }: Growth,
  sets: KnownSets,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
): Promise<boolean> {
  const [before, after] = [older.header, newer.header];
  return runChecks(
    [
      ["older block", () => checkHead(older, sets, verifier)],
      ["newer block", () => checkHead(newer, sets, verifier)],
      [
        "consistency",
        () => {
          const [first, second] = [fromHex(before.logRoot), fromHex(after.logRoot)];
          const grown = verifyConsistency(before.logSize, after.logSize, first, second, proof);
          return grown.ok
            ? holds(
                `the first ${before.logSize} of ${countOf(after.logSize, "entry is", "entries are")} unchanged, proven by ${countOf(proof.length, "hash", "hashes")}`,
              )
            : fails(grown.error.detail);
        },
      ],
    ],
    nowMs,
    emit,
  );
}

/** Checks that the certificate is valid and names the block of this header (P26). */
async function checkHead({ header, certificate }: SignedHead, sets: KnownSets, verifier: Verifier): Promise<Finding> {
  const table = decidingSet(sets, header);
  if (table === undefined) return fails(`the validator set at height ${header.height} is unknown`);
  if (certificate === null) return fails(`the certificate of height ${header.height} is missing`);
  const form = checkForm(certificate, table, header.height, blockIdOf(header));
  if (!form.ok) return form;
  const signed = await checkSignatures(certificate, table, verifier);
  return signed.ok ? holds(`#${header.height}, log size ${header.logSize}: ${signed.found}`) : signed;
}

/**
 * Returns a deliberately corrupted copy of a consistency proof, so that verification fails. One bit of the first hash
 * is flipped. If the proof has no hashes, a hash is added instead.
 */
export function tamperedGrowth({ older, newer, proof }: Growth): Growth {
  const [head, ...rest] = proof;
  if (head !== undefined) return { older, newer, proof: [flipBit(head), ...rest] };
  return { older, newer, proof: [fromHex(newer.header.logRoot)] };
}
