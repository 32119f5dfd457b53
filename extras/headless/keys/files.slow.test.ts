/** A new key file. Deriving a key from a passphrase takes seconds. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { ok } from "@/lib/base/result";
import { createKeyFile, readKeyFile, readPublicIdentity } from "./keyFile";
import { given, IS_WINDOWS, valueOfResult } from "./testing/keyFiles";

describe("a key file", () => {
  test.each([null, "secret"])("is read back with the keys that were written (passphrase: %s)", async (passphrase) => {
    const path = join(testFolder(), "ada.key");
    const keys = valueOfResult(await createKeyFile(path, passphrase));
    expect(await readKeyFile(path, given("secret"))).toEqual(ok(keys));
    expect(readPublicIdentity(path)).toEqual(ok({ signingKey: keys.signingKey, vrfKey: keys.vrfKey }));
    expect(IS_WINDOWS || (statSync(path).mode & 0o777) === 0o600).toBe(true);
  });
});
