/** Verifies a block against its parent and the genesis, step by step (P20). */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { VrfCheck } from "@/lib/protocol/chain/checks";
import { committerOf, drawModulus } from "@/lib/protocol/chain/delegation";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { vrfAlpha } from "@/lib/protocol/chain/seed";
import {
  genesisTip,
  type Tip,
  tipOf,
  validateBody,
  validateDraw,
  validateHeader,
  validateIds,
} from "@/lib/protocol/chain/validity";
import { vrfVerify } from "@/lib/protocol/crypto/ecvrf";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { append, isRange, rootOf } from "@/lib/protocol/merkle/range";
import { checkForm, checkSignatures } from "./certificate";
import { type CheckStep, type Finding, fails, holds, runChecks } from "./steps";

/**
 * Verifies a block, and resolves to true if it is valid and final. Calls `emit` after each check.
 * @param outputOf verifies a VRF proof and returns its output, or null if the proof is invalid. Default: ECVRF.
 */
export function verifyBlock(
  detail: BlockDetail,
  table: ChainConfig,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
  outputOf: (check: VrfCheck) => Bytes | null = ecvrfOutput,
): Promise<boolean> {
  const { header, blockId, certificate } = detail;
  // P22: skip the checks that need the parent if this is the oldest block of a pruned store. The block's certificate
  // still proves that the block is final.
  const isOldest = header.version === 3 && header.height > 1 && detail.parent === null;
  let beta: Bytes | null = null;
  function checkProof(): Finding {
    // P3, P4: each round has a committer, the validator that publishes the round's random value. The header's VRF proof
    // must come from that validator, and be for this height and round.
    const { height, round, commitmentProof: proof } = header;
    const committer = committerOf(table, height, round);
    const key = fromHex(table.validators[committer]?.vrfKey ?? "");
    const alpha = vrfAlpha(table.networkId, height, round, before(detail.parent, table).seed);
    beta = outputOf({ key, alpha, proof });
    return beta === null
      ? fails(`got a VRF proof that is not seat ${committer}'s for height ${height}, round ${round}`)
      : holds(`valid VRF proof from seat ${committer} for height ${height}, round ${round}`);
  }
  const withParent = (check: typeof checkParent) => (): Finding =>
    isOldest ? holds("not checked, because the parent block is pruned") : check(detail, table);
  return runChecks(
    [
      ["block id", () => same(blockIdOf(header), blockId)],
      ["parent link", withParent(checkParent)],
      ["vrf proof", withParent(checkProof)],
      ["proposer", withParent(() => checkDraw(detail, table, beta))],
      [
        "certificate",
        () =>
          certificate === null
            ? fails("got no certificate, want one")
            : checkForm(certificate, table, header.height, blockId),
      ],
      [
        "signatures",
        () => (certificate === null ? fails("got no certificate") : checkSignatures(certificate, table, verifier)),
      ],
      ["log root", () => checkLog(detail, table)],
    ],
    nowMs,
    emit,
  );
}

const same = (got: string, want: string): Finding => (got === want ? holds(got) : fails(`got ${got}, want ${want}`));

function checkParent({ header, parent }: BlockDetail, table: ChainConfig): Finding {
  const error = validateHeader(header, before(parent, table), table);
  return error === undefined ? holds(header.parentId) : fails(error.detail);
}

function ecvrfOutput({ key, alpha, proof }: VrfCheck): Bytes | null {
  const verified = vrfVerify(key, alpha, proof);
  return verified.ok ? verified.value : null;
}

/**
 * Checks the proposer election. The round's VRF output `beta` determines the proposer (P6) and the next random seed
 * (P3), and the header must state both correctly.
 */
function checkDraw({ header, parent }: BlockDetail, table: ChainConfig, beta: Bytes | null): Finding {
  if (beta === null) return fails("got a VRF proof without a valid output");
  const error = validateDraw(header, before(parent, table), table, beta);
  if (error !== undefined) return fails(error.detail);
  return holds(`0x${toHex(beta).slice(0, 8)}… mod ${drawModulus(table)} = ${header.proposer}`);
}

const before = (parent: BlockDetail["parent"], table: ChainConfig): Tip =>
  parent === null ? genesisTip(table) : tipOf(parent, blockIdOf(parent));

/**
 * Checks the block's transactions against the chain's limits (P20). Then appends their IDs to the log, the Merkle tree
 * of all earlier transaction IDs, and checks that the new root equals the header's `logRoot` (P21).
 */
function checkLog({ header, txIds, body, rangeBefore }: BlockDetail, table: ChainConfig): Finding {
  const error = validateIds(header, txIds) ?? (body === null ? undefined : validateBody(table, header, txIds, body));
  if (error !== undefined) return fails(error.detail);
  const range = { size: header.logSize - header.txCount, hashes: rangeBefore };
  if (!isRange(range))
    return fails(
      `got ${rangeBefore.length} hashes for a log of ${range.size} entries, want one hash for each set bit of that size`,
    );
  const leaves = txIds.map((id) => leafHash(fromHex(id)));
  return same(toHex(rootOf(append(range, leaves))), header.logRoot);
}
