/** Seeded random transactions of all kinds. Each one comes with the statement whether the chain must include it. */
import { concat, getContractAddress, type Hex, parseEther, parseGwei, toFunctionSelector } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { addressOf, CONTRACTS, MORTAL, precompileInputs, words } from "./programs";

export function randomOf(seed: number) {
  let state = seed;
  function below(bound: number): number {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  }
  function pick<T>(items: readonly T[]): T {
    const item = items[below(items.length)];
    assert(item !== undefined, "the list is not empty");
    return item;
  }
  return { below, pick };
}
type Random = ReturnType<typeof randomOf>;

/** The first account deploys CONTRACTS with its first nonces. */
export const at = (name: keyof typeof CONTRACTS): Hex =>
  getContractAddress({ from: ACCOUNTS[0].address, nonce: BigInt(Object.keys(CONTRACTS).indexOf(name)) });

/** These accounts only sign authorizations (EIP-7702). */
export const AUTHORITIES = [1, 2, 3].map((key) => privateKeyToAccount(words(key)));
export const PRECOMPILES = [...(await precompileInputs(7n)), ...(await precompileInputs(2n ** 100n + 1n))];
export const setting = (value: number): Hex => concat([toFunctionSelector("set(uint256)"), words(value)]);

export interface Action {
  readonly to?: Hex;
  readonly data?: Hex;
  readonly value?: bigint;
  readonly gas?: bigint;
}

export function actionOf({ below, pick }: Random, chain: EvmChain): Action {
  const value = BigInt(below(2) * below(1e9));
  const anyAddress = () => pick([addressOf(below(300)), pick(ACCOUNTS).address, at("destruct")]);
  const slots = () => words(below(24), below(3), below(24), below(2) * below(1e9));
  const through = (to: Hex | number, input: Hex) => ({ to: at("proxy"), data: concat([words(to), input]) });
  const [precompile, input] = pick(PRECOMPILES);
  const damaged = input.replace(new RegExp(`(?<=^.{${2 + below(input.length - 2)}}).`), "f");
  const { number, timestamp } = chain.head();
  return pick<() => Action>([
    () => ({ to: anyAddress(), value }),
    () => ({ to: addressOf(1000 + below(5000)), value, gas: 30_000n }),
    () => ({ data: pick([...Object.values(CONTRACTS), MORTAL]), value }),
    // Init code that is empty, self-destructs, reverts, is invalid, or returns code that begins with 0xef.
    () => ({ data: pick(["0x", "0x600160015533ff", "0x30ff", "0x5f5ffd", "0xfe", "0x60ef5f5360015ff3"]), value }),
    () => ({ to: at("store"), data: setting(below(5)), gas: 60_000n }),
    () => ({ to: at("slots"), data: slots() }),
    () => ({ to: at("slots"), data: slots(), gas: BigInt(30_000 + below(30_000)) }),
    () => ({ to: pick(AUTHORITIES).address, data: slots(), value }),
    () => ({ to: at("context"), data: words(pick([0, 1, 2, 256, 257, below(300)])), value }),
    () => ({ to: at("destruct"), data: words(anyAddress()), value }),
    () => ({ to: at("factory"), data: pick([MORTAL, CONTRACTS.slots, "0x30ff"]), value }),
    () => ({ to: at("revert"), data: slots(), value }),
    () => through(precompile, input),
    () => through(precompile, input),
    () => through(precompile, `0x${damaged.slice(2, pick([damaged.length, 66]))}`),
    () => ({ to: addressOf(precompile), data: input, value }),
    () => through(pick(SYSTEM_CONTRACTS).address, words(pick([timestamp, below(number + 2)]))),
    () => ({ ...through(pick([at("revert"), at("slots"), pick(AUTHORITIES).address]), slots()), value }),
    // Rarely, a transaction burns so much gas that the base fee rises and later transactions wait for the next block.
    () => ({ data: "0xfe", gas: below(20) === 0 ? 2n ** 24n : 100_000n }),
  ])();
}

/** Each of these makes the derivation skip a transaction. */
const FAULTS = [
  { nonce: 1e9 },
  { value: parseEther("1000000") },
  { gas: 20_999n },
  { gas: 2n ** 24n + 1n },
  { gas: 40_000_000n },
  { chainId: 1 },
  { maxFeePerGas: 1n },
];

export function createTraffic(random: Random, chain: EvmChain) {
  const { below, pick } = random;
  const nonces = new Map<Hex, number>();
  const deployments = Object.values(CONTRACTS);
  const sent: Bytes[] = [];
  function take(address: Hex): number {
    const nonce = nonces.get(address) ?? 0;
    nonces.set(address, nonce + 1);
    return nonce;
  }

  /** One in four has a wrong nonce, which voids the authorization but not its transaction. */
  async function authorization() {
    const signer = pick(AUTHORITIES);
    return signer.signAuthorization({
      address: pick([at("slots"), at("slots"), at("context"), at("destruct"), addressOf(0), addressOf(4)]),
      chainId: pick([0, chain.chainId]),
      nonce: below(4) === 0 ? 1e6 : take(signer.address),
    });
  }

  async function valid(): Promise<Bytes> {
    const data = deployments.shift();
    const from = data ? ACCOUNTS[0] : pick(ACCOUNTS);
    const action = { gas: 600_000n, ...(data ? { data } : actionOf(random, chain)), nonce: take(from.address) };
    const price = parseGwei("100") + BigInt(below(1e9));
    const fees = { maxFeePerGas: price, maxPriorityFeePerGas: pick([0n, BigInt(below(3e9)), price]) };
    const accessList = pick([[], [{ address: at("slots"), storageKeys: [words(below(24)), words(below(24))] }]]);
    const type = below(10);
    if (type < 2) return sign(from, { ...action, chainId: chain.chainId, type: "legacy", gasPrice: price });
    const typed = { ...action, chainId: chain.chainId, accessList };
    if (type < 4) return sign(from, { ...typed, type: "eip2930", gasPrice: price });
    if (type < 9 || action.to === undefined) return sign(from, { ...typed, ...fees, type: "eip1559" });
    const authorizationList = below(2) ? [await authorization()] : [await authorization(), await authorization()];
    return sign(from, { ...typed, ...fees, to: action.to, gas: 700_000n, authorizationList });
  }

  async function invalid(): Promise<Bytes> {
    const from = pick(ACCOUNTS);
    const transfer = { chainId: chain.chainId, to: addressOf(99), nonce: nonces.get(from.address) ?? 0 };
    const kind = below(10);
    if (kind === 0) return pick(sent);
    if (kind === 1) return pick(sent).subarray(0, 1 + below(60));
    if (kind === 2) return sign(from, { ...transfer, gasPrice: parseGwei("100"), chainId: undefined });
    return sign(from, { ...transfer, ...pick(FAULTS) });
  }

  return {
    /** The transactions that the chain must include, in order. */
    sent,
    /** Adds one transaction to `sent`. Returns it, sometimes after a payload that the chain must skip. */
    async next(): Promise<Bytes[]> {
      const skipped = sent.length > 0 && below(10) === 0 ? [await invalid()] : [];
      const raw = await valid();
      sent.push(raw);
      return [...skipped, raw];
    },
  };
}
