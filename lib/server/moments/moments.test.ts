/** Shared moments: what was stored comes back, also after a restart, and nobody can fill the disk. The files are real. */
import { chmodSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { parse } from "@/lib/network/signaling/fields";
import { MOMENT_BYTES_MAX, MOMENT_KEPT_MS, sharedMomentSchema } from "@/lib/network/signaling/moment";
import { START_MS, startServer } from "@/lib/server/testing/serverFixtures";
import { momentFiles } from "./momentFiles";
import { createMoments, MOMENT_SAFE_MS } from "./moments";

const KIB = 1_024;
const BYTES = new Uint8Array(100 * KIB).map((_, at) => at);

let folder: string;
beforeEach(() => {
  folder = testFolder();
});

const server = () => startServer({ moments: join(folder, "kept") });
const codeOf = async (response: Response) => [response.status, (await response.json()).code];

test("an event log that a tab uploads for sharing is served unchanged, also after a restart, until it expires", async () => {
  const response = await server().ask("moments", BYTES);
  expect(response.status).toBe(201);
  const shared = parse(sharedMomentSchema, await response.json());
  if (!shared.ok) return expect.fail(shared.error.detail);
  const { id, untilMs } = shared.value;
  expect(untilMs).toBe(START_MS + MOMENT_KEPT_MS);
  const [file = ""] = readdirSync(join(folder, "kept"));
  expect(file).toBe(id);
  utimesSync(join(folder, "kept", file), START_MS / 1_000, START_MS / 1_000);

  const later = server();
  const got = await later.ask("moment", undefined, { code: id });
  expect(got.headers.get("content-type")).toBe("application/octet-stream");
  expect(new Uint8Array(await got.arrayBuffer())).toEqual(BYTES);
  later.setClock(MOMENT_KEPT_MS);
  expect(await codeOf(await later.ask("moment", undefined, { code: id }))).toEqual([404, "unknown-moment"]);
});

test.each([
  ["empty", new Uint8Array(0), [400, "malformed"]],
  ["one byte over the size limit", new Uint8Array(MOMENT_BYTES_MAX + 1), [413, "body-too-large"]],
])("an uploaded event log is refused if it is %s", async (_what, bytes, refusal) => {
  expect(await codeOf(await server().ask("moments", bytes))).toEqual(refusal);
});

test("a cross-site page cannot upload an event log", async () => {
  const headers = { origin: "http://other.example", "sec-fetch-site": "cross-site" };
  expect(await codeOf(await server().ask("moments", BYTES, { headers }))).toEqual([403, "foreign-origin"]);
});

test.each(["x", "../../lobbies", "..%2f..%2flobbies", "0123456789abcdef0", "0123456789abcde/"])(
  "a request for a shared event log with the invalid ID %j gets 404",
  async (id) => {
    writeFileSync(join(folder, "x"), "secret");
    expect(await codeOf(await server().ask("moment", undefined, { code: id }))).toEqual([404, "unknown-moment"]);
  },
);

test("a server that cannot store an uploaded event log responds with 503", async () => {
  expect(await codeOf(await startServer().ask("moments", BYTES))).toEqual([503, "not-stored"]);
  chmodSync(folder, 0o700);
  writeFileSync(join(folder, "kept"), "a file where the folder should be");
  expect(await codeOf(await server().ask("moments", BYTES))).toEqual([503, "not-stored"]);
});

test("uploads of event logs are rate-limited per IP address", async () => {
  const it = server();
  const put = async (from: string) =>
    (await it.ask("moments", new Uint8Array(MOMENT_BYTES_MAX), { headers: { "x-forwarded-for": from } })).status;
  const responses: number[] = [];
  for (let at = 0; at < 70; at++) {
    responses.push(await put("203.0.113.7"));
    it.pass(1_000);
  }
  expect(responses.filter((status) => status === 201).length).toBeLessThan(70);
  expect(responses.at(-1)).toBe(429);
  expect(await put("203.0.113.8")).toBe(201);
});

test("when storage is full, the oldest shared event log is evicted, unless it is less than a day old", async () => {
  let nowMs = START_MS;
  const clock = { now: () => 0, dateMs: () => nowMs, random: (n: number) => crypto.getRandomValues(new Uint8Array(n)) };
  const moments = createMoments(momentFiles(folder), clock, 250 * KIB);
  const put = async () => {
    const kept = await moments.put(BYTES, "a");
    if (kept.ok) utimesSync(join(folder, kept.value.id), nowMs / 1_000, nowMs / 1_000);
    return kept.ok ? kept.value.id : kept.error.code;
  };
  const first = await put();
  nowMs += 1_000;
  const second = await put();
  expect(await put()).toBe("server-full");
  nowMs = START_MS + MOMENT_SAFE_MS;
  const third = await put();
  expect(readdirSync(folder).toSorted()).toEqual([second, third].toSorted());
  expect((await moments.get(first)).ok).toBe(false);
  nowMs += MOMENT_KEPT_MS;
  await moments.sweep();
  expect(readdirSync(folder)).toEqual([]);
});
