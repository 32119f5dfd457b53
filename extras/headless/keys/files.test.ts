/** Key files, genesis files and the binding of a data folder, on the samples of each format and on damaged copies. */
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { openFolder } from "@/extras/headless/folder";
import { exposureOf } from "@/lib/base/files/privateFiles";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { err, ok, type Result } from "@/lib/base/result";
import { replaceDocument } from "@/lib/cli/document";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { identityLine, parseIdentity } from "@/lib/protocol/chain/identityLine";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { openIdentity, publicKeysOf } from "@/lib/validator/worker/identity";
import { type FolderUse, withKeyFile } from "./binding";
import { createGenesisFile, readGenesisFile } from "./genesisFile";
import { createKeyFile, encryptKeyFile, generateKeyPair, readKeyFile } from "./keyFile";
import { given, IS_WINDOWS, valueOfResult } from "./testing/keyFiles";

const home = suiteFolder();

let files = 0;
const newPath = (): string => join(home, `file-${files++}`);
const sample = (name: string): string => readFileSync(join(import.meta.dirname, "samples", `${name}.json`), "utf8");
const [PLAIN, ENCRYPTED, GENESIS] = [sample("plainKey"), sample("encryptedKey"), sample("genesis")];
const errorOf = (result: Result<unknown, string>): string => (result.ok ? "no error" : result.error);

