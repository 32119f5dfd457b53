/**
 * An identity line is a validator's public keys as one line of text, for operators to send to each other. It consists
 * of `rt1`, then the signing key, the VRF key and a checksum in hexadecimal. The checksum catches a typing or copying
 * mistake before the keys become part of a genesis.
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import { hashIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import type { PublicKey } from "./ids";

export interface PublicIdentity {
  readonly signingKey: PublicKey;
  readonly vrfKey: PublicKey;
}

const PREFIX = "rt1";
const KEY_DIGITS = 64;
const CHECKSUM_DIGITS = 8;
const LINE_CHARS = PREFIX.length + 2 * KEY_DIGITS + CHECKSUM_DIGITS;

export function identityLine({ signingKey, vrfKey }: PublicIdentity): string {
  const checksum = toHex(taggedHash("rt/identity/v1", fromHex(signingKey), fromHex(vrfKey)));
  return `${PREFIX}${signingKey}${vrfKey}${checksum.slice(0, CHECKSUM_DIGITS)}`;
}

/** Parses an identity line. Ignores letter case, and also white space, because a mail program may wrap the line. */
export function parseIdentity(text: string): Result<PublicIdentity, string> {
  const line = text.replace(/\s/g, "").toLowerCase();
  if (!line.startsWith(PREFIX)) return err(`got text that does not start with ${PREFIX}, want a public identity`);
  if (line.length !== LINE_CHARS) return err(`got an identity of ${line.length} characters, want ${LINE_CHARS}`);
  const digits = line.slice(PREFIX.length);
  const identity = {
    signingKey: digits.slice(0, KEY_DIGITS) as PublicKey,
    vrfKey: digits.slice(KEY_DIGITS, 2 * KEY_DIGITS) as PublicKey,
  };
  if (/^[0-9a-f]+$/.test(digits) && identityLine(identity) === line) return ok(identity);
  return err("got an identity with a wrong checksum: it was mistyped or damaged");
}

/** Reads a signing key from an identity line (`rt1…`), or from the bare key as the command `seats list` prints it. */
export function readSigningKey(text: string): Result<PublicKey, string> {
  const key = hashIn(text);
  if (key !== null) return ok(key as PublicKey);
  const identity = parseIdentity(text);
  return identity.ok ? ok(identity.value.signingKey) : identity;
}
