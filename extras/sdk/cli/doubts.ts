/**
 * Warns about input lines that are probably not what the user meant, such as those saved by old spreadsheet programs.
 * The lines are sent unchanged, but a transaction cannot be undone, so the user should know.
 */
import { isUtf8 } from "node:buffer";
import type { Line } from "@/lib/cli/lines";

const CR = 0x0d;
const MARK = Buffer.from("\uFEFF");

/** Yields the lines unchanged. @param say called for the first line with each kind of problem */
export async function* withDoubts(lines: AsyncIterable<Line>, say: (doubt: string) => void): AsyncGenerator<Line> {
  const told = new Set<string>();
  let at = 0;
  for await (const line of lines) {
    at++;
    const doubt = doubtOf(line);
    if (doubt !== null && !told.has(doubt)) say(`line ${at} ${doubt}`);
    if (doubt !== null) told.add(doubt);
    yield line;
  }
}

function doubtOf({ bytes, length }: Line): string | null {
  if (length > bytes.length) return null; // Too long: it will be refused, and may be cut mid-character.
  if (bytes.includes(CR)) return "contains carriage returns, which do not end a line: it is sent as one transaction";
  if (!isUtf8(bytes)) return "is not valid UTF-8: its bytes are sent unchanged";
  if (Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(MARK))
    return "contains a byte order mark, as if a file without a final line break was joined to another: it is sent as one transaction";
  return bytes.includes(0)
    ? "contains a zero byte, which is unusual in UTF-8 text: its bytes are sent unchanged"
    : null;
}
