/** The worker that a browser's tabs share, with a browser's parts replaced by ours. Its keep-alives: signalingWorkerAlive.test.ts. */
import { beforeEach, describe, expect, test } from "vitest";
import { presenceOf } from "@/lib/network/signaling/testing/roomFixtures";
import type { DialMessage } from "./dialMessage";
import type { SessionId, SignatureHex } from "./fields";
import { GREETED_POLLS_APART_MS, HELD_BACK_MS, POLLS_APART_MS } from "./polls";
import type { ToStream } from "./signalingPort";
import { createRealm, type Realm, type RealmTab } from "./testing/signalingRealm";

let realm: Realm;
beforeEach(() => {
  realm = createRealm();
});

const events = ({ heard }: RealmTab) => heard.flatMap((message) => (message.type === "event" ? [message] : []));
const types = (tab: RealmTab) => events(tab).map(({ path, event }) => `${path} ${(event as { type: string }).type}`);
const dialMessageTo = (to: string): DialMessage => ({
  version: 1,
  room: "ROOM0001",
  from: "ada" as SessionId,
  to: to as SessionId,
  connectionId: "c".repeat(32),
  seq: 0,
  kind: "offer",
  body: "v=0",
  issuedAtMs: 0,
  signature: "d".repeat(128) as SignatureHex,
});
const presence = (who: number): ToStream => ({ type: "presence", presence: presenceOf(who) });

describe("the worker's single server connection", () => {
  test("serves all tabs, and closes when the last tab leaves", () => {
    const [ada, ben] = [realm.enter("ada"), realm.enter("ben")];
    expect(realm.sources).toHaveLength(1);
    expect(realm.source().url).toMatch(/^\/api\/events\?stream=[0-9a-f]{32}$/);
    const id = realm.source().url.slice(-32);
    expect([ada.heard[0], ben.heard[0]]).toEqual([
      { type: "stream", stream: id },
      { type: "stream", stream: id },
    ]);
    ada.say({ type: "leave" });
    expect(realm.source().closed).toBe(false);
    ben.say({ type: "leave" });
    expect(realm.source().closed).toBe(true);
  });

  test("routes each event to the tabs of its room, or to its recipient", async () => {
    const [ada, ben, cai] = [realm.enter("ada"), realm.enter("ben"), realm.enter("cai", "ROOM0002")];
    await realm.receive({ type: "hello", sessions: [] });
    await realm.receive({ type: "presence", room: "ROOM0001" });
    await realm.receive({ type: "snapshot", snapshot: { code: "ROOM0002" } });
    await realm.receive({ type: "envelope", room: "ROOM0001", envelope: { to: "ben" } });
    expect(types(ada)).toEqual(["server hello", "server presence"]);
    expect(types(ben)).toEqual(["server hello", "server presence", "server envelope"]);
    expect(types(cai)).toEqual(["server hello", "server snapshot"]);
  });

  test("repeats the server's initial hello event for a tab that connects later", async () => {
    realm.enter("ada");
    await realm.receive({ type: "hello", sessions: ["ada"] });
    expect(types(realm.enter("ben"))).toEqual(["server hello"]);
  });

  test("is reopened after three missed pings", async () => {
    const ada = realm.enter("ada");
    await realm.receive({ type: "hello", sessions: [] });
    for (let s = 0; s < 60; s += 15) {
      await realm.pass(15_000);
      await realm.source().ping();
    }
    expect(realm.sources).toHaveLength(1);
    await realm.pass(44_000);
    expect(realm.sources).toHaveLength(1);
    await realm.pass(16_500);
    expect([realm.sources[0]?.closed, realm.sources[1]?.url]).toEqual([true, expect.not.stringContaining("poll")]);
    expect(ada.heard.at(-1)).toEqual({ type: "offline" });
  });

  test("gets a fresh timeout after the machine has slept", async () => {
    realm.enter("ada");
    await realm.receive({ type: "hello", sessions: [] });
    realm.sleep(600_000);
    await realm.pass(30_000);
    await realm.source().ping();
    await realm.pass(30_000);
    expect(realm.sources).toHaveLength(1);
  });

  test("is reopened with backoff after an error, and resumes from the last event", async () => {
    const ada = realm.enter("ada");
    await realm.receive({ type: "hello", sessions: [] }, "00000001:4");
    await realm.source().end();
    expect(ada.heard.at(-1)).toEqual({ type: "offline" });
    expect(types(realm.enter("eve"))).toEqual([]);
    expect(realm.source().url).toContain("&after=00000001%3A4");
    const gaps: number[] = [];
    for (let failed = 0; failed < 8; failed++) {
      await realm.source().end();
      const made = realm.sources.length;
      let waited = 0;
      while (realm.sources.length === made && waited < 30_000) {
        await realm.pass(250);
        waited += 250;
      }
      gaps.push(waited);
    }
    expect(gaps.at(0)).toBeLessThanOrEqual(1_000);
    expect(gaps.at(-1)).toBeGreaterThanOrEqual(7_500);
    expect(gaps.at(-1)).toBeLessThanOrEqual(15_000);
    await realm.receive({ type: "hello", sessions: [] }, "00000001:5");
    await realm.source().end();
    const made = realm.sources.length;
    await realm.pass(500);
    expect(realm.sources).toHaveLength(made + 1);
  });
});

