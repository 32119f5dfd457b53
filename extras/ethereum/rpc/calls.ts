/** `eth_call` and `eth_estimateGas`. Both run untrusted code, so gas bounds each run and time bounds the search. */
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { AccountOverride, Call, CallResult, SignedTransaction, SkipReason } from "@/extras/ethereum/engine/types";
import { TARIFF } from "@/extras/ethereum/engine/work";
import { SKIP_TEXTS } from "./admission";
import { type CallChain, type CallRequest, callIn, parseCall } from "./callFields";
import { encodeUnsigned } from "./encodings";
import { CODES, RpcError, refused } from "./errors";
import { SUGGESTED_TIP } from "./fees";
import { SEARCH_MS_MAX, TRANSACTION_GAS_MAX } from "./limits";
import { type NextBlock, nextBlock, type Setting } from "./nextBlock";
import { bytesOf, isAbsent, isLatest, type Methods, parseState, quantity } from "./params";
import type { Pool } from "./pool";
import { decodeFields } from "./transaction";

const TRANSFER_GAS = 21_000;
const CALL_STIPEND = 2300;
/** The search ends when the estimate is at most this much too high, as in geth. */
const ESTIMATE_ERROR = 0.015;

type Run = (gas: number) => CallResult;

export function callMethods(chain: EvmChain, pool: Pool): Methods {
  function parse([transaction, block, ...overrides]: readonly unknown[]) {
    const request = parseCall(chain, transaction, overrides[0], overrides[1]);
    const { header, state } = parseState(chain, block);
    const pending = () => pool.pendingOf(request.call.from, Number(request.nonce ?? Number.POSITIVE_INFINITY));
    return { request, block, pending, named: { state, context: header } };
  }

  return {
    eth_call(params) {
      const { request, block, pending, named } = parse(params);
      if (block !== "pending") return outputOf(callAt(chain, request, named));
      const { run, gas } = runner(chain, request, nextBlock(chain, named.state, pending()), true, {});
      return outputOf(run(gas));
    },
    eth_estimateGas(params) {
      const { request, block, pending, named } = parse(params);
      const deadline = performance.now() + SEARCH_MS_MAX;
      if (!isLatest(block)) return quantity(estimate(chain, request, named, 0, deadline));
      const places = isAbsent(block) ? placesOf(request, pending()) : [block === "pending" ? pending() : []];
      let gas = 0;
      let failure: RpcError | undefined;
      for (const earlier of places) {
        const next = nextBlock(chain, named.state, earlier);
        try {
          gas = estimate(chain, request, next, gas, deadline);
        } catch (error) {
          if (!(error instanceof RpcError)) throw error;
          failure = error;
        }
      }
      if (gas === 0) throw failure;
      return quantity(gas);
    },
  };
}

/**
 * Where a transaction may run, each place given as the sender's transactions that precede it. Go's ethclient sends no
 * nonce, so such a request may replace the oldest pending transaction, speed up one with the same call, or follow them all.
 */
function placesOf({ call, nonce }: CallRequest, pending: readonly SignedTransaction[]) {
  if (nonce !== null) return [pending];
  const same = pending.findIndex(({ raw }) => {
    const { to, input } = decodeFields(raw);
    return to === call.to && input === call.data;
  });
  return [...new Set([0, Math.max(same, 0), pending.length])].map((count) => pending.slice(0, count));
}

/**
 * The gas that the request needs in this setting, but at least `gasMin`.
 * @throws RpcError if no gas suffices
 */
