/** The reasons why a validator does not attest a valid block (P8, P15, P38), as text for the log and the web UI. */
import type { BlockId } from "@/lib/protocol/chain/ids";
import { awaitsDecryptionAnswers } from "./blocks";
import type { StepContext } from "./stepContext";

export const UNJUSTIFIED = {
  code: "unjustified",
  detail: "the certificates of earlier rounds that justify it have not arrived",
};

/** Returns the reason not to attest a newly built (not re-proposed) block, or null if there is no such reason. */
export function objectionTo(context: StepContext, blockId: BlockId): typeof UNJUSTIFIED | null {
  if (earlyMs(context, blockId) > 0) {
    const aheadMs = Math.round(timestampOf(context, blockId) - context.now.wallMs);
    const detail = `its timestamp is ${aheadMs} ms ahead of this validator's clock, and maxDriftMs is ${context.table.params.maxDriftMs}, so the proposer's clock or this validator's clock is wrong`;
    return { code: "clock-off", detail };
  }
  return awaitsDecryptionAnswers(context, blockId)
    ? { code: "unanswered", detail: "this validator's answers to earlier sealed transactions do not allow it yet" }
    : null;
}

/** P15: the time until the block's timestamp becomes acceptable. Zero or negative if it already is. */
export function earlyMs(context: StepContext, blockId: BlockId): number {
  const { state, table, now } = context;
  return timestampOf(context, blockId) - Math.max(state.tip.timestampMs + 1, now.wallMs + table.params.maxDriftMs);
}

const timestampOf = ({ state }: StepContext, blockId: BlockId): number =>
  state.current.blocks.get(blockId)?.header?.timestampMs ?? Number.POSITIVE_INFINITY;
