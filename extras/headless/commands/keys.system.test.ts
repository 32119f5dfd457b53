/** `roundtable keys` as a process, with passphrases from files and variables. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { programArgs, ROOT } from "@/lib/cli/tools";

const home = suiteFolder();

function keys(line: string, env: Readonly<Record<string, string>> = {}) {
  const args = [...programArgs("extras/headless/commands/keys.ts"), ...line.split(" ")];
  return spawnSync(process.execPath, args, { cwd: home, env: { ...process.env, ...env }, encoding: "utf8" });
}

const saying = (status: number, text: string) => ({ status, stderr: expect.stringContaining(text) });

test("a key that release 1.1.0 made with a Windows-1251 passphrase opens with a warning, until it is encrypted again", () => {
  const sample = readFileSync(join(ROOT, "extras/headless/keys/samples/misreadPassphraseKey.json"), "utf8");
  writeFileSync(join(home, "old.key"), sample, { mode: 0o600 });
  writeFileSync(join(home, "ansi.txt"), Buffer.from("f1e5eaf0e5f2edfbe9efe0f0eeebfc0d0a", "hex"));
  const ansi = { ROUNDTABLE_PASSPHRASE_FILE: "ansi.txt" };
  const stdout = `${JSON.parse(sample).identity}\n`;
  expect(keys("show old.key --check", ansi)).toMatchObject({ ...saying(0, "other passphrases may open"), stdout });
  expect(keys("new new.key --encrypt", ansi)).toMatchObject(saying(1, "is not UTF-8"));

  expect(keys("encrypt old.key", ansi)).toMatchObject(saying(1, "Set ROUNDTABLE_NEW_PASSPHRASE_FILE"));
  expect(readFileSync(join(home, "old.key"), "utf8")).toBe(sample);
  expect(keys("encrypt old.key", { ...ansi, ROUNDTABLE_NEW_PASSPHRASE: "секретныйпароль" }).status).toBe(0);
  expect(keys("show old.key --check", ansi)).toMatchObject(saying(1, "the passphrase is wrong"));
  expect(keys("show old.key --check", { ROUNDTABLE_PASSPHRASE: "секретныйпароль\n" })).toMatchObject({
    stdout,
    stderr: "",
  });
});

test("creating an unencrypted key while a passphrase is set prints a warning, and the suggested command encrypts the key", () => {
  const env = { ROUNDTABLE_PASSPHRASE: "green tea" };
  const created = keys("new plain.key", env);
  expect(created).toMatchObject(saying(0, "encrypt plain.key"));
  expect(keys("encrypt plain.key", env)).toMatchObject({ status: 0, stdout: created.stdout });
  expect(keys("show plain.key --check")).toMatchObject(saying(1, "a passphrase is needed"));
  expect(keys("show plain.key --check", env)).toMatchObject({ stdout: created.stdout, stderr: "" });
});
