import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ignoreFile, ignoreFolder } from "./gitIgnore";
import { testFolder } from "./testing/folders";
import { testRepository } from "./testing/repository";

const SEAT = `7QK4MZ2X-${"ab".repeat(32)}.db`;

test.each(["ada.key", "#a [b] é"])("git adds the user's files, but not the key file %s", (name) => {
  const { root, write, addAll } = testRepository();
  write("keys/.gitignore", "notes.txt");
  for (const each of [name, "ada.id", "notes.txt"]) write(`keys/${each}`);
  ignoreFile(join(root, "keys", name));
  expect(addAll()).toEqual(["keys/.gitignore", "keys/ada.id"]);
});

test("git adds nothing from a data folder", () => {
  const { root, write, addAll } = testRepository();
  for (const path of ["app.js", "ada/peers.json", `ada/validators/0/${SEAT}`]) write(path);
  ignoreFolder(join(root, "ada"));
  expect(addAll()).toEqual(["app.js"]);
});

test.each([".", "src"])("if the data folder is the project's folder %s, git still adds new sources", (folder) => {
  const { root, write, addAll } = testRepository();
  write("src/old.js");
  addAll();
  for (const name of ["new.db", SEAT, `${SEAT}-wal`, "memory.json"]) write(`src/${name}`);
  ignoreFolder(join(root, folder));
  expect(addAll().filter((path) => !path.endsWith(".gitignore"))).toEqual(["src/new.db", "src/old.js"]);
});

test("nothing is written outside a repository, or for a path that is already ignored", () => {
  const { root, write } = testRepository();
  const outside = testFolder();
  write(".gitignore", "*.key\n.data\n");
  write(".data/lock");
  for (const folder of [root, outside]) ignoreFile(join(folder, "ada.key"));
  for (const folder of [join(root, ".data"), outside]) ignoreFolder(folder);
  expect(readFileSync(join(root, ".gitignore"), "utf8")).toBe("*.key\n.data\n");
  expect([existsSync(join(root, ".data/.gitignore")), readdirSync(outside)]).toEqual([false, []]);
});
