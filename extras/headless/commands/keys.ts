/** `roundtable keys`: writes a key file, prints its public identity, or gives it a new passphrase. */

import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import {
  createKeyFile,
  encryptKeyFile,
  isEncrypted,
  openKeyFile,
  readPublicIdentity,
} from "@/extras/headless/keys/keyFile";
import { describeFileError } from "@/lib/base/fileError";
import { ignoreFile } from "@/lib/base/files/gitIgnore";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { requireVolume } from "@/lib/cli/dataFolder";
import { helpText } from "@/lib/cli/help";
import { isConfigured, PASSPHRASE_VARIABLES, readNewPassphrase } from "@/lib/cli/passphrase";
import { typed } from "@/lib/cli/tools";
import { identityLine, type PublicIdentity } from "@/lib/protocol/chain/identityLine";
import { variableRows } from "@/lib/server/settings/read";
import { VOLUME } from "@/lib/server/settings/variables";

const USAGE = helpText("keys", "new|show|encrypt FILE [options]", [
  ["new FILE", "write a new key file and print its public identity; an existing file is never overwritten"],
  ["show FILE", "print the public identity of a key file"],
  ["encrypt FILE", "encrypt a key file, or change its passphrase; the keys stay the same"],
  ["--encrypt", "with new: encrypt the secret keys with a passphrase"],
  ["--check", "with show: also check the passphrase, the secret keys and the file's mode"],
  ["--json", "print the identity, the signing key and the VRF key as JSON"],
  ...PASSPHRASE_VARIABLES,
  ["ROUNDTABLE_NEW_PASSPHRASE_FILE", "environment variable, with encrypt: file whose first line is the new passphrase"],
  ["ROUNDTABLE_NEW_PASSPHRASE", "environment variable, with encrypt: the new passphrase itself"],
  ...variableRows(VOLUME),
]);

const ACTIONS = { new: create, show, encrypt: encryptAgain };

interface CommandOptions {
  readonly action: "new" | "show" | "encrypt";
  readonly path: string;
  readonly encrypt: boolean;
  readonly check: boolean;
  readonly json: boolean;
}

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const flag = { type: "boolean", default: false } as const;
  const options = { encrypt: flag, check: flag, json: flag };
  const parsed = attemptParse(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { values, positionals } = parsed.value;
  const [action = "no action", path, ...rest] = positionals;
  if (action !== "new" && action !== "show" && action !== "encrypt")
    return err(`got ${action}, want new, show or encrypt`);
  if (path === undefined || rest.length > 0) return err(`got ${positionals.length - 1} files, want one`);
  if (values.encrypt && action !== "new") return err(`got --encrypt with ${action}, want it only with new`);
  if (values.check && action !== "show") return err(`got --check with ${action}, want it only with show`);
  return ok({ action, path, ...values });
}

async function run(options: CommandOptions): Promise<number> {
  const keys = await ACTIONS[options.action](options);
  if (!keys.ok) {
    console.error(keys.error);
    return 1;
  }
  const { signingKey, vrfKey } = keys.value;
  const identity = identityLine(keys.value);
  console.log(options.json ? JSON.stringify({ identity, signingKey, vrfKey }) : identity);
  return 0;
}

async function create({ path, encrypt }: CommandOptions): Promise<Result<PublicIdentity, string>> {
  // An existing file is refused in any case, so do not ask for a passphrase first.
  if (existsSync(path))
    return err(`Cannot create the key file ${path}: the file already exists, and is not overwritten.`);
  try {
    requireVolume(path);
    ignoreFile(path);
  } catch (error) {
    return err(`Cannot create the key file ${path}: ${describeFileError(error)}.`);
  }
  if (!encrypt) return createPlain(path);
  const passphrase = await readNewPassphrase(path, "ROUNDTABLE_PASSPHRASE");
  return passphrase.ok
    ? createKeyFile(path, passphrase.value)
    : err(`Cannot create the key file ${path}: ${passphrase.error}.`);
}

/** Scripts set the passphrase once and then create both kinds of key, so a missing `--encrypt` is no error. */
async function createPlain(path: string): Promise<Result<PublicIdentity, string>> {
  const keys = await createKeyFile(path, null);
  if (keys.ok && isConfigured("ROUNDTABLE_PASSPHRASE"))
    console.warn(
      `warning: ${path} is not encrypted: a passphrase is set, but --encrypt is missing. Run: ${typed("keys", `encrypt ${path}`)}`,
    );
  return keys;
}

async function show({ path, check }: CommandOptions): Promise<Result<PublicIdentity, string>> {
  return check ? openKeyFile(path) : readPublicIdentity(path);
}

async function encryptAgain({ path }: CommandOptions): Promise<Result<PublicIdentity, string>> {
  const keys = await openKeyFile(path);
  if (!keys.ok) return keys;
  // A plain key has no old passphrase, so the usual variables can hold the new one.
  const isUsual = !isEncrypted(path) && !isConfigured("ROUNDTABLE_NEW_PASSPHRASE");
  const passphrase = await readNewPassphrase(path, isUsual ? "ROUNDTABLE_PASSPHRASE" : "ROUNDTABLE_NEW_PASSPHRASE");
  if (!passphrase.ok) return err(`Cannot encrypt the key file ${path}: ${passphrase.error}.`);
  const encrypted = await encryptKeyFile(path, keys.value, passphrase.value);
  if (encrypted.ok) console.warn(`${path} has the new passphrase. Earlier copies do not, so replace your backups.`);
  return encrypted;
}
