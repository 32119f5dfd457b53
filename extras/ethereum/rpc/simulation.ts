/** `eth_simulateV1`: builds blocks of unsigned calls on top of a block, in memory. Each call sees the earlier calls' changes. */
import { keccak256 } from "ox/Hash";
import { type Hex, padLeft } from "ox/Hex";
import { baseFeeAfter, encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { EvmBlock, EvmChain, EvmHeader, EvmTransaction } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import type {
  Action,
  BlockContext,
  Frame,
  Log,
  Recording,
  Rehearsed,
  SkipReason,
  State,
  Trace,
  Withdrawal,
} from "@/extras/ethereum/engine/types";
import { present } from "@/lib/base/assert";
import { type CallRequest, callIn, parseCall } from "./callFields";
import { reasonText, revertError } from "./calls";
import { encodeBlock, encodeReceipts, encodeUnsigned, encodeWithdrawal } from "./encodings";
import { CODES, invalidParams, RpcError } from "./errors";
import { bloomOf, formatBlock, formatLog } from "./format";
import { CALL_GAS_MAX, CALL_ITEMS_MAX, SIMULATED_BLOCKS_MAX, SIMULATED_CALLS_MAX } from "./limits";
import { type BlockOverrides, parseBlockOverrides, parseStateOverrides, type StateOverrides } from "./overrides";
import {
  bytesOf,
  type Methods,
  parseAddress,
  parseFlag,
  parseList,
  parseRecord,
  parseState,
  parseUnsigned,
  quantity,
} from "./params";
import { createOverlay, onlyTrace, startRehearsals } from "./rehearsing";

interface Simulation {
  readonly chain: EvmChain;
  readonly validates: boolean;
  state: State;
  gasLeft: number;
  /** Runs the actions, and keeps their changes in `state`. */
  run(context: BlockContext, actions: readonly Action[], recording?: Recording): Rehearsed;
}

interface Simulated {
  readonly transaction: EvmTransaction;
  readonly trace: Trace;
}

export function simulationMethods(chain: EvmChain): Methods {
  return {
    eth_simulateV1([value, id]) {
      const rehearse = startRehearsals(chain.engine);
      const options = parseRecord(value, "simulation");
      const flag = (name: string) => parseFlag(options[name], name);
      const [tracesTransfers, isFull] = [flag("traceTransfers"), flag("returnFullTransactions")];
      const { header, state } = parseState(chain, id);
      const overlay = createOverlay(state);
      const simulation: Simulation = {
        chain,
        validates: flag("validation"),
        state,
        gasLeft: CALL_GAS_MAX,
        run(context, actions, recording = {}) {
          const rehearsed = rehearse(simulation.state, context, { actions, recording, keepsState: true });
          simulation.state = overlay(present(rehearsed.state, "the kept state"));
          return rehearsed;
        },
      };
      let parent: EvmHeader = header;
      return planBlocks(chain, header, options.blockStateCalls).map((planned) => {
        const { block, calls } = simulateBlock(simulation, parent, planned);
        parent = block;
        // A simulated block has no table block.
        const { tableHeight: _, withdrawals, ...formatted } = formatBlock(block, isFull);
        const validatorOf = (i: number) => quantity(planned.withdrawals[i]?.validatorIndex ?? 0);
        return {
          ...formatted,
          withdrawals: withdrawals.map((withdrawal, i) => ({ ...withdrawal, validatorIndex: validatorOf(i) })),
          calls: formatCalls(block, calls, tracesTransfers),
        };
      });
    },
  };
}

const ZERO_HASH: Hex = `0x${"0".repeat(64)}`;
const GWEI = 10n ** 9n;

function simulateBlock(simulation: Simulation, parent: EvmHeader, planned: PlannedBlock) {
  const { overrides, withdrawals } = planned;
  const context: BlockContext = {
    chainId: parent.chainId,
    parentHash: parent.hash,
    coinbase: parent.coinbase,
    gasLimit: parent.gasLimit,
    baseFeePerGas: simulation.validates ? nextBaseFee(parent) : 0n,
    prevRandao: ZERO_HASH,
    parentBeaconBlockRoot: ZERO_HASH,
    ...planned.context,
  };
  simulation.run(context, [{ type: "overrides", overrides }, { type: "system-calls" }]);
  let gasUsed = 0;
  const calls = planned.calls.map((request) => {
    const simulated = simulateCall(simulation, context, planned, request, context.gasLimit - gasUsed);
    gasUsed += simulated.trace.gasUsed;
    return simulated;
  });
  const credits = withdrawals
    .filter(({ amountGwei }) => amountGwei > 0)
    .map(({ address, amountGwei }): Action => ({ type: "credit", address, wei: BigInt(amountGwei) * GWEI }));
  if (credits.length > 0) simulation.run(context, credits);

  const { listRoot } = simulation.chain.engine;
  const transactions = calls.map(({ transaction }) => transaction);
  const header = {
    ...context,
    stateRoot: simulation.state.root,
    transactionsRoot: listRoot(transactions.map(({ raw }) => raw)),
    receiptsRoot: listRoot(encodeReceipts(transactions)),
    withdrawalsRoot: listRoot(withdrawals.map(encodeWithdrawal)),
    logsBloom: bloomOf(transactions.flatMap(({ logs }) => logs)),
    gasUsed,
  };
  const hash = keccak256(encodeHeader(header, FIXED_HEADER));
  const size = encodeBlock(header, transactions, withdrawals).length / 2 - 1;
  const block: EvmBlock = { ...header, hash, size, tableHeight: parent.tableHeight, transactions, withdrawals };
  return { block, calls };
}

/** An overridden gas limit below 2 gives EIP-1559 no target. */
const nextBaseFee = (parent: EvmHeader): bigint => (parent.gasLimit < 2 ? parent.baseFeePerGas : baseFeeAfter(parent));

function simulateCall(
  simulation: Simulation,
  context: BlockContext,
  { precompiles, blobBaseFee }: PlannedBlock,
  request: CallRequest,
  blockGasLeft: number,
): Simulated {
  const { chain, state } = simulation;
  const wanted = request.gas ?? blockGasLeft;
  if (wanted > blockGasLeft)
    throw new RpcError(
      SIMULATION_CODES.blockFull,
      `block gas limit reached: remaining: ${blockGasLeft}, required: ${wanted}`,
    );
  const gas = Math.min(wanted, simulation.gasLeft);
  const nonce = checkSender(simulation, context, request, gas);
  const call = { ...callIn(chain, request, state, context), gas, precompiles, blobBaseFee, seesBaseFee: true };
  const rehearsed = simulation.run(context, [{ type: "call", call }], { innerCalls: true, logs: true });
  const trace = onlyTrace(rehearsed, (reason) =>
    reason === "intrinsic-gas" && gas < wanted
      ? new RpcError(SIMULATION_CODES.limit, `the calls of a simulation may use at most ${CALL_GAS_MAX} gas`)
      : invalidCall(reason),
  );
  simulation.gasLeft -= trace.gasUsed;
  const raw = bytesOf(encodeUnsigned(context.chainId, request, nonce, gas));
  const outcome = { success: trace.frame.error === "", gasUsed: trace.gasUsed, logs: logsOf(trace.frame, false) };
  return { trace, transaction: { raw, hash: keccak256(raw, { as: "Hex" }), from: call.from, tableId: "", ...outcome } };
}

/** EIP-3860 */
const INIT_CODE_BYTES_MAX = 49_152;

/** The checks of a transaction that the engine leaves out for a call. Returns the transaction's nonce. */
function checkSender(
  { chain, state, validates }: Simulation,
  context: BlockContext,
  request: CallRequest,
  gas: number,
) {
  const { call, feeCap } = request;
  const account = chain.engine.account(state, call.from);
  const nonce = request.nonce ?? BigInt(account.nonce);
  if (account.nonce >= 2 ** 64) throw new RpcError(CODES.internal, "nonce has max value");
  if (validates && nonce !== BigInt(account.nonce))
    throw invalidCall(nonce < account.nonce ? "nonce-too-low" : "nonce-too-high");
  if (validates && feeCap < context.baseFeePerGas) throw invalidCall("fee-too-low");
  if (account.balance < feeCap * BigInt(gas) + call.value) throw invalidCall("insufficient-funds");
  if (call.to === null && call.data.length / 2 - 1 > INIT_CODE_BYTES_MAX)
    throw new RpcError(SIMULATION_CODES.initCodeSize, "max initcode size exceeded");
  return nonce;
}

// Parses the request of `eth_simulateV1` into a list of consecutive blocks, before anything is executed.

/** The codes that ethereum/execution-apis defines for this method. */
const SIMULATION_CODES = {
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

interface PlannedBlock extends StateOverrides, BlockOverrides {
  readonly context: Partial<BlockContext> & Pick<BlockContext, "number" | "timestamp">;
  readonly calls: readonly CallRequest[];
  readonly withdrawals: readonly (Withdrawal & { readonly validatorIndex: number })[];
}

/** Empty blocks fill the gaps between the blocks' numbers. */
function planBlocks(chain: EvmChain, base: EvmHeader, value: unknown): readonly PlannedBlock[] {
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

const REASON_CODES: { readonly [Reason in SkipReason]?: number } = {
  "nonce-too-low": SIMULATION_CODES.nonceTooLow,
  "nonce-too-high": SIMULATION_CODES.nonceTooHigh,
  "fee-too-low": SIMULATION_CODES.feeTooLow,
  "intrinsic-gas": SIMULATION_CODES.intrinsicGas,
  "insufficient-funds": SIMULATION_CODES.insufficientFunds,
  "too-much-work": SIMULATION_CODES.limit,
};

const invalidCall = (reason: SkipReason) => new RpcError(REASON_CODES[reason] ?? CODES.refused, reasonText(reason));

/** A transfer of ether is shown as the `Transfer` event of an ERC-20 token at this address (ERC-7528). */
const ETHER: Hex = `0x${"e".repeat(40)}`;
const TRANSFER_TOPIC = "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef";

/** Adds the logs that no failure has undone to `logs`. */
function logsOf(frame: Frame, withTransfers: boolean, logs: Log[] = []): Log[] {
  const { kind, from, to, value, error, children } = frame;
  if (error !== "") return logs;
  if (withTransfers && value > 0n && kind !== "DELEGATECALL" && kind !== "CALLCODE") {
    const data: Hex = `0x${value.toString(16).padStart(64, "0")}`;
    logs.push({ address: ETHER, topics: [TRANSFER_TOPIC, padLeft(from), padLeft(to)], data });
  }
  for (const child of children) {
    if ("kind" in child) logsOf(child, withTransfers, logs);
    else logs.push(child);
  }
  return logs;
}

function formatCalls(block: EvmBlock, calls: readonly Simulated[], withTransfers: boolean) {
  let logIndex = 0;
  return calls.map(({ trace, transaction: { success } }, index) => ({
    status: quantity(success ? 1 : 0),
    returnData: success ? trace.output : "0x",
    gasUsed: quantity(trace.gasUsed),
    maxUsedGas: quantity(trace.gasBeforeRefunds),
    logs: logsOf(trace.frame, withTransfers).map((log) => formatLog(log, { block, index }, logIndex++)),
    ...(!success && { error: formatFailure(trace) }),
  }));
}

function formatFailure({ frame, output }: Trace) {
  if (frame.error !== "execution reverted") return { code: SIMULATION_CODES.halted, message: frame.error };
  const { code, message, data } = revertError(output);
  return { code, message, data };
}
