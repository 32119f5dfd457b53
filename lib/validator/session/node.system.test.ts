import { expect, test } from "vitest";
import type { Question, ToNode } from "@/lib/validator/port/port";
import { parsePayload } from "./arguments";
import { createNodeClient, type WorkerLike } from "./node";

const submission = (payload: Uint8Array | ArrayBuffer): Extract<Question, { type: "submit" }> => ({
  type: "submit",
  payload: parsePayload(payload),
  namespace: 0,
  salt: new Uint8Array(0),
});

/** A client, and what its worker gets. */
function client() {
  const got: ToNode[] = [];
  const worker: WorkerLike = {
    postMessage: (message) => void got.push(message),
    onmessage: null,
    onerror: null,
    terminate: () => undefined,
  };
  return { node: createNodeClient(worker), got };
}

const payloadsIn = (message: ToNode | undefined): readonly number[] =>
  message?.type === "ask"
    ? message.asked.flatMap(({ question }) => (question.type === "submit" ? [...question.payload] : []))
    : [];

test.each([
  ["Uint8Array", (buffer: Uint8Array<ArrayBuffer>) => buffer],
  ["ArrayBuffer", (buffer: Uint8Array<ArrayBuffer>) => buffer.buffer],
])(
  "submissions in the same tick reach the worker in one message, intact even if the caller reuses its %s",
  async (_, given) => {
    const { node, got } = client();
    const buffer = new Uint8Array(1);
    for (let i = 1; i <= 3; i++) {
      buffer[0] = i;
      void node.ask(submission(given(buffer)));
    }
    await Promise.resolve();
    expect(got.map(payloadsIn)).toEqual([[1, 2, 3]]);
  },
);

test("a pause command does not overtake an earlier submission on the way to the worker", () => {
  const { node, got } = client();
  void node.ask(submission(Uint8Array.of(7)));
  node.post({ type: "pause" });
  expect(got.map(({ type }) => type)).toEqual(["ask", "pause"]);
});