function estimate(
  chain: EvmChain,
  request: CallRequest,
  setting: Setting | NextBlock,
  gasMin: number,
  deadline: number,
): number {
  const inNextBlock = "later" in setting;
  // An estimate refuses a transaction that the chain would skip for its surcharge (E11).
  const metered = chain.params().rules ? { tariff: TARIFF, rawBytes: rawBytesOf(chain, request) } : {};
  const { run, balance } = runner(chain, request, setting, inNextBlock, metered);
  const allowance = allowanceOf(chain, request, balance);
  const first = run(allowance);
  const lacksGas =
    (first.type === "halt" && first.detail.includes("out of gas")) ||
    (first.type === "invalid" && first.reason === "intrinsic-gas");
  if (lacksGas) throw refused(`gas required exceeds allowance (${allowance})`);
  if (first.type === "invalid") throw refused(SKIP_TEXTS[first.reason]);
  if (first.type !== "success") throw errorOf(first);
  // The deadline is shared, so a search that is not needed could end early with far too much gas.
  const isEnough = gasMin >= first.gasUsed && run(gasMin).type === "success";
  const gas = isEnough ? gasMin : Math.max(gasMin, search(run, first, allowance, deadline));
  if (!inNextBlock) return gas;
  // Blocks can share a second, and many contracts do more work if time has passed since their last call.
  const runLater = runner(chain, request, setting.later(), true, metered).run;
  if (runLater(gas).type === "success") return gas;
  const second = runLater(allowance);
  // If no gas suffices later, for example after a deadline, the estimate is for the block in which the call can succeed.
  return second.type === "success" ? Math.max(gas, search(runLater, second, allowance, deadline)) : gas;
}

/** The run of `eth_call` after an existing block. */
export function callAt(chain: CallChain, request: CallRequest, setting: Setting): CallResult {
  const { run, gas } = runner(chain, request, setting, false, {});
  return run(gas);
}

/** @throws RpcError unless the call has succeeded */
export function outputOf(result: CallResult): Hex {
  if (result.type !== "success") throw errorOf(result);
  return result.output;
}

/**
 * As in geth, a call without a fee sees a gas price and a base fee of zero. No transaction does, so in the next block such a
 * call gets the suggested price, and its sender gets the ether for that gas.
 */
function runner(chain: CallChain, request: CallRequest, setting: Setting, inNextBlock: boolean, more: Partial<Call>) {
  const { call, feeCap, nonce } = request;
  const { state } = setting;
  const context = { ...setting.context, ...request.context };
  const complete = { ...callIn(chain, request, state, context), ...more };
  const own = call.overrides.findLast(({ address }) => address === call.from);
  const account = chain.engine.account(state, call.from);
  const balance = own?.balance ?? account.balance;
  const isSponsored = inNextBlock && feeCap === 0n;
  const gasPrice = isSponsored ? context.baseFeePerGas + SUGGESTED_TIP : complete.gasPrice;
  const run: Run = (gas) => {
    const funded = balance + BigInt(gas) * gasPrice;
    const sender: AccountOverride = {
      ...{ address: call.from, code: null, clearsStorage: false, slots: [] },
      balance: isSponsored && funded < 2n ** 256n ? funded : null,
      // The nonce decides the address of a new contract, and whether the sender's own authorization is valid.
      nonce: own?.nonce ?? (nonce !== null && nonce > account.nonce ? nonce : null),
    };
    const overrides = inNextBlock ? [...call.overrides, sender] : call.overrides;
    return chain.engine.call(state, context, { ...complete, gas, gasPrice, overrides });
  };
  return { run, balance, gas: complete.gas };
}

/** A signature, and the fees and the nonce that a request can leave out. */
const UNKNOWN_BYTES_MAX = 100;

const rawBytesOf = ({ chainId }: EvmChain, request: CallRequest): number =>
  encodeUnsigned(chainId, request, 0n, TRANSACTION_GAS_MAX).length / 2 + UNKNOWN_BYTES_MAX;

/** The most gas that the transaction can have and its sender can pay. */
function allowanceOf(chain: EvmChain, request: CallRequest, balance: bigint): number {
  const { call, feeCap, context } = request;
  const gasMax = Math.min(TRANSACTION_GAS_MAX, context.gasLimit ?? chain.params().gasLimit);
  // Like geth, it ignores a gas limit that no transaction can have.
  const gas = request.gas === null || request.gas < TRANSFER_GAS ? gasMax : Math.min(request.gas, gasMax);
  if (feeCap === 0n) return gas;
  const available = balance - call.value;
  if (available < feeCap * BigInt(TRANSFER_GAS)) throw refused(SKIP_TEXTS["insufficient-funds"]);
  return Math.min(gas, Number(available / feeCap));
}

