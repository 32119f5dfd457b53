/**
 * Answers `eth_sendTransaction` with an error if the transaction has failed in its block, as Hardhat's node does. Hardhat
 * sends a fixed gas limit to that node, so no estimate fails, and its matchers take the revert's data from this error.
 */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import type { Derived } from "@/extras/ethereum/chain/types";
import { revertError } from "@/extras/ethereum/rpc/calls";
import { RpcError } from "@/extras/ethereum/rpc/errors";

interface Request {
  readonly hash: Hex;
  /** Null unless the transaction has failed. */
  revertData: Hex | null;
}

/** @param send resolves when the transaction has been executed, if that happens soon */
export function createReverts(send: (raw: Hex) => Promise<Hex>) {
  const requests = new Set<Request>();
  return {
    async send(raw: Hex): Promise<Hex> {
      const request: Request = { hash: keccak256(raw), revertData: null };
      requests.add(request);
      await send(raw).finally(() => requests.delete(request));
      if (request.revertData === null) return request.hash;
      const { code, message, data } = revertError(request.revertData);
      throw new RpcError(code, `${message} (transaction ${request.hash})`, data);
    },
    onDerived({ blocks, reverts }: Derived): void {
      const failed = new Set(
        blocks.flatMap(({ transactions }) => transactions.filter((tx) => !tx.success).map((tx) => tx.hash)),
      );
      for (const request of requests)
        if (failed.has(request.hash)) request.revertData = reverts.get(request.hash) ?? "0x";
    },
  };
}
