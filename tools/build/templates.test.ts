import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { testFolder } from "@/lib/base/files/testing/folders";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { acceptTemplates, HASHES_FILE, writeTemplates } from "./templates";

test("the package has every deployment template, and its Dockerfile copies only the tarball, not the sources", () => {
  const folder = testFolder();
  expect(writeTemplates(ROOT, folder), "run `npm run docs -- --templates`").toEqual([]);
  const read = (name: string): string => readFileSync(join(folder, "compose", name), "utf8");
  expect(read("compose.yaml")).not.toMatch(/\.\.\/|examples\//);
  expect(read("Dockerfile").match(/^COPY .*/gm)).toEqual([
    "COPY roundtable.tgz /package/",
    "COPY --from=package /package /package",
    "COPY --from=installed /installed /usr/local",
  ]);
  expect(read("Dockerfile").split("\nFROM ").at(-1), "the last stage has no tarball").not.toContain("/package");
});

test("no Dockerfile declares a volume or needs BuildKit, which some hosts refuse", () => {
  const folder = testFolder();
  writeTemplates(ROOT, folder);
  for (const path of [join(ROOT, "Dockerfile"), join(folder, "compose/Dockerfile")])
    expect(readFileSync(path, "utf8")).not.toMatch(
      /^\s*(VOLUME|RUN\s+--|(COPY|ADD)\s.*--(?!from|chown)|#\s*syntax=)|<</im,
    );
});

test("the image requires a volume, and the template for a host without a disk accepts the loss", () => {
  expect(readFileSync(join(ROOT, "Dockerfile"), "utf8")).toMatch(/^ENV ROUNDTABLE_REQUIRE_VOLUME=1$/m);
  const [service] = parse(readFileSync(join(ROOT, "render.yaml"), "utf8")).services;
  expect(service.envVars).toContainEqual({ key: "ROUNDTABLE_REQUIRE_VOLUME", value: "0" });
});

test.each(["Dockerfile", "examples/compose/compose.yaml"])("%s starts a health check only every 30 seconds", (path) => {
  const intervals = readFileSync(join(ROOT, path), "utf8").match(/(?<=interval(=|: ))\w+/g);
  expect(intervals).toEqual(["30s"]);
});

test("the package omits a locally edited deployment template, and an operator's own files such as .env", () => {
  const [root, folder] = [testFolder(), testFolder()];
  for (const path of ["Dockerfile", "examples/compose", "examples/systemd"])
    copyTree(join(ROOT, path), join(root, path));
  for (const name of [".env", "compose.override.yaml", "compose.yaml"])
    appendFileSync(join(root, "examples/compose", name), "secret");
  expect(writeTemplates(root, folder)).toEqual([expect.stringContaining("omits examples/compose/compose.yaml")]);
  expect(readdirSync(join(folder, "compose")).toSorted()).toEqual(["Dockerfile", "createTable.mjs"]);
});

test("accepting an edited template changes its hash to the one that the build expects, and no other line", () => {
  const root = testFolder();
  for (const path of ["Dockerfile", "examples/compose", "examples/systemd", HASHES_FILE])
    copyTree(join(ROOT, path), join(root, path));
  appendFileSync(join(root, "Dockerfile"), "# An edit.\n");
  const [hash] =
    writeTemplates(root, testFolder())
      .join()
      .match(/[\da-f]{16}/) ?? [];
  expect(acceptTemplates(root)).toEqual(["Dockerfile"]);
  const before = readFileSync(join(ROOT, HASHES_FILE), "utf8");
  expect(readFileSync(join(root, HASHES_FILE), "utf8")).toBe(before.replace(/(?<=Dockerfile: ")\w+/, `${hash}`));
});
