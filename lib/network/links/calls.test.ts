/** What a dial message can get wrong, tried on a table of tabs in virtual time. Their signatures were verified before. */
import { describe, expect, test } from "vitest";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  NO_CONNECTION,
  seated,
  seatKeyOf,
  story,
  type Tab,
} from "./testing/memoryTable";

describe("a WebRTC signaling message", () => {
  async function call() {
    const { table, tabs } = await seated(14, 2);
    const [low, high] = tabs.sort((a, b) => (a.session < b.session ? -1 : 1)) as [Tab, Tab];
    return { table, low, high };
  }
  const offer = (tab: Tab, seq: number, body = "v=0\r\n") =>
    ({ from: tab.session, kind: "offer", connectionId: `${seq}`.padStart(32, "0"), seq, body }) as const;

  test.each([
    [4_000, "is handled once the sender is known", 1],
    [6_000, "is dropped as expired", 0],
  ])("that arrives %i ms before its sender is known %s", async (aheadMs, _, heard) => {
    const table = createMemoryTable(15);
    const ada = table.open("ada", "ada");
    const early = { ...offer(ada, 1), from: "00".repeat(32) as Tab["session"] };
    expect(ada.mesh.onDialMessage(early)).toBe("unknown-peer");
    await elapse(table, aheadMs);
    ada.mesh.onPresence({ session: early.from, seatKey: seatKeyOf("ben"), issuedAtMs: 0 });
    expect(ada.events.filter(({ type }) => type === "unreached")).toHaveLength(heard);
    expect(table.network.made("ada")).toBe(heard);
  });

  test("with a used sequence number is rejected as a replay, in any order of arrival", async () => {
    const { low, high } = await call();
    expect(high.mesh.onDialMessage({ ...offer(low, 500), kind: "answer" })).toBe("no-such-connection");
    expect(high.mesh.onDialMessage(offer(low, 500))).toBe("replayed");
    expect(high.mesh.onDialMessage({ ...offer(low, 400), kind: "answer" })).toBe("no-such-connection");
    expect(high.mesh.onDialMessage(offer(low, 400))).toBe("replayed");
  });

  test("older than the replay window is rejected as a replay", async () => {
    const { low, high } = await call();
    high.mesh.onDialMessage({ ...offer(low, 5_000), kind: "answer" });
    expect(high.mesh.onDialMessage(offer(low, 5_000 - 1_024))).toBe("replayed");
  });

  test("from an unknown peer gets the result unknown-peer", async () => {
    const { low, high } = await call();
    expect(high.mesh.onDialMessage({ ...offer(low, 500), from: "ee".repeat(32) as Tab["session"] })).toBe(
      "unknown-peer",
    );
  });

  test("is refused if it does not fit its sender's role, such as an SDP offer from the peer that should answer", async () => {
    const { low, high } = await call();
    expect(low.mesh.onDialMessage(offer(high, 500))).toBe("wrong-side");
    expect(high.mesh.onDialMessage({ ...offer(low, 500), kind: "poke" })).toBe("wrong-side");
  });

  test("that repeats an offer with a new sequence number is a replay, and the link stays up", async () => {
    const { low, high } = await call();
    const [connectionId = ""] = high.links.keys();
    expect(high.mesh.onDialMessage({ ...offer(low, 500), connectionId })).toBe("replayed");
    expect(story(high)).toEqual(["up"]);
  });

  test("that names another peer's connection is refused", async () => {
    const { table, low, high } = await call();
    const cai = table.open("cai", "cai");
    expect(await table.whenReady(() => isFullMesh([low, high, cai]), 5_000)).toBe(true);
    const connectionId = [...high.links].find(([, session]) => session === low.session)?.[0] ?? "";
    const meddling = { from: cai.session, kind: "answer", connectionId, seq: 900, body: "v=0\r\n" } as const;
    expect(high.mesh.onDialMessage(meddling)).toBe("no-such-connection");
    expect(high.mesh.onDialMessage({ ...meddling, kind: "candidate", seq: 901 })).toBe("no-such-connection");
    expect(isFullMesh([low, high, cai])).toBe(true);
  });

  test("with an invalid offer fails the attempt and gets its sender banned", async () => {
    const { low, high } = await call();
    expect(high.mesh.onDialMessage(offer(low, 500))).toBe("taken");
    expect(high.events.at(-1)).toMatchObject({ type: "unreached", reason: { code: "fault" } });
    expect(high.mesh.onDialMessage(offer(low, 501))).toBe("banned");
    expect(story(high)).toEqual(["up"]);
  });

  test("with fuzzed fields never throws, and leaves the link between other peers up", async () => {
    const { table, low, high } = await call();
    const cai = table.open("cai", "cai");
    expect(await table.whenReady(() => isFullMesh([low, high, cai]), 5_000)).toBe(true);
    const kinds = ["offer", "answer", "candidate", "poke"] as const;
    const bodies = ["", "{}", "null", "[1]", "v=0\r\n", "\u0000", "candidate:", '{"candidate":1}', "x".repeat(20_000)];
    for (let round = 0; round < 2_000; round++) {
      const pick = <T>(list: readonly T[]): T => list[table.time.between(0, list.length - 1)] as T;
      const target = pick([low, high]);
      target.mesh.onDialMessage({
        from: cai.session,
        kind: pick(kinds),
        connectionId: pick([...target.links.keys(), NO_CONNECTION, `${round}`.padStart(32, "0")]),
        seq: 1_000 + pick([round, 3, round * 7]),
        body: pick(bodies),
      });
    }
    await elapse(table, 30_000);
    const between = [...low.links.values()].filter((session) => session === high.session);
    expect(between).toHaveLength(1);
    expect(table.network.living(low.name)).toBeLessThanOrEqual(4);
  });
});
