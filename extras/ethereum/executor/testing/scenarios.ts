/** A table of four executors that has a paying account, and the scenarios that several test files play on it. */
import { numberToHex } from "viem";
import { expect } from "vitest";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { ACCOUNTS, secondRules, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { Policy } from "@/extras/ethereum/executor/types";
import { present } from "@/lib/base/assert";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { createTestTable } from "./testTable";

export const SEATS = ["a", "b", "c", "d"];
/** Stores 1 to 200 in the slots 1 to 200, and leaves one byte of code. */
const FILLING = "0x60c85b808055600190038060025760016000f3";

export async function startTable(policy: Partial<Policy> = {}, params: Partial<EvmParams> = {}, running = SEATS) {
  const table = await createTestTable(SEATS, testGenesis({ ...secondRules(), ...params }));
  for (const name of running) table.start(name, policy);
  const chainId = chainIdOf(table.genesis.networkId, table.genesis.params);
  let nonce = 0;
  const next = (fields: object) => sign(ACCOUNTS[0], { chainId, nonce: nonce++, ...fields });
  const payment = () => next({ to: numberToHex(4_096 + (nonce % 4), { size: 20 }), value: 1n });
  const node = (name: string) => present(table.nodes.get(name), "a node");
  async function pay(blocks: number): Promise<void> {
    for (let i = 0; i < blocks; i++) table.order([await payment()]);
  }
  const deploy = async () => table.order([await next({ data: FILLING, gas: 5_000_000n })]);
  return { ...table, node, status: (name: string) => node(name).executor.status(), payment, pay, deploy };
}

/** A table whose newest block has a certified state with two contracts. */
export async function oldTable(policy: Partial<Policy> = {}) {
  const table = await startTable(policy);
  await table.deploy();
  await table.deploy();
  await table.pay(4);
  return table;
}

/** Changes or drops (null) the snapshot chunks of a response. */
export type Lie = (values: readonly Uint8Array<ArrayBuffer>[]) => typeof values | null;

/** Three of four peers lie to a new node, which must still sync. */
export async function expectSyncDespite(lie: Lie): Promise<void> {
  const table = await oldTable();
  let lied = 0;
  for (const name of ["a", "b", "c"])
    table.node(name).filter = (message) => {
      if (message.type !== "pieces") return message;
      lied++;
      const values = lie(message.values);
      return values && { ...message, values };
    };
  const joined = table.start("new", { first: 5 });
  table.wait(10_000);
  await table.pay(2);
  expect(lied).toBe(3);
  expect(joined.chain?.head()).toEqual(table.node("a").chain?.head());
  expect([joined.chain?.header(5), joined.chain?.block(6)]).toEqual([null, table.node("a").chain?.block(6)]);
}
