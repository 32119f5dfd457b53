/** Reads the key file with which a gateway submits to tables that have `submitters` (P19). */

import type { KeyPair } from "@/extras/headless/keys/keyFile";
import { openKeyFile } from "@/extras/headless/keys/keyFile";
import { ok, type Result } from "@/lib/base/result";

/** @param path empty if the gateway has no key */
export async function readGatewayKey(path: string): Promise<Result<KeyPair | undefined, string>> {
  return path === "" ? ok(undefined) : openKeyFile(path);
}
