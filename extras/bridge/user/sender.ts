/** Estimates, prices, signs and sends an account's transactions, on either chain. */
import { fromPublicKey } from "ox/Address";
import { fromNumber, type Hex } from "ox/Hex";
import { getPublicKey, sign } from "ox/Secp256k1";
import { getSignPayload, serialize } from "ox/TxEnvelopeEip1559";
import type { Call } from "@/extras/bridge/l1/call";
import { sleep } from "@/lib/base/sleep";

export interface Request {
  readonly to: Hex;
  readonly data?: Hex;
  readonly value?: bigint;
}

export interface Fees {
  readonly maxFeePerGas: bigint;
  readonly maxPriorityFeePerGas: bigint;
}

/** The fields of `eth_getTransactionReceipt` that the bridge uses. */
export interface Receipt {
  readonly transactionHash: Hex;
  readonly blockHash: Hex;
  readonly blockNumber: Hex;
  readonly status: Hex;
  readonly gasUsed: Hex;
  readonly effectiveGasPrice: Hex;
  readonly logs: readonly { address: Hex; topics: readonly Hex[]; data: Hex; logIndex: Hex }[];
}

const POLL_MS = 100;
const POLL_MS_MAX = 2_000;
/** Ten blocks of a public L1. */
const RECEIPT_MS = 120_000;
/** EIP-7825. The margin on an estimate must not exceed it. */
const GAS_MAX = 2n ** 24n;

/**
 * Resolves when the transaction has succeeded.
 * @throws Error with the reason if it would revert, has reverted, or has no receipt after two minutes
 */
export async function transact(call: Call, privateKey: Hex, request: Request): Promise<Receipt> {
  const hash = await send(call, privateKey, request);
  const endMs = Date.now() + RECEIPT_MS;
  for (let waitMs = POLL_MS; Date.now() < endMs; waitMs = Math.min(1.2 * waitMs, POLL_MS_MAX)) {
    // The transaction is on its way, so a failed request must not look like a failed transaction.
    const receipt = await receiptOf(call, hash).catch(() => null);
    if (receipt?.status === "0x1") return receipt;
    if (receipt) throw new Error(`the transaction ${hash} has reverted`);
    await sleep(waitMs);
  }
  throw new Error(`the transaction ${hash} has no receipt after ${RECEIPT_MS / 1_000} s; it may still be executed`);
}

/** Resolves to the transaction's hash, without waiting for its execution. */
export async function send(call: Call, privateKey: Hex, request: Request): Promise<Hex> {
  const from = addressOf(privateKey);
  const nonce = await quantity(call, "eth_getTransactionCount", from, "pending");
  const [gas, { fees }, chainId] = await Promise.all([
    // With the nonce, the L2 estimates after the account's pending transactions, and refuses a call that would revert there.
    gasFor(call, from, { ...request, nonce }),
    marketOf(call),
    quantity(call, "eth_chainId"),
  ]);
  const raw = signed(privateKey, { ...request, ...fees, gas, nonce, chainId: Number(chainId) });
  return (await call("eth_sendRawTransaction", [raw])) as Hex;
}

export const addressOf = (privateKey: Hex): Hex => fromPublicKey(getPublicKey({ privateKey }));

export const quantity = async (call: Call, method: string, ...params: readonly unknown[]): Promise<bigint> =>
  BigInt((await call(method, params)) as Hex);

export const receiptOf = async (call: Call, hash: Hex): Promise<Receipt | null> =>
  (await call("eth_getTransactionReceipt", [hash])) as Receipt | null;

/** The estimate, and a fifth more, because the state can change until the execution. Throws if the call would revert. */
export async function gasFor(
  call: Call,
  from: Hex,
  { to, data = "0x", value = 0n, nonce }: Request & { readonly nonce?: bigint },
  ...block: readonly Hex[]
): Promise<bigint> {
  const fields = { from, to, data, value: fromNumber(value), ...(nonce !== undefined && { nonce: fromNumber(nonce) }) };
  const estimate = await quantity(call, "eth_estimateGas", fields, ...block);
  const gas = (estimate * 6n) / 5n;
  return estimate <= GAS_MAX && gas > GAS_MAX ? GAS_MAX : gas;
}

/** The newest block's number and base fee, and fees that last through six full blocks. */
export async function marketOf(call: Call): Promise<{ block: bigint; baseFee: bigint; fees: Fees }> {
  const [head, tip] = await Promise.all([
    call("eth_getBlockByNumber", ["latest", false]) as Promise<{ number: Hex; baseFeePerGas: Hex }>,
    quantity(call, "eth_maxPriorityFeePerGas"),
  ]);
  const baseFee = BigInt(head.baseFeePerGas);
  return { block: BigInt(head.number), baseFee, fees: { maxFeePerGas: 2n * baseFee + tip, maxPriorityFeePerGas: tip } };
}

export function signed(privateKey: Hex, fields: Request & Fees & { chainId: number; nonce: bigint; gas: bigint }): Hex {
  const unsigned = { ...fields, type: "eip1559" } as const;
  return serialize(unsigned, {
    signature: sign({ payload: getSignPayload(unsigned), privateKey, extraEntropy: false }),
  });
}
