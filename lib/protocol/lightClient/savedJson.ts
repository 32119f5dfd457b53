/**
 * Parses the JSON of a proof file, with any formatting. Duplicate fields are rejected, because `JSON.parse` uses the
 * last occurrence, while a person who reads the file may believe the first.
 */
import { boundedJson, JSON_LIMITS, type JsonLimits, JsonOverLimit } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";

/**
 * Parses a saved JSON file. Returns an error if the file is too large, is not JSON, or repeats a field.
 * @param what the expected kind of file, for error messages, e.g. "a receipt"
 */
export function parseSaved(
  file: string,
  bytesMax: number,
  what: string,
  limits: JsonLimits = JSON_LIMITS.message,
): Result<unknown, string> {
  // The length in characters approximates the size in bytes: only people's names take more than one byte per character.
  if (file.length > bytesMax) return err(`got ${file.length} characters, want at most ${bytesMax}`);
  // Strips a byte order mark. Users of the SDK read the file themselves, and `readFile(path, "utf8")` preserves the
  // mark.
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

/** Matches the JSON tokens that are needed to find field names: strings, braces, brackets and colons. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:]/g;

/** The name of a field that occurs twice in one object, or null. `json` must be valid JSON. */
function repeatedName(json: string): string | null {
  /** A stack with one entry per enclosing object or array, innermost last: the field names seen in it so far. */
  const open: Set<string>[] = [];
  let last = "";
  for (const [token] of json.matchAll(TOKENS)) {
    if (token === "{" || token === "[") open.push(new Set());
    else if (token === "}" || token === "]") open.pop();
    else if (token === ":") {
      // The token before a colon is a field name. Decode it, because "a" and "\u0061" are the same name.
      const name = JSON.parse(last) as string;
      const names = open.at(-1);
      if (names?.has(name)) return name;
      names?.add(name);
    }
    last = token;
  }
  return null;
}
