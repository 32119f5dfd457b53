import { Hono } from "hono";
import { expect, onTestFinished, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { FREE } from "@/lib/server/http/budget";
import { createLimits } from "./limits";
import type { Held } from "./memory";
import { streamTo } from "./sse";

test("keep-alive pings on an idle event stream leak no promise handlers, and the next event is still delivered", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  let arrive = (_part: Held): void => {};
  const waiting = new Promise<Held>((resolve) => {
    arrive = resolve;
  });
  const handlers = vi.spyOn(waiting, "then");
  const limits = createLimits({ keys: new Map(), frontPass: null, trustsProxy: false }, () => 0);
  const app = new Hono().get("/", (context) => streamTo(context, limits, () => () => waiting));
  const body = present((await app.request("/")).body, "a stream").getReader();
  const read = async () => new TextDecoder().decode((await body.read()).value);
  for (let pings = 0; pings < 5; pings++) {
    const [ping] = await Promise.all([read(), vi.advanceTimersByTimeAsync(15_000)]);
    expect(ping).toContain("event: ping");
  }
  expect(handlers).toHaveBeenCalledTimes(1);
  arrive({ bytes: Buffer.from("data: 1\n\n"), lease: FREE });
  expect(await read()).toBe("data: 1\n\n");
  await body.cancel();
  expect(limits.open).toBe(0);
});
