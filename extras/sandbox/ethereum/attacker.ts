/**
 * A proposer that attacks the pool's traders, and reads only what every proposer can read: its block and the final chain.
 * It sandwiches a readable swap. Before an envelope it burns gas, so that the base fee rises and the chain skips the opened
 * swap. It then lets the base fee fall, and orders the swap again inside a sandwich, which only E13 prevents.
 */
import { padLeft } from "ox/Hex";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Bytes } from "@/lib/base/bytes";
import { ENVELOPE_TAG, hasTag } from "@/lib/protocol/chain/envelopeTags";
import { TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import { type Follower, isCaughtUp } from "./follower";
import {
  ATTACKER,
  BURN,
  buy,
  type Call,
  type Intent,
  intentOf,
  nonceOf,
  quote,
  type Reserves,
  sell,
  signed,
} from "./pool";

/** Three full blocks, which raise the base fee by 42%. A fourth would use up the chain's allowance of work (E11). */
const BURNS = 6;

/** The block that the attacker proposes in place of `body`. It makes one move per block. */
export function attack(follower: Follower, body: readonly Transaction[]): readonly Transaction[] {
  const { chain, reserves, exposed } = follower;
  const { params } = chain.genesis;
  // Otherwise the attacker knows neither its nonce nor the price.
  if (reserves === null || !isCaughtUp(follower)) return body;
  if (exposed !== null) return [...replay(chain, reserves, exposed), ...body];
  for (const [at, tx] of body.entries()) {
    if (tx.namespace !== params.namespace) continue;
    if (hasTag(tx.payload, ENVELOPE_TAG)) return body.toSpliced(at, 0, ...own(chain, Array(BURNS).fill(BURN)));
    const victim = intentOf(tx.payload);
    if (victim?.kind === "buy") return body.toSpliced(at, 1, ...sandwich(chain, reserves, tx, victim));
  }
  return body;
}

/** The table's transaction that carries an Ethereum payload. */
export const carrying = ({ genesis }: EvmChain, payload: Bytes): Transaction => ({
  version: TRANSACTION_VERSION,
  namespace: genesis.params.namespace,
  salt: new Uint8Array(0),
  payload,
});

function replay(chain: EvmChain, reserves: Reserves, raw: Bytes): readonly Transaction[] {
  const victim = intentOf(raw);
  if (victim === null) return [];
  if (chain.nextBaseFee() <= victim.maxFeePerGas) return sandwich(chain, reserves, carrying(chain, raw), victim);
  // A grant to a new address is free, and makes an empty block, which lowers the base fee.
  return [carrying(chain, faucetRequest(padLeft(`0x${chain.tableHeight().toString(16)}`, 20)))];
}

function sandwich(chain: EvmChain, reserves: Reserves, tx: Transaction, victim: Intent): readonly Transaction[] {
  const stake = stakeAgainst(reserves, victim);
  const tokens = quote(reserves, stake);
  return tokens === 0n ? [tx] : own(chain, [buy(stake, tokens), sell(tokens)]).toSpliced(1, 0, tx);
}

/** The largest purchase after which the victim's swap still succeeds, by bisection. */
function stakeAgainst(reserves: Reserves, { value, minTokens }: Intent): bigint {
  let [low, high] = [0n, reserves.ether];
  while (high - low > 1n) {
    const stake = (low + high) / 2n;
    const moved = { ether: reserves.ether + stake, tokens: reserves.tokens - quote(reserves, stake) };
    if (quote(moved, value) >= minTokens) low = stake;
    else high = stake;
  }
  return low;
}

function own(chain: EvmChain, calls: readonly Call[]): Transaction[] {
  const first = nonceOf(chain, ATTACKER);
  const terms = { chainId: chain.chainId, maxFeePerGas: 2n * chain.nextBaseFee() };
  return calls.map((call, at) => carrying(chain, signed(ATTACKER, call, { ...terms, nonce: first + at })));
}
