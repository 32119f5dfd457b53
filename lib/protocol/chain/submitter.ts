/**
 * P19: an observer's proof that it holds a key from the parameter `submitters`. The submitter key signs the observer's
 * session key, which identifies one run of a tab or process to its peers. A copied proof is useless to another peer,
 * because that peer would also have to prove in the link handshake that it holds the session key.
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
