/**
 * P22: stores the validator set changes ("steps") that a node skipped when it jumped ahead to a recent final block, its
 * anchor. For each step, the node has only the header and the certificate of the block that made the change. Another
 * joining node or a light client needs nothing more (P30).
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
