import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { encryptKeystoreJson, Wallet } from "ethers";
import { expect, onTestFinished, test, vi } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { readKey, unlock } from "./key";
import KEYSTORES from "./testing/keystores.json";

function keyFile(content: unknown) {
  const folder = testFolder();
  writeFileSync(join(folder, "key"), JSON.stringify(content));
  return readKey(join(folder, "key"));
}

async function opened(content: unknown, passphrase: string) {
  vi.stubEnv("ROUNDTABLE_PASSPHRASE", passphrase);
  onTestFinished(() => void vi.unstubAllEnvs());
  const key = keyFile(content);
  return key.ok ? unlock(key.value) : key;
}

const { withoutPassphrase, ...ENCRYPTED } = KEYSTORES;

test("the relayer opens a keystore with an empty passphrase", async () => {
  expect(await opened(withoutPassphrase, "")).toMatchObject({ ok: true });
});

test.each(Object.entries(ENCRYPTED))("the relayer opens a keystore that %s has written", async (_, keystore) => {
  expect(await opened(keystore, "zwölf Äpfel")).toEqual({ ok: true, value: `0x${"5e".repeat(32)}` });
});

test("the relayer refuses a wrong passphrase, and JSON that is not a keystore", async () => {
  expect(await opened(KEYSTORES.cast, "twelve")).toMatchObject({
    error: expect.stringContaining("passphrase is wrong"),
  });
  expect(keyFile({ version: 3 })).toMatchObject({ error: expect.stringContaining("is no keystore") });
});

// ethers normalizes a text, and takes bytes as they are.
test.each([
  ["that ethers has normalized", "nº1", "nº1"],
  ["that was not normalized", Buffer.from("nº1"), "nº1"],
  ["with a composed accent", Buffer.from("º\u00e9"), "ºe\u0301"],
  ["with a decomposed accent", Buffer.from("e\u0301"), "\u00e9"],
  ["to which a secret store has added a line end", "twelve", "twelve\r\n"],
  ["to which cmd has added a space", "twelve", "twelve "],
  ["that has a line end", "twelve\n", "twelve\n"],
])("the relayer opens a keystore with a passphrase %s", async (_, original, given) => {
  const { address, privateKey } = new Wallet("5e".repeat(32));
  const keystore = await encryptKeystoreJson({ address, privateKey }, original, { scrypt: { N: 1_024 } });
  expect(await opened(JSON.parse(keystore), given)).toEqual({ ok: true, value: privateKey });
});

test("a passphrase in a Windows code page gets an error that says it is not UTF-8", async () => {
  const misread = Buffer.from("zwölf Äpfel", "latin1").toString();
  expect(await opened(KEYSTORES.cast, misread)).toMatchObject({ error: expect.stringContaining("not UTF-8") });
});

test("a keystore with an unsupported key derivation gets an error that names this cause", async () => {
  const keystore = { ...KEYSTORES.cast, crypto: { ...KEYSTORES.cast.crypto, kdf: "argon2id" } };
  expect(await opened(keystore, "zwölf Äpfel")).toMatchObject({ error: expect.stringContaining("unsupported kdf") });
});
