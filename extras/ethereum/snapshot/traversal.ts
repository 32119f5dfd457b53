/** E18: finds all pieces of a signed state, from its two roots down, and checks each. It does not care where they come from. */

import type { SignedState } from "@/extras/ethereum/certificates/format";
import { pageKey } from "@/extras/ethereum/chain/opened";
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import { HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { childrenOf, isPieceOf, keyOf, PIECE, type Wanted } from "./pieces";
import { REMAINDER, slicesOf } from "./remainder";

export interface Traversal {
  /** Hands out pieces that no earlier call has. It prefers the deepest, so that few are known and missing at a time. */
  next(countMax: number): Wanted[];
  /** Takes the value of a piece that `next` has handed out, once. False if the value is wrong; the piece is then still missing. */
  accept(wanted: Wanted, value: Bytes): boolean;
  /** The walk is complete when nothing is `missing`. `bytes` counts keys and values. */
  readonly progress: Readonly<Record<"pieces" | "bytes" | "missing", number>>;
  /** Only for a complete walk. */
  remainder(): Bytes;
}

export function createTraversal({ stateRoot, remainderHash }: SignedState): Traversal {
  const stack: Wanted[] = [{ key: keyOf(PIECE.accountNode, stateRoot) }, { key: keyOf(PIECE.index, remainderHash) }];
  const progress = { pieces: 0, bytes: 0, missing: stack.length };
  /** Accounts can share code, and parts can be equal. No other piece is named twice. */
  const named = new Set<string>();
  const parts = new Map<string, Bytes>();
  let index: readonly Bytes[] = [];
  const remainder = () => concatBytes(...index.map((key) => present(parts.get(toHex(key)), "a part")));

  function piecesIn(wanted: Wanted, value: Bytes): readonly Wanted[] {
    if (wanted.key[0] === PIECE.index) {
      index = slicesOf(value, HASH_BYTES).map((hash) => keyOf(PIECE.part, hash));
      return index.map((key) => ({ key }));
    }
    if (wanted.key[0] !== PIECE.part) return childrenOf(wanted, value);
    parts.set(toHex(wanted.key), value);
    if (!index.every((key) => parts.has(toHex(key)))) return [];
    return REMAINDER.decode(remainder()).opened.pages.map((page) => ({ key: pageKey(page) }));
  }

  function want(wanted: Wanted): void {
    if (wanted.key[0] === PIECE.code || wanted.key[0] === PIECE.part) {
      if (named.has(toHex(wanted.key))) return;
      named.add(toHex(wanted.key));
    }
    stack.push(wanted);
    progress.missing++;
  }

  return {
    next: (countMax) => stack.splice(Math.max(0, stack.length - countMax)),
    accept(wanted, value) {
      if (!isPieceOf(wanted.key, value)) return false;
      piecesIn(wanted, value).forEach(want);
      progress.missing--;
      progress.pieces++;
      progress.bytes += wanted.key.length + value.length;
      return true;
    },
    progress,
    remainder,
  };
}
