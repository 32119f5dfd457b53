/**
 * P34: compares a proof file with a checkpoint, which is a trusted block whose height and ID are in the network's URL.
 * This guards against a long-range attack: former validators could use their old keys to sign a second chain, and a
 * proof file from that chain would pass verification. Only the checkpoint tells the forged chain from the real chain.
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
  // `headers` holds the certified block and its ancestors, down to the transaction's block. If one of them is the
  // checkpoint, the transaction is on the checkpoint's chain.
  const descended = headers.find((header) => header.height === height);
  if (descended !== undefined) return blockIdOf(descended) === blockId ? "connected" : "contradicted";
  const step = "steps" in proof ? proof.steps.find(({ header }) => header.height === height) : undefined;
  if (step === undefined) return "unknown";
  if (blockIdOf(step.header) !== blockId) return "contradicted";
  // The checkpoint's block contains one of the proof's validator set changes, so the checkpoint confirms the new set
  // and every later set in the proof. Trust a certificate above the checkpoint's height, because one of those sets
  // signed it.
  return proof.certificate.height > height ? "connected" : "unknown";
}