describe("the shared worker", () => {
  test("detects a crashed tab by its released Web Lock, and tells the server and the other tabs", async () => {
    const [, ben] = [realm.enter("ada"), realm.enter("ben")];
    realm.locks.get("lock/ada")?.();
    await realm.pass(0);
    expect(events(ben).at(-1)?.event).toEqual({ type: "left", room: "ROOM0001", session: "ada" });
    expect(realm.posts.map(({ body }) => body.messages)).toEqual([[{ type: "leave", session: "ada" }]]);
  });

  test("does not report a tab that left explicitly to the server as crashed", async () => {
    const ada = realm.enter("ada");
    realm.enter("ben");
    ada.say({ type: "leave" });
    const again = realm.enter("ada");
    realm.locks.get("lock/ben")?.();
    await realm.pass(0);
    expect(realm.posts).toHaveLength(1);
    expect(again.heard.at(-1)).toMatchObject({ event: { type: "left", session: "ben" } });
  });

  test("drops a tab without a Web Lock after three minutes without a heartbeat", async () => {
    const [ada, ben] = [realm.enter("ada", "ROOM0001", null), realm.enter("ben")];
    expect(realm.locks.has("lock/ada")).toBe(false);
    await realm.pass(120_000);
    ada.say({ type: "alive" });
    await realm.pass(150_000);
    expect(types(ben)).not.toContain("local left");
    await realm.pass(60_000);
    expect(types(ben)).toContain("local left");
  });
});

describe("a tab without a Web Lock", () => {
  test("gets a response to its heartbeat, which shows that the worker is alive", () => {
    const ada = realm.enter("ada", "ROOM0001", null);
    ada.say({ type: "alive" });
    expect(ada.heard.at(-1)).toEqual({ type: "alive" });
  });

  test("does not expire because the machine has slept", async () => {
    const [ada, ben] = [realm.enter("ada", "ROOM0001", null), realm.enter("ben")];
    await realm.pass(50_000);
    realm.sleep(600_000);
    await realm.pass(60_000);
    ada.say({ type: "alive" });
    await realm.pass(60_000);
    expect(types(ben)).not.toContain("local left");
    expect(realm.posts.flatMap(({ body }) => body.messages)).not.toContainEqual({ type: "leave", session: "ada" });
  });

  test("that has expired is readmitted on its next heartbeat, and told that its session is unknown", async () => {
    const [ada, ben] = [realm.enter("ada", "ROOM0001", null), realm.enter("ben")];
    ada.say(presence(1));
    await realm.pass(210_000);
    expect(types(ben)).toEqual(["local presence", "local left"]);
    ada.say({ type: "alive" });
    expect(ada.heard.at(-1)).toEqual({ type: "unknown" });
    expect(types(ben).at(-1)).toBe("local presence");
    await realm.receive({ type: "presence", room: "ROOM0001" });
    expect(types(ada).at(-1)).toBe("server presence");
    await realm.pass(15_000);
    expect(realm.posts.at(-1)?.body).toMatchObject({ rooms: [{ sessions: ["ben", "ada"] }] });
  });

  test("that timed out as the worker's only tab reopens the server connection with its next heartbeat", async () => {
    const ada = realm.enter("ada", "ROOM0001", null);
    await realm.pass(210_000);
    expect(realm.source().closed).toBe(true);
    ada.say({ type: "alive" });
    expect(realm.source().closed).toBe(false);
  });

  test.each<[string, (ada: RealmTab) => void]>([
    ["has left", (ada) => ada.say({ type: "leave" })],
    ["has since reconnected on another MessagePort", () => void realm.enter("ada", "ROOM0001", null)],
  ])("that has timed out is not readmitted by a heartbeat if it %s", async (_what, happens) => {
    const ada = realm.enter("ada", "ROOM0001", null);
    await realm.pass(210_000);
    happens(ada);
    const heard = ada.heard.length;
    ada.say({ type: "alive" });
    expect(ada.heard).toHaveLength(heard);
  });
});

describe("the worker's own Web Lock", () => {
  const own = () => [...realm.locks].find(([name]) => name.startsWith("roundtable/stream/"));
  const locks = ({ heard }: RealmTab) => heard.flatMap((message) => (message.type === "lock" ? [message.lock] : []));

  test("is announced to the tabs only once the worker holds it", () => {
    const ada = realm.enter("ada");
    expect(locks(ada)).toEqual([]);
    const [name, grant] = own() ?? [];
    grant?.();
    expect([locks(ada), locks(realm.enter("ben"))]).toEqual([[name], [name]]);
    expect(name).toContain(realm.source().url.slice(-32));
  });
});

