/** B1: the messages that seats send through the table's log. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { codec, fixedBytes, flag, hexOf, listUpTo, literal, struct, u64, union } from "@/lib/protocol/chain/codec";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import { ascii } from "@/lib/protocol/crypto/hash";
import { DEPOSITS_AHEAD_MAX, depositPart } from "./deposit";
import type { PortalReading } from "./view";

export type Body =
  | ({ readonly type: "binding" } & StateBinding)
  /** `tableHeight` is the last table block that the seat has executed. */
  | ({ readonly type: "report"; readonly tableHeight: number } & PortalReading)
  | { readonly type: "vote"; readonly number: number };

export interface Message {
  readonly body: Body;
  /** What the sender has signed, unless the body is a vote. */
  digest(): Hex;
  readonly signature: Bytes;
}

export const MESSAGE_TAG = 0x7b;
const SIGNATURE_BYTES = 65;

const BODY = codec(
  "message of a bridge",
  union<Body>({
    binding: [0, struct({ type: literal("binding"), signingKey: hexOf<string>(32), binding: fixedBytes(64) })],
    report: [
      1,
      struct({
        type: literal("report"),
        tableHeight: u64,
        outputNumber: u64,
        l2BlockNumber: u64,
        isFrozen: flag,
        first: u64,
        deposits: listUpTo(DEPOSITS_AHEAD_MAX, depositPart),
      }),
    ],
    vote: [2, struct({ type: literal("vote"), number: u64 })],
  }),
);

/** @param sign gets the digest of the body. For a vote, it signs the output's digest instead. */
export function encodeMessage(networkId: string, body: Body, sign: (digest: Hex) => Bytes): Bytes {
  const encoded = BODY.encode(body);
  return concatBytes(Uint8Array.of(MESSAGE_TAG), encoded, sign(digestOf(networkId, encoded)));
}

/** Takes a payload that begins with the tag. Null if it is malformed. */
export function decodeMessage(networkId: string, payload: Bytes): Message | null {
  const encoded = payload.subarray(1, -SIGNATURE_BYTES);
  const body = BODY.decode(encoded);
  if (!body.ok) return null;
  return { body: body.value, digest: () => digestOf(networkId, encoded), signature: payload.slice(-SIGNATURE_BYTES) };
}

const digestOf = (networkId: string, body: Bytes): Hex =>
  keccak256(concatBytes(ascii("rt/bridge/v1"), fromHex(networkId), body), { as: "Hex" });
