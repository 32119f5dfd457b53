import { expect, test } from "vitest";
import { PRESETS, paramsFault, unboundedParams, withSealing } from "@/lib/protocol/chain/params";
import { begin, come, draftOf, played, room } from "./testing/roomFixtures";

const params = withSealing(unboundedParams(PRESETS.live), 7);

test.each([
  [1, undefined],
  [3, undefined],
  [4, 256],
  [6, 256],
])(
  "a table for seven that starts with %i validators gets a valid genesis whose sealed-transaction limit is %s",
  (seats, sealedMax) => {
    const arrivals = Array.from({ length: seats }, (_, at) => come(at + 1));
    const { genesis } = draftOf(played(room({ params, seatsMax: 7 }), [...arrivals, begin]).room);
    expect(genesis.params.sealedMax).toBe(sealedMax);
    expect(paramsFault(genesis.params, seats)).toBeUndefined();
  },
);
