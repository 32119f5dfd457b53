/** Files to which a shell has appended a line in another encoding than the file's. */
const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

export const markedUtf16 = (text: string): Buffer => utf16(`\uFEFF${text}`);

type Append = (file: string, line: string) => Buffer;

/** A space makes the appended bytes odd or even, which UTF-16 reads very differently. */
const TO_UTF16 = ["\r\n", " \r\n", "\n", " \n"].flatMap((end): [string, Append][] => [
  [
    `UTF-16, then UTF-8 with ${JSON.stringify(end)}`,
    (file, line) => Buffer.concat([markedUtf16(file), utf8(line + end)]),
  ],
  [
    `UTF-16, UTF-8 with ${JSON.stringify(end)}, and UTF-16 again`,
    (file, line) => Buffer.concat([markedUtf16(file), utf8(line + end), utf16(`${line}\r\n`)]),
  ],
]);

export const APPENDED: readonly [string, Append][] = [
  ["UTF-8, then UTF-16", (file, line) => Buffer.concat([utf8(file), utf16(`${line}\r\n`)])],
  ["UTF-8, then UTF-16 with its mark", (file, line) => Buffer.concat([utf8(file), markedUtf16(`${line}\r\n`)])],
  ...TO_UTF16,
];
