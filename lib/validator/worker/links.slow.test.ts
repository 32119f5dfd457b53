/** What the trace records of links, and how often. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { createWire } from "@/lib/protocol/wire/codec";
import type { LinkStats } from "@/lib/trace/linkFacts";
import { viewOf } from "@/lib/trace/testing/samples";
import { createTracer } from "@/lib/validator/recording/tracer";
import { createTestNetwork } from "@/lib/validator/runtime/testing/testNetwork";
import { createLinks, FIGURES_MS, type MeshMessage } from "./links";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function open() {
  const tracer = createTracer(viewOf([]), () => 0);
  let emit = (_: MeshMessage): void => undefined;
  const port = { send: () => true, consumed() {}, ban() {}, broken() {}, restrict() {}, onTick() {} };
  const links = createLinks(
    (onMessage) => {
      emit = onMessage;
      return port;
    },
    tracer,
    () => undefined,
  );
  return {
    tracer,
    links,
    emit: (message: MeshMessage) => emit(message),
    stats(...links: readonly Partial<LinkStats>[]) {
      const link = { rttMs: 3, bytesIn: 0, bytesOut: 0, queuedBytes: 0, dropped: 0, suspect: false };
      emit({ type: "stats", links: links.map((it) => ({ ...link, peer: "ada" as PeerId, ...it })) });
    },
  };
}

test("peer connection statistics are logged only every few seconds, however often they are reported", () => {
  const { tracer, stats } = open();
  for (let ms = 0; ms < 4 * FIGURES_MS; ms += 500) {
    stats({ bytesIn: ms, rttMs: ms % 7 });
    vi.advanceTimersByTime(500);
  }
  expect(tracer.events.map(({ type }) => type)).toEqual(["links", "links", "links", "links"]);
});

test("peer connection statistics are logged at once when a peer falls silent, recovers, or gets its first round-trip time", () => {
  const { tracer, stats } = open();
  stats({ rttMs: null });
  stats({});
  stats({ suspect: true });
  stats({ suspect: true, bytesIn: 5 });
  stats({}, { peer: "ben" as PeerId });
  stats();
  const told = tracer.events.map((it) => it.type === "links" && it.links.map(({ rttMs, suspect }) => [rttMs, suspect]));
  expect(told).toEqual([
    [[null, false]],
    [[3, false]],
    [[3, true]],
    [
      [3, false],
      [3, false],
    ],
  ]);
});

test("a stopped validator logs the loss of an existing peer connection, but logs no new connections", async () => {
  const { tracer, links, emit } = open();
  const network = await createTestNetwork(1);
  const [host] = network.hosts;
  if (host === undefined) throw new Error("want a validator");
  const [ada, ben] = ["ada" as PeerId, "ben" as PeerId];
  const seatKey = host.runner.node.table.validators[0]?.signingKey ?? null;
  const up = { type: "linkUp", session: "s", seatKey, direct: false } as const;
  const down = { type: "linkDown", reason: { code: "closed", detail: "it broke" } } as const;
  emit({ ...up, peer: ada });
  links.attach(host.runner);
  links.detach();
  emit({ ...down, peer: ada });
  emit({ ...up, peer: ben });
  emit({ ...down, peer: ben });
  network.stop();
  expect(tracer.events).toMatchObject([
    { type: "peerUp", peer: ada, seat: 0 },
    { type: "peerDown", peer: ada, seat: 0 },
  ]);
});

test("P35: a validator learns which peers have low latency, even if that was measured before it started", async () => {
  const { links, emit } = open();
  const network = await createTestNetwork(1);
  const [host] = network.hosts;
  if (host === undefined) throw new Error("want a validator");
  const isNear = () => [...host.runner.node.peers.values()].map((peer) => peer.isNear);
  const [ada, ben] = ["ada" as PeerId, "ben" as PeerId];
  for (const peer of [ada, ben]) emit({ type: "linkUp", peer, session: "s", seatKey: null, direct: false });
  emit({ type: "near", peer: ben });
  links.attach(host.runner);
  expect(isNear()).toEqual([false, true]);
  emit({ type: "near", peer: ada });
  expect(isNear()).toEqual([true, true]);
  network.stop();
});

test("P25: a restarted validator still knows the hello of a peer on an open link", async () => {
  const { links, emit } = open();
  const network = await createTestNetwork(1);
  const runner = () => present(network.hosts[0], "a validator").runner;
  const peer = "ada" as PeerId;
  links.attach(runner());
  emit({ type: "linkUp", peer, session: "s", seatKey: null, direct: false });
  for (const signedGenesis of [null, network.signedGenesis])
    emit({
      type: "bytes",
      peer,
      priority: "votes",
      bytes: createWire(0).encode({ type: "hello", sealed: signedGenesis }),
    });
  links.detach();
  network.restart(0);
  links.attach(runner());
  await expect.poll(() => runner().node.peers.get(peer)).toMatchObject({ network: "ours" });
  network.stop();
});
