/**
 * P22: stores the validator set changes ("steps") that a joining node skips when it jumps ahead to a recent final
 * block. The node never downloads the skipped blocks. For each change, it stores the new set and the block's header and
 * certificate. That is enough to prove the change to another joining node or to a light client (P30).
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import { type FinalBlock, stepBlock } from "@/lib/validator/records/blocks";
import type { Change, Engine } from "./engine";
import { numberKey, setKey } from "./keys";
import { blockRecord, openWhole, put, setRecord } from "./records";

export const stepKey = (height: Height): string => `step/${numberKey(height)}`;

export function putStep(step: SeatStep): Change[] {
  const from = step.header.height + 1;
  return [
    put("marks", stepKey(from - 1), blockRecord, stepBlock(step)),
    put("marks", setKey(from), setRecord, setOfStep(step)),
  ];
}

export const readStep = (engine: Engine, height: Height): Promise<FinalBlock | null> =>
  engine.read(["marks"], async (reader) => {
    const record = openWhole("marks", stepKey(height), blockRecord, await reader.get("marks", stepKey(height)));
    return record === undefined ? null : { ...record, txIds: [], body: null };
  });
