/** A gateway's observer skips attestations only while no client asks for their events. All parts are real. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { openHeadless } from "@/lib/validator/headless/headless";
import { readEvents } from "@/lib/validator/headless/sse";
import { startSite } from "./testing/testSite";

const WAIT = { timeout: 45_000, interval: 100 };

async function startTable() {
  const site = await startSite({ idleMs: 200 });
  onTestFinished(site.close);
  return site;
}

test("an archive's observer decides blocks by finality votes alone, until its votes are watched", async () => {
  const site = await startTable();
  const roomCode = await site.room({ api: false });
  await site.validator(roomCode);
  const about = { roomCode, networkId: null, origin: site.origin, name: "eve", watch: true, inOrder: true };
  const opened = await openHeadless({ ...about, folder: join(site.home, "eve") });
  if (!opened.ok) throw new Error(opened.error);
  const { api, session, close } = opened.value;
  onTestFinished(close);
  let certified = "";
  api.on("certified", ({ certificate }) => {
    certified += ` ${certificate.type}`;
  });
  await session.start();
  await expect.poll(() => certified, WAIT).toContain(" finality".repeat(5));
  const counted = new Set<string>();
  api.on("counted", ({ kind }) => void counted.add(kind));
  await expect.poll(() => [...counted], WAIT).toContain("attest");
});

test("the live stream reports attestation certificates", async () => {
  const site = await startTable();
  const gateway = await site.gateway();
  const code = await site.room();
  await site.validator(code);
  // By then the gateway no longer watches messages to learn whether it has caught up.
  await expect.poll(() => gateway.ask(`/tables/${code}/blocks/12`), WAIT).toMatchObject({ http: 200 });
  const { body } = await fetch(`${gateway.url}/tables/${code}/stream/live?types=certified`);
  const types: string[] = [];
  for await (const { data } of readEvents(present(body, "the stream"), () => undefined))
    if (types.push(JSON.parse(data).certificate.type) === 8) break;
  expect(types).toContain("attest");
});
