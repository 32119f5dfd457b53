/** A gateway's folder: who may open it, and what stays when the gateway has no table. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { openArchive } from "./archive/archive";
import { openGateway } from "./gateway";
import { readSettings } from "./settings";

const home = suiteFolder();

function open(folder: string, isFolderOwn: boolean) {
  const settings = readSettings({ GATEWAY_PORT: "0" }, 0);
  if (!settings.ok) throw new Error(settings.error);
  const [emit, report] = [() => undefined, () => undefined];
  return openGateway({
    origin: "http://127.0.0.1:1",
    folder,
    settings: settings.value,
    emit,
    report,
    directory: isFolderOwn ? async () => [] : null,
  });
}

/** Whether the folder is there after a gateway has been opened in it and closed. */
async function staysAfterUse(folder: string, isFolderOwn: boolean): Promise<boolean> {
  await (await open(folder, isFolderOwn)).close();
  return existsSync(join(folder, "archive.db"));
}

test("a second gateway cannot open a folder until the first has closed", async () => {
  const folder = join(home, "twice");
  const first = await open(folder, false);
  await expect(open(folder, false)).rejects.toThrow("another gateway uses the folder");
  await first.close();
  expect(await staysAfterUse(folder, false)).toBe(true);
});

test("on close, a web server's gateway that has no tables deletes its data folder, but leaves unrelated files in place", async () => {
  expect(await staysAfterUse(join(home, "3000"), true)).toBe(false);
  expect(existsSync(join(home, "3000"))).toBe(false);
  const other = join(home, "shared", "other");
  mkdirSync(other, { recursive: true });
  expect(await staysAfterUse(join(home, "shared"), true)).toBe(false);
  expect(existsSync(other)).toBe(true);
});

test("on close, a gateway without tables keeps a data folder that the operator has chosen", async () => {
  expect(await staysAfterUse(join(home, "chosen"), false)).toBe(true);
});

test("on close, a gateway keeps its data folder if it holds a table's subfolder or an archived table", async () => {
  const [observed, archived] = [join(home, "3001"), join(home, "3002")];
  mkdirSync(join(observed, "7QK4MZ2X"), { recursive: true });
  expect(await staysAfterUse(observed, true)).toBe(true);
  mkdirSync(archived);
  const archive = await openArchive(archived, undefined);
  await archive.open((await growingChain()).signedGenesis);
  await archive.close();
  expect(await staysAfterUse(archived, true)).toBe(true);
});
