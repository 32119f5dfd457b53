/** `roundtable_getWitness`: the trie nodes and the code that a call reads, so that a client can run the call itself. */
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { parseCall } from "./callFields";
import { callAt } from "./calls";
import { CODES, RpcError } from "./errors";
import { hexOf, invalid, type Methods, parseState } from "./params";

/** Enough for a few thousand slots of a large trie. The gas of one call could read hundreds of megabytes of code. */
const WITNESS_BYTES_MAX = 4 * 2 ** 20;
export const WITNESS_ITEMS_MAX = 32_768;

export const witnessMethods = (chain: EvmChain): Methods => ({
  /** Takes the parameters of `eth_call`. A call that reverts or halts has a witness too. */
  roundtable_getWitness([transaction, block, stateOverrides, blockOverrides]) {
    if (block === "pending") throw invalid("block", "a block that exists");
    const request = parseCall(chain, transaction, stateOverrides, blockOverrides);
    const { header, state } = parseState(chain, block);
    const values = new Map<string, Hex>();
    let bytes = 0;
    function get(key: Bytes): Bytes | undefined {
      // Each key ends with the hash of its value.
      const [hash, value] = [toHex(key.subarray(-32)), state.reader.get(key)];
      if (value === undefined || values.has(hash)) return value;
      bytes += value.length;
      if (bytes > WITNESS_BYTES_MAX || values.size === WITNESS_ITEMS_MAX) throw tooLarge();
      values.set(hash, hexOf(value));
      return value;
    }
    callAt(chain, request, { state: { root: state.root, reader: { get } }, context: header });
    return [...values.values()];
  },
});

const tooLarge = () =>
  new RpcError(
    CODES.responseTooLarge,
    `witness too large: the limits are ${WITNESS_BYTES_MAX} bytes and ${WITNESS_ITEMS_MAX} items; split the call`,
  );
