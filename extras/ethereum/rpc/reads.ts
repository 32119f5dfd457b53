/** The methods that read blocks, transactions and accounts. */
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { VERSION } from "@/lib/base/version";
import { invalidParams, RpcError } from "./errors";
import { formatBlock, formatReceipt, formatReceipts, formatTransaction, type Place, transactionAt } from "./format";
import { READ_SLOTS_MAX } from "./limits";
import {
  hexOf,
  invalid,
  type Methods,
  parseAddress,
  parseBlock,
  parseBlockNumber,
  parseFlag,
  parseHash,
  parseList,
  parseQuantity,
  parseRecord,
  parseSlot,
  parseState,
  quantity,
} from "./params";
import type { Pool } from "./pool";

export interface TableReader {
  /** The table's receipt (JSON) of one of its transactions; null if there is none. */
  tableReceipt(tableId: string): Promise<unknown>;
  /** The table's newest final height as far as the host knows, for `eth_syncing`. */
  tableTip(): number;
  /** False while the host cannot be sure that the chain has the table's newest blocks. */
  isCurrent(): boolean;
}

/** They need no block. */
export const identityMethods = (chainId: number): Methods => ({
  web3_clientVersion: () => `Roundtable/v${VERSION}`,
  net_version: () => String(chainId),
  net_listening: () => true,
  eth_chainId: () => quantity(chainId),
});

export function nodeMethods(chain: EvmChain, table: TableReader): Methods {
  return {
    ...identityMethods(chain.chainId),
    // Without this response, Hardhat Ignition waits for five more blocks, which an idle chain never makes.
    hardhat_getAutomine: () => true,
    eth_accounts: () => [],
    eth_blockNumber: () => quantity(chain.head().number),
    eth_syncing() {
      if (table.isCurrent()) return false;
      const behind = Math.max(1, table.tableTip() - chain.tableHeight());
      const { number } = chain.head();
      return { startingBlock: "0x0", currentBlock: quantity(number), highestBlock: quantity(number + behind) };
    },
    roundtable_settledHeight: () => quantity(chain.settledHeight()),
    roundtable_getReceipt([hash]) {
      const place = locate(chain, parseHash(hash));
      return place && table.tableReceipt(transactionAt(place).tableId);
    },
  };
}

export function blockMethods(chain: EvmChain, pool: Pool): Methods {
  const byNumber = (value: unknown) => chain.block(parseBlockNumber(chain, value));
  const byHash = (value: unknown) => chain.block(parseHash(value));
  const forms = (name: string, find: typeof byHash): Methods => ({
    [`eth_getBlockBy${name}`]([id, full]) {
      const [block, isFull] = [find(id), parseFlag(full, "fullTransactions")];
      return block && formatBlock(block, isFull);
    },
    [`eth_getBlockTransactionCountBy${name}`]([id]) {
      const block = find(id);
      return block && quantity(block.transactions.length);
    },
    [`eth_getUncleCountByBlock${name}`]: ([id]) => find(id) && "0x0",
    [`eth_getTransactionByBlock${name}AndIndex`]([id, position]) {
      const [block, index] = [find(id), Number(parseQuantity(position, "index"))];
      const tx = block?.transactions[index];
      return block && tx ? formatTransaction(tx, { block, index }) : null;
    },
  });
  function find(value: unknown) {
    const hash = parseHash(value);
    const place = locate(chain, hash);
    return { place, tx: place ? transactionAt(place) : pool.get(hash) };
  }
  return {
    ...forms("Number", byNumber),
    ...forms("Hash", byHash),
    eth_getBlockReceipts([id]) {
      const block = chain.block(parseBlock(chain, id));
      return block && formatReceipts(block);
    },
    eth_getTransactionByHash([hash]) {
      const { place, tx } = find(hash);
      return tx && formatTransaction(tx, place);
    },
    eth_getRawTransactionByHash([hash]) {
      const { tx } = find(hash);
      return tx ? hexOf(tx.raw) : "0x";
    },
    eth_getTransactionReceipt([hash]) {
      const place = locate(chain, parseHash(hash));
      return place && formatReceipt(place);
    },
  };
}

