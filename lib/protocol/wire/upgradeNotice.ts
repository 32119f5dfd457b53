/**
 * The bytes of the message `upgrade`: the start of a `hello` whose genesis has an unknown parameter. The last release sends
 * them to a peer whose `level` it has not yet heard, so a decoder must not take them for a malformed `hello`.
 */
import { concatBytes } from "@/lib/base/bytes";
import { textUpTo } from "@/lib/protocol/chain/codec";
import { namePart, roomCodePart } from "@/lib/protocol/chain/names";
import { pack } from "@/lib/protocol/chain/packing";

export const UPGRADE_NOTICE = concatBytes(
  // Wire version 1, a `hello` with a genesis, genesis version 3.
  Uint8Array.of(1, 16, 1, 3),
  pack(roomCodePart, "00000000"),
  pack(namePart, "-"),
  // The fixed parameters, and then one named parameter with an empty value.
  new Uint8Array(33),
  Uint8Array.of(0, 0, 0, 1),
  pack(textUpTo(32), "amended: upgrade Roundtable"),
  Uint8Array.of(0, 0, 0, 0),
);
