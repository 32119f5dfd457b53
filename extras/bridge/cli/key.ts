/** The relayer's key: 64 hexadecimal digits, or an encrypted keystore (Web3 Secret Storage, version 3). */
import { readFileSync } from "node:fs";
import type { Hex } from "ox/Hex";
import { decrypt, type Keystore, toKeyAsync } from "ox/Keystore";
import { addressOf } from "@/extras/bridge/user/sender";
import { describeFileError } from "@/lib/base/fileError";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { parseJson } from "@/lib/cli/document";
import { MISREAD, NOT_UTF8, readPassphraseOf, withoutLineEnd } from "@/lib/cli/passphrase";

export type RelayerKey = Hex | { readonly file: string; readonly keystore: Keystore };

const KEY = /^(?:0x)?([\da-f]{64})$/i;

export function readKey(file: string, variable = ""): Result<RelayerKey, string> {
  if (file === "" && variable === "") return err("want the relayer's key in RELAYER_KEY, or --key-file");
  const read = file === "" ? ok(variable) : readText(file);
  if (!read.ok) return err(`cannot read --key-file ${file}: ${read.error}`);
  const text = read.value;
  if (file !== "" && text.trim().startsWith("{")) return keystoreIn(file, text.trim());
  try {
    const key: Hex = `0x${KEY.exec(text.trim())?.[1]}`;
    addressOf(key);
    return ok(key);
  } catch {
    return err(`${file || "RELAYER_KEY"} does not hold a secp256k1 private key of 64 hexadecimal digits`);
  }
}

function readText(file: string): Result<string, string> {
  try {
    return ok(textOfFile(readFileSync(file)));
  } catch (error) {
    return err(describeFileError(error));
  }
}

function keystoreIn(file: string, text: string): Result<RelayerKey, string> {
  const json = parseJson(text, "a keystore");
  if (!json.ok) return err(`cannot read --key-file ${file}: ${json.error}`);
  // ethers writes the name with a capital.
  const { version, id, Crypto, crypto = Crypto } = Object(json.value);
  return version === 3 && crypto?.cipher === "aes-128-ctr"
    ? ok({ file, keystore: { version, id, crypto } })
    : err(`${file} is no keystore of version 3 with aes-128-ctr, as geth and cast write it`);
}

/** Asks for the passphrase of a keystore. */
export async function unlock(key: RelayerKey): Promise<Result<Hex, string>> {
  if (typeof key === "string") return ok(key);
  const passphrase = await readPassphraseOf(key.file);
  // geth also writes keystores with an empty passphrase.
  for (const password of spellingsOf(passphrase.ok ? passphrase.value : "")) {
    const derived = await toKeyAsync(key.keystore, { password }).then(ok, (error: Error) => err(error.message));
    if (!derived.ok)
      return err(`Cannot open ${key.file}: its parameters are damaged or unsupported (${derived.error})`);
    try {
      return ok(decrypt(key.keystore, derived.value));
    } catch {
      // The MAC does not match.
    }
  }
  if (!passphrase.ok) return err(`Cannot open ${key.file}: ${passphrase.error}.`);
  const hint = MISREAD.test(passphrase.value) ? ` The given passphrase ${NOT_UTF8}.` : "";
  return err(`Cannot open ${key.file}: the passphrase is wrong, or the file is damaged.${hint}`);
}

/** ethers normalizes a passphrase to NFKC. geth and cast take it as typed, and keyboards differ in how they encode an accent. */
function spellingsOf(passphrase: string): ReadonlySet<string> {
  const line = withoutLineEnd(passphrase);
  const forms = (text: string) => [text, ...["NFKC", "NFC", "NFD"].map((form) => text.normalize(form))];
  // In cmd, `echo secret > file` adds a space.
  return new Set([...forms(line), ...forms(line.trimEnd()), passphrase]);
}
