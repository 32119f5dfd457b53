/** A moment goes from one browser to another, through a server that cannot read it, or as a file. */
import { expect, test } from "vitest";
import { MOMENT_BYTES_MAX } from "@/lib/network/signaling/moment";
import { problemOf, refuse } from "@/lib/network/signaling/problem";
import { tabAt } from "@/lib/page/state/testing/testTab";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import { counted, drawn, entered, proposed, tableOf } from "@/lib/trace/testing/samples";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { readTraceFile } from "@/lib/trace/traceFile";
import { momentOf, momentOfRound, showAsShared } from "./moment";
import { type MomentPlatform, openMoment, shareMoment } from "./momentLink";

const TIP = { height: 0, id: hexId(1) as BlockId };
const BEGAN: TraceFact = { type: "began", table: tableOf(), seat: 0, tip: TIP, logSize: 0, blocks: [] };
const PAUSE_MS = 4_000;
/** Ben is silent in round 1, and round 2 decides. Events are four seconds apart. */
const FACTS: readonly TraceFact[] = [
  BEGAN,
  entered(),
  drawn(2),
  entered(1, "nullified"),
  drawn(1, 1),
  ...[0, 2, 3].map((seat) => counted("nullify", seat, { round: 1, reason: 2 })),
  entered(2, "nullified"),
  drawn(3, 2),
  proposed(3, { round: 2 }),
];
const EVENTS: readonly TraceEvent[] = FACTS.map((fact, at) => ({
  ...fact,
  seq: at + 1,
  at: 1_000_000 + at * PAUSE_MS,
  causeSeq: null,
}));

const viewAt = (seq: number) => EVENTS.slice(0, seq).reduce(reduce, BEFORE_ALL);
const tab = (displayed = EVENTS.length) =>
  tabAt({ view: viewAt(displayed), now: viewAt(EVENTS.length), events: EVENTS });
const live = () => {
  const view = viewAt(EVENTS.length);
  return tabAt({ view, events: EVENTS });
};

async function read(text: string | null) {
  const file = await readTraceFile(text ?? "");
  if (!file.ok) return expect.fail(file.error.detail);
  return file.value;
}

/** A server that stores moments and records what it received. */
function createServer(subtle: SubtleCrypto | undefined = crypto.subtle) {
  const stored = new Map<string, Uint8Array>();
  const fetch = async (url: unknown, init?: RequestInit) => {
    if (init?.method === "POST") {
      const id = "0".repeat(15) + stored.size;
      stored.set(id, init.body as Uint8Array);
      return Response.json({ id, untilMs: 5 }, { status: 201 });
    }
    const bytes = stored.get(String(url).split("/").at(-1) ?? "");
    return bytes === undefined
      ? Response.json(problemOf(refuse("unknown-moment", "got x")), { status: 404 })
      : new Response(new Uint8Array(bytes));
  };
  return { stored, platform: { fetch, subtle } as MomentPlatform };
}

test("event history shared from a live view opens at the last failed round, with the same item selected", async () => {
  const moment = momentOf(live(), "?watch&v=timeline&sel=v2&at=3");
  expect(moment.what).toBe("when round 1 of block 1 failed: no proposal from Ben");
  const { of, perspectives } = await read(await moment.read());
  expect(of).toMatchObject({ type: "tab", shown: "v=timeline&sel=v2&step=1.1.failure" });
  const [seen] = perspectives;
  // The excerpt includes the whole failed round and the round before it.
  expect(seen?.events.map(({ seq }) => seq)).toEqual(EVENTS.map(({ seq }) => seq));
});

test("event history shared from a paused view opens at the displayed event", async () => {
  const moment = momentOf(tab(3), "");
  expect(moment.what).toBe("at block 1");
  expect((await read(await moment.read())).of).toMatchObject({ shown: "at=3" });
});

test("event history that a peer requests opens at the end of the requested round, whatever this tab displays", async () => {
  const shown = async (round: { height: number; round: number } | null) =>
    (await read(await momentOfRound(tab(3), round).read())).of;
  expect(await shown({ height: 1, round: 1 })).toMatchObject({ shown: "step=1.1.end" });
  expect(await shown({ height: 1, round: 2 })).toMatchObject({ shown: `at=${EVENTS.length}` });
  // For "now", and for a round that this page never saw, the moment shows the most recent failure.
  expect(await shown(null)).toMatchObject({ shown: "step=1.1.failure" });
  expect(await shown({ height: 7, round: 0 })).toMatchObject({ shown: "step=1.1.failure" });
});

