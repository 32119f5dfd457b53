import { describe, expect, test } from "vitest";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { presentUnknown } from "./phase";
import { reduce } from "./reduce";
import { passTime } from "./reduceCatchUp";
import { block, entered, heard, peerUp, tableOf, viewOf } from "./testing/samples";
import type { MessageFact, TraceFact } from "./trace";
import type { View } from "./view";

/** An event, the milliseconds that pass, or a vote of a seat for a height that has waited so many milliseconds. */
type Step = TraceFact | number | readonly [seat: number, height: number, waitedMs: number];

const LINKS = [1, 2, 3].map(peerUp);
const PAUSED: TraceFact = { type: "mode", mode: { type: "paused" } };
const PAUSE: Step[] = [PAUSED, 20_000, { type: "mode", mode: { type: "validating" } }];
const final = (height: number, synced = false): Step[] => [
  { type: "final", block: block(height), synced },
  entered(0, "decided", height + 1),
];
const began = (height: number, seat: number | null = 0): Step[] => [
  { type: "began", table: tableOf(), seat, tip: { height, id: block(height).id }, logSize: 0, blocks: [] },
  entered(0, "start", height + 1),
];
/** Block 1, from messages that have waited, and the first old message of height 2. */
const BACKLOG: Step[] = [...PAUSE, [1, 1, 19_000], [2, 1, 19_000], ...final(1), [1, 2, 15_000]];
const freshAt = (height: number): Step[] => [
  [1, height, 0],
  [2, height, 0],
];

function stepsFrom(first: View, steps: Step[]): View {
  return steps.reduce<View>((view, step) => {
    if (typeof step === "number") return passTime(view, view.at + step);
    const fact =
      "type" in step ? step : { ...(heard(step[0]) as MessageFact), height: step[1], recvAt: view.at - step[2] };
    return reduce(view, { ...fact, seq: view.seq + 1, at: view.at, causeSeq: null });
  }, first);
}

const viewAfter = (...steps: Step[]): View =>
  stepsFrom({ ...viewOf([...LINKS, entered()]), at: STARTED_MS + 1_000 }, steps);

describe("a validator", () => {
  test.each<[string, Step[]]>([
    ["when it resumes", PAUSE],
    ["when it starts again", began(5)],
    ["when it starts late at height 0", [60_000, ...began(0)]],
    ["when it starts again right after the founding", [...began(0), entered(0, "restart")]],
    ["after the messages of its pause's last moments", [...BACKLOG, [1, 2, 100], [2, 2, 100]]],
    ["while it reads old messages, for however long", [...BACKLOG, 1_500, [2, 2, 9_000], 1_500, [3, 2, 9_000], 1_500]],
    ["with fresh news of only one peer", [...BACKLOG, [1, 2, 0]]],
    ["with fresh news of a height that it has not reached", [...BACKLOG, ...freshAt(9), 5_000]],
    ["when two peers send old votes again", [...BACKLOG, [2, 2, 9_000], ...freshAt(1)]],
    ["until it has all blocks that are proven", [{ type: "behind", by: 3 }, ...final(2, true), ...freshAt(3)]],
    [
      "when the messages of two peers have waited for more than a round",
      [
        [1, 1, 9_000],
        [2, 1, 9_000],
      ],
    ],
  ])("is catching up %s", (_, steps) => expect(presentUnknown(viewAfter(...steps))).toBe("catching up"));

  test.each<[string, Step[]]>([
    ["when it founds the table", began(0)],
    ["when its table is revived", [...final(1), entered(1, "restart", 2)]],
    ["for a lag of two blocks", [{ type: "behind", by: 2 }]],
    ["because the messages of one flooding peer have to wait", [[1, 1, 60_000]]],
    ["with fresh news of two peers at its height", [...BACKLOG, ...freshAt(2)]],
    ["if one liar names a great height", [...BACKLOG, [3, 900, 0], 2_000]],
    ["if its peers are silent", [...PAUSE, 2_000]],
    ["while it is paused again", [...BACKLOG, PAUSED]],
  ])("is not catching up %s", (_, steps) => expect(presentUnknown(viewAfter(...steps))).toBeNull());

  test.each<[string, Step[], string]>([
    ["has no peer", [...began(5), 15_000], "connecting"],
    ["gets no block", [{ type: "behind", by: 9 }, 15_000], "behind"],
    ["is refused by its peers", [{ type: "unserved", by: 9 }], "behind"],
  ])("gives up if it %s, and still shows no round", (_, steps, unknown) => {
    expect(presentUnknown(viewAfter(...steps))).toBe(unknown);
  });

  test("catches up although its wall clock is set back after a pause", () => {
    const resumed = viewAfter(...PAUSE);
    expect(presentUnknown(stepsFrom({ ...resumed, at: resumed.at - 60_000 }, freshAt(1)))).toBeNull();
  });

  test("goes on catching up when its first link opens late", () => {
    expect(presentUnknown(viewAfter(...began(5), 20_000, peerUp(1)))).toBe("catching up");
  });

  test.each<[string, Step[], object | undefined]>([
    ["from old messages and by sync", [...BACKLOG, ...final(2, true), ...freshAt(3)], { from: 1, to: 2 }],
    ["across a second pause", [...BACKLOG, ...PAUSE, ...final(2, true), ...freshAt(3)], { from: 1, to: 2 }],
    ["without those that it has skipped", [...PAUSE, ...final(90, true), ...freshAt(91)], { from: 90, to: 90 }],
    ["only once it has all", BACKLOG, undefined],
    ["unless it has missed none", [...PAUSE, [1, 1, 0], ...final(1), ...freshAt(2)], undefined],
  ])("reports the blocks that it has fetched %s", (_, steps, blocks) => {
    expect(viewAfter(...steps).caughtUp).toEqual(blocks && { ...blocks, at: expect.any(Number) });
  });
});

test.each<[string, Step[], string | null]>([
  ["does not go by its first peer alone", [], "catching up"],
  ["has caught up with the news of a second peer", [peerUp(2), [2, 6, 0]], null],
  ["has caught up if no second link opens", [5_000], null],
])("an observer that has just started %s", (_, steps, unknown) => {
  expect(presentUnknown(viewAfter(...began(5, null), peerUp(1), [1, 6, 0], ...steps))).toBe(unknown);
});

test.each<[string, number | null, Step[], string | null]>([
  ["another observer", null, [], "catching up"],
  ["one of two other observers", null, [{ ...peerUp(null), peer: "silent" } as TraceFact], "catching up"],
  ["the validator", 0, [], null],
])("an observer of a table with one seat, whose first news comes from %s", (_, seat, links, unknown) => {
  const [start, ...rest] = began(5, null);
  const status = { ...(heard(0) as MessageFact), kind: "status", peer: `peer ${seat}`, height: 6 } as const;
  const steps = [{ ...(start as TraceFact), table: tableOf(1) }, ...rest, peerUp(seat), ...links, status];
  expect(presentUnknown(viewAfter(...steps))).toBe(unknown);
});
