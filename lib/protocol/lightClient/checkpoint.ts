/**
 * P34: what a proof file says about the block that a table's link names. A file that verifies may still have been made by
 * former validators, complete with changes of the validator set. Only the named block itself tells the two chains apart.
 */
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { InclusionBundle, Receipt } from "@/lib/protocol/chain/proof";

/** `unknown`: the file alone cannot tell. The headers between its block and the checkpoint are needed. */
export type CheckpointResult = "connected" | "contradicted" | "unknown";

/** @param proof one that has been verified */
export function checkpointResultOf(
  proof: Receipt | InclusionBundle,
  { height, blockId }: Checkpoint,
): CheckpointResult {
  const headers = "headers" in proof ? proof.headers : [proof.header];
  // The transaction's block is the checkpoint or one of its ancestors.
  const descended = headers.find((header) => header.height === height);
  if (descended !== undefined) return blockIdOf(descended) === blockId ? "connected" : "contradicted";
  const step = "steps" in proof ? proof.steps.find(({ header }) => header.height === height) : undefined;
  if (step === undefined) return "unknown";
  if (blockIdOf(step.header) !== blockId) return "contradicted";
  // The checkpoint names a set, and that set or one of its successors has signed the certificate.
  return proof.certificate.height > height ? "connected" : "unknown";
}
