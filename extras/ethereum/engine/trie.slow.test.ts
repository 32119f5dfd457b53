import { keccak256 } from "ox/Hash";
import { concat, fromBytes, type Hex, trimLeft } from "ox/Hex";
import * as Rlp from "ox/Rlp";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { Damage } from "./damage";
import { SYSTEM_CONTRACTS } from "./systemContracts";
import { address, BLOCK, createTestState, engine, SENDER, STORE_PAIRS, sign, word } from "./testing/testState";

type Item = Hex | readonly Item[];
type Entry = readonly [path: string, value: Hex];

/** Appendix D of the Yellow Paper, which builds a trie from all its entries and shares no code with the engine. */
function nodeOf(entries: readonly Entry[]): Item {
  if (entries[0] === undefined) return "0x";
  const [first, value] = entries[0];
  const compact = (path: string, flag: number): Hex => (path.length % 2 ? `0x${flag + 1}${path}` : `0x${flag}0${path}`);
  if (entries.length === 1) return [compact(first, 2), value];
  function below(prefix: string): Item {
    const matching = entries.filter(([path]) => path.startsWith(prefix));
    const node = nodeOf(matching.map(([path, each]) => [path.slice(prefix.length), each]));
    return Rlp.fromHex(node).length < 66 ? node : keccak256(Rlp.fromHex(node));
  }
  const shared = [...first].findIndex((nibble, i) => entries.some(([path]) => path[i] !== nibble));
  if (shared > 0) return [compact(first.slice(0, shared), 0), below(first.slice(0, shared))];
  return [...[..."0123456789abcdef"].map(below), "0x"];
}

const storageRootOf = (slots: ReadonlyMap<Hex, Hex>): Hex =>
  keccak256(
    Rlp.fromHex(nodeOf([...slots].map(([slot, value]) => [keccak256(slot).slice(2), Rlp.fromHex(trimLeft(value))]))),
  );

test("a storage trie with one slot has the same root as in other Ethereum clients", () => {
  const { run, deploy, account } = createTestState();
  const to = deploy(STORE_PAIRS);
  run({ to, data: concat(word(0), word(1)) });
  expect(account(to).storageRoot).toBe("0x821e2556a290c86405f8160a2d662042a431ba456b9db265c79bb837c04be5f0");
});

test("random writes and deletions give the Yellow Paper's trie roots, and leave no unreachable nodes in the store", () => {
  const { run, deploy, account, store, state } = createTestState();
  // Both contracts get the same writes, one block apart, so that one deletes nodes that the other still has.
  const [first, second] = [deploy(STORE_PAIRS), deploy(STORE_PAIRS)];
  // Paths that start with the same nibbles produce extension nodes.
  const slots = Array.from({ length: 6000 }, (_, i) => word(i)).filter((slot) =>
    /^0x(00|1a[0-3])/.test(keccak256(slot)),
  );
  const model = new Map<Hex, Hex>();
  let [seed, previous]: [number, Hex] = [1, "0x"];
  function random(bound: number): number {
    seed = (seed * 48_271) % 0x7fffffff;
    return seed % bound;
  }
  for (let block = 0; block < 60; block++) {
    const lagging = storageRootOf(model);
    const isDeleting = block % 20 >= 10;
    const chosen =
      block % 20 === 19 ? slots : Array.from({ length: 6 }, () => present(slots[random(slots.length)], "a slot"));
    const pairs = chosen.map((slot) => [slot, word(isDeleting ? 0 : random(3))] as const);
    for (const [slot, value] of pairs) value === word(0) ? model.delete(slot) : model.set(slot, value);
    const data = concat(...pairs.flat());
    run({ to: first, data }, { to: second, data: previous }, { to: address(0x1000 + block), value: 1n });
    previous = data;
    expect([account(first).storageRoot, account(second).storageRoot]).toEqual([storageRootOf(model), lagging]);
  }
  const used = new Set<Hex>();
  function get(key: Bytes): Bytes | undefined {
    used.add(fromBytes(key));
    return state().reader.get(key);
  }
  const watched = { root: state().root, reader: { get } };
  const counting = Array.from({ length: 60 }, (_, i) => word(i));
  const timestamps = [word(BLOCK.timestamp % 8191), word((BLOCK.timestamp % 8191) + 8191)];
  for (const each of [first, second, SENDER, BLOCK.coinbase, ...SYSTEM_CONTRACTS.map((each) => each.address)]) {
    engine.proof(watched, each, [...slots, ...counting, word(60), word(61), ...timestamps]);
    engine.code(watched, each);
  }
  for (let i = 0; i < 60; i++) expect(engine.account(watched, address(0x1000 + i)).balance).toBe(1n);
  expect(used).toEqual(new Set(store.keys()));
});

test("account and storage proofs are hash chains from the trie root to the value", () => {
  const { run, deploy, account, state } = createTestState();
  const to = deploy(STORE_PAIRS);
  run({ to, data: concat(word(1), word(0x11), word(2), word(0x22)) });
  const { storageRoot, codeHash } = account(to);
  function lastOf(root: Hex, nodes: readonly Hex[] = []): unknown {
    for (const [i, node] of nodes.entries()) expect(nodes[i - 1] ?? root).toContain(keccak256(node).slice(2));
    return Rlp.toHex(present(nodes.at(-1), "a node")).at(-1);
  }
  const proof = engine.proof(state(), to, [word(2), word(3)]);
  expect(lastOf(state().root, proof.account)).toBe(Rlp.fromHex(["0x01", "0x", storageRoot, codeHash]));
  expect(proof.storage.map((nodes) => lastOf(storageRoot, nodes))).toEqual(["0x22", "0x"]);
  expect(engine.proof(state(), SENDER, [word(1)]).storage).toEqual([[]]);
});

test("if a storage read throws or returns a missing or corrupt value, execution fails and the engine stays usable", () => {
  const { deploy, state } = createTestState();
  const signed = present(engine.recover(sign({ to: deploy(STORE_PAIRS), nonce: 1 })), "a sender");
  let reads = 0;
  function execute(failAt: number, error: () => Bytes | undefined) {
    reads = 0;
    const get = (key: Bytes) => (reads++ === failAt ? error() : state().reader.get(key));
    return engine.execute({ root: state().root, reader: { get } }, { ...BLOCK, number: 2 }, [signed]);
  }
  function broken(): never {
    throw new Error("The disk is broken.");
  }
  const expected = execute(-1, broken);
  for (const at of Array(reads).keys()) {
    expect(() => execute(at, broken)).toThrow("The disk is broken.");
    expect(() => execute(at, () => undefined)).toThrow("lacks the key");
    expect(() => execute(at, () => Uint8Array.of(0x80))).toThrow("does not match its hash");
    for (const value of [undefined, Uint8Array.of(0x80)]) expect(() => execute(at, () => value)).toThrow(Damage);
  }
  expect(execute(-1, broken)).toEqual(expected);
});
