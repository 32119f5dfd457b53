/**
 * The pool of examples/dapp on the Ethereum chain of a simulated table. This folder brings the engine with it, so the
 * sandbox's worker loads it only for a table with the setting `ethereum`.
 */
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { submitTo } from "@/extras/simulator/hosts/load";
import type { Host, World } from "@/extras/simulator/world/world";
import { defaultEvm, type EvmParams, sortedEvm } from "@/lib/protocol/chain/evmParams";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type PoolLog, type PoolOrder, SLIPPAGE_PERCENT } from "@/lib/validator/port/pool";
import { attack, carrying } from "./attacker";
import { type Follower, follow, logOf } from "./follower";
import { ATTACKER, buy, deployment, ETHER, nonceOf, OWNER, quote, signed, VISITOR } from "./pool";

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
