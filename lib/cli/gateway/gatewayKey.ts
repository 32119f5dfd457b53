/** Reads the key file with which a gateway submits to tables that have `submitters` (P19). */
import { ok, type Result } from "@/lib/base/result";
import { openKeyFile } from "@/lib/cli/keys/passphrase";
import type { KeyPair } from "@/lib/validator/headless/keys/keyFile";

/** @param given the value of `--key`; if it is empty, `GATEWAY_KEY_FILE` names the file */
export async function readGatewayKey(given = ""): Promise<Result<KeyPair | undefined, string>> {
  const path = given || (process.env.GATEWAY_KEY_FILE ?? "");
  return path === "" ? ok(undefined) : openKeyFile(path);
}
