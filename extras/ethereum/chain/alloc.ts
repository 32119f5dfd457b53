/** E15: finds the pieces of the first state's accounts in the table's blocks. */

import type { FirstAccount } from "@/extras/ethereum/engine/types";
import type { Bytes } from "@/lib/base/bytes";
import { type Alloc, type AllocAccount, allocIn, isPiece, pieceHash } from "@/lib/protocol/chain/evmAlloc";
import type { EvmGenesis, TableBlock } from "./types";

/** What a new chain starts from besides its genesis. */
export interface Origin {
  readonly alloc: Alloc;
  /** The derivation begins with the table block after this one. */
  readonly tableHeight: number;
}

/** Of a genesis that lists no pieces. */
export const PLAIN_ORIGIN: Origin = { alloc: [], tableHeight: 0 };

/** The returned function takes the table's blocks from height 1, and gives the number of missing pieces, or else the origin. */
export function collectAlloc({ params }: EvmGenesis): (block: TableBlock) => Origin | number {
  const hashes = params.rules?.alloc ?? [];
  const found = new Map<string, Bytes>();
  return ({ height, transactions }) => {
    for (const { payload } of transactions) {
      const hash = isPiece(payload) ? pieceHash(payload) : "";
      if (hashes.includes(hash)) found.set(hash, payload.slice());
    }
    const pieces = hashes.flatMap((hash) => [found.get(hash)].filter((piece) => piece !== undefined));
    return pieces.length < hashes.length
      ? hashes.length - pieces.length
      : { alloc: allocIn(pieces), tableHeight: height };
  };
}

export const firstAccountOf = ({ address, balance, nonce, code, storage }: AllocAccount): FirstAccount => ({
  address: `0x${address}`,
  balance: BigInt(`0x${balance}`),
  nonce,
  code,
  storage: storage.map(({ slot, value }) => [`0x${slot}`, BigInt(`0x${value}`)]),
});
