/** Every line is answered, and none is lost while the pool is full. */
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { SaltedLine as Line } from "@/lib/cli/salts";
import { NodeError } from "@/lib/client/nodeError";
import type { TxId } from "@/lib/protocol/chain/ids";
import { LANE_LIMITS } from "@/lib/protocol/mempool/pool";
import { LINE_BYTES_MAX, submitLines } from "./submitLines";

const salt = new Uint8Array(0);
const lineOf = (text: string): Line => ({ bytes: new TextEncoder().encode(text), length: text.length, salt });
const textOf = (bytes: string | Uint8Array): string => new TextDecoder().decode(bytes as Uint8Array);

async function* from<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items;
}

test("an invalid input line is refused with the reason, and later lines are still submitted", async () => {
  const told: HeadlessEvent[] = [];
  const lines = ["one", "", "bad", "two"].map(lineOf);
  await submitLines(from([...lines, { ...lineOf("x".repeat(200)), length: 9e9 }, lineOf("three")]), {
    async submit(payload) {
      if (textOf(payload) === "bad") throw new NodeError("oversize", "got 3 bytes, want 2");
      return { id: textOf(payload) as TxId, duplicate: false };
    },
    emit: (event) => told.push(event),
    pause: () => expect.unreachable(),
  });
  expect(told.filter(({ event }) => event === "accepted").map((event) => "id" in event && event.id)).toEqual([
    "one",
    "two",
    "three",
  ]);
  expect(told.map(({ event }) => event[0]).join("")).toBe("arrara");
  const refused = told.filter(({ event }) => event === "refused");
  expect(refused).toHaveLength(3);
  const responses = [
    { event: "refused", code: "malformed", detail: "got an empty line, want a transaction", payload: "" },
    {
      event: "refused",
      code: "oversize",
      detail: `got a line of 9000000000 bytes, want at most ${LINE_BYTES_MAX}`,
      payload: "x".repeat(80),
    },
    { event: "refused", code: "oversize", detail: "got 3 bytes, want 2", payload: "bad" },
  ];
  for (const response of responses) expect(refused).toContainEqual(response);
});

test("a full mempool pauses the reading of stdin, and every line is eventually accepted in order", async () => {
  const names = Array.from({ length: 3_000 }, (_, i) => `${i}`);
  const taken = new Set<string>();
  let room = 100;
  let read = 0;
  async function* lines() {
    for (const name of names) {
      read++;
      yield lineOf(name);
    }
  }
  await submitLines(lines(), {
    async submit(payload) {
      if (room === 0) throw new NodeError("pool-full", "");
      room--;
      taken.add(textOf(payload));
      return { id: textOf(payload) as TxId, duplicate: false };
    },
    emit: ({ event }) => expect(event).toBe("accepted"),
    async pause() {
      expect(read - taken.size).toBeLessThanOrEqual(512);
      room = 100;
    },
  });
  expect([...taken]).toEqual(names);
});

test("a short input line does not overtake a long line when the mempool's byte limit is tight", async () => {
  const long = new Uint8Array(256 * 1024);
  const lines = Array.from({ length: 300 }, (_, i) => (i % 2 === 0 ? long : long.subarray(0, i)));
  const taken: number[] = [];
  let waitingBytes = 0;
  await submitLines(from(lines.map((bytes) => ({ bytes, length: bytes.length, salt }))), {
    async submit({ length }) {
      if (waitingBytes + length > LANE_LIMITS.own.bytes) throw new NodeError("pool-full", "");
      waitingBytes += length;
      taken.push(length);
      await setImmediate();
      waitingBytes -= length;
      return { id: `${length}` as TxId, duplicate: false };
    },
    emit: ({ event }) => expect(event).toBe("accepted"),
    pause: setImmediate,
  });
  expect(taken).toEqual(lines.map(({ length }) => length));
});

test("the retry of an unanswered submission carries the chain's transaction count from before that attempt, to detect a duplicate", async () => {
  const attempts: (number | undefined)[] = [];
  const errors = ["pool-full", "not-started", "not-started", "expired"];
  const told: HeadlessEvent[] = [];
  await submitLines(from([lineOf("one")]), {
    async submit(_payload, _salt, retryFrom) {
      throw new NodeError(errors[attempts.push(retryFrom) - 1] ?? "", "");
    },
    logSize: () => 1_000 * attempts.length,
    emit: (event) => told.push(event),
    pause: () => setImmediate(),
  });
  expect(attempts).toEqual([undefined, undefined, 1_000, 1_000]);
  expect(told).toMatchObject([{ event: "refused", code: "expired" }]);
});

test.each([
  ["is already in the log", false, "known", ["known"], /already has the first line.*--resume.*--salt/],
  ["is refused", true, "bad", ["bad"], /first line was refused/],
  ["is already in the log, but the input is resumed", true, "known", ["known", "two"], /^done$/],
  ["is new", false, "one", ["one", "two"], /^done$/],
])("if the first line %s, its result decides whether later lines are sent", async (_, resume, first, want, ending) => {
  const sent: string[] = [];
  const ended = await submitLines(from([{ ...lineOf(first), isFirst: true }, lineOf("two")]), {
    async submit(payload) {
      sent.push(textOf(payload));
      if (textOf(payload) === "bad") throw new NodeError("oversize", "got 3 bytes, want 2");
      return { id: textOf(payload) as TxId, duplicate: textOf(payload) === "known" };
    },
    resume,
    emit: () => undefined,
    pause: () => expect.unreachable(),
  }).then(() => "done", String);
  expect([sent, ended]).toEqual([want, expect.stringMatching(ending)]);
});

test.each([
  ["refused if the first line was new", false, { event: "refused", code: "duplicate" }],
  ["accepted if the input is resumed", true, { event: "accepted", duplicate: true }],
])("a later line that the table already has is %s", async (_, resume, want) => {
  const told: HeadlessEvent[] = [];
  await submitLines(from([{ ...lineOf("header"), isFirst: true }, lineOf("known")]), {
    submit: async (payload) => ({ id: textOf(payload) as TxId, duplicate: textOf(payload) === "known" }),
    resume,
    emit: (event) => told.push(event),
    pause: () => expect.unreachable(),
  });
  expect(told).toMatchObject([{ event: "accepted", duplicate: false }, want]);
});
