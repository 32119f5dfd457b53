/**
 * JSON from outside. `JSON.parse` takes up to 100 bytes for a value of two characters, so a limit on the size of a text
 * does not protect the memory, and code that walks a deeply nested value overflows the stack. A scan that allocates
 * nothing therefore comes first. docs/reference/configuration.md states the limits.
 */

export interface JsonLimits {
  /** Lists and objects inside each other. */
  readonly depthMax: number;
  /** Lists, objects, strings, numbers, booleans and nulls. The names of fields do not count. */
  readonly valuesMax: number;
}

export const JSON_LIMITS = {
  /** The largest batch has 4,002 values, and 64 KiB of signaling messages cannot have more than 32,768. */
  request: { depthMax: 128, valuesMax: 50_000 },
  /** 5 MiB of access lists have 80,000 values, and a full batch of `eth_feeHistory` has 108,000. */
  message: { depthMax: 128, valuesMax: 250_000 },
  /** A tree of 1,024 nested calls has two levels for each, and a compiler's syntax tree can be as deep. */
  document: { depthMax: 4_096, valuesMax: 2_000_000 },
  /** One value for each 16 bytes of the largest file, which has 64 MiB. */
  file: { depthMax: 512, valuesMax: 4_000_000 },
} as const satisfies Record<string, JsonLimits>;

/** The message says what was got and wanted, and never quotes the text. */
export class JsonOverLimit extends RangeError {}

/** @throws JsonOverLimit, or the SyntaxError of `JSON.parse` */
export function boundedJson(text: string, limits: JsonLimits): unknown {
  const excess = jsonExcess(text, limits);
  if (excess !== undefined) throw new JsonOverLimit(excess);
  return JSON.parse(text);
}

const [SPACE, QUOTE, COMMA, BACKSLASH] = [0x20, 0x22, 0x2c, 0x5c];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/**
 * Says which limit the text exceeds. The counts are exact up to the first syntax error, where `JSON.parse` stops.
 * @param text one value, or several lists or objects in a row
 */
export function jsonExcess(text: string, { depthMax, valuesMax }: JsonLimits): string | undefined {
  let depth = 0;
  let values = 0;
  let isValueDue = true;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code <= SPACE) continue;
    const opens = code === OPEN_LIST || code === OPEN_OBJECT;
    const closes = code === CLOSE_LIST || code === CLOSE_OBJECT;
    if (closes) depth--;
    else if (isValueDue && ++values > valuesMax) return `got too many JSON values, want at most ${valuesMax}`;
    if (opens && ++depth > depthMax) return `got JSON that is nested too deeply, want at most ${depthMax} levels`;
    if (code === QUOTE) at = closingQuote(text, at);
    isValueDue = opens || code === COMMA || (closes && depth === 0);
  }
  return undefined;
}

/** Uses `indexOf`, because most of a large text is in long strings. */
function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}
