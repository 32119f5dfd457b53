/** The requests for traces, access lists and simulations that geth and the chain's server must answer alike. */
import { concat, parseGwei } from "viem";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmBlock } from "@/extras/ethereum/chain/types";
import { quantity } from "@/extras/ethereum/rpc/params";
import { addressOf, words } from "./programs";
import { OVERRIDES, type Request } from "./requests";
import { at, setting } from "./traffic";

const CALLS = { tracer: "callTracer", tracerConfig: { withLog: true } };
const TRACERS = [
  CALLS,
  { tracer: "callTracer", tracerConfig: { onlyTopCall: true, withLog: true } },
  { tracer: "prestateTracer" },
  { tracer: "prestateTracer", tracerConfig: { diffMode: true } },
];
const INSTRUCTIONS = { enableMemory: true, enableReturnData: true };
const FROM = ACCOUNTS[1].address;
const STRANGER = addressOf(1e9);

export function traceRequests({ number, hash, transactions }: EvmBlock): Request[] {
  // The engine's list of instructions lacks the refunds for authorizations, and an endless loop makes the list too long.
  const short = transactions.filter(({ raw, gasUsed }) => raw[0] !== 4 && gasUsed !== 60_000);
  return [
    ...TRACERS.map((tracer): Request => ["debug_traceBlockByNumber", quantity(number), tracer]),
    ...transactions.slice(-1).map((tx): Request => ["debug_traceTransaction", tx.hash, CALLS]),
    ...short.slice(-4).map((tx): Request => ["debug_traceTransaction", tx.hash, INSTRUCTIONS]),
    ...transactions.slice(-1).map((tx): Request => ["debug_getRawTransaction", tx.hash]),
    ...["Header", "Block", "Receipts"].map((part): Request => [`debug_getRaw${part}`, hash]),
  ];
}

export const callToolRequests = (call: object): Request[] => [
  ...TRACERS.map((tracer): Request => ["debug_traceCall", call, "latest", tracer]),
  // If a longer list makes a call run out of gas sooner, geth forgets the slots that the call no longer reaches.
  ["eth_createAccessList", { ...call, gas: "0x800000" }, "latest"],
  ["eth_simulateV1", { blockStateCalls: [{ calls: [call] }], traceTransfers: true, returnFullTransactions: true }],
];

export function otherToolRequests(head: EvmBlock, calls: readonly object[]): Request[] {
  const context = { from: FROM, to: at("context"), data: words(1) };
  const fees = { maxFeePerGas: quantity(parseGwei("100")), maxPriorityFeePerGas: "0x7" };
  const blockOverrides = {
    time: quantity(head.timestamp + 1000),
    gasLimit: "0x2000000",
    feeRecipient: STRANGER,
    prevRandao: words(5),
    baseFeePerGas: "0x9",
    blobBaseFee: "0x3",
  };
  const withdrawals = [{ index: "0x1", validatorIndex: "0x2", address: STRANGER, amount: "0x3" }];
  const moved = { [addressOf(2)]: { code: "0x60205ff3", movePrecompileToAddress: STRANGER } };
  const simulate = (blockStateCalls: readonly object[], more = {}): Request => [
    "eth_simulateV1",
    { blockStateCalls, returnFullTransactions: true, ...more },
    "latest",
  ];
  const paid = calls.map((call) => ({ ...call, ...fees }));
  return [
    ["eth_call", { ...context, ...fees }, "latest", null, blockOverrides],
    ["eth_call", { to: STRANGER }, "latest", moved],
    ["debug_traceCall", { ...context, ...fees }, "latest", { ...CALLS, blockOverrides }],
    ["debug_traceCall", { to: at("proxy"), data: concat([words(at("store")), setting(0)]) }, "latest", INSTRUCTIONS],
    ["debug_traceBlockByHash", head.hash, CALLS],
    ["debug_traceBlockByNumber", "0x0"],
    ["debug_traceBlockByNumber", quantity(head.number + 1)],
    ["debug_traceTransaction", words(1)],
    ["debug_getRawTransaction", words(1)],
    ["debug_getRawBlock", quantity(head.number + 1)],
    ...OVERRIDES.flatMap(([call, stateOverrides]): Request[] => [
      ["debug_traceCall", call, "latest", { ...CALLS, stateOverrides }],
      ["eth_createAccessList", call, "latest", stateOverrides],
      simulate([{ stateOverrides, calls: [call, call] }, { calls: [call] }]),
    ]),
    simulate([{ calls: calls.slice(0, 20) }, { calls: calls.slice(20) }], { traceTransfers: true }),
    simulate([{ calls: paid.slice(0, 20) }, { calls: paid.slice(20) }], { validation: true }),
    simulate([
      { blockOverrides: { ...blockOverrides, withdrawals, beaconRoot: words(6) }, calls: [context] },
      { blockOverrides: { number: quantity(head.number + 5) }, calls: [context, { ...context, nonce: "0x1" }] },
    ]),
    simulate([
      { stateOverrides: moved, calls: [{ to: STRANGER }, { to: addressOf(2) }] },
      { calls: [{ to: STRANGER }] },
    ]),
    simulate([
      { calls: [{ ...context, gasPrice: "0x9", accessList: [{ address: STRANGER, storageKeys: [words(1)] }] }] },
    ]),
    simulate([{ calls: [context] }], { validation: true }),
    simulate([{ calls: [{ ...context, ...fees, nonce: "0x0" }] }], { validation: true }),
    simulate([{ calls: [{ ...context, gas: "0x10000000" }] }]),
    simulate([{ blockOverrides: { number: "0x1" } }]),
    simulate([{ blockOverrides: { time: "0x1" } }]),
    simulate([{ blockOverrides: { number: quantity(head.number + 257) } }]),
    simulate([]),
  ];
}
