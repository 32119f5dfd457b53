/** Which entries of a gateway's folder a backup has. commands/backup.system.test.ts restores one. */
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { testFolder } from "@/lib/base/files/testing/folders";
import { backUp } from "./backup";

/** Backs up a folder with these files. An empty file is a valid database. */
async function backUpWith(...names: readonly string[]) {
  const [data, copy] = [testFolder(), join(testFolder(), "copy")];
  for (const name of names) {
    mkdirSync(dirname(join(data, name)), { recursive: true });
    writeFileSync(join(data, name), "");
  }
  const result = await backUp(data, copy);
  const paths = result.ok ? readdirSync(copy, { recursive: true, encoding: "utf8" }) : [];
  const files = paths.filter((path) => statSync(join(copy, path)).isFile()).map((path) => path.replaceAll(sep, "/"));
  return { result, files: files.toSorted() };
}

test("a backup has every file of the folder, also one whose name the command does not know", async () => {
  const names = ["7QK4MZ2X/fork.json", "7QK4MZ2X/sealed", "archive.db", "later/notes.txt", "practice-l1.db"];
  expect((await backUpWith(...names)).files).toEqual(names);
});

test("a backup has no locks, logs, requests, unfinished files or expiry counts", async () => {
  const ofRoot = ["archive.db-guard", "archive.db-wal", "server.lock", "allow-00.request", "expiry.json"];
  const ofTable = ["lock", "lock-guard", "sealed.new", "evm-00.db.7.partial"].map((name) => `7QK4MZ2X/${name}`);
  expect((await backUpWith("archive.db", ...ofRoot, ...ofTable)).files).toEqual(["archive.db"]);
});

test("a backup omits the folders of validators and of other gateways, and says what it lacks", async () => {
  const { result, files } = await backUpWith("7QK4MZ2X/sealed", "nodes/ada/memory.json", "server/archive.db");
  expect(files).toEqual(["7QK4MZ2X/sealed"]);
  const omissions = [/has no archive/, /ada, because a validator's/, /--data .*server/];
  expect(result).toMatchObject({ value: { omissions: omissions.map((text) => expect.stringMatching(text)) } });
});

test("a backup refuses a folder that a validator shares with the gateway", async () => {
  const { result } = await backUpWith("archive.db", "7QK4MZ2X/sealed", "binding.json");
  expect(result).toMatchObject({ error: expect.stringContaining("must never be backed up") });
});

test("a backup omits key files, the passphrase file and files of variables, and names them", async () => {
  const [data, copy] = [testFolder(), join(testFolder(), "copy")];
  for (const name of [".env", "archive.db", "phrase", "service.env"]) writeFileSync(join(data, name), "");
  await createKeyFile(join(data, "signer"), null);
  vi.stubEnv("ROUNDTABLE_PASSPHRASE_FILE", join(data, "phrase"));
  onTestFinished(() => void vi.unstubAllEnvs());
  const omissions = [".env", "phrase", "service.env", "signer"].map((name) =>
    expect.stringContaining(join(data, name)),
  );
  expect(await backUp(data, copy)).toMatchObject({ value: { omissions } });
  expect(readdirSync(copy).filter((name) => name !== ".gitignore")).toEqual(["archive.db"]);
});
