/**
 * The accounts in the output of `geth dump`. geth leaves out the accounts and slots whose preimages it lacks, and its options
 * leave out more. So the accounts are compared with the hashes in the dump.
 */
import { keccak256 } from "ox/Hash";
import { fromNumber, type Hex } from "ox/Hex";
import { fromHex as rlp } from "ox/Rlp";
import { err, ok, type Result } from "@/lib/base/result";
import type { Alloc, AllocAccount } from "@/lib/protocol/chain/evmAlloc";
import { readAlloc } from "./allocJson";

interface Dump {
  readonly root?: unknown;
  readonly next?: unknown;
  readonly accounts: Readonly<Record<string, unknown>>;
}

const PREIMAGES = "run geth with --cache.preimages from its first block";
const NO_ADDRESS = `got an account without its address; ${PREIMAGES}`;

export function isDump(json: unknown): json is Dump {
  const { root, accounts } = Object(json);
  if (typeof accounts !== "object" || accounts === null) return false;
  return root !== undefined || Object.values(accounts).some((account) => "codeHash" in Object(account));
}

/** By default, geth prints a line with the state root, and then a line for each account. */
export const isDumpLine = (json: unknown): boolean => "root" in Object(json) && !("accounts" in Object(json));

/** Stops reading at the first line that is wrong. */
export function dumpOfLines(lines: Iterable<Result<unknown, string>>): Result<Dump, string> {
  const accounts = new Map<string, unknown>();
  let root: unknown;
  for (const line of lines) {
    if (!line.ok) return line;
    const account = Object(line.value);
    if (root === undefined && accounts.size === 0 && "root" in account && !("balance" in account)) {
      root = account.root;
      continue;
    }
    if (typeof account.address !== "string") return err(NO_ADDRESS);
    if (accounts.has(account.address)) return err(`got the account ${account.address.slice(0, 42)} twice`);
    accounts.set(account.address, account);
  }
  return ok({ root, accounts: Object.fromEntries(accounts) });
}

export function readDump({ root, next, accounts }: Dump): Result<Alloc, string> {
  if (next)
    return err(
      'got one page of a dump, which has the field "next"; want all accounts, from `geth dump` without --limit',
    );
  const alloc: AllocAccount[] = [];
  const leaves: Leaf[] = [];
  for (const [key, given] of Object.entries(accounts)) {
    if (key.startsWith("pre(")) return err(NO_ADDRESS);
    const { root: storageRoot, codeHash, address: _address, key: _hash, ...fields } = Object(given);
    const read = readAlloc({ [key]: fields });
    if (!read.ok) return read;
    const address = hexOf(key);
    const { nonce = 0, balance = "0", code = new Uint8Array(), storage = [] } = read.value[0] ?? {};
    const ownCodeHash = keccak256(code, { as: "Hex" });
    if (differs(codeHash, ownCodeHash))
      return err(`the code of ${address} does not match its codeHash; dump without --nocode. ${accept("codeHash")}`);
    const ownRoot = rootOf(storage.map(({ slot, value }) => leafOf(`0x${slot}`, integerOf(`0x${value}`))));
    if (differs(storageRoot, ownRoot))
      return err(
        `the storage of ${address} does not match its root; dump without --nostorage, and ${PREIMAGES}. ${accept("root")}`,
      );
    leaves.push(leafOf(address, [integerOf(nonce), integerOf(`0x${balance}`), ownRoot, ownCodeHash]));
    alloc.push(...read.value);
  }
  if (new Set(leaves.map(({ path }) => path)).size < leaves.length) return err("got an account twice");
  if (differs(root, rootOf(leaves)))
    return err(
      `the accounts do not match the dump's state root, so some are missing or changed; dump without --limit and --start, and ${PREIMAGES}. ${accept("root")}`,
    );
  return ok(alloc.toSorted((a, b) => (a.address < b.address ? -1 : 1)));
}

const accept = (field: string): string => `To accept the difference, delete that field "${field}"`;
const hexOf = (text: string): Hex => `0x${text.replace(/^0x/i, "").toLowerCase()}`;
const differs = (given: unknown, own: Hex): boolean => given !== undefined && hexOf(String(given)) !== own;

/** RLP writes an integer without leading zero bytes. */
const integerOf = (value: Hex | number): Hex =>
  fromNumber(BigInt(value), { size: 32 }).replace(/^0x(00)*/, "0x") as Hex;

type Item = Hex | readonly Item[];

interface Leaf {
  /** 64 hexadecimal digits. */
  readonly path: string;
  readonly value: Hex;
}

const leafOf = (key: Hex, value: Item): Leaf => ({ path: keccak256(key).slice(2), value: rlp(value) });

/** A slot that the file has twice counts once here, and `piecesOf` refuses it. */
const rootOf = (leaves: readonly Leaf[]): Hex =>
  keccak256(rlp(nodeOf([...new Map(leaves.map((leaf) => [leaf.path, leaf])).values()], 0)));

/** The node of the Merkle Patricia trie (Yellow Paper, appendix D) for leaves whose paths agree before `depth`. */
function nodeOf(leaves: readonly Leaf[], depth: number): Item {
  const [first] = leaves;
  if (first === undefined) return "0x";
  const compact = (path: string, flag: number): Hex => `0x${path.length % 2 ? flag + 1 : `${flag}0`}${path}`;
  if (leaves.length === 1) return [compact(first.path.slice(depth), 2), first.value];
  let end = depth;
  while (leaves.every(({ path }) => path[end] === first.path[end])) end++;
  if (end > depth) return [compact(first.path.slice(depth, end), 0), childOf(leaves, end)];
  const under = (digit: string) => leaves.filter(({ path }) => path[depth] === digit);
  return [...Array.from("0123456789abcdef", (digit) => childOf(under(digit), depth + 1)), "0x"];
}

/** A node of fewer than 32 bytes stands in its parent. */
function childOf(leaves: readonly Leaf[], depth: number): Item {
  const node = nodeOf(leaves, depth);
  const encoded = rlp(node);
  return encoded.length < 2 + 2 * 32 ? node : keccak256(encoded);
}
