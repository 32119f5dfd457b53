/** A state for the engine's tests, in a store that deletes every obsolete key at once. */
import { getCreateAddress, Transaction, type TransactionLike, Wallet } from "ethers";
import { fromHex } from "ox/Bytes";
import { fromBytes, fromNumber, type Hex } from "ox/Hex";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { BlockContext, Call, Execution, State } from "@/extras/ethereum/engine/types";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";

export const engine = await loadEngine();
export const word = (value: number | bigint): Hex => fromNumber(value, { size: 32 });
export const address = (value: number): Hex => fromNumber(value, { size: 20 });
export const bytes = (hex: string): Bytes => Uint8Array.from(fromHex(hex as Hex));
export const lower = (hex: string): Hex => hex.toLowerCase() as Hex;

export const WALLET = new Wallet(word(1));
export const SENDER = lower(WALLET.address);
export const FUNDS = 10n ** 20n;
export const BLOCK: BlockContext = {
  chainId: 4_000_000_000,
  number: 1,
  parentHash: word(0xaa),
  coinbase: address(0xc0ffee),
  timestamp: 1_800_000_000,
  gasLimit: 30_000_000,
  baseFeePerGas: 7n,
  prevRandao: word(0xbb),
  parentBeaconBlockRoot: word(0xcc),
};

/** Stores each pair of words in the call data as a slot and its value. */
export const STORE_PAIRS = "0x5f5b80361460165780602001358135556040016001565b00";

export function sign(fields: TransactionLike): Bytes {
  const fees = (fields.type ?? 2) < 2 ? { gasPrice: 10n } : { maxFeePerGas: 10n, maxPriorityFeePerGas: 2n };
  const transaction = Transaction.from({ type: 2, chainId: BLOCK.chainId, gasLimit: 5_000_000, ...fees, ...fields });
  transaction.signature = WALLET.signingKey.sign(transaction.unsignedHash);
  return bytes(transaction.serialized);
}

export function createTestState() {
  const store = new Map<Hex, Bytes>();
  const reader = { get: (key: Bytes) => store.get(fromBytes(key)) };
  let root: Hex;
  let number = 0;
  const state = (): State => ({ reader, root });
  function apply({ stateRoot, changes }: Pick<Execution, "stateRoot" | "changes">): void {
    for (const [key, value] of changes.written) store.set(fromBytes(key), value);
    for (const key of changes.obsolete)
      if (!store.delete(fromBytes(key))) throw new Error("An obsolete key is not in the store.");
    root = stateRoot;
  }
  /** Executes one block. The nonces continue the sender's, unless a transaction has its own. */
  function run(...transactions: readonly TransactionLike[]): Execution {
    const { nonce } = engine.account(state(), SENDER);
    const signed = transactions.map((each, i) =>
      present(engine.recover(sign({ nonce: nonce + i, ...each })), "a sender"),
    );
    number++;
    const execution = engine.execute(state(), { ...BLOCK, number }, signed);
    apply(execution);
    return execution;
  }
  function deploy(code: Hex): Hex {
    const { nonce } = engine.account(state(), SENDER);
    const length = fromNumber(bytes(code).length, { size: 1 }).slice(2);
    run({ data: `0x60${length}8060095f395ff3${code.slice(2)}` });
    return lower(getCreateAddress({ from: SENDER, nonce }));
  }
  function call(fields: Partial<Call>) {
    const defaults: Call = { from: SENDER, to: null, data: "0x", value: 0n, gas: 30_000_000, gasPrice: 0n };
    return engine.call(state(), { ...BLOCK, number }, { ...defaults, ...fields });
  }
  apply(engine.genesis([{ address: SENDER, balance: FUNDS }]));
  return { store, state, run, deploy, call, account: (of: Hex) => engine.account(state(), of) };
}
