/** The stream's grammar, line by line, and that it does not matter where the bytes are cut. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { readEvents, type ServerSentEvent } from "./sse";

const encoder = new TextEncoder();
const CHARS_MAX = 1_000_000;

async function* chunksOf(bytes: Uint8Array, cuts: readonly number[]): AsyncGenerator<Uint8Array> {
  const places = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].toSorted((a, b) => a - b);
  for (const [i, place] of [0, ...places].entries()) yield bytes.slice(place, places[i] ?? bytes.length);
}

async function read(text: string, cuts: readonly number[] = []): Promise<readonly ServerSentEvent[]> {
  const events: ServerSentEvent[] = [];
  for await (const event of readEvents(chunksOf(encoder.encode(text), cuts), new TextDecoder(), {
    charsMax: CHARS_MAX,
  }))
    events.push(event);
  return events;
}

describe("the parser of server-sent events", () => {
  test.each<[string, string, readonly ServerSentEvent[]]>([
    ["reads an event's ID and data", "id: a:1\ndata: x\n\n", [{ id: "a:1", data: "x" }]],
    [
      "gives an event without an ID the previous ID",
      "id: 7\ndata: x\n\ndata: y\n\n",
      [
        { id: "7", data: "x" },
        { id: "7", data: "y" },
      ],
    ],
    ["joins several data lines into one event", "data: x\ndata:\ndata:  y\n\n", [{ id: "", data: "x\n\n y" }]],
    ["skips an event without data, and its ID", "id: 3\n\ndata: x\n\n", [{ id: "", data: "x" }]],
    ["accepts CR and CRLF as line endings", "data: x\r\ndata: y\rdata: z\r\n\r\n", [{ id: "", data: "x\ny\nz" }]],
    ["ignores comments and unknown fields", ": ping\n\nretry: 5\nwhat: e\ndata: x\n\n", [{ id: "", data: "x" }]],
    ["skips an event with a custom type", "event: ping\ndata:\n\ndata: x\n\n", [{ id: "", data: "x" }]],
    ["needs no space after the colon", "data:x\n\n", [{ id: "", data: "x" }]],
    ["drops an incomplete event at the end of the stream", "data: x\n\ndata: y\n", [{ id: "", data: "x" }]],
    ["ignores a leading byte-order mark", "\ufeffdata: x\n\n", [{ id: "", data: "x" }]],
  ])("%s", async (_what, text, events) => {
    expect(await read(text)).toEqual(events);
  });

  test("yields the same events wherever the stream is split into chunks, even inside a character", async () => {
    const line = fc.constantFrom("id: é:1", "data: ∑x", "data: y", ": ping", "", "", "data", "id");
    const text = fc.array(fc.tuple(line, fc.constantFrom("\n", "\r\n")), { maxLength: 30 });
    await fc.assert(
      fc.asyncProperty(text, fc.array(fc.nat(), { maxLength: 40 }), async (lines, cuts) => {
        const whole = lines.flat().join("");
        expect(await read(whole, cuts)).toEqual(await read(whole));
      }),
    );
  });

  test("throws on an endless event before the event fills the memory", async () => {
    async function* endless(): AsyncGenerator<Uint8Array> {
      for (;;) yield encoder.encode("x".repeat(1_000_000));
    }
    const all = async () => {
      for await (const _ of readEvents(endless(), new TextDecoder(), { charsMax: CHARS_MAX })) expect.unreachable();
    };
    await expect(all()).rejects.toThrow(RangeError);
  });

  test.each(["x\n", "retry: x\n", "x\ndata:\n\n"])(
    "throws on a flood of %j, which is costly to ignore",
    async (junk) => {
      await expect(read(junk.repeat(1_000))).rejects.toThrow("lines that are no field of an event");
    },
  );
});

test("the parser of server-sent events notifies its caller of every message, including pings and comments", async () => {
  let blocks = 0;
  const text = "event: ping\ndata:\n\n: ping\n\ndata: x\n\n";
  const options = { charsMax: CHARS_MAX, onBlock: () => blocks++ };
  for await (const _ of readEvents(chunksOf(encoder.encode(text), []), new TextDecoder(), options));
  expect(blocks).toBe(3);
});
