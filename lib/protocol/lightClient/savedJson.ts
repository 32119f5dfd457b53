/**
 * The JSON of a file that proves something, in any spelling. Fields given twice are refused: `JSON.parse` keeps the last
 * one, and somebody who reads the file may believe the first.
 */
import { boundedJson, JSON_LIMITS, type JsonLimits, JsonOverLimit } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";

/** @param what the file should be, e.g. "a receipt" */
export function parseSaved(
  file: string,
  bytesMax: number,
  what: string,
  limits: JsonLimits = JSON_LIMITS.message,
): Result<unknown, string> {
  // Hexadecimal and punctuation take a byte a character; only names of people take more.
  if (file.length > bytesMax) return err(`got ${file.length} characters, want at most ${bytesMax}`);
  // A user of the SDK reads the file, and `readFile(path, "utf8")` keeps a byte order mark.
  const text = file.replace(/^\uFEFF/, "");
  if (text.trim() === "") return err(`got nothing, want ${what}`);
  try {
    const json = boundedJson(text, limits);
    const twice = repeatedName(text);
    return twice === null ? ok(json) : err(`got ${twice.slice(0, 40)} twice, want each field once`);
  } catch (error) {
    if (error instanceof JsonOverLimit) return err(error.message);
    return err(`got invalid JSON (${messageOf(error)}), want ${what}`);
  }
}

/** Strings, and what opens and closes objects and lists or follows a name. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:]/g;

/** The name of a field that one object has twice, or null. @param json valid */
function repeatedName(json: string): string | null {
  /** The names of each open object, innermost last; a list has none. */
  const open: Set<string>[] = [];
  let last = "";
  for (const [token] of json.matchAll(TOKENS)) {
    if (token === "{" || token === "[") open.push(new Set());
    else if (token === "}" || token === "]") open.pop();
    else if (token === ":") {
      // A name may be spelled with escapes.
      const name = JSON.parse(last) as string;
      const names = open.at(-1);
      if (names?.has(name)) return name;
      names?.add(name);
    }
    last = token;
  }
  return null;
}
