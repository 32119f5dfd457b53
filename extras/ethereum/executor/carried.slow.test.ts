import { fromNumber, type Hex } from "ox/Hex";
import { expect, test } from "vitest";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { ACCOUNTS, GENESIS_TIME_MS, secondRules, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { carriedRemainder, carriedState } from "@/extras/ethereum/snapshot/carried";
import { cutRemainder } from "@/extras/ethereum/snapshot/remainder";
import { install, readCertified } from "@/extras/ethereum/snapshot/store";
import { present } from "@/lib/base/assert";
import { createTestTable } from "./testing/testTable";

const [alice, bob] = ACCOUNTS;
const RULES = secondRules({ chainId: 7, idleSeconds: 0 });
const pay = (nonce: number) => sign(alice, { chainId: 7, nonce, to: bob.address });
const HISTORY = "0x0000f90827f1c53a10cb7a02335b175320002935";
const BEACON_ROOTS = "0x000f3df6d732807ef1319fb7b8bb8522d0beac02";
const SEATS = ["a", "b", "c", "d"];

/** The old chain has executed one payment, and has opened and skipped the third. Its time is an hour ahead of the new table's. */
async function carryOver() {
  const old = await createTestTable(["old"], testGenesis(RULES));
  const { storage } = old.start("old");
  const later = { timestampMs: GENESIS_TIME_MS + 3_600_000 };
  const transactions = [{ id: "00".repeat(32), payload: await pay(2), isOpened: true as const }];
  old.order([await pay(0)], (block) => ({
    ...block,
    ...later,
    transactions: [...transactions, ...block.transactions],
  }));
  const { certificate, remainder: before } = present(readCertified(storage), "a certified state");
  const { blockNumber, blockHash, stateRoot, tableHeight } = certificate.state;
  const remainder = carriedRemainder(before, RULES.rules, GENESIS_TIME_MS);
  const carriedFrom = {
    ...{ networkId: old.genesis.networkId, height: tableHeight, logRoot: "00".repeat(32), blockNumber },
    ...{
      blockHash: blockHash.slice(2),
      stateRoot: stateRoot.slice(2),
      remainderHash: cutRemainder(remainder).hash.slice(2),
    },
  };
  const genesis: EvmGenesis = { ...testGenesis({ ...RULES, accounts: [], carriedFrom }), networkId: "ab".repeat(32) };
  const seeded = createMemoryStorage();
  const pieces = storage.entries("state", Uint8Array.of(0), Uint8Array.of(255), 999);
  seeded.write(pieces.map((row) => ["state", ...row]));
  const first = { certificate: present(carriedState(genesis) ?? undefined, "a state"), hasQuorum: false, remainder };
  Array.from(install(seeded, genesis.networkId, first, false));
  return { table: await createTestTable(SEATS, genesis), seeded, head: old.nodes.get("old")?.chain?.head() };
}

test("E21: validators of a new table wait for the old table's Ethereum state, load it from a peer, and continue the chain", async () => {
  const { table, seeded, head } = await carryOver();
  const seats = SEATS.map((name) => table.start(name, { history: "none" }));
  table.order([await pay(1), await pay(2)]);
  table.wait(200_000);
  for (const { executor } of seats) expect(executor.status().waiting).toContain("--from");

  const holder = table.start("holder", { storage: seeded });
  table.wait(30_000);
  for (let at = 0; at < 3; at++) table.order();
  for (const { executor } of seats)
    expect(executor.status().certified).toMatchObject({ tableHeight: 4, blockNumber: 2 });
  // E13 still refuses the third payment.
  expect(holder.chain?.block(2)).toMatchObject({ parentHash: head?.hash, transactions: [{ raw: await pay(1) }] });
  expect(holder.chain?.head().timestamp).toBeGreaterThanOrEqual(head?.timestamp ?? Number.NaN);
});

test("E21: after a chain moves to a new table, the EIP-2935 and EIP-4788 contracts serve blocks from before and after the move", async () => {
  const { table, seeded, head } = await carryOver();
  const holder = table.start("holder", { storage: seeded });
  table.order([await pay(1)], (block) => ({ ...block, timestampMs: GENESIS_TIME_MS + 120_000 }));
  const chain = present(holder.chain, "the carried chain");
  const state = present(chain.stateAt(2), "the new state");
  const call = { from: alice.address, value: 0n, gas: 100_000, gasPrice: 0n };
  function ask(to: Hex, key: number) {
    const result = chain.engine.call(state, chain.head(), { ...call, to, data: fromNumber(key, { size: 32 }) });
    return result.type === "success" ? result.output : result.type;
  }
  const blocks = [present(head, "the old head"), chain.head()];
  expect([0, 1].map((number) => ask(HISTORY, number))).toEqual(blocks.map(({ parentHash }) => parentHash));
  expect(blocks.map(({ timestamp }) => ask(BEACON_ROOTS, timestamp))).toEqual(
    blocks.map(({ parentBeaconBlockRoot }) => parentBeaconBlockRoot),
  );
});

test("E21: a new gateway starts from the state migrated from the old table, or from a later state once validators have pruned it", async () => {
  const { table, seeded } = await carryOver();
  for (const name of SEATS) table.start(name, { history: "none", ...(name === "a" && { storage: seeded }) });
  const grow = (count: number) => {
    for (let at = 0; at < count; at++) table.order([faucetRequest(`0x${`${table.blocks.length}`.padStart(40, "0")}`)]);
  };
  grow(30);
  const [early, tab] = [table.start("early", { history: "all" }), table.start("tab")];
  grow(10);
  expect(early.chain?.firstBlock()).toBe(1);
  expect(tab.chain?.firstBlock()).toBeGreaterThan(20);

  for (const name of ["early", "tab"]) table.nodes.delete(name);
  grow(290);
  const late = table.start("late", { history: "all" });
  grow(12);
  expect(late.chain?.firstBlock()).toBeGreaterThan(300);
  expect(late.executor.status()).toMatchObject({ divergedAt: null, certified: { tableHeight: 342 } });
});
