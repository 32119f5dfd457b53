/** Which messages bypass the page, which go through it, and what a broken channel does. */
import { expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { encodeFrame } from "@/lib/network/links/frames";
import type { DataChannel, MeshPort, MeshToNode, NodeToMesh } from "@/lib/network/meshPort";
import type { LinkStats } from "@/lib/trace/linkFacts";
import { direct } from "./direct";
import type { MeshMessage } from "./links";

const [ADA, BEN] = ["ada", "ben"] as PeerId[] as [PeerId, PeerId];

type Handler = (event: { readonly data: unknown }) => void;

function createChannel() {
  const handlers = new Map<string, Handler>();
  const sent: Bytes[] = [];
  const channel: DataChannel & { isClosed: boolean } = {
    binaryType: "blob",
    readyState: "open",
    bufferedAmount: 0,
    bufferedAmountLowThreshold: 0,
    isClosed: false,
    send: (frame) => void sent.push(frame.slice()),
    close() {
      this.isClosed = true;
    },
    addEventListener(type: string, handler: Handler | (() => void)) {
      handlers.set(type, handler);
    },
  };
  return { channel, sent, hear: (frame: Bytes) => handlers.get("message")?.({ data: frame.slice().buffer }), handlers };
}

function open() {
  const got: MeshMessage[] = [];
  const through: NodeToMesh[] = [];
  let page = (_: Exclude<MeshToNode, { type: "sendCredit" }>): void => undefined;
  const mesh: MeshPort = direct(
    (onMessage) => {
      page = onMessage;
      return {
        send(to, priority, bytes) {
          // A real port transfers the buffer.
          through.push({ type: "send", to, priority, bytes: structuredClone(bytes, { transfer: [bytes.buffer] }) });
          return true;
        },
        consumed: (peer, priority, bytes) => void through.push({ type: "consumed", peer, priority, bytes }),
        ban: (peer, code, detail) => void through.push({ type: "fault", peer, code, detail }),
        broken: (peer, reason) => void through.push({ type: "broken", peer, reason }),
        restrict: () => undefined,
        onTick: (traffic = new Map()) => void through.push({ type: "pulse", traffic }),
      };
    },
    { nowMs: () => 0, after: () => undefined },
  )((message) => got.push(message));
  const up = (peer: PeerId, isDirect: boolean): void =>
    page({ type: "linkUp", peer, session: "5e", seatKey: null, direct: isDirect });
  return { mesh, got, through, up, page: (message: Exclude<MeshToNode, { type: "sendCredit" }>) => page(message) };
}

/** A data path sends the frames of one tick in a microtask. */
const bundled = (): Promise<void> => Promise.resolve();

const vote = (chunk: Bytes): Bytes => encodeFrame({ type: "start", lane: "votes", id: 0, total: chunk.length, chunk });

test("the worker sends a message directly to a peer whose data channel it holds, and through the page to another peer", async () => {
  const { mesh, through, up, page } = open();
  const { channel, sent } = createChannel();
  page({ type: "channel", peer: ADA, channel });
  up(ADA, true);
  up(BEN, false);
  expect(mesh.send([ADA, BEN], "votes", new Uint8Array([1, 2]))).toBe(true);
  await bundled();
  expect(sent).toEqual([vote(new Uint8Array([1, 2]))]);
  expect(through).toMatchObject([{ type: "send", to: [BEN], bytes: new Uint8Array([1, 2]) }]);
});

test("the worker holds back messages from a peer's data channel until the page reports that the peer is connected", () => {
  const { mesh, got, through, up, page } = open();
  const { channel, hear } = createChannel();
  page({ type: "channel", peer: ADA, channel });
  hear(vote(new Uint8Array([9])));
  expect(got).toEqual([]);
  up(ADA, true);
  expect(got.map(({ type }) => type)).toEqual(["linkUp", "bytes"]);
  mesh.consumed(ADA, "votes", 1);
  mesh.consumed(BEN, "votes", 1);
  expect(through).toEqual([{ type: "consumed", peer: BEN, priority: "votes", bytes: 1 }]);
});

test("invalid data on a data channel breaks the link, and the channel is closed when the page ends the link", () => {
  const { through, up, page } = open();
  const [ada, ben] = [createChannel(), createChannel()];
  page({ type: "channel", peer: ADA, channel: ada.channel });
  page({ type: "channel", peer: BEN, channel: ben.channel });
  up(ADA, true);
  up(BEN, true);
  ada.hear(new Uint8Array([99]));
  expect(through).toMatchObject([{ type: "broken", peer: ADA, reason: { code: "fault" } }]);
  expect(ada.channel.isClosed, "the page must learn the reason before the peer can react").toBe(false);
  for (const peer of [ADA, BEN]) page({ type: "linkDown", peer, reason: { code: "closed", detail: "" } });
  expect([ada.channel.isClosed, ben.channel.isClosed]).toEqual([true, true]);
});

test("a link is reported as broken if its data channel closed before the link came up", () => {
  const { through, up, page } = open();
  const { channel, handlers } = createChannel();
  page({ type: "channel", peer: ADA, channel });
  handlers.get("close")?.({ data: null });
  up(ADA, true);
  expect(through.map((command) => command.type)).toEqual(["broken", "broken"]);
  expect(channel.isClosed).toBe(true);
});

test("the worker's heartbeat tells the page which data channels have had traffic since the last heartbeat", async () => {
  const { mesh, through, up, page } = open();
  const [ada, ben] = [createChannel(), createChannel()];
  page({ type: "channel", peer: ADA, channel: ada.channel });
  page({ type: "channel", peer: BEN, channel: ben.channel });
  up(ADA, true);
  up(BEN, true);
  mesh.send([ADA], "votes", new Uint8Array([1]));
  await bundled();
  ben.hear(vote(new Uint8Array([9])));
  mesh.onTick();
  mesh.onTick();
  const traffic = new Map([
    [ADA, { hasReceived: false, hasSent: true }],
    [BEN, { hasReceived: true, hasSent: false }],
  ]);
  expect(through).toEqual([
    { type: "pulse", traffic },
    { type: "pulse", traffic: new Map() },
  ]);
});

test("the statistics of a link add the worker's traffic to the page's traffic", async () => {
  const { mesh, got, up, page } = open();
  const { channel } = createChannel();
  page({ type: "channel", peer: ADA, channel });
  up(ADA, true);
  mesh.send([ADA], "votes", new Uint8Array([1]));
  await bundled();
  const link: LinkStats = { peer: ADA, rttMs: 1, bytesIn: 5, bytesOut: 7, queuedBytes: 0, dropped: 0, suspect: false };
  page({ type: "stats", links: [link, { ...link, peer: BEN }] });
  const size = vote(new Uint8Array([1])).length;
  expect(got.at(-1)).toEqual({
    type: "stats",
    links: [
      { ...link, bytesOut: 7 + size },
      { ...link, peer: BEN },
    ],
  });
});
