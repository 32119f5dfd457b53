import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { createAncestry, nextSource } from "./ancestry";

const HONEST = "honest" as PeerId;

test("P34: an honest peer is asked for a checkpoint's ancestors at least every 2 s, even if unresponsive peers keep reconnecting", () => {
  const ancestry = createAncestry({ height: 100_000, blockId: hashOf<BlockId>("the checkpoint") });
  const askedAtMs: number[] = [];
  for (let step = 0; step < 25; step++) {
    const nowMs = 100_000 + 400 * step;
    const next = nextSource(ancestry, [`${step}` as PeerId, `${step + 1}` as PeerId, HONEST], nowMs);
    if (next === null) continue;
    const [peer, source] = next;
    source.askedAtMs = nowMs;
    if (peer === HONEST) askedAtMs.push(nowMs);
    else source.request = { from: 1, needed: ancestry.lowest.height };
  }
  const waitsMs = askedAtMs.slice(1).map((atMs, i) => atMs - present(askedAtMs[i], "the request before"));
  expect(waitsMs.length).toBeGreaterThan(4);
  expect(Math.max(...waitsMs)).toBeLessThanOrEqual(2_000);
  expect(ancestry.sources.size).toBe(3);
});

test("P34: a second peer is asked for a page of headers only when it could have sent the page twice", () => {
  const ancestry = createAncestry({ height: 100_000, blockId: hashOf<BlockId>("the checkpoint") });
  const peers = ["first" as PeerId, HONEST];
  present(nextSource(ancestry, peers, 0), "a source")[1].request = { from: 1, needed: 100_000 };
  present(ancestry.sources.get(HONEST), "a source").pageMs = 5_000;
  expect([9_999, 10_000].map((nowMs) => nextSource(ancestry, peers, nowMs)?.[0])).toEqual([undefined, HONEST]);
});
