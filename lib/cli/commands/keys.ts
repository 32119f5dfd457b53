/** `roundtable keys new FILE` writes a key file, and `roundtable keys show FILE` prints its public identity again. */
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { PASSPHRASE_VARIABLES, readPassphrase } from "@/lib/cli/keys/passphrase";
import { identityLine, type PublicIdentity } from "@/lib/validator/headless/keys/identityLine";
import { createKeyFile, readKeyFile, readPublicIdentity } from "@/lib/validator/headless/keys/keyFile";

const USAGE = helpText("keys", "new|show FILE [options]", [
  ["new FILE", "write a new key file and print its public identity; an existing file is never overwritten"],
  ["show FILE", "print the public identity of a key file"],
  ["--encrypt", "with new: encrypt the secret keys with a passphrase"],
  ["--check", "with show: also check the passphrase, the secret keys and the file's mode"],
  ["--json", "print the identity, the signing key and the VRF key as JSON"],
  ...PASSPHRASE_VARIABLES,
]);

interface Wanted {
  readonly action: "new" | "show";
  readonly path: string;
  readonly encrypt: boolean;
  readonly check: boolean;
  readonly json: boolean;
}

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<Wanted, string> {
  const flag = { type: "boolean", default: false } as const;
  const options = { encrypt: flag, check: flag, json: flag };
  const parsed = attemptParse(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { values, positionals } = parsed.value;
  const [action = "no action", path, ...rest] = positionals;
  if (action !== "new" && action !== "show") return err(`got ${action}, want new or show`);
  if (path === undefined || rest.length > 0) return err(`got ${positionals.length - 1} files, want one`);
  if (values.encrypt && action !== "new") return err("got --encrypt with show, want it only with new");
  if (values.check && action !== "show") return err("got --check with new, want it only with show");
  return ok({ action, path, ...values });
}

async function run(wanted: Wanted): Promise<number> {
  const keys = await (wanted.action === "new" ? create(wanted) : show(wanted));
  if (!keys.ok) {
    console.error(keys.error);
    return 1;
  }
  const { signingKey, vrfKey } = keys.value;
  const identity = identityLine(keys.value);
  console.log(wanted.json ? JSON.stringify({ identity, signingKey, vrfKey }) : identity);
  return 0;
}

async function create({ path, encrypt }: Wanted): Promise<Result<PublicIdentity, string>> {
  // An existing file is refused in any case, so do not ask for a passphrase first.
  if (existsSync(path))
    return err(`Cannot create the key file ${path}: the file already exists, and is not overwritten.`);
  if (!encrypt) return createKeyFile(path, null);
  const passphrase = await readPassphrase(path, true);
  return passphrase.ok
    ? createKeyFile(path, passphrase.value)
    : err(`Cannot create the key file ${path}: ${passphrase.error}.`);
}

async function show({ path, check }: Wanted): Promise<Result<PublicIdentity, string>> {
  return check ? readKeyFile(path, () => readPassphrase(path)) : readPublicIdentity(path);
}