function fileWith(content: string | Buffer): string {
  const path = newPath();
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

describe("a key file", () => {
  test("opens with its passphrase in either Unicode form, and not with another", async () => {
    const path = fileWith(ENCRYPTED);
    const keys = valueOfResult(await readKeyFile(path, given("sample pa\u0308ssphrase")));
    expect(identityLine(keys)).toBe(JSON.parse(ENCRYPTED).identity);
    expect(errorOf(await readKeyFile(path, given("wrong")))).toContain("the passphrase is wrong");
  });

  test("never overwrites a file", async () => {
    const path = fileWith("precious");
    expect(errorOf(await createKeyFile(path, null))).toContain("already exists");
    expect(readFileSync(path, "utf8")).toBe("precious");
  });

  test.skipIf(IS_WINDOWS)("is refused if other users can read it", async () => {
    const path = fileWith(PLAIN);
    chmodSync(path, 0o644);
    expect(errorOf(await readKeyFile(path, given("")))).toContain("other users have access to it (mode 644)");
  });

  test.skipIf(IS_WINDOWS).each([
    ["a systemd credential", 0o440, 0, false, "private"],
    ["a read-only file of a group", 0o440, 1000, false, "private"],
    ["a root-owned file for a service's group", 0o640, 0, false, "private"],
    ["a default Kubernetes secret", 0o644, 0, false, "mounted"],
    ["a default Docker secret", 0o444, 0, false, "mounted"],
    ["a user's group-readable copy", 0o640, 1000, true, "open"],
    ["a user's world-readable, read-only copy", 0o444, 1000, false, "open"],
    ["root's own world-readable copy", 0o644, 0, true, "open"],
    ["a file that the group can write", 0o660, 0, false, "open"],
  ])(
    "with the permissions of %s gets the right access rating: private, a mounted secret, or exposed to other users",
    (_, mode, uid, canWrite, exposure) => {
      expect(exposureOf("", { mode, uid }, () => canWrite)).toBe(exposure);
    },
  );

  test.skipIf(IS_WINDOWS)(
    "is read through Kubernetes' symlinks, and encrypting it keeps the symlink and the file mode",
    async () => {
      const folder = newPath();
      const [stored, path] = [join(folder, "..2030_01_31"), join(folder, "ada.key")];
      mkdirSync(stored, { recursive: true });
      writeFileSync(join(stored, "ada.key"), PLAIN, { mode: 0o440 });
      symlinkSync("..2030_01_31", join(folder, "..data"));
      symlinkSync("..data/ada.key", path);
      const keys = valueOfResult(await readKeyFile(path, given(""), expect.unreachable));
      valueOfResult(await encryptKeyFile(path, keys, "green tea\n"));
      expect(await readKeyFile(path, given("green tea"))).toEqual(ok(keys));
      expect(readFileSync(path, "utf8")).not.toContain(JSON.parse(PLAIN).secret);
      expect([lstatSync(path).isSymbolicLink(), statSync(path).mode & 0o777]).toEqual([true, 0o440]);
      expect(readdirSync(stored)).toEqual(["ada.key"]);
    },
  );

  test("is left unchanged if a rewrite produces a file that cannot be read back", async () => {
    const path = fileWith(PLAIN);
    const before = readdirSync(home);
    expect(await replaceDocument(path, {}, async () => err("damaged"))).toEqual(err("damaged"));
    expect([readFileSync(path, "utf8"), readdirSync(home)]).toEqual([PLAIN, before]);
  });

  test.each([
    ["Windows-1252", Buffer.from("grüner Tee", "latin1")],
    ["UTF-16 without a byte order mark", Buffer.from("пароль", "utf16le")],
  ])("is not created with a passphrase in %s", async (_, bytes) => {
    expect(errorOf(await createKeyFile(newPath(), bytes.toString()))).toContain("is not UTF-8");
  });

  const { secret } = JSON.parse(PLAIN);
  test.each([
    ["is really a genesis file", GENESIS, "got a genesis file, want a key file"],
    ["is truncated", PLAIN.slice(0, -20), "damaged"],
    ["lacks a quotation mark", PLAIN.replace(`"${secret}`, secret), "damaged"],
    ["has too short a secret", PLAIN.replace(secret, secret.slice(0, -2)), "secret: want 64 bytes"],
    [
      "has the secret of another public key",
      PLAIN.replace(secret, `${secret.slice(64)}${secret.slice(0, 64)}`),
      "do not match",
    ],
    ["has a later format version", PLAIN.replace("key/1", "key/2"), 'want "roundtable-key/1"'],
    ["asks for an excessive key derivation cost", ENCRYPTED.replace("131072", "1073741824"), "encrypted.N"],
  ])("that %s is refused with an error that names the cause but not the secret", async (_, content, cause) => {
    const error = errorOf(await readKeyFile(fileWith(content), given("")));
    expect(error).toContain(cause);
    expect(error).not.toContain(secret.slice(0, 8));
  });
});

test("a public identity is parsed despite a line break, and is refused if any one character is mistyped", () => {
  const line: string = JSON.parse(PLAIN).identity;
  expect(identityLine(valueOfResult(parseIdentity(`${line.slice(0, 70)}\r\n ${line.slice(70).toUpperCase()}`)))).toBe(
    line,
  );
  const mistyped = Array.from(
    line,
    (digit, at) => line.slice(0, at) + (digit === "0" ? "1" : "0") + line.slice(at + 1),
  );
  expect(mistyped.filter((text) => parseIdentity(text).ok)).toEqual([]);
});

describe("a genesis file", () => {
  test("matches its network ID, is written back unchanged, and is still read after it was saved as UTF-16 with CRLF", async () => {
    const pinned = valueOfResult(readGenesisFile(fileWith(GENESIS)));
    expect(networkIdOf(pinned.genesis)).toBe(JSON.parse(GENESIS).networkId);
    const path = newPath();
    await createGenesisFile(path, pinned);
    expect(JSON.parse(readFileSync(path, "utf8"))).toEqual(JSON.parse(GENESIS));
    const windows = Buffer.from(`\ufeff${GENESIS.replaceAll("\n", "\r\n")}`, "utf16le");
    expect(readGenesisFile(fileWith(windows))).toEqual(ok(pinned));
    const otherTime = GENESIS.replace(/T([\d:.]+)Z/, " $1+0000");
    expect(otherTime).not.toBe(GENESIS);
    expect(readGenesisFile(fileWith(otherTime))).toEqual(ok(pinned));
  });

  test("that names version 2 of the L1 portal contract keeps its network ID, and version 3 is refused", () => {
    const text = sample("settledGenesis");
    const { genesis } = valueOfResult(readGenesisFile(fileWith(text)));
    expect(networkIdOf(genesis)).toBe(JSON.parse(text).networkId);
    expect(genesis.params.evm?.l1).toEqual({ chainId: 11_155_111, deadlineSeconds: 604_800, portal: 2 });
    expect(errorOf(readGenesisFile(fileWith(text.replace('"portal": 2', '"portal": 3'))))).toContain("portal");
  });

  test.each([
    ["the content of a key file", PLAIN, "got a key file, want a genesis file"],
    ["an unknown parameter", GENESIS.replace('"roundMs"', '"gasLimit": 1, "roundMs"'), 'unknown parameter "gasLimit"'],
    ["an edited parameter", GENESIS.replace("2000", "3000"), "does not match its networkId"],
    ["a parameter out of range", GENESIS.replace("2000", "1"), "got roundMs 1"],
    ["a mistyped identity", GENESIS.replace("rt1b9", "rt19b"), "validator Ben: got an identity with a wrong checksum"],
    ["a time without a zone", GENESIS.replace('Z",\n  "api"', '",\n  "api"'), "got genesisTime"],
  ])("with %s is refused with an error that names the cause", (_, content, cause) => {
    expect(errorOf(readGenesisFile(fileWith(content)))).toContain(cause);
  });
});

test("P36: a data folder refuses another key or network than it was first used with, and stores no secret from the key file", async () => {
  const identity = generateKeyPair();
  const use: FolderUse = { folder: newPath(), roomCode: "R00MC0DE", networkId: "a".repeat(64) as NetworkId, identity };
  const folder = await openFolder(use.folder);
  const { seats } = valueOfResult(withKeyFile(folder, use));
  const platform = { seats, subtle: undefined, nowMs: Date.now, warn: () => {}, pause: async () => {} };
  for (const wish of [{ type: "join", lobbyOpen: true }, { type: "standIn" }] as const) {
    const opened = await openIdentity(use.roomCode, wish, platform);
    expect(publicKeysOf(opened)).toEqual({ signingKey: identity.signingKey, vrfKey: identity.vrfKey });
    opened.store.close();
  }
  const refusal = (other: Partial<FolderUse>) => errorOf(withKeyFile(folder, { ...use, ...other }));
  expect(refusal({})).toBe("no error");
  expect(refusal({ identity: generateKeyPair() })).toContain("belongs to another key");
  expect(refusal({ identity: undefined })).toContain("Name that file with --key");
  expect(refusal({ networkId: "b".repeat(64) as NetworkId })).toContain("belongs to the network aaaa");
  expect(refusal({ roomCode: "AAAAAAAA" })).toContain("belongs to the table R00MC0DE");
  await folder.release();

  const stored = Buffer.concat(readdirSync(use.folder).map((name) => readFileSync(join(use.folder, name))));
  const holds = (bytes: Uint8Array): boolean => stored.includes(Buffer.from(bytes));
  expect([identity.secretKey, identity.vrfSecret].map(holds)).toEqual([false, false]);
  expect(holds(Buffer.from(use.roomCode))).toBe(true);
});
