/** How the shared worker says that the tabs of its browser are there, run as in signalingWorker.test.ts. */
import { beforeEach, expect, test } from "vitest";
import { createRealm, type Realm } from "./testing/signalingRealm";

let realm: Realm;
beforeEach(() => {
  realm = createRealm();
});

const enterThree = () => [realm.enter("ada"), realm.enter("ben"), realm.enter("cai", "ROOM0002")];

test("sessions are kept alive every 15 s, with one request for all", async () => {
  enterThree();
  await realm.pass(15_000);
  const rooms = [
    { room: "ROOM0001", sessions: ["ada", "ben"] },
    { room: "ROOM0002", sessions: ["cai"] },
  ];
  expect(realm.posts).toEqual([{ url: "/api/alive", body: { stream: realm.sources[0]?.url.slice(-32), rooms } }]);
});

test.each([
  [
    "has lost one session, the worker notifies only that session's tab",
    () => Response.json({ refused: [], unknown: ["ben"] }),
    [false, true],
  ],
  [
    "has lost the room, the worker notifies all tabs in the room",
    () => Response.json({ unknown: ["ada", "ben"] }),
    [true, true],
  ],
  ["knows all sessions, the worker notifies no tab", () => Response.json({ refused: [], unknown: [] }), [false, false]],
])("if a keep-alive shows that the server %s", async (_what, answer, told) => {
  const tabs = [realm.enter("ada"), realm.enter("ben")];
  realm.server.respond = async () => answer();
  await realm.pass(15_000);
  expect(tabs.map(({ heard }) => heard.some(({ type }) => type === "unknown"))).toEqual(told);
});

test("if a keep-alive request fails, the worker reopens its connection", async () => {
  const ada = realm.enter("ada");
  await realm.receive({ type: "hello", sessions: ["ada"] });
  realm.server.respond = () => Promise.reject(new TypeError("Failed to fetch"));
  await realm.pass(15_000);
  expect(realm.sources[0]?.closed).toBe(true);
  expect(ada.heard.at(-1)).toEqual({ type: "offline" });
  ada.say({ type: "renew", isCertain: false });
  expect(realm.sources, "a suspicion does not shorten the backoff").toHaveLength(1);
  await realm.pass(500);
  expect(realm.sources).toHaveLength(2);
});

test.each([
  ["keeps a suspected stream that it has just heard", false, 1_000, 1],
  ["renews a suspected stream that is silent", false, 4_000, 2],
  ["renews any stream after a change of network", true, 0, 2],
])("the worker %s, and its tabs stay online", async (_, isCertain, silentMs, connections) => {
  const tabs = enterThree();
  await realm.receive({ type: "hello", sessions: [] }, "7");
  await realm.pass(silentMs);
  for (const tab of tabs) tab.say({ type: "renew", isCertain });
  await realm.pass(0);
  expect(realm.sources.map(({ url }) => url.split("&")[1])).toEqual([undefined, "after=7"].slice(0, connections));
  expect(realm.sources.filter(({ closed }) => !closed)).toEqual([realm.source()]);
  expect(tabs.flatMap(({ heard }) => heard)).not.toContainEqual({ type: "offline" });
});

test("a worker that polls renews its connection with a poll", async () => {
  const ada = realm.enter("ada");
  await realm.pass(3_000);
  ada.say({ type: "renew", isCertain: true });
  await realm.pass(0);
  expect(realm.sources.map(({ url }) => url.split("&")[1])).toEqual([undefined, "poll=first", "poll=first"]);
});
