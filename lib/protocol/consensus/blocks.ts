/**
 * Asks the runtime to fetch and check the blocks of the current height, and records its verdicts (P8, P9, P12, P20).
 */
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { CheckBlock } from "./effect";
import type { Input } from "./input";
import type { BlockState } from "./state";
import { editHeight, emit, note, type StepContext } from "./stepContext";

type Wanted = Pick<CheckBlock, "blockId" | "header" | "txIds" | "holders">;

/**
 * Asks the runtime to fetch and check a block. A repeated call for the same block does nothing, with one exception: if
 * the first call had only the block's ID and this call has the header, the runtime is asked again.
 */
export function wantBlock(context: StepContext, { blockId, header, txIds, holders }: Wanted): void {
  const { current, tip } = context.state;
  const known = current.blocks.get(blockId);
  if (known !== undefined && (known.header !== null || header === null)) return;
  setBlock(context, blockId, { header, txIds, verdict: "checking" });
  emit(context, { type: "checkBlock", blockId, height: current.height, parentId: tip.id, header, txIds, holders });
}

/**
 * P20: records whether the runtime has found a block valid. The result is ignored if the runtime checked the block
 * against a parent that is not the current tip.
 */
export function onBlockChecked(
  context: StepContext,
  { blockId, parentId, header, txIds, fault: error }: Extract<Input, { type: "blockChecked" }>,
): void {
  const { current, tip } = context.state;
  if (parentId !== tip.id || current.blocks.get(blockId)?.verdict !== "checking") return;
  setBlock(context, blockId, { header, txIds, verdict: error ?? "valid" });
  const { height, round } = header;
  if (error !== null)
    note(context, { type: "refused", height, round, blockId, code: error.code, detail: error.detail });
}

export function onReplied(context: StepContext, blockId: BlockId): void {
  const block = context.state.current.blocks.get(blockId);
  if (block !== undefined) setBlock(context, blockId, { ...block, isAnswered: true });
}

/**
 * P38: true if this validator must wait before it attests the block. On a table with sealed (encrypted) transactions,
 * each new block needs the runtime's permission, which arrives as the input `answered`. The runtime may withhold the
 * permission, for example until this validator's decryption shares for earlier blocks are on the chain.
 */
export const awaitsDecryptionAnswers = ({ state, table }: StepContext, blockId: BlockId): boolean =>
  !!table.params.sealedMax && !state.current.blocks.get(blockId)?.isAnswered;

export function setBlock(context: StepContext, blockId: BlockId, block: BlockState): void {
  editHeight(context).blocks = new Map(context.state.current.blocks).set(blockId, block);
}

export const isValid = (context: StepContext, blockId: BlockId): boolean =>
  context.state.current.blocks.get(blockId)?.verdict === "valid";
