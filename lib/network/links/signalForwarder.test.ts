import { describe, expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import type { SessionId } from "@/lib/network/signaling/fields";
import {
  createSignalForwarder,
  forget,
  type Outgoing,
  post,
  receive,
  SIGNAL_BYTES_MAX,
  type SignalForwarder,
} from "./signalForwarder";

const [ADA, BEN, CAI, DEE, EVE] = ["a1", "b2", "c3", "d4", "e5"].map((byte) => byte.repeat(32) as SessionId) as [
  SessionId,
  SessionId,
  SessionId,
  SessionId,
  SessionId,
];
const SIGNAL = new Uint8Array([1, 2, 3]);

/** Relays a signal through a network of links until nobody forwards it. @returns who read it, and messages sent. */
function carry(
  links: readonly (readonly [SessionId, SessionId])[],
  from: SessionId,
  to: SessionId | null,
  mesh: ReadonlySet<SessionId> = new Set(),
) {
  const relays = new Map<SessionId, SignalForwarder>();
  const relayOf = (session: SessionId): SignalForwarder => {
    const forwarder = relays.get(session) ?? createSignalForwarder(session);
    relays.set(session, forwarder);
    return forwarder;
  };
  const neighbours = (session: SessionId) =>
    links.filter((link) => link.includes(session)).map(([one, other]) => (one === session ? other : one));
  const readers: SessionId[] = [];
  let carried = 0;
  let under = post(relayOf(from), to, SIGNAL, neighbours(from)).map((outgoing) => ({ ...outgoing, from }));
  while (under.length > 0) {
    carried += under.length;
    under = under.flatMap(({ from: carrier, to: at, bytes }) => {
      const { signal, forward } = receive(relayOf(at), carrier, bytes, neighbours(at), 0, mesh);
      if (signal !== null) readers.push(at);
      return forward.map((outgoing) => ({ ...outgoing, from: at }));
    });
  }
  return { readers, carried };
}

describe("a signaling message relayed by peers", () => {
  test("reaches only its recipient, through a common peer", () => {
    const links = [
      [ADA, BEN],
      [BEN, CAI],
      [BEN, DEE],
    ] as const;
    expect(carry(links, ADA, CAI)).toEqual({ readers: [CAI], carried: 2 });
  });

  test.each([
    ["one recipient", EVE],
    ["all peers", null],
  ])("to %s is forwarded once, even if a copy with no hops left arrives first", (_, to) => {
    const [direct] = post(createSignalForwarder(ADA), to, SIGNAL, [BEN]) as [Outgoing];
    const [detour] = receive(createSignalForwarder(CAI), ADA, direct.bytes, [BEN], 0).forward as [Outgoing];
    const ben = createSignalForwarder(BEN);
    const handled = [
      receive(ben, CAI, detour.bytes, [EVE], 0),
      receive(ben, ADA, direct.bytes, [EVE], 0),
      receive(ben, ADA, direct.bytes, [EVE], 0),
    ];
    expect(handled.map(({ forward }) => forward.map((each) => each.to))).toEqual([[], [EVE], []]);
    expect(handled.map(({ signal }) => signal)).toEqual([to === null ? SIGNAL : null, null, null]);
  });

  test("is sent directly if the recipient is a linked peer", () => {
    expect(
      carry(
        [
          [ADA, BEN],
          [ADA, CAI],
        ],
        ADA,
        BEN,
      ),
    ).toEqual({ readers: [BEN], carried: 1 });
  });

  test("is forwarded by at most three peers, and delivered once", () => {
    const links = [BEN, CAI, DEE, "f6".repeat(32) as SessionId].flatMap(
      (middle) =>
        [
          [ADA, middle],
          [middle, EVE],
        ] as [SessionId, SessionId][],
    );
    const { readers, carried } = carry(links, ADA, EVE);
    expect(new Set(readers)).toEqual(new Set([EVE]));
    expect(readers).toHaveLength(1);
    expect(carried).toBe(6);
  });

  test("travels at most two hops", () => {
    const line = [
      [ADA, BEN],
      [BEN, CAI],
      [CAI, DEE],
    ] as const;
    expect(carry(line, ADA, DEE).readers).toEqual([]);
    expect(carry(line, ADA, CAI).readers).toEqual([CAI]);
  });

  test("that is broadcast is delivered once to each peer of a full mesh", () => {
    const all = [ADA, BEN, CAI, DEE];
    const links = all.flatMap((one, at) => all.slice(at + 1).map((other) => [one, other] as [SessionId, SessionId]));
    const { readers } = carry(links, ADA, null);
    expect(readers.sort()).toEqual([BEN, CAI, DEE]);
  });

  test("that is broadcast reaches observers and a validator not linked to the sender, in under 4n messages", () => {
    const seats = Array.from({ length: 64 }, (_, at) => (at + 16).toString(16).repeat(32) as SessionId);
    const [sender, lonely, host] = [seats[5], seats[40], seats[41]] as [SessionId, SessionId, SessionId];
    const links = seats
      .flatMap((one, at) => seats.slice(at + 1).map((other) => [one, other] as [SessionId, SessionId]))
      .filter((link) => !(link.includes(sender) && link.includes(lonely)));
    const { readers, carried } = carry([...links, [host, EVE]], sender, null, new Set(seats));
    expect(readers.sort()).toEqual([...seats.filter((seat) => seat !== sender), EVE].sort());
    expect(carried).toBeLessThan(4 * seats.length);
  });
});

describe("a signaling message received from a peer", () => {
  const bytesOf = (hops: number, to: SessionId, length = 3): Bytes => {
    const bytes = new Uint8Array(33 + length).fill(7);
    bytes[0] = hops;
    bytes.set(
      Uint8Array.from({ length: 32 }, () => Number.parseInt(to.slice(0, 2), 16)),
      1,
    );
    return bytes;
  };

  test.each<[string, Bytes]>([
    ["no bytes", new Uint8Array(0)],
    ["only a header", bytesOf(1, ADA, 0)],
    ["no hops left", bytesOf(0, ADA)],
    ["too many hops", bytesOf(3, ADA)],
    ["too many bytes", bytesOf(1, ADA, SIGNAL_BYTES_MAX + 1)],
  ])("is ignored if it has %s", (_, bytes) => {
    expect(receive(createSignalForwarder(ADA), BEN, bytes, [CAI], 0)).toEqual({ signal: null, forward: [] });
  });

  test("is never forwarded back to that peer", () => {
    expect(receive(createSignalForwarder(ADA), BEN, bytesOf(2, DEE), [BEN], 0).forward).toEqual([]);
  });

  test("is delivered once, even if duplicates arrive", () => {
    const forwarder = createSignalForwarder(ADA);
    expect(receive(forwarder, BEN, bytesOf(1, ADA), [], 0).signal).not.toBeNull();
    expect(receive(forwarder, CAI, bytesOf(2, ADA), [], 0).signal).toBeNull();
  });

  test("is rate-limited to a burst of 128 and then 8 a second", () => {
    const forwarder = createSignalForwarder(ADA);
    const readIn = (count: number, nowMs: number, salt: number): number =>
      Array.from({ length: count }, (_, at) => {
        const bytes = bytesOf(1, ADA, 8);
        new DataView(bytes.buffer).setUint32(33, 1_000 * salt + at);
        return receive(forwarder, BEN, bytes, [], nowMs).signal;
      }).filter((signal) => signal !== null).length;
    expect(readIn(200, 0, 1)).toBe(128);
    expect(readIn(100, 1_000, 2)).toBe(8);
    expect(readIn(200, 1_000_000, 3)).toBe(128);
    // Steadily too many, each by itself: 20 a second.
    const steady = Array.from({ length: 200 }, (_, at) => readIn(1, 1_000_000 + 50 * (at + 1), 10 + at));
    expect(steady.filter((read) => read === 1)).toHaveLength(80);
    forget(forwarder, BEN);
    expect(forwarder.allowances.size).toBe(0);
  });
});
