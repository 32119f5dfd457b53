/**
 * One WebRTC signaling message from one session to another. The sender signs all of it, which binds the DTLS
 * fingerprint in the SDP to the session key. Whoever forwards a dial message (the server, a neighbour in the mesh, another
 * tab of this browser) can only drop, delay or repeat it. Receivers detect repetitions by `seq` and `connectionId`
 * (lib/network/links). (P26)
 * On the wire, its type and its field are named `envelope`.
 */
import * as z from "zod/mini";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { codec, hexOf, struct, textUpTo, u8, u64 } from "@/lib/protocol/chain/codec";
import type { Verified } from "@/lib/protocol/chain/messages";
import { roomCodePart } from "@/lib/protocol/chain/names";
import { ascii } from "@/lib/protocol/crypto/hash";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import {
  bytesOf,
  choicePart,
  connectionField,
  countField,
  roomField,
  type SessionId,
  type SignatureHex,
  sessionField,
  signatureField,
  textField,
} from "./fields";
import { SIGNAL_VERSION } from "./presence";
import { type Refusal, refuse } from "./problem";

/** A data-channel offer is about 1 KB; with many candidates inside it stays far below this. */
export const DIAL_BODY_BYTES_MAX = 16 * 1024;

/** `poke` is a dial request: the side that must not offer asks the other one for an offer. */
const KINDS = ["offer", "answer", "candidate", "poke"] as const;
export type DialMessageKind = (typeof KINDS)[number];

export const dialMessageSchema = z.strictObject({
  version: z.int().check(z.minimum(0), z.maximum(0xff)),
  room: roomField,
  from: sessionField,
  to: sessionField,
  /** 128 random bits per dial, in hexadecimal. */
  connectionId: connectionField,
  /** Grows with every dial message of the sender. */
  seq: countField,
  kind: z.enum(KINDS),
  body: textField(DIAL_BODY_BYTES_MAX),
  issuedAtMs: countField,
  signature: signatureField,
});
export type DialMessage = z.output<typeof dialMessageSchema>;
export type UnsignedDialMessage = Omit<DialMessage, "signature">;

export async function signDialMessage(
  dialMessage: UnsignedDialMessage,
  sessionKey: Pick<SigningKey, "sign">,
): Promise<DialMessage> {
  return { ...dialMessage, signature: toHex(await sessionKey.sign(dialMessageBytes(dialMessage))) as SignatureHex };
}

/** Checks version and signature only. Addressee, age and replay are checked by the receiver. */
export async function verifyDialMessage(
  dialMessage: DialMessage,
  verifier: Verifier,
): Promise<Result<Verified<DialMessage>, Refusal>> {
  if (dialMessage.version !== SIGNAL_VERSION)
    return err(refuse("wrong-version", `got signaling version ${dialMessage.version}, want ${SIGNAL_VERSION}`));
  if (await verifier.verify(bytesOf(dialMessage.signature), dialMessageBytes(dialMessage), fromHex(dialMessage.from)))
    return ok(dialMessage as Verified<DialMessage>);
  return err(refuse("bad-signature", "got a dial message that its sender did not sign"));
}

const TAG = ascii("rt/envelope/v1");

const unsignedCodec = codec(
  "dial message",
  struct<UnsignedDialMessage>({
    version: u8,
    room: roomCodePart,
    from: hexOf<SessionId>(32),
    to: hexOf<SessionId>(32),
    connectionId: hexOf<string>(16),
    seq: u64,
    kind: choicePart(KINDS),
    body: textUpTo(DIAL_BODY_BYTES_MAX),
    issuedAtMs: u64,
  }),
);

/** What the sender signs. */
const dialMessageBytes = (dialMessage: UnsignedDialMessage): Bytes =>
  concatBytes(TAG, unsignedCodec.encode(dialMessage));
