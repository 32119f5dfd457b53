/** A command's argument that names a current validator. Only the running validator knows whether there is one. */
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { readSigningKey } from "@/lib/protocol/chain/identityLine";

export function readValidator(text: string): Result<string, string> {
  const key = readSigningKey(text);
  if (key.ok || numberIn(text) !== null) return ok(text);
  return /^\s*rt1/i.test(text) ? key : err(`got ${text.slice(0, 80)}, want a public identity, a signing key or a seat`);
}