/**
 * A binary search. When its time is over, it returns the least gas that has succeeded.
 * @param first the result with the whole allowance
 */
function search(
  run: Run,
  first: Extract<CallResult, { gasUsed: number }>,
  allowance: number,
  deadline: number,
): number {
  if (first.gasUsed === TRANSFER_GAS && run(TRANSFER_GAS).type === "success") return TRANSFER_GAS;
  let failing = first.gasUsed - 1;
  let enough = allowance;
  // Most calls need what they use before refunds, plus the 64th that each nested call keeps back (EIP-150).
  let guess = Math.floor(((first.gasUsed + first.gasRefunded + CALL_STIPEND) * 64) / 63);
  while (failing + 1 < enough && (enough - failing) / enough >= ESTIMATE_ERROR && performance.now() < deadline) {
    if (guess < enough && run(guess).type === "success") enough = guess;
    else if (guess < enough) failing = guess;
    guess = Math.min(Math.floor((failing + enough) / 2), 2 * failing);
  }
  return enough;
}

/** geth's texts for the engine's, where they differ. */
const HALT_TEXTS = new Map([
  ["opcode not found", "invalid opcode"],
  ["invalid 0xFE opcode", "invalid opcode: INVALID"],
  ["out of gas: reentrancy sentry", "out of gas: not enough gas for reentrancy sentry"],
  ["out of offset", "return data out of bounds"],
  ["stack overflow", "stack limit reached"],
  ["create collision", "contract address collision"],
  ["create contract size limit", "max code size exceeded"],
  ["create contract starting with 0xEF", "invalid code: must not begin with 0xef"],
]);

function errorOf(result: CallResult): RpcError {
  if (result.type === "invalid") return refused(reasonText(result.reason));
  if (result.type === "halt") return refused(HALT_TEXTS.get(result.detail) ?? result.detail);
  return revertError(result.output);
}

/** Why a call is invalid. */
export const reasonText = (reason: SkipReason): string =>
  reason === "too-much-work" ? "the call spends too much work in precompiles; split it" : SKIP_TEXTS[reason];

export function revertError(output: Hex): RpcError {
  const reason = revertReason(output);
  return new RpcError(CODES.reverted, `execution reverted${reason === null ? "" : `: ${reason}`}`, output);
}

const PANICS = new Map([
  [0x00, "generic panic"],
  [0x01, "assert(false)"],
  [0x11, "arithmetic underflow or overflow"],
  [0x12, "division or modulo by zero"],
  [0x21, "enum overflow"],
  [0x22, "invalid encoded storage byte array accessed"],
  [0x31, "out-of-bounds array access; popping on an empty array"],
  [0x32, "out-of-bounds access of an array or bytesN"],
  [0x41, "out of memory"],
  [0x51, "uninitialized function"],
]);

/** Decodes Solidity's `Error(string)` and `Panic(uint256)`. */
export function revertReason(output: Hex): string | null {
  const body = output.slice(10);
  /** NaN if the output ends before the word does. */
  const word = (at: number) =>
    body.length >= 2 * at + 64 ? Number(`0x${body.slice(2 * at, 2 * at + 64)}`) : Number.NaN;
  const first = word(0);
  if (Number.isNaN(first)) return null;
  if (output.startsWith("0x4e487b71")) return PANICS.get(first) ?? `unknown panic code: ${quantity(first)}`;
  const end = 2 * (first + 32 + word(first));
  if (!output.startsWith("0x08c379a0") || !(end <= body.length)) return null;
  return new TextDecoder().decode(bytesOf(`0x${body.slice(2 * (first + 32), end)}`));
}