test.each([
  ["with WebCrypto", crypto.subtle],
  ["over plain http", undefined],
])("shared event history opens from its link, and the server stores only ciphertext, %s", async (_where, subtle) => {
  const { stored, platform } = createServer(subtle);
  const moment = momentOf(live(), "");
  const link = await shareMoment(platform, moment);
  if (!link.ok) return expect.fail(link.error.detail);
  const [path = "", key = ""] = link.value.path.split("#");
  expect(path).toBe("/m/0000000000000000");
  expect(key).toMatch(/^[0-9a-f]{32}$/);
  const id = path.slice(3);
  const kept = new TextDecoder("latin1").decode(stored.get(id));
  // Shorter patterns occur in a ciphertext by chance.
  expect(await moment.read()).toContain('"Ben"');
  expect(kept).not.toContain('"Ben"');
  expect([...(stored.get(id) ?? [])].slice(0, 3), "the header of gzip").not.toEqual([0x1f, 0x8b, 8]);

  // The receiving browser may have WebCrypto even if the sending one did not.
  for (const other of [crypto.subtle, undefined]) {
    const opened = await openMoment({ ...platform, subtle: other }, id, `#${key}>, look!`);
    expect(opened).toEqual({ ok: true, value: await moment.read() });
  }
  const refusal = async (...asked: [string, string]) => {
    const opened = await openMoment(platform, ...asked);
    return opened.ok ? "opened" : opened.error.code;
  };
  expect(await refusal(id, "")).toBe("wrong-key");
  expect(await refusal(id, `#${key.slice(1)}`)).toBe("wrong-key");
  expect(await refusal(id, `#${"a".repeat(32)}`)).toBe("wrong-key");
  expect(await refusal("1".repeat(16), `#${key}`)).toBe("unknown-moment");
});

test("event history that is too large to share by link is shortened, and rejected if it still does not fit", async () => {
  const noise = () => Array.from(crypto.getRandomValues(new Uint8Array(60_000)), (byte) => byte.toString(36)).join("");
  const long = Array.from({ length: 20 }, noise).join("");
  const spans: (number | undefined)[] = [];
  const momentWith = (fits: (spanMs: number) => boolean) => ({
    what: "",
    async read(spanMs = 0) {
      spans.push(spanMs);
      return fits(spanMs) ? "short" : long;
    },
  });
  const { stored, platform } = createServer();
  expect(
    (
      await shareMoment(
        platform,
        momentWith((spanMs) => spanMs <= 10_000),
      )
    ).ok,
  ).toBe(true);
  expect(spans.splice(0)).toEqual([20_000, 10_000]);
  const refused = await shareMoment(
    platform,
    momentWith(() => false),
  );
  expect(refused).toMatchObject({ ok: false, error: { code: "too-large" } });
  for (const bytes of stored.values()) expect(bytes.length).toBeLessThanOrEqual(MOMENT_BYTES_MAX);
});

test("sharing returns an error instead of throwing if the server is unreachable or refuses", async () => {
  const moment = momentOf(live(), "");
  const failing = (response: () => Promise<Response>) =>
    shareMoment({ fetch: response as typeof fetch, subtle: crypto.subtle }, moment);
  expect(await failing(() => Promise.reject(new TypeError("no network")))).toMatchObject({
    error: { code: "unreachable", detail: "no network" },
  });
  const full = problemOf(refuse("server-full", "got one more"));
  expect(await failing(async () => Response.json(full, { status: 503 }))).toMatchObject({
    error: { code: "server-full", title: "The server has no space for more moments" },
  });
  expect(await failing(async () => new Response("<html>", { status: 502 }))).toMatchObject({ ok: false });
});

test("opening shared event history copies only known view parameters into the URL", async () => {
  const file = await read(await momentOf(live(), "").read());
  const replaced: unknown[] = [];
  const page = (shown?: string, opensAt?: string) => {
    showAsShared(
      {
        location: { pathname: "/m/x", search: "?v=events&at=2", hash: "#key" },
        history: { state: 7, replaceState: (...to: unknown[]) => replaced.push(to) },
      } as unknown as Window,
      { ...file, of: { ...file.of, shown, opensAt } as typeof file.of },
    );
    return replaced.splice(0);
  };
  expect(page("v=chain&evil=1&at=8&sel=b1")).toEqual([[7, "", "/m/x?v=chain&sel=b1&at=8#key"]]);
  expect(page()).toEqual([]);
  // Earlier releases have stored the Lab view.
  expect(page("v=lab&at=8")).toEqual([[7, "", "/m/x?at=8#key"]]);
  // An exported trace has only a position.
  expect(page(undefined, "step=1.1.end&evil=1")).toEqual([[7, "", "/m/x?v=events&step=1.1.end#key"]]);
});
