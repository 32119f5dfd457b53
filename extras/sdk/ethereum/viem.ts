/** `roundtable-sdk/viem`: a table's chain definition, a transport that verifies reads, and one that seals transactions. */
import {
  type Chain,
  type ChainContract,
  createTransport,
  type EIP1193RequestFn,
  MethodNotSupportedRpcError,
  type Transport,
} from "viem";
import { optionsOf } from "@/extras/sdk/arguments";
import { type CallOptions, type ClientOptions, createClient, type LinkOptions } from "@/extras/sdk/index";
import { durationOf } from "@/lib/client/arguments";
import { RoundtableError } from "@/lib/client/error";
import { malformed, stale } from "@/lib/client/refusals";
import { settlementOf } from "./viemBridge";
import { endpointOf, evmOf } from "./viemEndpoint";
import { createSender } from "./viemSender";
import { createRequests } from "./viemVerifier";

// biome-ignore lint/performance/noBarrelFile: this is an entry point of the package.
export { escapeBalance, freezePortal, type PortalParameters, refundDeposits } from "./viemEscape";

const MULTICALL3 = "0xcA11bde05977b3631167028862bE2a173976CA11";

export interface ChainOptions extends ClientOptions, CallOptions {}

/**
 * Reads the viem definition of a table's Ethereum chain. With it, viem polls every 500 ms instead of every 4 seconds.
 * If the chain settles on a Layer 1, the definition is that of `getSettledChain`, but lacks the portal until that is deployed.
 *
 * @param link With `options`, as for `createClient`, and an optional `signal`. The definition's RPC URL has neither `key` nor a password.
 * @throws RoundtableError `no-ethereum` if the table has no Ethereum chain, and otherwise as `getTable`.
 */
export function getChain(link: string, options?: LinkOptions<ChainOptions>): Promise<Chain>;
export function getChain(options: ChainOptions): Promise<Chain>;
export async function getChain(given: string | ChainOptions, more?: LinkOptions<ChainOptions>): Promise<Chain> {
  const options = optionsOf(given, more);
  const table = await createClient(options).getTable(options);
  const { rules, chainId, l1 } = evmOf(table);
  // Unlike the table's code, the network ID never names another chain later.
  const { url } = endpointOf(options, table.networkId);
  const settlement = l1 && (await settlementOf(options, l1.chainId));
  return {
    id: chainId,
    name: `Roundtable ${table.roomCode}`,
    nativeCurrency: { name: "Test ether", symbol: "ETH", decimals: 18 },
    rpcUrls: { default: { http: [url], webSocket: [url.replace(/^http/, "ws")] } },
    ...settlement,
    ...(rules === 2 && { contracts: { multicall3: { address: MULTICALL3 }, ...settlement?.contracts } }),
    // viem polls at half of this time, but at most every 500 ms.
    blockTime: 1_000,
    testnet: true,
  };
}

/** A chain that viem's `op-stack` actions take as `targetChain`. `sourceId` is the Layer 1's chain ID. */
export type SettledChain = Chain & {
  readonly sourceId: number;
  readonly contracts: Record<"portal" | "l2OutputOracle", Record<number, ChainContract>>;
};

/**
 * As `getChain`, with the type of a chain that settles on a Layer 1, through a committee bridge for test networks. The portal's
 * address is proven by a state that a quorum has signed. A client with this chain refuses a withdrawal that could never be paid.
 *
 * @throws RoundtableError `no-ethereum` if the table has no such chain, and `stale` until the validators have seen the portal on the L1.
 */
export function getSettledChain(link: string, options?: LinkOptions<ChainOptions>): Promise<SettledChain>;
export function getSettledChain(options: ChainOptions): Promise<SettledChain>;
export async function getSettledChain(
  given: string | ChainOptions,
  more?: LinkOptions<ChainOptions>,
): Promise<SettledChain> {
  const options = optionsOf(given, more);
  const chain = await getChain(options);
  if (chain.sourceId === undefined)
    throw new RoundtableError("no-ethereum", "this table's Ethereum chain has no Layer 1");
  if (chain.contracts?.portal === undefined)
    throw stale(
      "no certified state shows the portal on the L1, so a deposit could be lost; check that a relayer runs. To leave a dead table, pass the portal of roundtable_getBridge as portalAddress",
    );
  return chain as SettledChain;
}

export interface VerifyingOptions extends ClientOptions {
  /**
   * The greatest age of a state certificate by the local clock, in milliseconds, and the default of `headAgeMaxMs`. An idle
   * table certifies once a minute. `Infinity` means no limit. Default: 120,000 plus four times the table's `roundMs`.
   */
  readonly stateAgeMaxMs?: number;
  /**
   * A transport for the methods that never have a proof, such as sending, estimates and the pending nonce. With `methods`, it gets
   * only the named ones, and those may include reads of blocks, receipts and logs. Default: methods without a proof are refused.
   */
  readonly unverified?: Transport | { readonly transport: Transport; readonly methods: readonly string[] };
}

