/**
 * P40: the bytes of the message `upgrade`. Release 1.1.0 has no message that asks for an upgrade. But if a `hello` has a genesis
 * with an unknown parameter, it logs the parameter's name with "this table needs a later release", and closes the link. So these
 * bytes are the start of such a `hello`, and can never change.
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
