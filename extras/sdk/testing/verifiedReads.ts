/** Test support: a certified chain behind the global `fetch`, and what the tests read from it. */
import { vi } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { STORE } from "@/extras/ethereum/rpc/testing/contracts";
import { STORE_ABI } from "@/extras/ethereum/rpc/testing/testServer";
import { certifiedChain } from "./certifiedChain";

export const ALICE = { address: ACCOUNTS[0].address };
export const STORED = { address: STORE, abi: STORE_ABI, functionName: "get" } as const;

export async function setUp(...given: Parameters<typeof certifiedChain>) {
  const made = await certifiedChain(...given);
  vi.stubGlobal("fetch", made.fetch);
  return made;
}
