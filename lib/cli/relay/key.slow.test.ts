import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { readKey, unlock } from "./key";
import KEYSTORES from "./testing/keystores.json";

function keyFile(content: unknown) {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-relayer-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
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

test("opens a keystore with an empty passphrase", async () => {
  expect(await opened(withoutPassphrase, "")).toMatchObject({ ok: true });
});

test.each(Object.entries(ENCRYPTED))("opens a keystore that %s has written", async (_, keystore) => {
  expect(await opened(keystore, "zwölf Äpfel")).toEqual({ ok: true, value: `0x${"5e".repeat(32)}` });
});

test("refuses a wrong passphrase, and JSON that is no keystore", async () => {
  expect(await opened(KEYSTORES.cast, "twelve")).toMatchObject({
    error: expect.stringContaining("passphrase is wrong"),
  });
  expect(keyFile({ version: 3 })).toMatchObject({ error: expect.stringContaining("is no keystore") });
});
