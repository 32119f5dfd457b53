/** One side of a pairing: each message arrives once, and requests are retried while the server is unreachable. */
import { expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import { openRemote } from "./remote";

const nextTurn = () => sleep(0);

test("after a server outage, the remote sends only its latest message, once, and receives again", async () => {
  const said: string[] = [];
  const heard: unknown[] = [];
  const reached: boolean[] = [];
  const retries: (() => void)[] = [];
  let isUp = false;
  const news = [{ number: 4, word: '{"tap":"here"}' }];
  const fetch = async (url: string, init: RequestInit = {}) => {
    if (!isUp) throw new TypeError("no server");
    if (init.method === "POST") {
      said.push(JSON.parse(String(init.body)).word);
      return Response.json({});
    }
    const next = news.shift();
    expect(url).toBe(`/api/remotes/id?side=page&after=${next === undefined ? 4 : 0}`);
    return next === undefined ? new Promise<Response>(() => undefined) : Response.json(next);
  };
  const remote = openRemote(
    {
      fetch: fetch as typeof globalThis.fetch,
      after(_delayMs, run) {
        retries.push(run);
        return () => undefined;
      },
    },
    "id",
    "page",
    (word) => heard.push(word),
    (isReached) => reached.push(isReached),
  );
  remote.say({ title: "one" });
  remote.say({ title: "two" });
  await nextTurn();
  expect(reached).toContain(false);
  isUp = true;
  for (const retry of retries.splice(0)) retry();
  await nextTurn();
  await nextTurn();
  remote.say({ title: "two" });
  await nextTurn();
  expect(said).toEqual(['{"title":"two"}']);
  expect(heard).toEqual([{ tap: "here" }]);
  expect(reached.at(-1)).toBe(true);
  remote.close();
});

test("a message queued before closing is still sent, but a failed request is not retried", async () => {
  for (const isUp of [true, false]) {
    const said: string[] = [];
    const fetch = async (_url: string, { method, body, signal }: RequestInit = {}) => {
      if (method !== "POST")
        return new Promise<Response>((_resolve, reject) =>
          signal?.addEventListener("abort", () => reject(signal.reason)),
        );
      await nextTurn();
      said.push(JSON.parse(String(body)).word);
      return isUp ? Response.json({}) : Response.error();
    };
    const after = () => expect.fail("waits for another try");
    const remote = openRemote(
      { fetch: fetch as typeof globalThis.fetch, after },
      "id",
      "page",
      () => undefined,
      () => undefined,
    );
    remote.say("one");
    remote.say("the last");
    remote.close();
    for (let turn = 0; turn < 4; turn++) await nextTurn();
    expect(said).toEqual(isUp ? ['"one"', '"the last"'] : ['"one"']);
  }
});

test("a closing page sends its last message without waiting for the previous response", () => {
  const said: string[] = [];
  const fetch = (_url: string, { method, body }: RequestInit = {}) => {
    if (method === "POST") said.push(JSON.parse(String(body)).word);
    return new Promise<Response>(() => undefined);
  };
  const remote = openRemote(
    { fetch: fetch as typeof globalThis.fetch, after: () => () => undefined },
    "id",
    "page",
    () => undefined,
    () => undefined,
  );
  remote.say("one");
  remote.sayAtOnce("gone");
  expect(said).toEqual(['"one"', '"gone"']);
});
