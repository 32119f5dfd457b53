/** Encrypted links over TCP pass the same scenarios as links over WebRTC; what strangers send is refused. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { sleep } from "@/lib/base/sleep";
import { createEncryptedLink, type EncryptedLink } from "@/lib/network/links/encryptedLink";
import type { TcpEvents, TcpTransport } from "@/lib/network/links/ports";
import { SESSION_STORIES, type Stage } from "@/lib/network/links/testing/sessionStories";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { listenForTcp, type TcpPort } from "./tcp";

const ID = "ab".repeat(16);
const TIMEOUT_MS = 20_000;
const ends: (() => void)[] = [];

afterAll(() => {
  for (const end of ends.splice(0)) end();
});

async function openPort(): Promise<TcpPort> {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-wires-"));
  const listening = await listenForTcp({ origin: "http://localhost:3000", folder });
  const port = present(listening.ok ? listening.value : null, "a port");
  ends.push(port.close, () => rmSync(folder, { recursive: true }));
  return port;
}

const nowMs = (): number => performance.now();
const randomBytes = (length: number) => crypto.getRandomValues(new Uint8Array(length));

async function until(isDone: () => boolean): Promise<boolean> {
  for (const endMs = nowMs() + TIMEOUT_MS; !isDone() && nowMs() < endMs; ) await sleep(2);
  return isDone();
}

/** Each end has a port. Who offers tries those of all who answer: only the one with the right key understands it. */
async function createStage(): Promise<Stage> {
  const ports = await Promise.all([1, 2, 3, 4].map(openPort));
  const answering: string[] = [];
  const every = (periodMs: number, run: () => void): void => {
    const timer = setInterval(run, periodMs);
    ends.push(() => clearInterval(timer));
  };
  return {
    world: { nowMs, randomBytes },
    openData: () => null,
    every,
    until,
    host: () => (initiator, events) => {
      const tcp: TcpTransport = present(ports.pop(), "a port for each end").open({
        message: (_, transport, message) => link.receive(transport, message),
        lost: (transport) => link.lost(transport),
      });
      if (!initiator) answering.push(tcp.addresses);
      const transports = {
        find: () => answering.flatMap((addresses) => tcp.dial(addresses, ID)),
        send: (transport: string, message: Uint8Array<ArrayBuffer>) => tcp.send(transport, ID, message),
        isIndirect: () => false,
        isWatched: () => false,
        allowsRarePings: false,
        close: () => tcp.close(ID),
      };
      const link: EncryptedLink = createEncryptedLink(
        initiator,
        events,
        transports,
        Promise.resolve(createChannelHalf(randomBytes(32))),
        { nowMs: () => performance.now() },
      );
      every(100, () => link.tick());
      return link;
    },
  };
}

test.each(SESSION_STORIES)(
  "$name",
  async ({ play }) => {
    await expect(play(await createStage())).resolves.toBeUndefined();
  },
  2 * TIMEOUT_MS,
);

test.each([1, 7, 20, 33, 150])("messages arrive whole from a stream in pieces of %i bytes", async (size) => {
  const heard: Uint8Array[] = [];
  const tcp = (await openPort()).open({ message: (_id, _way, bytes) => heard.push(bytes), lost: () => undefined });
  const sent = [5, 0, 200, 1, 40, 13].map(randomBytes);
  const stream = Buffer.from(sent.flatMap((bytes) => [0, 0, 0, bytes.length, ...Buffer.from(ID, "hex"), ...bytes]));
  const socket = connect({ host: "127.0.0.1", port: Number(tcp.addresses.split(" ")[0]), noDelay: true });
  await once(socket, "connect");
  for (let at = 0; at < stream.length; at += size) await nextTurn(socket.write(stream.subarray(at, at + size)));
  await once(socket.end(), "close");
  expect(heard).toEqual(sent);
});

test("a message that is sent just before the connection is closed still arrives", async () => {
  const heard: number[] = [];
  const tcp: TcpTransport = (await openPort()).open({
    message(id, transport, [byte = 0]) {
      heard.push(byte);
      if (byte !== 1) return;
      tcp.send(transport, id, Uint8Array.of(2));
      tcp.hangUp(transport);
    },
    lost: () => void heard.push(0),
  });
  // A process answers like this when it has called its own address.
  tcp.send(tcp.call(`127.0.0.1:${tcp.addresses.split(" ")[0]}`), ID, Uint8Array.of(1));
  await until(() => heard.filter((byte) => byte === 0).length === 2);
  expect(heard).toEqual([1, 0, 2, 0]);
});

describe("an untrusted TCP peer", () => {
  async function holdDial(bytes: Uint8Array) {
    const heard: string[] = [];
    const events: TcpEvents = { message: (id) => void heard.push(id), lost: () => undefined };
    const tcp = (await openPort()).open(events);
    const socket = connect({ host: "127.0.0.1", port: Number(tcp.addresses.split(" ")[0]) });
    socket.on("error", () => undefined);
    socket.write(bytes);
    return { heard, socket };
  }

  test("is disconnected if it announces a message larger than the frame limit", async () => {
    const { heard, socket } = await holdDial(Uint8Array.from([0, 1, 0, 0, ...new Uint8Array(16)]));
    socket.resume();
    await once(socket, "close");
    expect(heard).toEqual([]);
  });

  test("has its messages dropped if they carry another link ID than its first message did", async () => {
    const message = (id: number) => [0, 0, 0, 1, ...new Uint8Array(16).fill(id), 7];
    const { heard, socket } = await holdDial(Uint8Array.from([...message(1), ...message(2), ...message(1)]));
    expect(await until(() => heard.length === 2)).toBe(true);
    expect(heard).toEqual(["01".repeat(16), "01".repeat(16)]);
    socket.destroy();
  });

  test("cannot make the node dial a malformed or forbidden address", async () => {
    const tcp = (await openPort()).open({ message: () => undefined, lost: () => undefined });
    const wrong = [
      "",
      "22 127.0.0.1",
      "1023 127.0.0.1",
      "99999 127.0.0.1",
      "x 127.0.0.1",
      "5000 localhost",
      "5000 ",
      "5000 192.0.2.1",
    ];
    expect(wrong.flatMap((addresses) => tcp.dialable(addresses))).toEqual([]);
  });
});
