/** What a crash falls between: a block is stored and not reported, or reported and not stored. */
import { expect, test } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { emptyView } from "@/lib/trace/reduce";
import { finalOf, sampleChain } from "@/lib/validator/storage/testing/samples";
import { createContinuity, fillingGap } from "./continuity";

const CHAIN = sampleChain(6, (i) => [`${i}`]).map(finalOf);
const id = "" as BlockId;
const block = (height: number): HeadlessEvent => ({
  event: "block",
  height,
  id,
  round: 0,
  proposer: 0,
  txCount: 0,
  logSize: 0,
  txIds: [],
  signers: [0],
});

test.each([1, 2, 4])(
  "a validator prints every block once and in order, although it crashes after printing 2 blocks and storing %i",
  async (stored) => {
    const told: HeadlessEvent[] = [];
    const continuity = createContinuity((event) => told.push(event));
    for (const event of [{ event: "peer-up", seat: 1, peer: "1/a" } as const, block(1), block(2)])
      continuity.take(event);
    continuity.crashed();
    const api = {
      view: () => emptyView(null, null, { height: stored, id }),
      async block(height: number) {
        const found = CHAIN[height - 1];
        return found === undefined ? null : { ...found, parent: null, rangeBefore: [] };
      },
    };
    const take = fillingGap(continuity.height, () => api, continuity.take);
    await Promise.all(CHAIN.slice(stored).map(({ header }) => take(block(header.height))));
    const names = told.map((event) => (event.event === "block" ? event.height : event.event));
    expect(names).toEqual(["peer-up", 1, 2, "peer-down", 3, 4, 5, 6]);
  },
);
