/**
 * Catching up where the way here is slow: ranges take longer than a response usually may. Time passes when it is told
 * to.
 */
import { expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import { countIn } from "./gaps";
import { arrive, createSync, nextRange, noteHead, requestsDue, type Sync } from "./sync";
import { rangeOf } from "./testing/neighbours";

const TARGET = 1_000;
/** So large are the blocks that no more of them make a range. */
const RANGE_BLOCKS = 100;
const LACKING_BYTES = (TARGET / RANGE_BLOCKS) * RANGE_BYTES;
/** What a link keeps of responses that wait, as in lib/network/links/lanes. */
const QUEUE_BYTES = 9 * 1024 * 1024;
const STEP_MS = 250;

const body = [
  { version: 1, namespace: 0, salt: new Uint8Array(0), payload: new Uint8Array(RANGE_BYTES / RANGE_BLOCKS - 13) },
] as const;

test.each([
  ["one peer, 256 kbit/s", 1, 32],
  ["one peer, 1 Mbit/s", 1, 125],
  ["three peers over one line of 1 Mbit/s", 3, 125],
  ["six peers over one line of 2 Mbit/s", 6, 250],
  ["six peers over one line of 20 Mbit/s", 6, 2_500],
])("P22: %s: sync takes under 1.35 times the ideal bytes and time", (_, peers, bytesPerMs) => {
  const { tookMs, bytes } = catchUp(peers, bytesPerMs);
  expect(bytes / LACKING_BYTES).toBeLessThan(1.35);
  expect(tookMs).toBeLessThan(1.35 * (LACKING_BYTES / bytesPerMs));
});

test.each([1, 3, 10])("P22: from four uplinks of %i Mbit/s, nearly every block is sent once", (mbits) => {
  expect(catchUp(4, 125 * mbits, false).bytes / LACKING_BYTES).toBeLessThan(1.1);
});

interface Sending {
  readonly from: number;
  readonly count: number;
  leftBytes: number;
}

/** The peers share one line evenly, or have a line each; each sends one range after the other. */
function catchUp(peers: number, bytesPerMs: number, isShared = true) {
  const sync = createSync();
  const lines = new Map(Array.from({ length: peers }, (_, i) => [`${i}` as PeerId, [] as Sending[]]));
  let [tip, nowMs, bytes] = [0, 0, 0];
  for (; tip < TARGET && nowMs < 3_600_000; nowMs += STEP_MS) {
    for (const peer of lines.keys()) noteHead(sync, peer, TARGET);
    tip = settle(sync, tip);
    for (const { to, from, count } of requestsDue(sync, tip, nowMs)) bytes += serve(lines.get(to) ?? [], from, count);
    const busy = [...lines].filter(([, line]) => line.length > 0);
    for (const [peer, line] of busy)
      for (const sent of carried(line, (STEP_MS * bytesPerMs) / (isShared ? busy.length : 1)))
        arrive(sync, peer, rangeOf(sent.from, sent.count, body), nowMs + STEP_MS);
  }
  return { tookMs: nowMs, bytes };
}

function settle(sync: Sync, tip: number): number {
  const next = nextRange(sync, tip);
  return next === null ? tip : settle(sync, tip + countIn(next.range));
}

/** How much more is to be sent. */
function serve(line: Sending[], from: number, asked: number): number {
  const count = Math.min(asked, RANGE_BLOCKS);
  const bytes = (count / RANGE_BLOCKS) * RANGE_BYTES;
  if (line.reduce((sum, { leftBytes }) => sum + leftBytes, bytes) > QUEUE_BYTES) return 0;
  line.push({ from, count, leftBytes: bytes });
  return bytes;
}

/** What has arrived in whole with so many bytes more. */
function carried(line: Sending[], bytes: number): Sending[] {
  const done: Sending[] = [];
  for (let [first, left] = [line[0], bytes]; first !== undefined && left > 0; first = line[0]) {
    const part = Math.min(left, first.leftBytes);
    first.leftBytes -= part;
    left -= part;
    if (first.leftBytes <= 0) done.push(...line.splice(0, 1));
  }
  return done;
}
