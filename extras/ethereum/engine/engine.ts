/** The engine: revm in WebAssembly. The order of the fields in this file is the order in wasm/exports.rs. */
import type { Hex } from "ox/Hex";
import { callFields, meteringFields, readLog, readNewState } from "./encoding";
import { readRehearsed, rehearsalFields } from "./rehearsal";
import { SYSTEM_CONTRACTS } from "./systemContracts";
import type { BlockContext, CallResult, Engine, Execution, Outcome, SkipReason, State } from "./types";
import { type Field, type FieldReader, listOf } from "./wasm/fields";
import { type Invoke, loadModule } from "./wasm/instance";

let loaded: Promise<Engine> | undefined;

/** The engine keeps no state, so all callers of a thread share one. */
export function loadEngine(): Promise<Engine> {
  loaded ??= loadModule().then(engineOf);
  return loaded;
}

function engineOf(invoke: Invoke): Engine {
  const at = ({ root, reader }: State, name: keyof Engine, fields: readonly Field[]): FieldReader =>
    invoke(name, [root, ...fields], reader);
  return {
    genesis: (...contents) => readNewState(invoke("genesis", genesisFields(...contents))),
    recover(raw) {
      const result = invoke("recover", [raw]);
      return result.hasMore() ? { raw, hash: result.hex(), from: result.hex() } : null;
    },
    execute(state, block, transactions, withdrawals = [], metering) {
      const paid = listOf(withdrawals, ({ index, address, amountGwei }) => [index, address, amountGwei]);
      const signed = transactions.flatMap(({ raw, from }) => [raw, from]);
      const opening = [...blockFields(block), block.parentHash, block.parentBeaconBlockRoot];
      return readExecution(at(state, "execute", [...opening, ...meteringFields(metering), ...paid, ...signed]));
    },
    call: (state, block, call) => readCallResult(at(state, "call", [...blockFields(block), ...callFields(call)])),
    rehearse({ root, reader }, block, rehearsal) {
      const fields = [root, ...blockFields(block), ...rehearsalFields(block, rehearsal)];
      return readRehearsed(invoke("rehearse", fields, reader, rehearsal.watch), rehearsal);
    },
    listRoot: (items) => invoke("listRoot", [items.length, ...items]).hex(),
    account(state, address) {
      const { number, hex } = at(state, "account", [address]);
      return { nonce: number(), balance: BigInt(hex()), storageRoot: hex(), codeHash: hex() };
    },
    code: (state, address) => at(state, "code", [address]).hex(),
    storage: (state, address, slot) => at(state, "storage", [address, slot]).hex(),
    proof(state, address, slots) {
      const { list, hex } = at(state, "proof", [address, ...slots]);
      return { account: list(hex), storage: slots.map(() => list(hex)) };
    },
  };
}

/** A later entry for an address replaces an earlier one. A funded contract keeps its balance. */
function genesisFields(...[accounts, moreContracts = []]: Parameters<Engine["genesis"]>): readonly Field[] {
  const balanceOf = (address: Hex): bigint => accounts.findLast((each) => each.address === address)?.balance ?? 0n;
  const contracts = [...SYSTEM_CONTRACTS, ...moreContracts];
  return [
    ...accounts.flatMap(({ address, balance, nonce = 0, code = new Uint8Array(), storage = [] }): Field[] => [
      address,
      balance,
      nonce,
      code,
      ...listOf(storage, (slot) => slot),
    ]),
    ...contracts.flatMap(({ address, nonce, code }) => [address, balanceOf(address), nonce, code, 0]),
  ];
}

function blockFields(block: BlockContext): readonly Field[] {
  const { chainId, number, coinbase, timestamp, gasLimit, baseFeePerGas, prevRandao } = block;
  return [chainId, number, coinbase, timestamp, gasLimit, baseFeePerGas, prevRandao];
}

function readExecution(result: FieldReader): Execution {
  const { text, number, hex, list } = result;
  const log = () => readLog(result);
  const outcomes: Outcome[] = [];
  for (let type = text(); type !== "end"; type = text()) {
    if (type === "skipped") outcomes.push({ type, reason: readReason(result) });
    else
      outcomes.push({
        type: "included",
        success: number() === 1,
        gasUsed: number(),
        revertData: hex(),
        logs: list(log),
      });
  }
  const header = {
    transactionsRoot: hex(),
    receiptsRoot: hex(),
    withdrawalsRoot: hex(),
    logsBloom: hex(),
    gasUsed: number(),
    work: number(),
  };
  return { outcomes, ...header, ...readNewState(result) };
}

function readCallResult(result: FieldReader): CallResult {
  const { text, number, hex } = result;
  const type = text();
  if (type === "success" || type === "revert") return { type, output: hex(), gasUsed: number(), gasRefunded: number() };
  return type === "halt" ? { type, detail: text() } : { type: "invalid", reason: readReason(result) };
}

const readReason = (result: FieldReader): SkipReason => result.text() as SkipReason;
