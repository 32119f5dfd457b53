/** The methods that make blocks and move the time. Each goes through the table's log (E14), so every tab derives the same chain. */
import { type Control, OWED_BLOCKS_MAX, TIMESTAMP_MAX } from "@/extras/ethereum/chain/controls";
import { invalidParams } from "@/extras/ethereum/rpc/errors";
import { invalid, isAbsent, isRecord, type Methods, parseCount } from "@/extras/ethereum/rpc/params";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import type { SubmitControl } from "./controlling";

export function timeTravelMethods({ chain }: Extended, submit: SubmitControl): Methods {
  const order = (type: Control["type"], amount: number) => submit({ type, amount });

  async function mineMany([blocks, interval]: readonly unknown[]): Promise<void> {
    const count = parseBlocks(blocks);
    if (count > 1 && parseAmount(interval ?? 0, "interval") > 0)
      throw invalidParams("an interval between blocks is not supported; use evm_increaseTime");
    await order("mine", count);
  }

  return {
    async evm_mine([given]) {
      const { timestamp, blocks } = isRecord(given) ? given : { timestamp: given, blocks: null };
      const count = parseBlocks(blocks);
      if (!isAbsent(timestamp)) await order("setNextTimestamp", parseAmount(timestamp, "timestamp"));
      await order("mine", count);
      return "0x0";
    },
    anvil_mine: mineMany,
    hardhat_mine: mineMany,
    async evm_increaseTime([seconds]) {
      await order("increaseTime", parseAmount(seconds, "seconds"));
      return Math.round(chain.steering().offsetMs / 1000);
    },
    evm_setNextBlockTimestamp: ([timestamp]) => order("setNextTimestamp", parseAmount(timestamp, "timestamp")),
  };
}

function parseBlocks(value: unknown): number {
  const count = parseAmount(value ?? 1, "blocks");
  if (count > OWED_BLOCKS_MAX) throw invalid("blocks", `at most ${OWED_BLOCKS_MAX}`);
  return count;
}

/** Clients send a JSON number, a quantity, or decimal digits. */
function parseAmount(value: unknown, name: string): number {
  const amount = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : parseCount(value, name);
  if (amount > TIMESTAMP_MAX) throw invalid(name, `a number of at most ${TIMESTAMP_MAX}`);
  return amount;
}
