/**
 * A key file holds the two secret keys of a validator or a submitter, apart from any data folder. The secrets are either
 * plain or encrypted with a passphrase (scrypt and AES-256-GCM). The public identity is always readable.
 */
import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import * as z from "zod/mini";
import { type Bytes, concatBytes, fromHex, isHex, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { parse } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { publicKeyOf } from "@/lib/protocol/crypto/signer";
import { FILE_MODE } from "@/lib/validator/headless/privateFiles";
import { createDocument, KEY_FORMAT, readDocument } from "./document";
import { identityLine, type PublicIdentity, parseIdentity } from "./identityLine";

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
const OTHERS_BITS = 0o077;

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
  const identity = identityLine(keys);
  const secret = concatBytes(keys.secretKey, keys.vrfSecret);
  const content =
    passphrase === null ? { secret: toHex(secret) } : { encrypted: await encrypt(secret, passphrase, identity) };
  const created = await createDocument(path, { format: KEY_FORMAT, identity, ...content }, FILE_MODE);
  return created.ok ? ok(keys) : err(`Cannot create the key file ${path}: ${created.error}.`);
}

/** Reads the secret keys. An error is a sentence that names the file and the cause. */
export async function readKeyFile(path: string, passphrase: PassphraseSource): Promise<Result<KeyPair, string>> {
  const file = readFields(path);
  if (!file.ok) return unusable(path, file.error);
  const { identity, content, mode } = file.value;
  // Windows has no such modes.
  if (process.platform !== "win32" && (mode & OTHERS_BITS) !== 0)
    return unusable(path, `other users have access to it (mode ${(mode & 0o777).toString(8)}). Run: chmod 600 ${path}`);
  const secret = typeof content === "string" ? ok(fromHex(content)) : await decrypt(content, passphrase, identity);
  const keys = secret.ok ? matching(secret.value, identity) : secret;
  return keys.ok ? keys : unusable(path, keys.error);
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
  readonly mode: number;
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
  return ok({ identity: identity.value, content, mode: document.value.mode });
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
  source: PassphraseSource,
  identity: PublicIdentity,
): Promise<Result<Bytes, string>> {
  const passphrase = await source();
  if (!passphrase.ok) return passphrase;
  const key = await derive(passphrase.value, fromHex(salt), { N, r, p });
  const sealed = fromHex(ciphertext);
  const decipher = createDecipheriv("aes-256-gcm", key, fromHex(nonce));
  decipher.setAAD(Buffer.from(identityLine(identity))).setAuthTag(sealed.subarray(-TAG_BYTES));
  try {
    return ok(concatBytes(decipher.update(sealed.subarray(0, -TAG_BYTES)), decipher.final()));
  } catch {
    return err("the passphrase is wrong, or the encrypted keys are damaged");
  }
}

/** The passphrase is normalized, because keyboards differ in how they encode an accented letter. */
const derive = (passphrase: string, salt: Uint8Array, cost: Pick<Encrypted, "N" | "r" | "p">): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(passphrase.normalize("NFKC"), salt, 32, { ...cost, maxmem: 256 * cost.N * cost.r }, (fault, key) =>
      fault === null ? resolve(key) : reject(fault),
    ),
  );
