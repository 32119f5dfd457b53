/** A computation waits for its turn while the queue moves, and a refusal names its cause. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createMemory, inTurn, MEMORY_LIMITS, type Reader } from "./memory";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

/** A reader whose four turns are taken. */
function busyReader() {
  const [client, memory] = ["192.0.2.1", createMemory()];
  const reader: Reader = { client, memory, signal: new AbortController().signal, disconnect: () => undefined };
  const turns = Array.from({ length: 4 }, () => memory.builds.tryTake(client, 1));
  return { reader, turns };
}

test("a request waits for its turn for as long as the queue moves", async () => {
  const { reader, turns } = busyReader();
  const ahead = turns.slice(1).map(() => reader.memory.builds.take(reader.client, 1, 600_000, reader.signal));
  const last = inTurn(reader, async () => "built");
  for (const turn of turns) {
    await vi.advanceTimersByTimeAsync(MEMORY_LIMITS.waitMs - 1);
    turn?.release();
  }
  await Promise.all(ahead);
  expect(await last).toEqual({ ok: true, value: "built" });
});

test("if the queue stands still, the refusal blames the archive", async () => {
  const refused = inTurn(busyReader().reader, async () => "built");
  await vi.advanceTimersByTimeAsync(MEMORY_LIMITS.waitMs);
  expect(await refused).toMatchObject({ error: { code: "busy", detail: expect.stringContaining("archive is slow") } });
});

test("if the queue is full, the refusal says so at once", async () => {
  const { reader } = busyReader();
  const ask = () => inTurn({ ...reader, signal: new AbortController().signal }, async () => "built");
  for (let waiting = 0; waiting < 8_192; waiting++) void ask();
  expect(await ask()).toMatchObject({ error: { code: "busy", detail: expect.stringContaining("too many responses") } });
});
