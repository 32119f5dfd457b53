import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { presentUnknown } from "./phase";
import { reduce, reduceAll } from "./reduce";
import { passTime } from "./reduceCatchUp";
import { block, entered, heard, peerUp, tableOf, viewOf } from "./testing/samples";
import type { MessageFact, TraceFact } from "./trace";
import { readTraceFile } from "./traceFile";
import type { View } from "./view";

/** An event, the milliseconds that pass, or a vote of a seat for a height that has waited so many milliseconds. */
type Step = TraceFact | number | readonly [seat: number, height: number, waitedMs: number];

const LATE_MS = Math.max(2_000, tableOf().params.roundMs) + 1;
const LINKS = [1, 2, 3].map(peerUp);
const UNLINKS = [1, 2, 3].map(
  (seat): TraceFact => ({ type: "peerDown", peer: `peer ${seat}`, seat, code: "closed", detail: "" }),
);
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
const unseatedAt = (height: number): Step[] => [
  peerUp(null),
  { ...(heard(1) as MessageFact), peer: "peer null", height },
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
    ["while it reads old messages, for however long", [...BACKLOG, 900, [2, 2, 9_000], 900, [3, 2, 1_100], 900]],
    ["just after the last block that was proven", [{ type: "behind", by: 9 }, 5_000, ...final(9, true), 900]],
    ["while most peers name heights that it cannot verify", [...PAUSE, ...freshAt(40), ...final(1, true), 3_900]],
    ["while it fetches those blocks", [...PAUSE, ...freshAt(40), 3_000, ...final(1, true), 3_000]],
    ["while only the validators of a later set speak", [...PAUSE, ...unseatedAt(40), ...final(1, true), 3_900]],
    [
      "while the new links of such peers are still silent",
      [...PAUSE, ...freshAt(40), ...final(1, true), { ...peerUp(1), peer: "new" } as TraceFact, ...UNLINKS, 3_900],
    ],
    ["if its links close after a pause", [...PAUSE, ...freshAt(1), ...UNLINKS, 2_000]],
    ["if its only link closes before the peer has spoken", [...began(5), peerUp(1), ...UNLINKS, 2_000]],
    ["while it lacks blocks that are proven", [{ type: "behind", by: 9 }, ...final(2, true), 5_000]],
    [
      "when the messages of two peers have waited for more than a round",
      [
        [1, 1, LATE_MS],
        [2, 1, LATE_MS],
      ],
    ],
  ])("is catching up %s", (_, steps) => expect(presentUnknown(viewAfter(...steps))).toBe("catching up"));

  test.each<[string, Step[]]>([
    ["when it founds the table", began(0)],
    ["when its table is revived", [...final(1), entered(1, "restart", 2)]],
    ["when its table is revived before the first block", [entered(0, "restart", 2)]],
    ["for a lag of two blocks", [{ type: "behind", by: 2 }]],
    ["because the messages of one flooding peer have to wait", [[1, 1, 60_000]]],
    ["a second after the last old message", [...BACKLOG, ...freshAt(2), 1_000]],
    ["if only one peer's messages still wait", [...BACKLOG, ...freshAt(2), 900, [3, 2, 9_000], 100]],
    ["if one liar names a great height", [...BACKLOG, [3, 900, 0], 2_000]],
    ["for long if most peers name heights and send no block", [...PAUSE, ...freshAt(40), 3_000, ...freshAt(41), 1_000]],
    [
      "if its only link closes after the peer has named its height",
      [...began(5), peerUp(1), [1, 6, 0], ...UNLINKS, 1_000],
    ],
    ["if its peers are silent", [...PAUSE, 1_000]],
    [
      "if its only link keeps breaking after a pause",
      [...PAUSE, ...UNLINKS, 2_000, peerUp(1), [1, 1, 0], 800, ...UNLINKS, peerUp(1), 800],
    ],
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
    ["from old messages and by sync", [...BACKLOG, ...final(2, true), 1_000], { from: 1, to: 2 }],
    ["across a second pause", [...BACKLOG, ...PAUSE, ...final(2, true), 1_000], { from: 1, to: 2 }],
    ["without those that it has skipped", [...PAUSE, ...final(90, true), 1_000], { from: 90, to: 90 }],
    ["only once it has all", BACKLOG, undefined],
    ["unless most peers claim to have more", [...PAUSE, ...freshAt(40), ...final(1, true), 4_000], undefined],
    [
      "although a peer that has left named a great height",
      [...PAUSE, [1, 2, 0], [3, 900, 0], ...UNLINKS.slice(2), ...final(1, true), 1_000],
      { from: 1, to: 1 },
    ],
    [
      "although an observer names a great height",
      [...PAUSE, [1, 2, 0], ...unseatedAt(900), ...final(1, true), 1_000],
      { from: 1, to: 1 },
    ],
    ["unless it has missed none", [...PAUSE, [1, 1, 0], ...final(1), 1_000], undefined],
  ])("reports the blocks that it has fetched %s", (_, steps, blocks) => {
    expect(viewAfter(...steps).caughtUp).toEqual(blocks && { ...blocks, at: expect.any(Number) });
  });
});

test("a validator that wakes from a freeze catches up, and does not take the gap for its peers' silence", () => {
  const before = viewAfter();
  const at = before.at + 60_000;
  const woken = reduce(before, { type: "pool", waiting: 0, own: 0, seq: before.seq + 1, at, causeSeq: null });
  expect(presentUnknown(woken)).toBe("catching up");
  expect(woken.peers.map(({ heardAt }) => heardAt)).toEqual([at, at, at]);
});

test.each<[string, (height: number) => Step[]]>([
  ["falls silent", () => []],
  ["names old heights", () => [[3, 1, 0]]],
  ["floods it", (height) => [[3, height, 60_000]]],
])("an observer of seven seats stops catching up although one of its three peers %s", (_, third) => {
  const [start, ...rest] = began(5, null);
  const joined = [{ ...(start as TraceFact), table: tableOf(7) }, ...rest, ...LINKS, [3, 6, 0] as const];
  const blocks = [6, 7, 8].flatMap((height) => [...freshAt(height), ...third(height), ...final(height), 400]);
  expect(presentUnknown(viewAfter(...joined))).toBe("catching up");
  expect(presentUnknown(viewAfter(...joined, ...blocks))).toBeNull();
});

test("tells programs when the pause ended, and the greatest height that each peer has named", () => {
  const { catchUp, peers, at } = viewAfter(...PAUSE, 200, [1, 3, 900], [1, 2, 800], [2, 1, 700], [2, 1, 600]);
  expect(catchUp).toMatchObject({
    resumedAt: at - 200,
    news: [
      { peer: peers[0]?.peer, height: 3, arrivedAt: at - 900 },
      { peer: peers[1]?.peer, height: 1, arrivedAt: at - 600 },
    ],
  });
});

test("a trace of release 1.7.0 that begins while its node catches up opens, and the state ends", async () => {
  const file = await readTraceFile(readFileSync(new URL("testing/catchingUp.ndjson", import.meta.url), "utf8"));
  const { base, events } = present(file.ok ? file.value.perspectives[0] : undefined, "a perspective");
  expect(presentUnknown(base)).toBe("catching up");
  expect(base.catchUp?.news).not.toEqual([]);
  const last = reduceAll(base, events);
  expect(presentUnknown(last)).toBeNull();
  expect(last.caughtUp).toMatchObject({ from: 1, to: 3 });
});
