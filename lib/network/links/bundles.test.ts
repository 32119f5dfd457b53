import fc from "fast-check";
import { expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { BUNDLE_FRAMES_MAX, createBundler, framesIn } from "./dataPath";
import { FRAME_BYTES_MAX } from "./frames";
import { offersEncryption, withFeatures } from "./sdp";

async function sent(frames: readonly Bytes[]): Promise<Bytes[]> {
  const messages: Bytes[] = [];
  const send = createBundler((message) => messages.push(message));
  for (const frame of frames) send(frame);
  await Promise.resolve();
  return messages;
}

test("frames sent in one tick are bundled into one message, and a single frame is sent unchanged", async () => {
  const [one, other] = [Uint8Array.of(32, 1), Uint8Array.of(33)];
  expect(await sent([one, other])).toEqual([Uint8Array.of(64, 0, 2, 32, 1, 0, 1, 33)]);
  expect(await sent([one])).toEqual([one]);
});

test("frames of any size arrive whole and in order, in messages within the size limit", async () => {
  const sizes = fc
    .constantFrom(300, FRAME_BYTES_MAX)
    .chain((max) => fc.array(fc.integer({ min: 1, max }), { maxLength: 40, size: "max" }));
  await fc.assert(
    fc.asyncProperty(sizes, async (all) => {
      const frames = all.map((size, i) => new Uint8Array(size).fill(i));
      const messages = await sent(frames);
      expect(messages.filter(({ length }) => length > FRAME_BYTES_MAX)).toEqual([]);
      const read = messages.map(framesIn).flatMap((each) => (each.ok ? each.value.map(toHex) : each.error));
      expect(read).toEqual(frames.map(toHex));
    }),
    { numRuns: 50 },
  );
});

test.each<[string, number[]]>([
  ["no frame", []],
  ["one frame", [0, 1, 3]],
  ["half a length", [0, 1, 3, 0]],
  ["a frame that is cut off", [0, 1, 3, 0, 2, 3]],
  ["too many frames", Array.from({ length: BUNDLE_FRAMES_MAX + 1 }, () => [0, 1, 3]).flat()],
  ["too many bytes", [0, 1, 3, 64, 0, ...new Uint8Array(FRAME_BYTES_MAX)]],
])("P23: a bundle with %s is refused", (_, rest) => {
  expect(framesIn(Uint8Array.from([64, ...rest]))).toEqual({
    ok: false,
    error: expect.stringMatching(/^got .+, want/),
  });
});

test("an offer names the features that the last release looks for, and encrypted links last", () => {
  const offer = withFeatures("v=0\r\n");
  for (const feature of ["bundles", "traffic", "fallback"]) expect(offer).toContain(`a=x-roundtable-${feature}\r\n`);
  expect([offer, "v=0\r\n"].map(offersEncryption)).toEqual([true, false]);
});
