/**
 * The pool of examples/dapp on the Ethereum chain of a simulated table. This folder brings the engine with it, so the
 * sandbox's worker loads it only for a table with the setting `ethereum`.
 */

import { padLeft } from "ox/Hex";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { submitTo } from "@/extras/simulator/hosts/load";
import type { Host, World } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import { ENVELOPE_TAG, hasTag } from "@/lib/protocol/chain/envelopeTags";
import { defaultEvm, type EvmParams, sortedEvm } from "@/lib/protocol/chain/evmParams";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import { type PoolLog, type PoolOrder, SLIPPAGE_PERCENT } from "@/lib/validator/port/pool";
import { type Follower, follow, isCaughtUp, logOf } from "./follower";
import {
  ATTACKER,
  BURN,
  buy,
  type Call,
  deployment,
  ETHER,
  type Intent,
  intentOf,
  nonceOf,
  OWNER,
  quote,
  type Reserves,
  sell,
  signed,
  VISITOR,
} from "./pool";

/** Serves one table, and all copies of its world. */
export interface Dapp {
  /** The parameter that the table's genesis must have. */
  readonly evm: EvmParams;
  /** Submits the deployment to this host. From now on, a validator that front-runs attacks the pool. */
  install(world: World, host: Host): void;
  /** The visitor's unsealed swap, signed for the chain as this host sees it. Null until the pool has liquidity. */
  swap(world: World, host: Host, order: PoolOrder): Transaction | null;
  log(world: World, host: Host, entriesMax: number): PoolLog;
}

const BALANCE = String(1_000_000n * ETHER);

export async function loadDapp(evm: EvmParams = defaultEvm()): Promise<Dapp> {
  const engine = await loadEngine();
  const accounts = [OWNER, VISITOR, ATTACKER].map(({ address }) => ({ address, balance: BALANCE }));
  /** By the host's index. A chain cannot be copied, so the followers are kept outside of the world. */
  const followers = new Map<number, Follower>();

  function followerOf(world: World, host: Host): Follower {
    const follower = follow(engine, world, host, followers.get(host.index));
    followers.set(host.index, follower);
    return follower;
  }

  return {
    evm: sortedEvm({ ...evm, accounts }),
    install(world, host) {
      world.frontRunner = (copy, proposer, body) => attack(followerOf(copy, proposer), body);
      const { chain } = followerOf(world, host);
      for (const payload of deployment(chain.chainId)) submitTo(world, host, carrying(chain, payload), true);
    },
    swap(world, host, { milliEther, feeCapPercent }) {
      const { chain, reserves } = followerOf(world, host);
      if (reserves === null) return null;
      const value = (BigInt(milliEther) * ETHER) / 1000n;
      const minTokens = (quote(reserves, value) * BigInt(100 - SLIPPAGE_PERCENT)) / 100n;
      const maxFeePerGas = (chain.nextBaseFee() * BigInt(feeCapPercent)) / 100n;
      const terms = { chainId: chain.chainId, nonce: nonceOf(chain, VISITOR), maxFeePerGas };
      return carrying(chain, signed(VISITOR, buy(value, minTokens), terms));
    },
    log: (world, host, entriesMax) => logOf(followerOf(world, host), entriesMax),
  };
}

// A proposer that attacks the pool's traders, and reads only what every proposer can read: its block and the final chain.
// It sandwiches a readable swap. Before an envelope it burns gas, so that the base fee rises and the chain skips the opened
// swap. It then lets the base fee fall, and orders the swap again inside a sandwich, which only E13 prevents.

/** Three full blocks, which raise the base fee by 42%. A fourth would use up the chain's allowance of work (E11). */
const BURNS = 6;

/** The block that the attacker proposes in place of `body`. It makes one move per block. */
function attack(follower: Follower, body: readonly Transaction[]): readonly Transaction[] {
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
const carrying = ({ genesis }: EvmChain, payload: Bytes): Transaction => ({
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
