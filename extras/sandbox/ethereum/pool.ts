/** The token and the pool of examples/dapp: their transactions, their reserves and their event. */
import { decode, encode } from "ox/AbiParameters";
import { fromPublicKey } from "ox/Address";
import { fromCreate } from "ox/ContractAddress";
import { keccak256 } from "ox/Hash";
import { concat, fromBytes, fromString, type Hex, slice, toBytes } from "ox/Hex";
import { getPublicKey, sign } from "ox/Secp256k1";
import { deserialize, getSignPayload, type Serialized, serialize } from "ox/TxEnvelopeEip1559";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Log } from "@/extras/ethereum/engine/types";
import type { Bytes } from "@/lib/base/bytes";
import BYTECODE from "./bytecode.json" with { type: "json" };

export const ETHER = 10n ** 18n;
export const GWEI = 10n ** 9n;

export interface Account {
  readonly privateKey: Hex;
  readonly address: Hex;
}

/** Anyone can derive these keys, like all keys of a sandbox. */
function accountOf(name: string): Account {
  const privateKey = keccak256(fromString(`sandbox ${name}`));
  return { privateKey, address: fromPublicKey(getPublicKey({ privateKey })) };
}

export const OWNER = accountOf("owner");
export const VISITOR = accountOf("visitor");
export const ATTACKER = accountOf("attacker");

const TOKEN = fromCreate({ from: OWNER.address, nonce: 0n });
const POOL = fromCreate({ from: OWNER.address, nonce: 1n });

export interface Reserves {
  readonly ether: bigint;
  readonly tokens: bigint;
}

const LIQUIDITY: Reserves = { ether: 100n * ETHER, tokens: 100_000n * ETHER };

export interface Call {
  /** Absent in a contract creation. */
  readonly to?: Hex;
  readonly data: Hex;
  readonly value?: bigint;
  readonly gas: bigint;
}

const CALL_GAS = 150_000n;
const CREATION_GAS = 1_000_000n;

/** An address is encoded like a number. */
const words = (...values: readonly (bigint | Hex)[]): Hex =>
  encode(
    values.map(() => ({ type: "uint256" })),
    values.map(BigInt),
  );

const selectorOf = (signature: string): Hex => slice(keccak256(fromString(signature)), 0, 4);
const BUY = selectorOf("buy(uint256)");
const SELL = selectorOf("sell(uint256,uint256)");
const SWAPPED = keccak256(fromString("Swapped(address,uint256,uint256,uint256,uint256)"));

const calling = (to: Hex, selector: Hex, ...values: readonly (bigint | Hex)[]): Call => ({
  to,
  data: concat(selector, words(...values)),
  gas: CALL_GAS,
});

export const buy = (value: bigint, minTokens: bigint): Call => ({ ...calling(POOL, BUY, minTokens), value });
export const sell = (tokens: bigint): Call => calling(POOL, SELL, tokens, 0n);
/** Creates a contract with the opcode INVALID, which uses up all gas. Two of them fill a block. */
export const BURN: Call = { data: "0xfe", gas: 15_000_000n };

/** The transactions that create both contracts, add liquidity, and let the pool take the attacker's tokens. */
export function deployment(chainId: number): readonly Bytes[] {
  const approve = calling(TOKEN, selectorOf("approve(address,uint256)"), POOL, 2n ** 256n - 1n);
  const calls: readonly Call[] = [
    { data: concat(`0x${BYTECODE.Token}`, words(LIQUIDITY.tokens)), gas: CREATION_GAS },
    { data: concat(`0x${BYTECODE.Pool}`, words(TOKEN)), gas: CREATION_GAS },
    approve,
    { ...calling(POOL, selectorOf("addLiquidity(uint256)"), LIQUIDITY.tokens), value: LIQUIDITY.ether },
  ];
  const terms = { chainId, maxFeePerGas: 10n * GWEI };
  return [
    ...calls.map((call, nonce) => signed(OWNER, call, { ...terms, nonce })),
    signed(ATTACKER, approve, { ...terms, nonce: 0 }),
  ];
}

interface Terms {
  readonly chainId: number;
  readonly nonce: number;
  readonly maxFeePerGas: bigint;
}

/** A transaction of type 2 without a tip. The same arguments give the same bytes. */
export function signed({ privateKey }: Account, call: Call, terms: Terms): Bytes {
  const unsigned = { ...call, ...terms, nonce: BigInt(terms.nonce), type: "eip1559" } as const;
  const signature = sign({ payload: getSignPayload(unsigned), privateKey, extraEntropy: false });
  return Uint8Array.from(toBytes(serialize(unsigned, { signature })));
}

export interface Intent {
  readonly kind: "buy" | "sell" | "burn";
  readonly value: bigint;
  /** The least that a buy accepts; 0 for the other kinds. */
  readonly minTokens: bigint;
  readonly maxFeePerGas: bigint;
}

/** Null for any other payload, including the ciphertext of an envelope. */
export function intentOf(payload: Bytes): Intent | null {
  try {
    const { to, data = "0x", value = 0n, maxFeePerGas = 0n } = deserialize(fromBytes(payload) as Serialized);
    const intent = { value, maxFeePerGas, minTokens: 0n };
    if (to == null) return data === BURN.data ? { ...intent, kind: "burn" } : null;
    if (to !== POOL) return null;
    if (data.startsWith(BUY)) return { ...intent, kind: "buy", minTokens: BigInt(slice(data, 4)) };
    return data.startsWith(SELL) ? { ...intent, kind: "sell" } : null;
  } catch {
    return null;
  }
}

/** What `Pool.buy` pays for this many wei. */
export function quote({ ether, tokens }: Reserves, value: bigint): bigint {
  const afterFee = (value * 997n) / 1000n;
  return (tokens * afterFee) / (ether + afterFee);
}

/** Null until the pool has liquidity. */
export function reservesOf(chain: EvmChain): Reserves | null {
  const head = chain.head();
  const state = chain.stateAt(head.number);
  const ether = state === null ? 0n : chain.engine.account(state, POOL).balance;
  if (state === null || ether === 0n) return null;
  const { data } = calling(TOKEN, selectorOf("balanceOf(address)"), POOL);
  const call = { from: OWNER.address, to: TOKEN, data, value: 0n, gas: Number(CALL_GAS), gasPrice: 0n };
  const result = chain.engine.call(state, head, call);
  return result.type === "success" ? { ether, tokens: BigInt(result.output) } : null;
}

export function nonceOf(chain: EvmChain, { address }: Account): number {
  const state = chain.stateAt(chain.head().number);
  return state === null ? 0 : chain.engine.account(state, address).nonce;
}

/** The amounts of the event `Swapped`, in whichever direction they moved; 0 without the event. */
export function swappedIn(logs: readonly Log[]): Reserves {
  const event = logs.find(({ address, topics }) => address === POOL && topics[0] === SWAPPED);
  if (event === undefined) return { ether: 0n, tokens: 0n };
  const [[etherIn, tokensIn, etherOut, tokensOut]] = decode([{ type: "uint256[4]" }], event.data);
  return { ether: etherIn + etherOut, tokens: tokensIn + tokensOut };
}
