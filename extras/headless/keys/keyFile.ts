/**
 * A key file holds the two secret keys of a validator or a submitter, apart from any data folder. The secrets are either
 * plain or encrypted with a passphrase (scrypt and AES-256-GCM). The public identity is always readable.
 */

import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import type { Stats } from "node:fs";
import * as z from "zod/mini";
import { type Bytes, concatBytes, fromHex, isHex, toHex } from "@/lib/base/bytes";
import { exposureOf, FILE_MODE } from "@/lib/base/files/privateFiles";
import { err, ok, type Result } from "@/lib/base/result";
import { createDocument, KEY_FORMAT, readDocument, replaceDocument } from "@/lib/cli/document";
import { MISREAD, NOT_UTF8, readPassphraseOf, withoutLineEnd } from "@/lib/cli/passphrase";
import { parse } from "@/lib/network/signaling/fields";
import { identityLine, type PublicIdentity, parseIdentity } from "@/lib/protocol/chain/identityLine";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";

/** The content of a key file. A submitter uses only `signingKey` and `secretKey`. */
export interface KeyPair extends PublicIdentity {
  /** The Ed25519 secret key of `signingKey`, 32 bytes. */
  readonly secretKey: Bytes;
  readonly vrfSecret: Bytes;
}

/** Called only if the key file is encrypted. An error says why there is no passphrase. */
export type PassphraseSource = () => Promise<Result<string, string>>;

const SECRET_BYTES = 32;
const TAG_BYTES = 16;
/** 128 MiB and a few tenths of a second for each guess. */
const COST = { N: 2 ** 17, r: 8, p: 1 } as const;
/** A file may name a higher cost than ours, up to 1 GiB of memory. */
const COSTS = [2 ** 14, 2 ** 15, 2 ** 16, 2 ** 17, 2 ** 18, 2 ** 19, 2 ** 20] as const;

/** The error does not quote the value, which may be a secret. */
const hex = (bytes: number) =>
  z.custom<string>((value) => typeof value === "string" && isHex(value, bytes), {
    error: `want ${bytes} bytes in lower-case hexadecimal`,
  });

const encryptedSchema = z.strictObject({
  kdf: z.literal("scrypt"),
  N: z.literal(COSTS),
  r: z.literal(COST.r),
  p: z.literal(COST.p),
  salt: hex(16),
  cipher: z.literal("aes-256-gcm"),
  nonce: hex(12),
  ciphertext: hex(2 * SECRET_BYTES + TAG_BYTES),
});
type Encrypted = z.output<typeof encryptedSchema>;

const fileSchema = z.strictObject({
  format: z.literal(KEY_FORMAT),
  identity: z.string(),
  secret: z.optional(hex(2 * SECRET_BYTES)),
  encrypted: z.optional(encryptedSchema),
});

export const generateKeyPair = (): KeyPair => keyPairOf(concatBytes(vrfKeygen(), vrfKeygen()));

/** Writes a new key file with mode 600. An existing file is never overwritten. */
export async function createKeyFile(path: string, passphrase: string | null): Promise<Result<KeyPair, string>> {
  const keys = generateKeyPair();
  const content = await contentOf(keys, passphrase);
  const created = content.ok ? await createDocument(path, content.value, FILE_MODE) : content;
  return created.ok ? ok(keys) : err(`Cannot create the key file ${path}: ${created.error}.`);
}

/** Replaces a key file with one that holds its `keys` under `passphrase`. After a crash, one of the two files is whole. */
export async function encryptKeyFile(
  path: string,
  keys: KeyPair,
  passphrase: string,
): Promise<Result<KeyPair, string>> {
  const content = await contentOf(keys, passphrase);
  const readBack = (draft: string) => readKeyFile(draft, async () => ok(passphrase));
  const replaced = content.ok ? await replaceDocument(path, content.value, readBack) : content;
  return replaced.ok ? ok(keys) : err(`Cannot encrypt the key file ${path}: ${replaced.error}.`);
}

async function contentOf(keys: KeyPair, passphrase: string | null): Promise<Result<object, string>> {
  const head = { format: KEY_FORMAT, identity: identityLine(keys) };
  const secret = concatBytes(keys.secretKey, keys.vrfSecret);
  if (passphrase === null) return ok({ ...head, secret: toHex(secret) });
  if (MISREAD.test(passphrase))
    return err(`the new passphrase ${NOT_UTF8}. Save its file as UTF-8, or switch the terminal to UTF-8`);
  const line = withoutLineEnd(passphrase);
  if (line === "") return err("the new passphrase is empty");
  return ok({ ...head, encrypted: await encrypt(secret, line, head.identity) });
}

/**
 * Reads the secret keys. An error is a sentence that names the file and the cause.
 * @param warn gets a sentence if the keys are usable but poorly protected
 */
export async function readKeyFile(
  path: string,
  source: PassphraseSource,
  warn: (sentence: string) => void = () => undefined,
): Promise<Result<KeyPair, string>> {
  const file = readFields(path);
  if (!file.ok) return unusable(path, file.error);
  const { identity, content, stats } = file.value;
  const exposure = exposureOf(path, stats);
  const exposed = `other users have access to it (mode ${(stats.mode & 0o777).toString(8)})`;
  if (exposure === "open") return unusable(path, `${exposed}. Run: chmod 600 ${path}`);
  if (exposure === "mounted") warn(`The key file ${path} is used although ${exposed}. Mount it with mode 440.`);
  const passphrase = typeof content === "string" ? ok("") : await source();
  if (!passphrase.ok) return unusable(path, passphrase.error);
  const secret =
    typeof content === "string" ? ok(fromHex(content)) : await decrypt(content, passphrase.value, identity);
  const keys = secret.ok ? matching(secret.value, identity) : secret;
  if (!keys.ok) return unusable(path, keys.error);
  // Release 1.1.0 encrypted with such passphrases.
  if (MISREAD.test(passphrase.value))
    warn(
      `The passphrase of ${path} ${NOT_UTF8} and was misread, so other passphrases may open the key too. Set a new passphrase with the command "keys encrypt".`,
    );
  return keys;
}

