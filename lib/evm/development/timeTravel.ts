/** The methods that make blocks and move the time. Each goes through the table's log (E14), so every tab derives the same chain. */
import { toHex } from "@/lib/base/bytes";
import { type Control, controlPayload, OWED_BLOCKS_MAX, TIMESTAMP_MAX } from "@/lib/evm/chain/controls";
import type { Derived } from "@/lib/evm/chain/types";
import { invalidParams, refused, unavailable } from "@/lib/evm/rpc/errors";
import { invalid, isAbsent, isRecord, type Methods, parseCount, randomBytes } from "@/lib/evm/rpc/params";
import { newSalt } from "@/lib/evm/rpc/pool";
import type { Extended } from "@/lib/evm/rpc/rpc";
import { createWaits } from "./waits";

const CONTROL_WAIT_MS = 20_000;

export function createTimeTravel(server: Omit<Extended, "pool" | "methods">) {
  const { chain } = server;
  const waits = createWaits();
  /** By tag: undefined until the table has ordered the control, and then its refusal or null. */
  const outcomes = new Map<string, string | null | undefined>();

  /** Resolves when the control is applied, and all requested blocks exist. */
  async function order(type: Control["type"], amount: number): Promise<void> {
    if (!chain.genesis.params.rules?.development)
      throw refused("this table's genesis does not allow blocks on request or time travel; start a new devnet");
    const tag = toHex(randomBytes(8));
    outcomes.set(tag, undefined);
    try {
      const payload = controlPayload({ type, amount, tag });
      const [reason] = await server.submit([{ payload, salt: newSalt() }], server.client?.() ?? "");
      if (reason) throw refused(`the table refused the request: ${reason}`);
      const isDone = () =>
        Boolean(outcomes.get(tag)) || (outcomes.get(tag) === null && chain.steering().owedBlocks === 0);
      if (!(await waits.until(isDone, CONTROL_WAIT_MS)))
        throw unavailable(`the request was not carried out within ${CONTROL_WAIT_MS / 1000} s, but may still be`);
      const refusal = outcomes.get(tag);
      if (refusal) throw invalidParams(refusal);
    } finally {
      outcomes.delete(tag);
    }
  }

  async function mineMany([blocks, interval]: readonly unknown[]): Promise<void> {
    const count = parseBlocks(blocks);
    if (count > 1 && parseAmount(interval ?? 0, "interval") > 0)
      throw invalidParams("an interval between blocks is not supported; use evm_increaseTime");
    await order("mine", count);
  }

  const methods: Methods = {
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

  return {
    methods,
    onDerived({ controls }: Derived): void {
      for (const { tag, refusal } of controls) if (outcomes.has(tag)) outcomes.set(tag, refusal);
      waits.check();
    },
    close: waits.close,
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
