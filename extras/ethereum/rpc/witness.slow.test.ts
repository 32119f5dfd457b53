/** extras/sdk/ethereum/verifying tests that a witness suffices for its call. */
import { expect, test } from "vitest";
import { createTestChain } from "@/extras/ethereum/chain/testing/testChain";
import { toHex } from "@/lib/base/bytes";
import { addressOf } from "./testing/contracts";
import { witnessMethods } from "./witness";

test("roundtable_getWitness returns the state data for a call without duplicates, and fails above its size limit", async () => {
  const { chain } = await createTestChain();
  const contracts = Array.from({ length: 180 }, (_, i) => ({
    address: addressOf(1_000 + i),
    balance: 0n,
    code: new Uint8Array(24_576).fill(i),
  }));
  const { stateRoot: root, changes } = chain.engine.genesis(contracts);
  const stored = new Map(changes.written.map(([key, value]) => [toHex(key), value]));
  const methods = witnessMethods({
    ...chain,
    stateAt: () => ({ root, reader: { get: (key) => stored.get(toHex(key)) } }),
  });
  /** The call runs EXTCODESIZE on so many contracts. */
  function witnessOf(count: number, block = "latest") {
    const code = contracts.slice(0, count).map(({ address }) => `73${address.slice(2)}3b50`);
    return methods.roundtable_getWitness?.([{ data: `0x${code.join("")}` }, block]) as readonly string[];
  }
  const witness = witnessOf(160);
  expect(witness.filter((item) => item.length > 40_000)).toHaveLength(160);
  expect(new Set(witness).size).toBe(witness.length);
  expect(() => witnessOf(180)).toThrow("witness too large");
  expect(() => witnessOf(1, "pending")).toThrow("a block that exists");
});
