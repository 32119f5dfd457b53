/**
 * P19: the message with which an observer proves that it may submit transactions. The observer must hold one of the
 * keys in the chain parameter `submitters`. With that key it signs its own session key, the public key that identifies
 * this run of its tab or process.
 *
 * Another peer cannot reuse the proof, because the connection handshake makes each peer prove that it holds its session
 * key.
 */
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import { fixedBytes, literal, struct } from "./codec";
import { type PublicKey, publicKeyPart } from "./ids";

export interface SubmitterProof {
  readonly type: "submitter";
  readonly key: PublicKey;
  /** The sender's session key: the public key that identifies this run of its tab or process. */
  readonly session: PublicKey;
  readonly signature: Bytes;
}

/** The bytes that the submitter key signs. */
export const submitterBytes = (session: PublicKey): Bytes => concatBytes(ascii("rt/submitter/v1"), fromHex(session));

export const submitterProofPart = struct<SubmitterProof>({
  type: literal("submitter"),
  key: publicKeyPart,
  session: publicKeyPart,
  signature: fixedBytes(64),
});
