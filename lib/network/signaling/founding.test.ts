import { expect, test } from "vitest";
import { PRESETS, unboundedParams, validateParams, withSealing } from "@/lib/protocol/chain/params";
import { begin, come, draftOf, played, room } from "./testing/roomFixtures";

const params = withSealing(unboundedParams(PRESETS.live), 7);

test.each([
  ["off", 1, undefined],
  ["off", 3, undefined],
  ["on", 4, 256],
  ["on", 6, 256],
])(
  "sealed transactions are %s in the genesis if a table for seven starts with only %i of its validators",
  (_, seats, sealedMax) => {
    const arrivals = Array.from({ length: seats }, (_, at) => come(at + 1));
    const { genesis } = draftOf(played(room({ params, seatsMax: 7 }), [...arrivals, begin]).room);
    expect(genesis.params.sealedMax).toBe(sealedMax);
    expect(validateParams(genesis.params, seats)).toBeUndefined();
  },
);