export function isEncrypted(path: string): boolean {
  const file = readFields(path);
  return file.ok && typeof file.value.content !== "string";
}

/** Reads the public identity, which needs no passphrase. */
export function readPublicIdentity(path: string): Result<PublicIdentity, string> {
  const file = readFields(path);
  if (!file.ok) return unusable(path, file.error);
  const { identity, content } = file.value;
  const checked = typeof content === "string" ? matching(fromHex(content), identity) : ok(identity);
  return checked.ok ? ok(identity) : unusable(path, checked.error);
}

const unusable = (path: string, why: string) => err(`Cannot use the key file ${path}: ${why}`);

interface Fields {
  readonly identity: PublicIdentity;
  readonly content: string | Encrypted;
  readonly stats: Stats;
}

function readFields(path: string): Result<Fields, string> {
  const document = readDocument(path, KEY_FORMAT);
  if (!document.ok) return document;
  const fields = parse(fileSchema, document.value.json);
  if (!fields.ok) return err(`the file is damaged: ${fields.error.detail.replace(/^body(\.|: )/, "")}`);
  const identity = parseIdentity(fields.value.identity);
  if (!identity.ok) return err(`the file is damaged: ${identity.error}`);
  const { secret, encrypted } = fields.value;
  const content = secret ?? encrypted;
  if (content === undefined || (secret !== undefined && encrypted !== undefined))
    return err('the file is damaged: want exactly one of the fields "secret" and "encrypted"');
  return ok({ identity: identity.value, content, stats: document.value.stats });
}

function matching(secret: Bytes, identity: PublicIdentity): Result<KeyPair, string> {
  const keys = keyPairOf(secret);
  const isSame = keys.signingKey === identity.signingKey && keys.vrfKey === identity.vrfKey;
  return isSame ? ok(keys) : err("the file is damaged: its secret keys do not match its public identity");
}

function keyPairOf(secret: Bytes): KeyPair {
  const [secretKey, vrfSecret] = [secret.slice(0, SECRET_BYTES), secret.slice(SECRET_BYTES)];
  return {
    secretKey,
    vrfSecret,
    signingKey: toHex(publicKeyOf(secretKey)) as PublicKey,
    vrfKey: toHex(vrfKey(vrfSecret).publicKey) as PublicKey,
  };
}

/** The identity is authenticated with the secret, so that neither can be swapped. */
async function encrypt(secret: Bytes, passphrase: string, identity: string): Promise<Encrypted> {
  const [salt, nonce] = [randomBytes(16), randomBytes(12)];
  const cipher = createCipheriv("aes-256-gcm", await derive(passphrase, salt, COST), nonce);
  cipher.setAAD(Buffer.from(identity));
  const ciphertext = toHex(concatBytes(cipher.update(secret), cipher.final(), cipher.getAuthTag()));
  return { kdf: "scrypt", ...COST, salt: toHex(salt), cipher: "aes-256-gcm", nonce: toHex(nonce), ciphertext };
}

async function decrypt(
  { N, r, p, salt, nonce, ciphertext }: Encrypted,
  passphrase: string,
  identity: PublicIdentity,
): Promise<Result<Bytes, string>> {
  const encrypted = fromHex(ciphertext);
  // Release 1.1.0 encrypted with the line end, if the passphrase had one.
  for (const spelling of new Set([withoutLineEnd(passphrase), passphrase])) {
    const key = await derive(spelling, fromHex(salt), { N, r, p });
    const decipher = createDecipheriv("aes-256-gcm", key, fromHex(nonce));
    decipher.setAAD(Buffer.from(identityLine(identity))).setAuthTag(encrypted.subarray(-TAG_BYTES));
    try {
      return ok(concatBytes(decipher.update(encrypted.subarray(0, -TAG_BYTES)), decipher.final()));
    } catch {
      // The tag does not match.
    }
  }
  const wrong = "the passphrase is wrong, or the encrypted keys are damaged";
  return err(MISREAD.test(passphrase) ? `${wrong}. The given passphrase ${NOT_UTF8}` : wrong);
}

/** The passphrase is normalized, because keyboards differ in how they encode an accented letter. */
const derive = (passphrase: string, salt: Uint8Array, cost: Pick<Encrypted, "N" | "r" | "p">): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(passphrase.normalize("NFKC"), salt, 32, { ...cost, maxmem: 256 * cost.N * cost.r }, (error, key) =>
      error === null ? resolve(key) : reject(error),
    ),
  );

/** Reads the secret keys of a key file, with its passphrase if it has one, and prints the warnings about the file. */
export const openKeyFile = (path: string): Promise<Result<KeyPair, string>> =>
  readKeyFile(
    path,
    () => readPassphraseOf(path),
    // biome-ignore lint/suspicious/noConsole: only commands open a key file in this way.
    (sentence) => console.warn(`warning: ${sentence}`),
  );
