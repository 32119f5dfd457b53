/** The outbox: in order, in few requests, within bounds, and never silently less than it was given. */
import fc from "fast-check";
import { beforeEach, describe, expect, test } from "vitest";
import { err, ok, type Result } from "@/lib/base/result";
import type { SessionId, SignatureHex } from "./fields";
import { BATCH_MAX, BODY_BYTES_MAX, type SignalMessage, type SignalResponse } from "./messages";
import { type Problem, type ProblemCode, problemOf, refuse } from "./problem";
import { createBackoff } from "./signalingBackoff";
import { createOutbox, OUTBOX_MAX, type Outbox, RESPONSE_MS } from "./signalingOutbox";

const taken: Result<SignalResponse, Problem> = ok({ refused: [], unknown: [] });
const no = (code: ProblemCode, retryAfterMs?: number): Problem =>
  problemOf(refuse(code, "said the test", retryAfterMs === undefined ? {} : { retryAfterMs }));

const SESSION = "a".repeat(64) as SessionId;
const SIGNATURE = "d".repeat(128) as SignatureHex;

/** Messages told apart by number; a dial message's body is as long as wanted. */
const leave = (n: number): SignalMessage => ({ type: "leave", session: n.toString(16).padStart(64, "0") as SessionId });
const dialMessage = (n: number, length = 10, character = "x"): SignalMessage => ({
  type: "envelope",
  envelope: {
    version: 1,
    room: "ABCD2345",
    from: SESSION,
    to: "b".repeat(64) as SessionId,
    kind: "offer",
    connectionId: "c".repeat(32),
    seq: n,
    body: character.repeat(length),
    issuedAtMs: 0,
    signature: SIGNATURE,
  },
});
const presence = (n: number): SignalMessage => ({
  type: "presence",
  presence: {
    version: 1,
    room: "ABCD2345",
    session: SESSION,
    seatKey: null,
    vrfKey: null,
    name: "Ada",
    role: "observer",
    practice: false,
    networkId: null,
    seq: n,
    issuedAtMs: 0,
    seatSignature: null,
    sessionSignature: SIGNATURE,
  },
});
const numberOf = (message: SignalMessage): number => {
  if (message.type === "envelope") return message.envelope.seq;
  return message.type === "leave" ? Number.parseInt(message.session, 16) : -1;
};

let outbox: Outbox;
let nowMs: number;
let timers: { atMs: number; callback: () => void }[];
let requests: SignalMessage[][];
let answer: (
  messages: readonly SignalMessage[],
) => Result<SignalResponse, Problem> | Promise<Result<SignalResponse, Problem>>;
let refused: (readonly [number, ProblemCode])[];
let losses: number;

beforeEach(() => {
  [nowMs, timers, requests, refused, losses] = [0, [], [], [], 0];
  answer = () => taken;
  const backoff = createBackoff({
    random: () => 0,
    schedule(callback, delayMs) {
      const timer = { atMs: nowMs + delayMs, callback };
      timers.push(timer);
      return () => void timers.splice(timers.indexOf(timer), timers.includes(timer) ? 1 : 0);
    },
  });
  outbox = createOutbox({
    backoff,
    now: () => nowMs,
    async post(messages) {
      requests.push(messages);
      return answer(messages);
    },
    reached() {},
    lost() {
      losses += 1;
    },
    refused: (message, { code }) => refused.push([numberOf(message), code]),
  });
  outbox.resume();
});

const settled = () => new Promise((resolve) => setImmediate(resolve));
async function pass(ms: number): Promise<void> {
  nowMs += ms;
  for (const timer of timers.filter(({ atMs }) => atMs <= nowMs)) {
    timers.splice(timers.indexOf(timer), 1);
    timer.callback();
    await settled();
  }
}
const numbers = () => requests.map((messages) => messages.map(numberOf));

describe("a client's requests to the signaling server", () => {
  test("are sent one at a time, and messages queued meanwhile share the next request", async () => {
    for (let n = 0; n < 5; n++) outbox.push(leave(n));
    await settled();
    expect(numbers()).toEqual([[0], [1, 2, 3, 4]]);
  });

  test("have at most BATCH_MAX messages", async () => {
    outbox.pause();
    for (let n = 0; n < BATCH_MAX + 1; n++) outbox.push(leave(n));
    outbox.resume();
    await settled();
    expect(requests.map(({ length }) => length)).toEqual([BATCH_MAX, 1]);
  });

  test("law: every message is sent once, in order, within the body size limit", async () => {
    const sizes = fc.array(fc.nat(16_000), { minLength: 1, maxLength: 40 });
    await fc.assert(
      fc.asyncProperty(sizes, async (lengths) => {
        requests.length = 0;
        outbox.pause();
        for (const [n, length] of lengths.entries()) outbox.push(dialMessage(n, length));
        outbox.resume();
        await settled();
        expect(numbers().flat()).toEqual(lengths.map((_length, n) => n));
        for (const messages of requests)
          expect(JSON.stringify({ stream: "0".repeat(32), messages }).length).toBeLessThanOrEqual(BODY_BYTES_MAX);
      }),
      { numRuns: 50 },
    );
  });
});

