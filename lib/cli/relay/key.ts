/** The relayer's key: 64 hexadecimal digits, or an encrypted keystore (Web3 Secret Storage, version 3). */
import { readFileSync } from "node:fs";
import type { Hex } from "ox/Hex";
import { decrypt, type Keystore, toKeyAsync } from "ox/Keystore";
import { fileFault } from "@/lib/base/fileFault";
import { err, ok, type Result } from "@/lib/base/result";
import { savedText } from "@/lib/base/savedText";
import { addressOf } from "@/lib/bridge/user/sender";
import { readPassphraseOf } from "@/lib/cli/keys/passphrase";

export type RelayerKey = Hex | { readonly file: string; readonly keystore: Keystore };

const KEY = /^(?:0x)?([\da-f]{64})$/i;

export function readKey(file: string, variable = ""): Result<RelayerKey, string> {
  if (file === "" && variable === "") return err("want the relayer's key in RELAYER_KEY, or --key-file");
  let text = variable;
  try {
    if (file !== "") text = readFileSync(file, "utf8");
  } catch (fault) {
    return err(`cannot read --key-file ${file}: ${fileFault(fault)}`);
  }
  const saved = savedText(text);
  if (!saved.ok) return err(`cannot read --key-file ${file}: ${saved.error}`);
  if (file !== "" && text.trim().startsWith("{")) return keystoreIn(file, text.trim());
  try {
    const key: Hex = `0x${KEY.exec(text.trim())?.[1]}`;
    addressOf(key);
    return ok(key);
  } catch {
    return err(`${file || "RELAYER_KEY"} does not hold a secp256k1 private key of 64 hexadecimal digits`);
  }
}

function keystoreIn(file: string, text: string): Result<RelayerKey, string> {
  const refusal = err(`${file} is no keystore of version 3 with aes-128-ctr, as geth and cast write it`);
  try {
    // ethers writes the name with a capital.
    const { version, id, Crypto, crypto = Crypto } = JSON.parse(text);
    return version === 3 && crypto.cipher === "aes-128-ctr" ? ok({ file, keystore: { version, id, crypto } }) : refusal;
  } catch {
    return refusal;
  }
}

/** Asks for the passphrase of a keystore. */
export async function unlock(key: RelayerKey): Promise<Result<Hex, string>> {
  if (typeof key === "string") return ok(key);
  const passphrase = await readPassphraseOf(key.file);
  try {
    // geth also writes keystores with an empty passphrase.
    return ok(
      decrypt(key.keystore, await toKeyAsync(key.keystore, { password: passphrase.ok ? passphrase.value : "" })),
    );
  } catch {
    const reason = passphrase.ok ? "the passphrase is wrong, or the file is damaged" : passphrase.error;
    return err(`Cannot open ${key.file}: ${reason}.`);
  }
}
