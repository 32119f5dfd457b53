/**
 * What one tab tells another about its own page. The message travels through the mesh and is signed, so that a
 * neighbour that forwards it cannot change it.
 */
import * as z from "zod/mini";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { bytesOf, countField, roomField, type SignatureHex, sessionField, signatureField, textField } from "./fields";

/**
 * `sight`: which view a page shows, and what is selected. `look`: what has arrived there, or a request to pause.
 * `root`: the head of the page's Ethereum chain, only on a table with `evm`.
 */
export type PageMessageKind = "sight" | "look" | "root";

/** The query of an address: a view, a page and a selection have less than 200. */
const QUERY_BYTES_MAX = 512;

export const pageMessageSchema = z.strictObject({
  room: roomField,
  from: sessionField,
  to: sessionField,
  /** Grows with every message of its kind by the sender. */
  seq: countField,
  /** Null asks for the other's. */
  query: z.nullable(textField(QUERY_BYTES_MAX)),
  signature: signatureField,
});
export type PageMessage = z.output<typeof pageMessageSchema>;
export type UnsignedPageMessage = Omit<PageMessage, "signature">;

export async function signPageMessage(
  kind: PageMessageKind,
  message: UnsignedPageMessage,
  sessionKey: Pick<SigningKey, "sign">,
): Promise<PageMessage> {
  return { ...message, signature: toHex(await sessionKey.sign(signedBytes(kind, message))) as SignatureHex };
}

export const verifyPageMessage = (
  kind: PageMessageKind,
  message: PageMessage,
  verifier: Pick<Verifier, "verify">,
): Promise<boolean> => verifier.verify(bytesOf(message.signature), signedBytes(kind, message), fromHex(message.from));

/** A list has one spelling as JSON. */
const signedBytes = (kind: PageMessageKind, { room, from, to, seq, query }: UnsignedPageMessage): Bytes =>
  concatBytes(ascii(`rt/${kind}/v1`), new TextEncoder().encode(JSON.stringify([room, from, to, seq, query])) as Bytes);
