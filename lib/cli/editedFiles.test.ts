/** Every reader of a file that a person edits accepts a byte order mark, and never returns only a part of the file. */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { readKey } from "@/extras/bridge/cli/key";
import { readKept } from "@/extras/devnet/cli/keptTable";
import { readAllocFile } from "@/extras/ethereum/alloc/allocFile";
import { openPeersFile } from "@/extras/headless/peersFile";
import { passwordFromFile } from "@/extras/postgres/client/target";
import { testFolder } from "@/lib/base/files/testing/folders";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import { readJsonFile } from "./document";

const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

function portOrWarning(path: string): unknown {
  const warnings: string[] = [];
  return openPeersFile(dirname(path), (_, detail) => void warnings.push(detail)).port() ?? warnings;
}

/** The file's name, its text, its reader, and a part of what the reader returns for that text. */
const FILES: readonly [string, string, (path: string) => unknown, string][] = [
  [".env", "PORT=8080", (path) => readEnvFiles({}, "production", dirname(path)), '"PORT":"8080"'],
  ["peers.json", '{"version":1,"port":7100,"validators":{}}', portOrWarning, "7100"],
  ["devnet.json", '{"version":99}', (path) => readKept(readFileSync(path)), "got version 99"],
  ["genesis.json", '{"name":"é"}', (path) => readJsonFile(path, "a genesis file"), '"name":"é"'],
  [
    "alloc.json",
    `{"0x${"ab".repeat(20)}":{"balance":"1"}}`,
    (path) => readAllocFile(path).ok || readAllocFile(path),
    "true",
  ],
  ["relayer.hex", "12".repeat(32), readKey, `0x${"12".repeat(32)}`],
  ["keystore.json", '{"version":3,"crypto":{"cipher":"aes-128-ctr"}}', readKey, '"keystore":'],
  ["pgpass", "*:*:*:*:sécret", (path) => passwordFromFile(path)(), '"sécret"'],
];

describe.each(FILES)("%s", (name, text, read, expected) => {
  function resultOf(content: Uint8Array): string {
    const path = join(testFolder(), name);
    writeFileSync(path, content);
    return JSON.stringify(read(path));
  }

  test.each([
    ["UTF-8", Buffer.from(`\uFEFF${text}\r\n`)],
    ["UTF-16LE", utf16(`\uFEFF${text}\r\n`)],
    ["UTF-16BE", utf16(`\uFEFF${text}\r\n`).swap16()],
  ])("is read in %s with a byte order mark", (_, content) => {
    expect(resultOf(content)).toContain(expected);
  });

  test.each(["\n", "\r\n", "\r"])("is read with blank lines that end in %j", (end) => {
    expect(resultOf(Buffer.from(end + text + end + end))).toContain(expected);
  });

  // As in libpq, only the first matching line of a password file counts.
  if (name !== "pgpass")
    test("is refused after a shell has appended a line in another encoding", () => {
      const line = `${text}\r\n`;
      // The lengths are odd and even, which UTF-16 reads very differently.
      for (const added of ["A=1\n", "A=1\r\n", "A=12\n", "A=12\r\n"]) {
        expect(resultOf(Buffer.concat([Buffer.from(line), utf16(added)]))).not.toContain(expected);
        expect(resultOf(Buffer.concat([utf16(`\uFEFF${line}`), Buffer.from(added)]))).not.toContain(expected);
      }
    });
});

test("a keystore that is invalid JSON is refused with that cause", () => {
  const path = join(testFolder(), "keystore.json");
  writeFileSync(path, '{"version":3,}');
  expect(readKey(path)).toMatchObject({ error: expect.stringContaining("got invalid JSON") });
});
