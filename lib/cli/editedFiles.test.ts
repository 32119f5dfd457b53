/** Every reader of a file that a person edits accepts UTF-16, and names the cause if the file mixes encodings. */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { ok } from "@/lib/base/result";
import { MIXED_ENCODINGS, textOfFile, uncheckedTextOf } from "@/lib/base/savedText";
import { readKept } from "@/lib/cli/devnet/keptTable";
import { readAllocFile } from "@/lib/cli/keys/allocFile";
import { readKey } from "@/lib/cli/relay/key";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import { testFolder } from "@/lib/files/testing/folders";
import { passwordFromFile } from "@/lib/network/postgres/passwordFile";
import { readJsonFile } from "@/lib/validator/headless/keys/document";
import { MISREAD } from "@/lib/validator/headless/keys/keyFile";
import { openPeersFile } from "@/lib/validator/headless/peersFile";
import { APPENDED, markedUtf16 } from "./testing/appended";

function portOrWarning(path: string): unknown {
  const warnings: string[] = [];
  return openPeersFile(dirname(path), (_, detail) => void warnings.push(detail)).port() ?? warnings;
}

function passwordOrError(path: string): string {
  try {
    return passwordFromFile(path)();
  } catch (fault) {
    return String(fault);
  }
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
  ["pgpass", "*:*:*:*:sécret", passwordOrError, '"sécret"'],
];

describe.each(FILES)("%s", (name, text, read, expected) => {
  function resultOf(content: Uint8Array): string {
    const path = join(testFolder(), name);
    writeFileSync(path, content);
    return JSON.stringify(read(path));
  }

  test("is read in UTF-16", () => {
    expect(resultOf(markedUtf16(`${text}\r\n`))).toContain(expected);
  });

  test("is refused with the cause after a line was appended in another encoding", () => {
    for (const [how, append] of APPENDED)
      expect(resultOf(append(`${text}\r\n`, "A=1")), how).toContain(MIXED_ENCODINGS);
  });
});

test.each(APPENDED)("a passphrase line counts as misread in a file of %s", (_, append) => {
  const [line = ""] = uncheckedTextOf(append("secret", "more")).split(/\r?\n/);
  expect(line).toMatch(MISREAD);
});

test.each(["晚上一起", "こんにちは", "ਪੰਜਾਬੀ", "•ગુજરાતી", "₹੫ •ਓ …આ", "മലയാളം", "пароль", "😀ਸ ❤️ਸ"])(
  "%s in UTF-16 is not taken for a mixed file",
  (words) => {
    for (const text of [words, `${words}\n${words}\r\n`]) {
      expect(textOfFile(markedUtf16(text))).toEqual(ok(text));
      expect(textOfFile(markedUtf16(text).swap16())).toEqual(ok(text));
    }
  },
);

test("UTF-16 without a byte order mark is refused, and is not called mixed", () => {
  expect(textOfFile(Buffer.from("PORT=1\r\n", "utf16le"))).toMatchObject({
    error: expect.stringMatching(/^got text in UTF-16/),
  });
});

test("UTF-32 is refused, although its byte order mark begins like that of UTF-16", () => {
  const bytes = Buffer.from(`\uFEFF\0${[..."PORT=1\r\n"].join("\0")}\0`, "utf16le");
  expect(textOfFile(bytes)).toMatchObject({ error: expect.stringMatching(/^got text in UTF-32/) });
});

test.each(["B=2\r\n", "B=22\r\n"])("big-endian UTF-16 is refused after %j was appended in UTF-8", (line) => {
  const bytes = Buffer.concat([markedUtf16("A=1\r\n").swap16(), Buffer.from(line)]);
  expect(textOfFile(bytes)).toMatchObject({ error: MIXED_ENCODINGS });
});
