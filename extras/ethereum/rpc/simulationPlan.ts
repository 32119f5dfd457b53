/** Parses the request of `eth_simulateV1` into a list of consecutive blocks, before anything is executed. */
import type { EvmChain, EvmHeader } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import type { BlockContext, Withdrawal } from "@/extras/ethereum/engine/types";
import { type CallRequest, parseCall } from "./callFields";
import { invalidParams, RpcError } from "./errors";
import { CALL_ITEMS_MAX, SIMULATED_BLOCKS_MAX, SIMULATED_CALLS_MAX } from "./limits";
import { type BlockOverrides, parseBlockOverrides, parseStateOverrides, type StateOverrides } from "./overrides";
import { parseAddress, parseList, parseRecord, parseUnsigned } from "./params";

/** The codes that ethereum/execution-apis defines for this method. */
export const SIMULATION_CODES = {
  halted: -32015,
  nonceTooLow: -38010,
  nonceTooHigh: -38011,
  feeTooLow: -38012,
  intrinsicGas: -38013,
  insufficientFunds: -38014,
  blockFull: -38015,
  blockNumber: -38020,
  timestamp: -38021,
  initCodeSize: -38025,
  limit: -38026,
} as const;

/** The method's specification fixes this default, whatever the chain's own pace is. */
const BLOCK_SECONDS = 12;

export interface PlannedBlock extends StateOverrides, BlockOverrides {
  readonly context: Partial<BlockContext> & Pick<BlockContext, "number" | "timestamp">;
  readonly calls: readonly CallRequest[];
  readonly withdrawals: readonly (Withdrawal & { readonly validatorIndex: number })[];
}

/** Empty blocks fill the gaps between the blocks' numbers. */
export function planBlocks(chain: EvmChain, base: EvmHeader, value: unknown): readonly PlannedBlock[] {
  const items = parseList(value ?? [], "blockStateCalls", Number.MAX_SAFE_INTEGER);
  if (items.length === 0) throw invalidParams("empty input");
  const planned: PlannedBlock[] = [];
  const last = () => planned.at(-1)?.context ?? base;
  let callsLeft = SIMULATED_CALLS_MAX;
  for (const item of items) {
    const block = parseBlock(chain, item, callsLeft);
    callsLeft -= block.calls.length;
    const { number = last().number + 1 } = block.context;
    if (number <= last().number)
      throw new RpcError(SIMULATION_CODES.blockNumber, `block numbers must be in order: ${number} <= ${last().number}`);
    if (number - base.number > SIMULATED_BLOCKS_MAX) throw new RpcError(SIMULATION_CODES.limit, "too many blocks");
    while (last().number + 1 < number)
      planned.push({ ...EMPTY, context: { number: last().number + 1, timestamp: last().timestamp + BLOCK_SECONDS } });
    const earlier = last().timestamp;
    const { timestamp = earlier + BLOCK_SECONDS } = block.context;
    if (timestamp <= earlier)
      throw new RpcError(SIMULATION_CODES.timestamp, `block timestamps must be in order: ${timestamp} <= ${earlier}`);
    planned.push({ ...block, context: { ...block.context, number, timestamp } });
  }
  return planned;
}

const EMPTY = { overrides: [], precompiles: [], blobBaseFee: null, calls: [], withdrawals: [] } as const;

function parseBlock(chain: EvmChain, value: unknown, callsMax: number) {
  const { blockOverrides, stateOverrides, calls } = parseRecord(value, "blockStateCalls");
  const items = parseList(calls ?? [], "calls", Number.MAX_SAFE_INTEGER);
  if (items.length > callsMax)
    throw new RpcError(SIMULATION_CODES.limit, `too many calls: the limit is ${SIMULATED_CALLS_MAX}`);
  const state = parseStateOverrides(stateOverrides);
  // No limit of the request applies to the gas of system calls.
  for (const { address, code } of state.overrides)
    if (code !== null && SYSTEM_CONTRACTS.some((contract) => contract.address === address))
      throw invalidParams(`the code of the system contract ${address} cannot be overridden in a simulation`);
  const { withdrawals } = parseRecord(blockOverrides ?? {}, "block override");
  return {
    ...state,
    ...parseBlockOverrides(blockOverrides, ["beaconRoot", "withdrawals"]),
    calls: items.map((call) => parseCall(chain, call)),
    withdrawals: parseList(withdrawals ?? [], "withdrawals", CALL_ITEMS_MAX).map(parseWithdrawal),
  };
}

function parseWithdrawal(value: unknown): PlannedBlock["withdrawals"][number] {
  const fields = parseRecord(value, "withdrawal");
  const count = (name: string) => Number(parseUnsigned(fields[name] ?? "0x0", name, 53));
  return {
    index: count("index"),
    validatorIndex: count("validatorIndex"),
    address: parseAddress(fields.address),
    amountGwei: count("amount"),
  };
}