test("a message whose JSON is too long for any request goes alone, and is refused by the server", async () => {
  answer = (messages) =>
    messages.length === 1 && numberOf(messages[0] as SignalMessage) === 0 ? err(no("body-too-large")) : taken;
  outbox.pause();
  for (const message of [dialMessage(0, 16_384, "\u0001"), leave(1)]) outbox.push(message);
  outbox.resume();
  await settled();
  expect([refused, numbers()]).toEqual([[[0, "body-too-large"]], [[0], [1]]]);
});

describe("a failed request", () => {
  test("is retried in order, with backoff", async () => {
    answer = () => err(no("unreachable"));
    outbox.push(leave(0));
    outbox.push(leave(1));
    await settled();
    await pass(250);
    await pass(499);
    expect(numbers()).toEqual([[0], [0, 1]]);
    answer = () => taken;
    await pass(1);
    expect(numbers()).toEqual([[0], [0, 1], [0, 1]]);
    expect(refused).toEqual([]);
  });

  test("is retried after the delay that the server requests", async () => {
    answer = () => err(no("rate-limited", 5_000));
    outbox.push(leave(0));
    await settled();
    await pass(4_999);
    expect(requests).toHaveLength(1);
    await pass(1);
    expect(requests).toHaveLength(2);
  });

  test("is retried without its expired WebRTC signaling messages, which are reported as undelivered", async () => {
    answer = () => err(no("unreachable"));
    outbox.push(dialMessage(0));
    outbox.push(leave(1));
    await settled();
    answer = () => taken;
    await pass(RESPONSE_MS + 1);
    expect(refused).toEqual([[0, "unreachable"]]);
    expect(numbers().at(-1)).toEqual([1]);
  });

  test("is retried with a recent WebRTC signaling message, even if a full batch of older ones has expired", async () => {
    answer = () => err(no("rate-limited", RESPONSE_MS));
    for (let n = 0; n < BATCH_MAX; n++) outbox.push(dialMessage(n));
    await settled();
    nowMs += RESPONSE_MS / 2;
    outbox.push(dialMessage(BATCH_MAX));
    await settled();
    answer = () => taken;
    await pass(RESPONSE_MS / 2 + 1);
    expect(numbers()).toEqual([[0], [BATCH_MAX]]);
  });
});

describe("a message that is refused", () => {
  const refusing = (index: number, problem: Problem) => () => ok({ refused: [{ index, problem }], unknown: [] });

  test("is reported, and the rest of its batch is delivered", async () => {
    outbox.pause();
    for (let n = 0; n < 3; n++) outbox.push(leave(n));
    answer = refusing(1, no("unknown-recipient"));
    outbox.resume();
    await settled();
    expect(refused).toEqual([[1, "unknown-recipient"]]);
    expect(requests).toHaveLength(1);
  });

  test("by the rate limit is resent before later messages", async () => {
    outbox.pause();
    for (let n = 0; n < 3; n++) outbox.push(leave(n));
    answer = refusing(1, no("rate-limited", 700));
    outbox.resume();
    await settled();
    outbox.push(leave(3));
    answer = () => taken;
    await pass(699);
    expect(requests).toHaveLength(1);
    await pass(1);
    expect(numbers().at(-1)).toEqual([1, 3]);
  });

  test("with unknown-session is resent after the client has rejoined", async () => {
    answer = refusing(0, no("unknown-session"));
    outbox.push(leave(0));
    await settled();
    outbox.push(leave(1));
    await pass(60_000);
    expect([losses, requests.length]).toEqual([1, 1]);
    answer = () => taken;
    outbox.resume();
    await settled();
    expect(numbers().at(-1)).toEqual([0, 1]);
  });

  test("as part of a refused request is reported with that request's error", async () => {
    answer = () => err(no("malformed"));
    outbox.push(leave(0));
    await settled();
    expect(refused).toEqual([[0, "malformed"]]);
  });
});

describe("outbox limits", () => {
  test("a full outbox drops and reports its oldest message", () => {
    outbox.pause();
    for (let n = 0; n <= OUTBOX_MAX; n++) outbox.push(leave(n));
    expect(refused).toEqual([[0, "unreachable"]]);
  });

  test("a new peer announcement replaces the one that is still queued", async () => {
    outbox.pause();
    for (const message of [presence(0), leave(5), presence(1)]) outbox.push(message);
    outbox.resume();
    await settled();
    expect(requests).toEqual([[leave(5), presence(1)]]);
  });

  test("an outbox that is cleared during a request sends nothing more", async () => {
    let go = (): void => {};
    answer = () =>
      new Promise((resolve) => {
        go = () => resolve(err(no("unreachable")));
      });
    outbox.push(leave(0));
    outbox.clear();
    go();
    await settled();
    await pass(60_000);
    outbox.resume();
    await settled();
    expect(requests).toHaveLength(1);
  });
});
