/**
 * P34: compares a proof file with a checkpoint, which is the trusted block that a table's URL names. Former validators
 * could use their old keys to forge a file that verifies, including its changes of the validator set. Only the
 * checkpoint distinguishes their forged chain from the real chain.
 */
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { InclusionBundle, Receipt } from "@/lib/protocol/chain/proof";

/**
 * The result of comparing a proof file with a checkpoint: the file is on the checkpoint's chain ("connected"), is on
 * another chain ("contradicted"), or does not hold enough to tell ("unknown"). To decide the last case, the caller
 * needs the headers between the file's block and the checkpoint.
 */
export type CheckpointResult = "connected" | "contradicted" | "unknown";

/**
 * Whether the proof's transaction is on the same chain as the trusted checkpoint block.
 * @param proof a proof that the caller has already verified
 */
export function checkpointResultOf(
  proof: Receipt | InclusionBundle,
  { height, blockId }: Checkpoint,
): CheckpointResult {
  const headers = "headers" in proof ? proof.headers : [proof.header];
  // The headers lead from the certified block down to the transaction's block. If the checkpoint is among them, the
  // transaction's block is the checkpoint or one of its ancestors.
  const descended = headers.find((header) => header.height === height);
  if (descended !== undefined) return blockIdOf(descended) === blockId ? "connected" : "contradicted";
  const step = "steps" in proof ? proof.steps.find(({ header }) => header.height === height) : undefined;
  if (step === undefined) return "unknown";
  if (blockIdOf(step.header) !== blockId) return "contradicted";
  // The checkpoint is the block that made one of the proof's validator set changes, so the set after that change is
  // trusted. If the proof's certificate is for a later height, that set or one of its successors has signed the
  // certificate, so the certificate is trusted too.
  return proof.certificate.height > height ? "connected" : "unknown";
}
