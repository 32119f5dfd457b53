/** The state for `eth_getProof`. On a chain with a Layer 1, users need old proofs to get their ether out (B5). */
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { RpcError } from "./errors";
import { parseState } from "./params";

/** @throws RpcError with geth's code and text. If the state is pruned, the way to get it follows that text. */
export function stateToProve(chain: EvmChain, block: unknown) {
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
