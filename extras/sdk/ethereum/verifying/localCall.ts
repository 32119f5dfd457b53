/** Runs `eth_call` in this process, on the trie nodes and code of a witness. In the package, it is the file with the engine. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { Engine } from "@/extras/ethereum/engine/types";
import { parseCall } from "@/extras/ethereum/rpc/callFields";
import { callAt, outputOf } from "@/extras/ethereum/rpc/calls";
import { bytesOf, hexOf, quantity } from "@/extras/ethereum/rpc/params";
import { WITNESS_ITEMS_MAX } from "@/extras/ethereum/rpc/witness";
import type { Bytes } from "@/lib/base/bytes";
import { notProven } from "@/lib/client/refusals";
import type { EvmRules } from "@/lib/protocol/chain/evmParams";
import { list } from "@/lib/protocol/lightClient/forms";
import { type Ask, dataForm } from "./gateway";
import type { ProvenBlock } from "./proofs";

/** The engine also computes the roots of a block's lists, and recovers the senders of its transactions. */
export const loadBlockChecks = (): Promise<Pick<Engine, "listRoot" | "recover">> => loadEngine();

const witnessForm = list(WITNESS_ITEMS_MAX, dataForm);

/** @throws RpcError as the gateway's `eth_call` does; RoundtableError */
export async function proveCall(
  ask: Ask,
  block: ProvenBlock,
  rules: EvmRules,
  [transaction, , ...overrides]: readonly unknown[],
): Promise<Hex> {
  const chain = { chainId: block.chainId, params: () => ({ rules }), engine: await loadEngine() };
  const request = parseCall(chain, transaction, overrides[0], overrides[1]);
  const witness = await ask(witnessForm, "roundtable_getWitness", transaction, quantity(block.number), ...overrides);
  const values = new Map(witness.map(bytesOf).map((value) => [keccak256(value, { as: "Hex" }), value]));
  // Each key ends with the hash of its value. The exception ends the whole run, so no contract can catch it.
  function get(key: Bytes): Bytes {
    const hash = hexOf(key.subarray(-32));
    const value = values.get(hash);
    if (value === undefined) throw notProven(`the call's witness lacks the trie node or code with hash ${hash}`);
    return value;
  }
  return outputOf(callAt(chain, request, { state: { root: block.stateRoot, reader: { get } }, context: block }));
}
