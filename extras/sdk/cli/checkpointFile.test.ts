import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { Checkpoint } from "@/lib/client/values";
import { CheckpointFileError, openCheckpointFile } from "./checkpointFile";

const TEXT = readFileSync(new URL("./testing/checkpoint.json", import.meta.url), "utf8");
const POINT: Checkpoint = JSON.parse(TEXT);
const OTHER = "ab".repeat(32);
const changed = (fields: object): string => JSON.stringify({ ...POINT, ...fields });

let folder: string;
let path: string;
const open = () => openCheckpointFile(path, POINT.networkId);
beforeEach(() => {
  folder = testFolder();
  path = join(folder, "point");
});

test.each([
  ["as the command wrote it", TEXT],
  ["with a byte order mark and CRLF", `\ufeff${TEXT.replaceAll("\n", "\r\n")}`],
  ["of an SDK that saved no proof", changed({ proof: undefined })],
])("loads a checkpoint file %s", (_, text) => {
  writeFileSync(path, text);
  expect(open().load()).toMatchObject({ height: POINT.height, blockId: POINT.blockId });
});

test.each([
  ["no content", "", "want a checkpoint"],
  ["half of its content", TEXT.slice(0, 300), "cannot use"],
  ["null", "null", "cannot use"],
  ["other JSON", "{}", "another kind"],
  ["another network ID", changed({ networkId: OTHER }), "delete the state together with the file"],
  ["an empty proof", changed({ proof: {} }), "damaged"],
  ...["blockId", "logRoot", "seats"].map((name) => [`a changed ${name}`, changed({ [name]: OTHER }), "damaged"]),
  ...["height", "logSize"].map((name) => [`a changed ${name}`, changed({ [name]: 999_999 }), "damaged"]),
] as [string, string, string][])("refuses a checkpoint file with %s", (_, text, message) => {
  writeFileSync(path, text);
  expect(open).toThrow(message);
});

test("does not overwrite another table's file that appears after the start", async () => {
  const store = open();
  writeFileSync(path, changed({ networkId: OTHER }));
  await expect(store.save(POINT)).rejects.toThrow(CheckpointFileError);
  expect(readFileSync(path, "utf8")).toBe(changed({ networkId: OTHER }));
});

test("removes the old drafts of killed processes, and no other file", () => {
  for (const name of [`point.${crypto.randomUUID()}.new`, "point.1.partial", "point.backup", "other.1.partial"]) {
    writeFileSync(join(folder, name), "");
    utimesSync(join(folder, name), 0, 0);
  }
  writeFileSync(`${path}.2.partial`, "");
  expect(open().load()).toBeNull();
  expect(readdirSync(folder).sort()).toEqual(["other.1.partial", "point.2.partial", "point.backup"]);
});
