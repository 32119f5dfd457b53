/**
 * The identity of a seat on a disk without a key store: its keys as plain bytes, with the mark that tells whether it was
 * copied (P17).
 */
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { codec, fixedBytes, mapped, struct, u8, u64 } from "@/lib/protocol/chain/codec";
import { roomCodePart } from "@/lib/protocol/chain/names";
import { birthMark, bornWhole } from "@/lib/validator/storage/birth";
import type { Birth } from "@/lib/validator/storage/boot";
import type { Identity } from "@/lib/validator/storage/store";

export interface IdentityRecord {
  readonly roomCode: string;
  readonly secretKey: Bytes;
  readonly vrfSecret: Bytes;
  readonly purpose: Identity["purpose"];
  readonly createdAtMs: number;
  readonly born: Bytes;
}

const PURPOSES: readonly Identity["purpose"][] = ["seat", "practice", "observer"];

export const identityRecord = codec(
  "identity",
  struct<IdentityRecord>({
    roomCode: roomCodePart,
    secretKey: fixedBytes(32),
    vrfSecret: fixedBytes(32),
    purpose: mapped(
      u8,
      (tag) => present(PURPOSES[tag], "a purpose"),
      (purpose: Identity["purpose"]) => PURPOSES.indexOf(purpose),
    ),
    createdAtMs: u64,
    born: fixedBytes(32),
  }),
);

export function recordOf(identity: Identity): IdentityRecord {
  const { signingKey, ...rest } = identity;
  assert(signingKey.type === "raw", "a key that is written to a file is raw bytes");
  return { ...rest, secretKey: signingKey.secretKey, born: birthMark(identity) };
}

export function birthOf({ secretKey, born, ...rest }: IdentityRecord): Birth {
  const identity: Identity = { ...rest, signingKey: { type: "raw", secretKey } };
  return { identity, whole: bornWhole(identity, born) };
}
