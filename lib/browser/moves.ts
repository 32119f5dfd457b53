/** Which transactions of a block are moves (docs/specification/moves.md). Every tab must decide that in the same way. */
import { fromHex, toHex } from "@/lib/base/bytes";
import { boundedJson } from "@/lib/base/json";
import type { Block } from "@/lib/client/values";
import { type ChainConfig, seatOf } from "@/lib/protocol/chain/genesis";
import { MOVE_JSON_LIMITS, moveBytes, moveIn, type SignedMove } from "@/lib/protocol/chain/move";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { loadPrimitives } from "@/lib/protocol/envelope/primitives";
import type { FinalMove } from "./api";

export interface ReadMove extends FinalMove<unknown> {
  /** See {@link nameOf}. */
  readonly name: string;
}

/** Two transactions with the same name are the same move. */
export const nameOf = ({ author, nonce }: SignedMove): string => `${author}${toHex(nonce)}`;

/** A byte order mark stays, and so is no JSON. */
const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns a function that takes the blocks of one namespace in their order, and resolves to the new moves of each. */
export function createMoveReader(
  subtle: SubtleCrypto | undefined,
): (block: Block, set: ChainConfig) => Promise<readonly ReadMove[]> {
  // Any peer can submit forgeries, and every later reader checks them. With noble, each would cost as much as many moves.
  const verifier = createVerifier(subtle, async (signature, bytes, key) =>
    (await loadPrimitives()).verify({ key, bytes, signature }),
  );
  const seen = new Set<string>();
  return async ({ header: { height, timestampMs }, txIds, body }, set) => {
    const checked = body.map(async ({ namespace, payload }, at): Promise<ReadMove | null> => {
      const signed = moveIn(namespace, payload);
      const seat = signed && seatOf(set, signed.author);
      if (signed === null || seat === null || seen.has(nameOf(signed))) return null;
      if (!(await verifier.verify(signed.signature, moveBytes(set.networkId, signed), fromHex(signed.author))))
        return null;
      const author = { seat, name: set.validators[seat]?.name ?? "", key: signed.author };
      try {
        const move = boundedJson(UTF8.decode(signed.json), MOVE_JSON_LIMITS);
        return { name: nameOf(signed), author, move, id: txIds[at] as string, height, timestampMs };
      } catch {
        return null;
      }
    });
    // A block can have two copies of a move.
    return (await Promise.all(checked)).flatMap((move) =>
      move === null || seen.size === seen.add(move.name).size ? [] : [move],
    );
  };
}
