import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { HOST_SESSIONS_HEADER } from "@/lib/network/signaling/starter";
import { announceHost, type HostPresence, watchHost } from "./hostPresence";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Not `pageTimers`, which would attach a timer to one that an earlier test has left on its fake clock. */
function after(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

function guest() {
  const world = { listed: '["first"]' as string | null, members: ["first"], requests: 0, host: "here" as HostPresence };
  async function fetch(): Promise<Response> {
    world.requests++;
    return new Response(null, { headers: world.listed === null ? {} : { [HOST_SESSIONS_HEADER]: world.listed } });
  }
  const isMember = (session: string) => world.members.includes(session);
  const stop = watchHost({ fetch, after }, "7QK4MZ2X", isMember, (host) => Object.assign(world, { host }));
  async function hostAfter(seconds: number): Promise<HostPresence> {
    await vi.advanceTimersByTimeAsync(seconds * 1_000);
    return world.host;
  }
  return { world, stop, hostAfter };
}

test("a guest sees the host leave, stay away for a minute, and return in a new session", async () => {
  const { world, stop, hostAfter } = guest();
  expect([await hostAfter(300), world.requests]).toEqual(["here", 1]);
  world.members = [];
  expect([await hostAfter(5), await hostAfter(59), await hostAfter(1)]).toEqual(["away", "away", "gone"]);
  Object.assign(world, { listed: '["first","second"]', members: ["second"] });
  expect(await hostAfter(5)).toBe("here");
  world.members = [];
  expect(await hostAfter(60)).toBe("away");
  stop();
  expect(await hostAfter(60)).toBe("away");
});

test("a guest assumes that the table's host is online if the server does not say which peer is the host", async () => {
  const { world, hostAfter } = guest();
  Object.assign(world, { listed: null, members: [] });
  expect(await hostAfter(300)).toBe("here");
});

test("the page that created the table retries registering as host until the server accepts the request", async () => {
  const fetch = vi
    .fn(async () => new Response())
    .mockRejectedValueOnce(new TypeError("offline"))
    .mockResolvedValueOnce(new Response(null, { status: 429 }));
  announceHost({ fetch, after }, "7QK4MZ2X", "secret", "first");
  await vi.advanceTimersByTimeAsync(300_000);
  expect(fetch).toHaveBeenCalledTimes(3);
});
