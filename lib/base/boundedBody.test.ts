import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { BodyOverLimit, boundedBytes, boundedText } from "./boundedBody";
import { concatBytes } from "./bytes";

const streamOf = (chunks: readonly Uint8Array[]) =>
  new ReadableStream<Uint8Array>({
    start(controller) {
      for (const chunk of chunks) controller.enqueue(chunk);
      controller.close();
    },
  });

test("a body is read whole up to the limit, and refused beyond it, however it is cut", () =>
  fc.assert(
    fc.asyncProperty(fc.array(fc.uint8Array(), { minLength: 1 }), fc.nat(50), async (chunks, spare) => {
      const whole = concatBytes(...chunks);
      expect(await boundedBytes(streamOf(chunks), whole.length + spare)).toEqual(whole);
      await expect(boundedBytes(streamOf(chunks), whole.length - 1)).rejects.toThrow(BodyOverLimit);
    }),
  ));

test("an endless body is cancelled at the limit", async () => {
  const cancel = vi.fn();
  const endless = new ReadableStream({ pull: (controller) => controller.enqueue(new Uint8Array(10)), cancel });
  await expect(boundedBytes(endless, 25)).rejects.toThrow("the body exceeds 25 bytes");
  expect(cancel).toHaveBeenCalledOnce();
});

test("a character may span two chunks, and a missing body is empty", async () => {
  expect(await boundedText(streamOf([Uint8Array.of(0xc3), Uint8Array.of(0xa9)]), 2)).toBe("é");
  expect(await boundedText(null, 0)).toBe("");
});