describe("tabs of one browser", () => {
  test("discover each other, in either order of arrival", () => {
    const ada = realm.enter("ada");
    ada.say(presence(1));
    const [ben, cai] = [realm.enter("ben"), realm.enter("cai", "ROOM0002")];
    ben.say(presence(2));
    expect(events(ben).map(({ event }) => event)).toEqual([
      { type: "presence", room: "ROOM0001", presence: presenceOf(1) },
    ]);
    expect(events(ada).map(({ event }) => event)).toEqual([
      { type: "presence", room: "ROOM0001", presence: presenceOf(2) },
    ]);
    expect(events(cai)).toEqual([]);
  });

  test("pass each other WebRTC signaling messages without the server", () => {
    const [ada, ben] = [realm.enter("ada"), realm.enter("ben")];
    const dialMessage = dialMessageTo("ben");
    ada.say({ type: "envelope", envelope: dialMessage });
    ada.say({ type: "envelope", envelope: dialMessageTo("nobody") });
    expect(events(ben)).toEqual([{ type: "event", path: "local", event: { type: "envelope", envelope: dialMessage } }]);
    expect(realm.posts).toEqual([]);
  });

  test("pass the signed genesis to tabs that enter later", () => {
    const ada = realm.enter("ada");
    const ben = realm.enter("ben");
    ada.say({ type: "sealed", record: "00ff" });
    const cai = realm.enter("cai");
    const started = { type: "event", path: "local", event: { type: "sealed", room: "ROOM0001", record: "00ff" } };
    expect([ben.heard.at(-1), cai.heard.at(-1)]).toEqual([started, started]);
    expect(realm.enter("dee", "ROOM0002").heard).toHaveLength(1);
    // Told once: tabs that answer a record with a record would never stop.
    const before = ben.heard.length;
    cai.say({ type: "sealed", record: "00ff" });
    expect(ben.heard).toHaveLength(before);
  });
});

describe("an event stream that a proxy buffers", () => {
  const HELLO = { type: "hello", boot: "0badcafe", sessions: [] };
  const query = () => realm.source().url.replace(/^.*stream=[0-9a-f]+/, "");
  const isOffline = ({ heard }: RealmTab) => heard.some(({ type }) => type === "offline");

  /** A tab whose second poll has just been sent. */
  async function polling(): Promise<RealmTab> {
    const ada = realm.enter("ada");
    await realm.pass(HELD_BACK_MS);
    expect([query(), realm.sources[0]?.closed]).toEqual(["&poll=first", true]);
    await realm.receive(HELLO, "b1");
    await realm.source().end();
    await realm.pass(POLLS_APART_MS);
    return ada;
  }

  test("is replaced by polls, each from the last event on, and the tabs stay online", async () => {
    const ada = await polling();
    expect(query()).toBe("&after=b1&poll=next");
    await realm.receive({ type: "left", room: "ROOM0001" }, "b2");
    await realm.source().end();
    const ben = realm.enter("ben");
    await realm.pass(POLLS_APART_MS - 1);
    expect(realm.sources).toHaveLength(3);
    await realm.pass(1);
    expect(query()).toBe("&after=b2&poll=next");
    expect([types(ada), types(ben), isOffline(ada)]).toEqual([
      ["server hello", "server left"],
      ["server hello"],
      false,
    ]);
  });

  test("is retried once after a poll without events, in case the server was only slow", async () => {
    const ada = await polling();
    const endQuietly = async () => {
      await realm.pass(15_000);
      await realm.source().ping();
      await realm.source().end();
      await realm.pass(0);
      return query();
    };
    expect(await endQuietly()).toBe("&after=b1");
    await realm.pass(HELD_BACK_MS);
    await realm.receive(HELLO, "b1");
    await realm.source().end();
    expect([await endQuietly(), isOffline(ada)]).toEqual(["&after=b1&poll=next", false]);
  });

  test("is polled after a delay if the last poll reached a different server", async () => {
    await polling();
    await realm.receive(HELLO, "c1");
    await realm.source().end();
    await realm.pass(GREETED_POLLS_APART_MS - 1);
    expect(query()).toBe("&after=b1&poll=next");
    await realm.pass(1);
    expect(query()).toBe("&after=c1&poll=next");
  });

  test("is tried again after a poll has failed", async () => {
    const ada = await polling();
    await realm.source().end();
    await realm.pass(500);
    expect([query(), isOffline(ada)]).toEqual(["&after=b1", true]);
  });

  test("is not polled after the last tab has left", async () => {
    const ada = await polling();
    await realm.receive(HELLO, "c1");
    await realm.source().end();
    ada.say({ type: "leave" });
    await realm.pass(60_000);
    expect(realm.sources).toHaveLength(3);
  });
});
