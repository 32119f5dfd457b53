import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testRepository } from "@/lib/base/files/testing/repository";
import { COPY, copyReleasedManual, releasedManual } from "./releasedManual";

const RELEASE = { "README.md": "# Zoë\n", "docs/README.md": "", "examples/dapp/swap.mjs": "swap();\n" };

function checkout() {
  const repository = testRepository();
  const commit = (): string => repository.addAll() && repository.git("commit", "--quiet", "--message=commit");
  for (const [path, text] of Object.entries(RELEASE)) repository.write(path, text);
  commit();
  return { ...repository, commit, published: () => Object.fromEntries(releasedManual(repository.root)) };
}

const ADDED = ["docs/notes.md", "examples/dapp/src/Mine.sol", "examples/dapp/.env"];

test("a clone publishes no added file, even if it is committed, and an edit only once it is committed", () => {
  const { write, addAll, commit, published } = checkout();
  for (const path of [...ADDED, "examples/dapp/swap.mjs"]) write(path, "mine");
  addAll();
  expect(published()).toEqual(RELEASE);
  commit();
  expect(published()).toEqual({ ...RELEASE, "examples/dapp/swap.mjs": "mine" });
});

test("a source archive publishes the files as they were at its first installation", () => {
  const { root, write, published } = checkout();
  rmSync(join(root, ".git"), { recursive: true });
  for (const path of ADDED) write(path, "mine");
  copyReleasedManual(root);
  write("examples/dapp/swap.mjs", "mine");
  copyReleasedManual(root);
  expect(published()).toEqual(RELEASE);
});

test("an archive that is unpacked over another release does not publish that release's manual", () => {
  const { root, write, published } = checkout();
  rmSync(join(root, ".git"), { recursive: true });
  write(COPY, JSON.stringify({ version: "0.1.0", files: { "README.md": "old" } }));
  expect(published()).toEqual(RELEASE);
});
