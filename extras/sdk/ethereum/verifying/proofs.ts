/** Reads headers, accounts, slots and code from a gateway, and checks each against a trusted hash (EIP-1186). */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { toHex as decodeRlp } from "ox/Rlp";
import { EMPTY_ROOT } from "@/extras/ethereum/chain/header";
import type { EvmHeader } from "@/extras/ethereum/chain/types";
import type { Account } from "@/extras/ethereum/engine/types";
import { quantity } from "@/extras/ethereum/rpc/params";
import { present } from "@/lib/base/assert";
import { notProven, unverifiable } from "@/lib/client/refusals";
import { fields, list } from "@/lib/protocol/lightClient/forms";
import { type Ask, dataForm, quantityForm } from "./gateway";

/** A block that a certificate names, or an ancestor of such a block. */
export type ProvenBlock = Omit<EvmHeader, "size" | "tableHeight">;

/** @param header in RLP, with the fields in the order of `encodeHeader` */
export function proveHeader(header: Hex, hash: Hex, chainId: number): ProvenBlock {
  if (keccak256(header) !== hash) throw notProven(`got a header with hash ${keccak256(header)}, want ${hash}`);
  const field = fieldsOf(header);
  return {
    chainId,
    hash,
    parentHash: field(0),
    coinbase: field(2),
    stateRoot: field(3),
    transactionsRoot: field(4),
    receiptsRoot: field(5),
    logsBloom: field(6),
    number: Number(integerOf(field(8))),
    gasLimit: Number(integerOf(field(9))),
    gasUsed: Number(integerOf(field(10))),
    timestamp: Number(integerOf(field(11))),
    prevRandao: field(13),
    baseFeePerGas: integerOf(field(15)),
    withdrawalsRoot: field(16),
    parentBeaconBlockRoot: field(19),
  };
}

/** EIP-2935: the contract that keeps the hashes of so many earlier blocks. */
export const HISTORY = { address: "0x0000f90827f1c53a10cb7a02335b175320002935", blocks: 8_191 } as const;

/** @param number at most the block's own */
export async function proveAncestor(ask: Ask, block: ProvenBlock, number: number): Promise<ProvenBlock> {
  if (number === block.number) return block;
  if (block.number - number > HISTORY.blocks)
    throw unverifiable(`block ${number} is more than ${HISTORY.blocks} blocks before certified block ${block.number}`);
  const [hash, header] = await Promise.all([
    proveRecentHash(ask, block, number),
    ask(dataForm, "debug_getRawHeader", quantity(number)),
  ]);
  if (header === "0x") throw unverifiable(`the gateway lacks block ${number}`);
  return proveHeader(header, hash, block.chainId);
}

/** Zero if the contract has not recorded the hash. @param number one of the `HISTORY.blocks` before the block */
export const proveRecentHash = (ask: Ask, block: ProvenBlock, number: number): Promise<Hex> =>
  proveSlot(ask, block, HISTORY.address, wordOf(number % HISTORY.blocks));

/** A path has 64 nibbles, and each node above the leaf takes at least one. */
const nodesForm = list(65, dataForm);
const proofForm = fields({
  accountProof: nodesForm,
  nonce: quantityForm,
  balance: quantityForm,
  storageProof: list(1, fields({ value: quantityForm, proof: nodesForm })),
});

/** The result's `storageProof` is not checked yet. */
export async function proveAccount(ask: Ask, block: ProvenBlock, address: Hex, slots: readonly Hex[] = []) {
  const given = await ask(proofForm, "eth_getProof", address, slots, quantity(block.number));
  const account = accountOf(valueIn(block.stateRoot, address, given.accountProof));
  expectValue(`the balance of ${address}`, given.balance, account.balance);
  expectValue(`the nonce of ${address}`, given.nonce, BigInt(account.nonce));
  return { ...account, storageProof: given.storageProof };
}

export async function proveSlot(ask: Ask, block: ProvenBlock, address: Hex, slot: Hex): Promise<Hex> {
  const { storageRoot, storageProof } = await proveAccount(ask, block, address, [slot]);
  const [given] = storageProof;
  const encoded = valueIn(storageRoot, slot, given?.proof ?? []);
  const value = encoded === null ? 0n : integerOf(decodeRlp(encoded) as Hex);
  expectValue(`slot ${slot} of ${address}`, given?.value, value);
  return wordOf(value);
}

export async function proveCode(ask: Ask, block: ProvenBlock, address: Hex): Promise<Hex> {
  const [{ codeHash }, code] = await Promise.all([
    proveAccount(ask, block, address),
    ask(dataForm, "eth_getCode", address, quantity(block.number)),
  ]);
  expectValue(`the code hash of ${address}`, keccak256(code), codeHash);
  return code;
}

/** A node's hash, no bytes for no node, or the items of a node that is shorter than a hash. */
type Reference = Hex | readonly Reference[];

/**
 * The value of a key in a Merkle-Patricia trie; null if the nodes prove that the key has none. A node is decoded only when
 * a trusted hash names it, so it is well-formed.
 */
function valueIn(root: Hex, key: Hex, proof: readonly Hex[]): Hex | null {
  const nodes = new Map(proof.map((node) => [keccak256(node), node]));
  function open(hash: Hex): readonly Reference[] {
    const node = nodes.get(hash);
    if (node === undefined) throw notProven(`the proof for ${key} lacks the trie node ${hash}`);
    return decodeRlp(node) as readonly Reference[];
  }
  let path = keccak256(key).slice(2);
  let next: Reference = root;
  while (next !== "0x" && next !== EMPTY_ROOT) {
    const items: readonly Reference[] = typeof next === "string" ? open(next) : next;
    if (items.length === 17) {
      next = present(items[Number.parseInt(path.charAt(0), 16)], "a branch's child");
      path = path.slice(1);
      continue;
    }
    // Yellow Paper, appendix C: the first nibble is 2 or 3 in a leaf, and is even if a nibble of padding follows.
    const [compact, child] = items as readonly [Hex, Reference];
    const flags = Number(compact.charAt(2));
    const nibbles = compact.slice(flags % 2 === 0 ? 4 : 3);
    if (!path.startsWith(nibbles)) return null;
    if (flags >= 2) return child as Hex;
    next = child;
    path = path.slice(nibbles.length);
  }
  return null;
}

function accountOf(encoded: Hex | null): Account {
  if (encoded === null) return { nonce: 0, balance: 0n, storageRoot: EMPTY_ROOT, codeHash: keccak256("0x") };
  const field = fieldsOf(encoded);
  const [nonce, balance] = [Number(integerOf(field(0))), integerOf(field(1))];
  return { nonce, balance, storageRoot: field(2), codeHash: field(3) };
}

/** The proof alone gives the right value, but the caller should learn that its gateway lies. */
export function expectValue<T>(what: string, given: T, proven: T): void {
  if (given !== proven) throw notProven(`the gateway gives ${given} as ${what}, but the proof shows ${proven}`);
}

function fieldsOf(encoded: Hex): (index: number) => Hex {
  const items = decodeRlp(encoded) as readonly Hex[];
  return (index) => present(items[index], "a field of a proven record");
}

export const integerOf = (bytes: Hex): bigint => (bytes === "0x" ? 0n : BigInt(bytes));
const wordOf = (value: number | bigint): Hex => `0x${value.toString(16).padStart(64, "0")}`;
