/** Seats in virtual time that WebRTC does not connect, and one encrypted link by itself. */
import { describe, expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { sleep } from "@/lib/base/sleep";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { createEncryptedLink, type EncryptedLink } from "./encryptedLink";
import { CONNECT_MS } from "./negotiation";
import { parseSignal } from "./sdp";
import { createMemoryTable, elapse, isFullMesh, openSeats, story, type Tab } from "./testing/memoryTable";

/** Two seats of four cannot reach each other, and the server does not relay. */
async function parted(seed: number) {
  const table = createMemoryTable(seed);
  table.relay.refusal = "The relay is off.";
  table.network.sever("ada", "ben");
  const tabs = openSeats(table, 4) as [Tab, Tab, Tab, Tab];
  expect(await table.whenReady(() => isFullMesh(tabs), 30_000), "all have links with all").toBe(true);
  return { table, tabs };
}
const linkTo = (tab: Tab, other: Tab): PeerId =>
  [...tab.links].find(([, session]) => session === other.session)?.[0] as PeerId;
const say = (from: Tab, to: Tab, bytes: Bytes): void =>
  from.mesh.obey({ type: "send", to: [linkTo(from, to)], priority: "blocks", bytes });
const heardBy = (tab: Tab): Bytes[] => tab.events.flatMap((event) => (event.type === "bytes" ? [event.bytes] : []));

describe("two validators that WebRTC cannot connect", () => {
  test("exchange messages of any size through a third validator, in both directions", async () => {
    const { table, tabs } = await parted(1);
    const [ada, ben, cai] = tabs;
    const sent = [3 * 1024 * 1024, 1, 100_000, 7].map((length, at) => new Uint8Array(length).fill(at + 1));
    for (const bytes of sent) say(ada, ben, bytes);
    say(ben, ada, new Uint8Array([9]));
    expect(await table.whenReady(() => heardBy(ben).length === sent.length, 60_000)).toBe(true);
    const outline = (messages: Bytes[]) => messages.map((bytes) => [bytes[0], bytes.at(-1), bytes.length]);
    expect(outline(heardBy(ben))).toEqual(outline(sent));
    expect(heardBy(ada)).toEqual([new Uint8Array([9])]);
    expect(heardBy(cai), "who passes it on").toEqual([]);
  });

  test("are linked directly once that is possible", async () => {
    const { table, tabs } = await parted(3);
    const [ada, ben] = tabs;
    await elapse(table, CONNECT_MS);
    expect([table.network.living("ada"), table.network.living("ben")]).toEqual([2, 2]);
    await elapse(table, 200_000);
    expect(
      tabs.map(({ links }) => links.size),
      "while it is tried in vain",
    ).toEqual([3, 3, 3, 3]);
    table.network.heal();
    const losses = () => [ada, ben].map((tab) => story(tab).filter((it) => it !== "up"));
    expect(await table.whenReady(() => losses().flat().length === 2, 600_000)).toBe(true);
    // Whoever is later with the new link hears that the old one was closed.
    expect(losses().map((codes) => codes.length)).toEqual([1, 1]);
    expect(losses().flat()).toContain("replaced");
    expect(await table.whenReady(() => isFullMesh(tabs), 1_000)).toBe(true);
    expect([table.network.living("ada"), table.network.living("ben")]).toEqual([3, 3]);
  });

  test("stay linked through the fourth validator when the third leaves", async () => {
    for (const seed of [1, 2, 3, 4]) {
      const { table, tabs } = await parted(seed);
      const [ada, ben, cai, dee] = tabs;
      (seed % 2 === 0 ? cai : dee).hide();
      const rest = [ada, ben, seed % 2 === 0 ? dee : cai];
      await elapse(table, 1_000);
      expect(await table.whenReady(() => isFullMesh(rest), 30_000)).toBe(true);
      say(ada, ben, new Uint8Array([42]));
      expect(await table.whenReady(() => heardBy(ben).length === 1, 5_000)).toBe(true);
    }
  });
});

test("a peer without WebRTC is linked long before a WebRTC attempt would time out", async () => {
  const table = createMemoryTable(1);
  const tabs = [...openSeats(table, 6), table.open("server", "server", false)];
  expect(await table.whenReady(() => isFullMesh(tabs), 4_000)).toBe(true);
});

describe("an encrypted link", () => {
  const WAY = "a way";

  interface Side {
    link?: EncryptedLink;
    readonly heard: Bytes[];
    closed: string | null;
    isOpen: boolean;
    /** What happens on the way to the messages of this side. */
    pass: (message: Bytes) => Bytes | null;
  }

  async function pair(): Promise<[Side, Side]> {
    const sides: Side[] = [];
    for (const at of [0, 1]) {
      const side: Side = { heard: [], closed: null, isOpen: false, pass: (message) => message };
      sides.push(side);
      const other = (): Side => sides[1 - at] as Side;
      const events = {
        signal(kind: "offer" | "answer" | "candidate", body: string) {
          const parsed = parseSignal(kind, body);
          if (parsed.ok) other().link?.signal(parsed.value);
        },
        open() {
          side.isOpen = true;
        },
        data: (frame: Bytes) => void side.heard.push(frame),
        drained: () => undefined,
        closed(detail: string) {
          side.closed = detail;
        },
      };
      const transports = {
        find: () => [WAY],
        isIndirect: () => false,
        isWatched: () => false,
        allowsRarePings: false,
        close: () => undefined,
        send(_: string, message: Bytes) {
          const passed = side.pass(message.slice());
          if (passed !== null) queueMicrotask(() => other().link?.receive(WAY, passed));
          return true;
        },
      };
      const secret = new Uint8Array(32).fill(at + 1);
      side.link = createEncryptedLink(at === 0, events, transports, Promise.resolve(createChannelHalf(secret)), {
        nowMs: () => 0,
      });
    }
    await settled();
    return sides as [Side, Side];
  }
  const settled = (): Promise<void> => sleep(0);

  test("ends on both sides when a message is changed, lost or repeated on its way", async () => {
    let first: Bytes | null = null;
    const mischief: ((message: Bytes) => Bytes | null)[] = [
      (message) => message.map((byte, at) => (at === message.length - 1 ? byte ^ 1 : byte)),
      () => null,
      () => first,
    ];
    for (const pass of mischief) {
      const [ada, ben] = await pair();
      expect([ada.isOpen, ben.isOpen]).toEqual([true, true]);
      ada.pass = (message) => {
        first = message;
        return message;
      };
      ada.link?.send(new Uint8Array([1]));
      await settled();
      ada.pass = pass;
      ada.link?.send(new Uint8Array([2]));
      ada.pass = (message) => message;
      ada.link?.send(new Uint8Array([3]));
      await settled();
      expect(ben.heard).toEqual([new Uint8Array([1])]);
      expect(ben.closed).toBe("a relayed message was lost or modified");
      expect(ada.closed).toBe("closed by the peer");
    }
  });

  test("counts sent bytes as buffered until the peer acknowledges them", async () => {
    const [ada, ben] = await pair();
    const frame = new Uint8Array(10_000);
    ada.link?.send(frame);
    expect(ada.link?.bufferedBytes).toBe(frame.length);
    ada.link?.send(frame);
    await settled();
    expect(ada.link?.bufferedBytes).toBe(0);
    expect(ben.heard).toHaveLength(2);
  });

  test("notifies the peer when it is closed, and delivers no further message", async () => {
    const [ada, ben] = await pair();
    ada.link?.close();
    await settled();
    expect(ben.closed).toBe("closed by the peer");
    ben.link?.send(new Uint8Array([1]));
    await settled();
    expect(ada.heard).toEqual([]);
  });
});
