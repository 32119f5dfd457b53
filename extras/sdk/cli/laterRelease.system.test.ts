/** Programs that meet a server or a table of a later release stop with the reason. */

import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { startSite } from "@/extras/gateway/testing/testSite";
import { report } from "@/extras/headless/events";
import { openHeadless } from "@/extras/headless/headless";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { createClient } from "@/extras/sdk/client";
import { toHex } from "@/lib/base/bytes";
import { OLDEST_PEER, VERSION } from "@/lib/base/version";
import { GENESIS_HEADER, RELEASE_HEADER } from "@/lib/network/signaling/presence";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { streamId } from "@/lib/server/testing/serverFixtures";

const [known, later] = ["dedupWindow", "futureParam"];
const hexOf = (name: string): string => toHex(new TextEncoder().encode(name));
const realFetch = globalThis.fetch;

/** Renames the parameter in every JSON response, also within the encoded genesis. */
const laterFetch: typeof fetch = async (...request) => {
  const response = await realFetch(...request);
  if (!response.headers.get("content-type")?.includes("json")) return response;
  const text = (await response.text()).replaceAll(known, later).replaceAll(hexOf(known), hexOf(later));
  return new Response(text, { status: response.status, headers: { "content-type": "application/json" } });
};
afterEach(() => void vi.unstubAllGlobals());

test("a join is refused, with the advice to upgrade, if it names no genesis version or a release that is too old", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const joinOf = async (headers: Record<string, string>) => {
    const code = await site.room({ api: false });
    const body = { stream: streamId(1), presence: await (await createPerson("ada")).presence(code) };
    return (await site.server.ask("join", body, { code, headers })).json();
  };
  // The last release names no release.
  expect(await joinOf({})).toHaveProperty("room");
  for (const release of [OLDEST_PEER, VERSION, "10.0.0"])
    expect(await joinOf({ [RELEASE_HEADER]: release })).toHaveProperty("room");
  const refused = { code: "wrong-version", detail: expect.stringContaining("upgrade Roundtable") };
  expect(await joinOf({ [GENESIS_HEADER]: "" })).toMatchObject(refused);
  expect(await joinOf({ [RELEASE_HEADER]: "0.10.0" })).toMatchObject(refused);
});

test("at a table of a later release, the SDK and a headless node fail with an error that names the unknown parameter", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const gateway = await site.gateway();
  const roomCode = await site.room({ params: { dedupWindow: 1_024 } });
  await site.validator(roomCode);
  await expect.poll(async () => (await gateway.ask(`/tables/${roomCode}`)).http, { timeout: 30_000 }).toBe(200);

  const about = { roomCode, networkId: null, origin: site.origin, name: "late", watch: true };
  const fetch = Object.assign(laterFetch, { socket: createServerFetch(site).socket });
  const opened = await openHeadless({ ...about, folder: join(site.home, "late"), fetch });
  if (!opened.ok) throw new Error(opened.error);
  onTestFinished(opened.value.close);
  const events: object[] = [];
  report(opened.value.session, (event) => void events.push(event));
  void opened.value.session.start();
  await expect
    .poll(() => events, { timeout: 10_000 })
    .toContainEqual(expect.objectContaining({ event: "failed", detail: expect.stringContaining(later) }));

  vi.stubGlobal("fetch", laterFetch);
  const client = createClient({ url: new URL(gateway.url).origin, table: roomCode });
  await expect(client.getTable()).rejects.toThrow(`unknown parameter "${later}": this table needs a later release`);
});
