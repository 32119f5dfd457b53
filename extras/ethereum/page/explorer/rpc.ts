/** The JSON-RPC methods that the explorer calls, and the fields of their results that it reads. */
import type { Hex } from "ox/Hex";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";

export interface Block<Transaction = Hex> {
  readonly number: Hex;
  readonly hash: Hex;
  readonly parentHash: Hex;
  readonly timestamp: Hex;
  readonly gasUsed: Hex;
  readonly gasLimit: Hex;
  readonly baseFeePerGas: Hex;
  readonly size: Hex;
  readonly stateRoot: Hex;
  readonly transactionsRoot: Hex;
  readonly receiptsRoot: Hex;
  readonly logsBloom: Hex;
  readonly mixHash: Hex;
  readonly parentBeaconBlockRoot: Hex;
  readonly tableHeight: Hex;
  readonly transactions: readonly Transaction[];
  /** The faucet's grants. Amounts are in gwei. */
  readonly withdrawals: readonly { readonly index: Hex; readonly address: Hex; readonly amount: Hex }[];
}

export interface Transaction {
  readonly hash: Hex;
  readonly type: Hex;
  readonly from: Hex;
  readonly to: Hex | null;
  readonly nonce: Hex;
  readonly value: Hex;
  readonly input: Hex;
  readonly gas: Hex;
  readonly gasPrice: Hex;
  readonly maxFeePerGas?: Hex;
  readonly maxPriorityFeePerGas?: Hex;
  /** Only for a deposit (B3): the wei that the Layer 1 has received for the sender. */
  readonly mint?: Hex;
  readonly accessList?: readonly unknown[];
  readonly authorizationList?: readonly { readonly address: Hex }[];
}

export interface Receipt {
  readonly blockNumber: Hex;
  readonly transactionIndex: Hex;
  readonly status: Hex;
  readonly gasUsed: Hex;
  readonly effectiveGasPrice: Hex;
  readonly contractAddress: Hex | null;
  readonly logs: readonly Log[];
}

export interface Log {
  readonly address: Hex;
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly blockNumber: Hex;
  readonly transactionHash: Hex;
  readonly logIndex: Hex;
}

/** A call in the result of geth's `callTracer`. */
export interface CallFrame {
  readonly type: string;
  readonly to?: Hex;
  readonly value?: Hex;
  readonly gasUsed: Hex;
  readonly input: Hex;
  readonly output?: Hex;
  readonly error?: string;
  readonly calls?: readonly CallFrame[];
}

interface Results {
  readonly debug_traceTransaction: CallFrame | null;
  readonly eth_blockNumber: Hex;
  readonly eth_getBlockByNumber: Block | null;
  readonly eth_getBlockByHash: Block | null;
  readonly eth_getTransactionByHash: Transaction | null;
  readonly eth_getTransactionReceipt: Receipt | null;
  readonly eth_getBalance: Hex;
  readonly eth_getTransactionCount: Hex;
  readonly eth_getCode: Hex;
  readonly eth_getLogs: readonly Log[];
  readonly eth_call: Hex;
  readonly roundtable_getReceipt: { readonly txId: string; readonly tx: { readonly payload: string } } | null;
}

export type Provider = Pick<EthereumProvider, "request">;

/** The node runs in this tab, so the shapes of its results are not checked. */
export const ask = <M extends keyof Results>(provider: Provider, method: M, ...params: unknown[]) =>
  provider.request({ method, params }) as Promise<Results[M]>;

export const fullBlock = (provider: Provider, number: number) =>
  provider.request({
    method: "eth_getBlockByNumber",
    params: [quantity(number), true],
  }) as Promise<Block<Transaction> | null>;

export const headOf = async (provider: Provider): Promise<number> => Number(await ask(provider, "eth_blockNumber"));

/** Above 0 if the node has loaded a snapshot, or has pruned blocks. */
export const firstOf = async (provider: Provider): Promise<number> =>
  Number((await ask(provider, "eth_getBlockByNumber", "earliest", false))?.number ?? 0);

/** geth's code for "pruned history unavailable". */
const PRUNED = 4444;

/** Takes what a node has pruned for unknown. @throws every other error */
export function nullIfPruned(error: unknown): null {
  if (error instanceof Error && "code" in error && error.code === PRUNED) return null;
  throw error;
}

export const quantity = (number: number): Hex => `0x${number.toString(16)}`;

/** Rethrows an error which says that the node did not answer, because such an error says nothing about the chain. */
export function requireResponse(error: unknown): void {
  const silent: readonly number[] = [PROVIDER_CODES.disconnected, PROVIDER_CODES.unavailable];
  if (error instanceof ProviderError && silent.includes(error.code)) throw error;
}