/**
 * A viem transport that checks accounts, `eth_call`, blocks, transactions, receipts and logs against what a quorum has signed.
 * After a failed check, `error.walk()` returns a `RoundtableError`.
 *
 * @param link With `options`, as for `createClient`. `timeoutMs` also bounds the wait for a certificate.
 * @throws RoundtableError `malformed` if an option is invalid.
 */
export function verifyingTransport(link: string, options?: LinkOptions<VerifyingOptions>): Transport;
export function verifyingTransport(options: VerifyingOptions): Transport;
export function verifyingTransport(given: string | VerifyingOptions, more?: LinkOptions<VerifyingOptions>): Transport {
  const options = optionsOf(given, more);
  const { stateAgeMaxMs: ageMs } = options;
  // This only checks the options, so that a mistake shows before the first read.
  createClient(options);
  const { transport, methods } = unverifiedOf(options);
  const stateAgeMaxMs = ageMs === undefined ? null : durationOf(ageMs, "stateAgeMaxMs");
  const requestWith = createRequests(options, stateAgeMaxMs, methods);
  return (parameters) => {
    const inner = transport?.(parameters);
    const verifying = requestWith(inner);
    const request = verifying.request as EIP1193RequestFn;
    // viem's `createTransport` would replace the errors' messages.
    return {
      config: { key: "verifying", name: "Roundtable verifying", type: "verifying", request },
      request,
      value: { ...inner?.value, subscribe: verifying.subscribe },
    };
  };
}

function unverifiedOf({ unverified }: VerifyingOptions): {
  transport?: Transport;
  methods: string[] | null;
} {
  if (unverified === undefined) return { methods: [] };
  if (typeof unverified === "function") return { transport: unverified, methods: null };
  const { transport, methods } = Object(unverified);
  if (typeof transport === "function" && Array.isArray(methods) && methods.every((name) => typeof name === "string"))
    return { transport, methods: [...methods] };
  throw malformed(
    "got an invalid unverified, want a viem transport such as http(), or { transport, methods: [names] }",
  );
}

export interface SealedOptions extends ClientOptions {
  /** Whether the gateway may estimate gas, for which it reads the whole transaction before it is sealed. Default: false. */
  readonly revealToEstimate?: boolean;
}

/** viem sends these the whole transaction before it signs. */
const ESTIMATING = ["eth_estimateGas", "eth_fillTransaction", "eth_createAccessList"];
/** viem sends these the whole transaction if the account has no local key. */
const SIGNING = ["eth_sendTransaction", "eth_signTransaction", "wallet_sendTransaction", "wallet_sendCalls"];
/** Such as `eth_sendPrivateTransaction` and `eth_sendBundle`. The gateway would read the request before it refuses it. */
const OTHER_SENDING = /_send/;

/**
 * A viem transport that seals each signed transaction in this process, and resolves when the transaction has been executed.
 * Other requests go to the gateway's JSON-RPC endpoint, so `eth_call` and `simulateContract` reveal their call.
 *
 * @param link With `options`, as for `createClient`. `timeoutMs` also bounds each wait of a transaction.
 * @throws RoundtableError `malformed` if an option is invalid.
 */
export function sealedTransport(link: string, options?: LinkOptions<SealedOptions>): Transport;
export function sealedTransport(options: SealedOptions): Transport;
export function sealedTransport(given: string | SealedOptions, more?: LinkOptions<SealedOptions>): Transport {
  const options = optionsOf(given, more);
  const rpc = endpointOf(options).transport({}).request;
  const sender = createSender(createClient(options), rpc, options.timeoutMs);

  async function request(
    { method, params }: { method: string; params?: unknown },
    given?: CallOptions,
  ): Promise<unknown> {
    const signal = given?.signal;
    const [first, second] = Array.isArray(params) ? params : [];
    if (method === "eth_sendRawTransaction") return (await sender.send(first, undefined, signal)).transactionHash;
    if (method === "eth_sendRawTransactionSync") return sender.send(first, second, signal);
    if (method === "eth_getTransactionCount" && second === "pending") return sender.pendingNonce(first, signal);
    if (SIGNING.includes(method)) throw withheld(method, "use a local account, such as privateKeyToAccount");
    if (OTHER_SENDING.test(method)) throw withheld(method, "use eth_sendRawTransaction");
    if (ESTIMATING.includes(method) && options.revealToEstimate !== true)
      throw withheld(method, "pass `gas` with the transaction, or set `revealToEstimate`");
    return rpc<{ Method: string; Parameters: unknown; ReturnType: unknown }>({ method, params }, { signal });
  }

  // `rpc` and the SDK's client do their own retries.
  const config = { key: "sealed", name: "Roundtable sealed", type: "sealed", retryCount: 0 };
  return () => createTransport({ ...config, request: request as EIP1193RequestFn });
}

const withheld = (method: string, remedy: string): Error =>
  new MethodNotSupportedRpcError(new Error(`${method} would reveal the transaction to the gateway; ${remedy}`), {
    method,
  });
