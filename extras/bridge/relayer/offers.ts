/**
 * Gets one transaction at a time into the L1. Each has the account's next nonce in the given block, so it replaces
 * whatever still waits there, also a transaction from before a restart.
 */
import { keccak256 } from "ox/Hash";
import { fromNumber, type Hex } from "ox/Hex";
import { formatEther, formatGwei } from "ox/Value";
import { type Call, isVerdict } from "@/extras/bridge/l1/call";
import { addressOf, type Fees, gasFor, marketOf, quantity, type Request, signed } from "@/extras/bridge/user/sender";
import { RelayerError } from "./error";

export interface OfferTerms {
  readonly l1: Call;
  readonly privateKey: Hex;
  /** The most wei that a unit of gas may cost. */
  readonly feeMax: bigint;
  /** How long a transaction may wait before it is sent again. */
  readonly timeoutMs: number;
}

interface Offer {
  readonly nonce: bigint;
  readonly fees: Fees;
  /** The L1's newest block when these fees were first offered. */
  readonly block: bigint;
  readonly sentMs: number;
  /** The endpoint has refused it, because another transaction has this nonce. */
  readonly isRefused: boolean;
  /** See `GUESSES_MAX`. Zero once the endpoint has accepted an offer, because that offer explains the pending nonce. */
  readonly guessesLeft: number;
}

/** A transaction that this many blocks have left out gets higher fees. */
const SKIPPED_BLOCKS = 2n;
/** How clients say that another transaction has the nonce. The pending nonce does not show one in a private pool. */
const NONCE_TAKEN = /\bknown|already|underpriced|replace|nonce too low|OldNonce/i;
/**
 * While a transaction from before a restart is pending, a refusal in other words may also mean that the nonce is taken.
 * The relayer raises its fees this often on that guess, which about triples them, and then reports the refusal.
 */
const GUESSES_MAX = 5;

/** The function resolves to the hash of the transaction that it has sent, or to null while an earlier one waits. */
export function createOffers({ l1, privateKey, feeMax, timeoutMs }: OfferTerms) {
  const from = addressOf(privateKey);
  let last: Offer | null = null;
  return async (chainId: number, request: Request, blockNumber: number): Promise<Hex | null> => {
    const at = fromNumber(blockNumber);
    const nonce = await quantity(l1, "eth_getTransactionCount", from, at);
    const waiting = last?.nonce === nonce ? last : null;
    if (waiting !== null && Date.now() < waiting.sentMs + timeoutMs) return null;
    const [market, balance] = await Promise.all([marketOf(l1), quantity(l1, "eth_getBalance", from, at)]);
    if (market.baseFee > feeMax)
      throw new RelayerError(
        "fees",
        `The L1's base fee of ${formatGwei(market.baseFee)} gwei is above the relayer's cap of ${formatGwei(feeMax)} gwei.`,
      );
    // Higher fees only serve to replace a transaction. One that the endpoint has dropped starts again at the market's price.
    const isPending = async () => (await quantity(l1, "eth_getTransactionCount", from, "pending")) > nonce;
    const held = waiting && (waiting.isRefused || (await isPending())) ? waiting : null;
    const isEarly = held !== null && market.block < held.block + SKIPPED_BLOCKS;
    const { fees, block } = isEarly ? held : { ...market, fees: raised(market.fees, held?.fees, feeMax) };
    const gas = await gasFor(l1, from, request, at);
    const cost = gas * fees.maxFeePerGas + (request.value ?? 0n);
    // A refusal justifies one attempt. Otherwise fees that fail would stay raised when nothing is left to outbid.
    last = waiting && { ...waiting, isRefused: false };
    if (balance < cost) throw noFunds(from, balance, cost);
    const raw = signed(privateKey, { ...request, ...fees, chainId, nonce, gas });
    let guessesLeft = waiting?.guessesLeft ?? GUESSES_MAX;
    const hash = await l1("eth_sendRawTransaction", [raw]).then(
      () => keccak256(raw),
      async (error: unknown) => {
        if (!isVerdict(error)) throw error;
        if (NONCE_TAKEN.test(error.message)) return null;
        if (guessesLeft === 0 || !(await isPending())) throw error;
        if (!isEarly) guessesLeft--;
        return null;
      },
    );
    // A refusal shows that the earlier transaction still waits at another node.
    const offered = hash === null && held === null && waiting !== null ? waiting : { fees, block };
    last = {
      ...offered,
      nonce,
      sentMs: Date.now(),
      isRefused: hash === null,
      guessesLeft: hash === null ? guessesLeft : 0,
    };
    return hash;
  };
}

export const noFunds = (address: Hex, balance: bigint, cost?: bigint): RelayerError =>
  new RelayerError(
    "no-funds",
    `The relayer's account ${address} has ${formatEther(balance)} ether on the L1${cost ? `, and its next transaction needs ${formatEther(cost)}` : ""}. Send ether to it.`,
  );

/** Nodes take a replacement only if both fees are a tenth higher. A quarter outruns two full blocks. */
function raised(market: Fees, before: Fees | undefined, feeMax: bigint): Fees {
  const fee = (name: keyof Fees): bigint => {
    const least = before === undefined ? 0n : (before[name] * 5n) / 4n + 1n;
    const wanted = market[name] > least ? market[name] : least;
    return wanted < feeMax ? wanted : feeMax;
  };
  return { maxFeePerGas: fee("maxFeePerGas"), maxPriorityFeePerGas: fee("maxPriorityFeePerGas") };
}
