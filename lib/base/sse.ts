/**
 * Parses server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html) where there is no
 * EventSource, as in Node. Events with an `event` field, such as pings, only show that the server is alive and are not
 * returned.
 */
export interface ServerSentEvent {
  /** The last id that the stream has named. */
  readonly id: string;
  readonly data: string;
}

/** A TextDecoder for UTF-8. */
export interface Decoder {
  decode(bytes: Uint8Array, options: { readonly stream: true }): string;
}

export interface EventsOptions {
  /** A longer event is an error. */
  readonly charsMax: number;
  /** Called for every event and comment. */
  readonly onBlock?: () => void;
}

/** @throws RangeError on an event that is too long */
export async function* readEvents(
  chunks: AsyncIterable<Uint8Array>,
  decoder: Decoder,
  { charsMax, onBlock = () => {} }: EventsOptions,
): AsyncGenerator<ServerSentEvent> {
  let id = "";
  let lines: string[] = [];
  let chars = 0;
  for await (const line of linesOf(chunks, decoder, charsMax)) {
    chars += line.length;
    if (chars > charsMax) throw new RangeError(`got an event of more than ${charsMax} characters`);
    if (line !== "") {
      lines.push(line);
      continue;
    }
    onBlock();
    const fields = lines.map(fieldOf);
    [lines, chars] = [[], 0];
    id = fields.findLast(([name]) => name === "id")?.[1] ?? id;
    const data = fields.flatMap(([name, value]) => (name === "data" ? [value] : []));
    const isPlain = !fields.some(([name]) => name === "event");
    if (data.length > 0 && isPlain) yield { id, data: data.join("\n") };
  }
}

/** Each character is looked at once, however many chunks a line takes. */
async function* linesOf(chunks: AsyncIterable<Uint8Array>, decoder: Decoder, charsMax: number): AsyncGenerator<string> {
  let begun = "";
  let isAfterReturn = false;
  for await (const chunk of chunks) {
    const text = decoder.decode(chunk, { stream: true });
    if (text === "") continue;
    // The other half of a CRLF that was cut in two.
    const rest = isAfterReturn && text.startsWith("\n") ? text.slice(1) : text;
    isAfterReturn = text.endsWith("\r");
    const lines = rest.includes("\r") ? rest.split(/\r\n|\r|\n/) : rest.split("\n");
    const last = lines.pop() ?? "";
    for (const line of lines) {
      yield begun + line;
      begun = "";
    }
    begun += last;
    if (begun.length > charsMax) throw new RangeError(`got an event of more than ${charsMax} characters`);
  }
}

/** A line without a colon is a name; one that begins with a colon is a comment, whose name is empty. */
function fieldOf(line: string): readonly [name: string, value: string] {
  const colon = line.indexOf(":");
  if (colon < 0) return [line, ""];
  const value = line.slice(colon + 1);
  return [line.slice(0, colon), value.startsWith(" ") ? value.slice(1) : value];
}
