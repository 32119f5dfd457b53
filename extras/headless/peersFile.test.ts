import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { openPeersFile, VALIDATORS_MAX } from "./peersFile";

const FIXTURE = readFileSync(new URL("./testing/peers.json", import.meta.url), "utf8");
const KEY = "ab".repeat(32) as PublicKey;
const home = suiteFolder();

function folderWith(text?: string) {
  const folder = mkdtempSync(join(home, "data-"));
  if (text !== undefined) writeFileSync(join(folder, "peers.json"), text);
  const warnings: string[] = [];
  return { folder, warnings, open: () => openPeersFile(folder, (_, detail) => void warnings.push(detail)) };
}

test.each([
  ["as it was written", FIXTURE],
  ["after an editor on Windows has saved it", `\uFEFF${FIXTURE.replaceAll("\n", "\r\n")}`],
])("a peers file of version 1 is read %s", (_, text) => {
  const { open, warnings } = folderWith(text);
  const file = open();
  expect([file.port(), [...file.validators()]]).toEqual([7100, [[KEY, ["10.0.0.7:7100", "[fd00::7]:7100"]]]]);
  expect(warnings).toEqual([]);
});

test.each([
  ["is not JSON", FIXTURE.slice(0, 60)],
  ["got version 2, want 1", FIXTURE.replace('"version": 1', '"version": 2')],
  ['want "port"', FIXTURE.replace("7100,", "22,")],
  ['want "validators"', FIXTURE.replace("10.0.0.7:7100", "10.0.0.7")],
  ["is larger than", FIXTURE + " ".repeat(200_000)],
])("a damaged peers file is ignored and replaced, with one warning that contains: %s", (cause, text) => {
  const { open, warnings } = folderWith(text);
  const file = open();
  expect([file.port(), file.validators().size]).toEqual([null, 0]);
  file.rememberPort(7200);
  expect(open().port()).toBe(7200);
  expect(warnings).toEqual([expect.stringContaining(cause)]);
});

test("a full peers file keeps the most recently connected validators, and is still readable at its maximum size", () => {
  const { open, folder, warnings } = folderWith();
  const longest = Array.from({ length: 8 }, (_, i) => `[ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.25${i % 6}]:65535`);
  const keys = Array.from({ length: VALIDATORS_MAX + 5 }, (_, i) => `f${String(i).padStart(63, "0")}` as PublicKey);
  open().rememberValidators(new Map(keys.map((key) => [key, longest])));
  expect([...open().validators().keys()]).toEqual(keys.slice(5));
  expect([readdirSync(folder), warnings]).toEqual([["peers.json"], []]);
});

test("a peers file that cannot be written keeps its old content, and causes one warning", () => {
  const { open, folder, warnings } = folderWith(FIXTURE);
  mkdirSync(join(folder, "peers.json.new"));
  const file = open();
  file.rememberPort(7200);
  file.rememberValidators(new Map([[KEY, ["10.0.0.8:7100"]]]));
  expect(file.validators().get(KEY)).toEqual(["10.0.0.8:7100"]);
  expect([open().port(), warnings]).toEqual([7100, [expect.stringContaining("cannot be saved")]]);
});