function locate(chain: EvmChain, hash: Hex): Place | null {
  const found = chain.locate(hash);
  const block = found && chain.block(found.number);
  return found && block && { block, index: found.index };
}

const EMPTY_CODE_HASH = "0xc5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470";
const ZERO_HASH = `0x${"0".repeat(64)}`;

export function accountMethods(chain: EvmChain, pool: Pool): Methods {
  const { engine } = chain;
  const stateOf = (block: unknown) => parseState(chain, block).state;
  return {
    eth_getBalance: ([address, block]) => quantity(engine.account(stateOf(block), parseAddress(address)).balance),
    eth_getCode: ([address, block]) => engine.code(stateOf(block), parseAddress(address)),
    eth_getStorageAt: ([address, slot, block]) =>
      engine.storage(stateOf(block), parseAddress(address), parseSlot(slot)),
    eth_getStorageValues([request, block]) {
      const [accounts, state] = [parseSlotsByAddress(request), stateOf(block)];
      return Object.fromEntries(
        accounts.map(({ address, slots }) => [address, slots.map((slot) => engine.storage(state, address, slot))]),
      );
    },
    eth_getTransactionCount([value, block]) {
      const address = parseAddress(value);
      return quantity(block === "pending" ? pool.nextNonce(address) : engine.account(stateOf(block), address).nonce);
    },
    eth_getProof([value, keyList, block]) {
      const [address, state] = [parseAddress(value), stateToProve(chain, block)];
      const keys = parseList(keyList ?? [], "storageKeys", READ_SLOTS_MAX);
      const slots = keys.map(parseSlot);
      const account = engine.account(state, address);
      const proof = engine.proof(state, address, slots);
      // geth gives both hashes as zero for an account that does not exist. No stored account is empty (EIP-161).
      const exists = account.nonce > 0 || account.balance > 0n || account.codeHash !== EMPTY_CODE_HASH;
      return {
        address,
        accountProof: proof.account,
        balance: quantity(account.balance),
        codeHash: exists ? account.codeHash : ZERO_HASH,
        nonce: quantity(account.nonce),
        storageHash: exists ? account.storageRoot : ZERO_HASH,
        storageProof: slots.map((slot, i) => ({
          // geth returns a key of 32 bytes as it is, and a shorter key as a quantity.
          key: String(keys[i]).length === slot.length ? slot : quantity(BigInt(slot)),
          value: quantity(BigInt(engine.storage(state, address, slot))),
          proof: proof.storage[i],
        })),
      };
    },
  };
}

function parseSlotsByAddress(value: unknown) {
  const entries = Object.entries(parseRecord(value, "requests"));
  if (entries.length > READ_SLOTS_MAX) throw invalid("requests", `at most ${READ_SLOTS_MAX} addresses`);
  const accounts = entries.map(([address, keys]) => ({
    address: parseAddress(address),
    slots: parseList(keys, "storage keys", READ_SLOTS_MAX).map(parseSlot),
  }));
  const count = accounts.reduce((sum, { slots }) => sum + slots.length, 0);
  if (count === 0) throw invalidParams("empty request");
  if (count > READ_SLOTS_MAX) throw invalid("requests", `at most ${READ_SLOTS_MAX} storage keys in all`);
  return accounts;
}

// The state for `eth_getProof`. On a chain with a Layer 1, users need old proofs to get their ether out (B5).

/** @throws RpcError with geth's code and text. If the state is pruned, the way to get it follows that text. */
function stateToProve(chain: EvmChain, block: unknown) {
  try {
    return parseState(chain, block).state;
  } catch (error) {
    if (!(error instanceof RpcError) || chain.genesis.params.l1 === undefined || !PRUNED.test(error.message))
      throw error;
    const number = typeof block === "string" && QUANTITY.test(block) ? Number(block) : "<number>";
    throw new RpcError(
      error.code,
      `${error.message}; validators keep the state of the portal's last output: to prove an escape or a withdrawal, start a gateway from "roundtable snapshot copy <validator's folder> --block ${number}"`,
    );
  }
}

const PRUNED = /^(pruned history|historical state)/;
/** Neither a tag nor a hash. */
const QUANTITY = /^0x[0-9a-f]{1,13}$/i;
