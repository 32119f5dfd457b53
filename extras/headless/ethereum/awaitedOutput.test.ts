import { expect, test } from "vitest";
import type { CertifiedView } from "@/extras/bridge/format/view";
import { createAwaitedOutput } from "./execution";

const certified = (number: number, deposits: number, nextCommittee: `0x${string}` = "0x01"): CertifiedView => ({
  output: {
    number,
    deposits,
    l2BlockNumber: number,
    outputRoot: "0x",
    inboxHash: "0x",
    committee: "0x01",
    nextCommittee,
  },
  ...{ members: [], signers: [], signatures: "0x" },
});

test("a validator expects the relayer to post to Layer 1 only the first L2 state, and states with new deposits or a committee change", () => {
  const views = [
    [],
    [certified(7, 3)],
    [certified(8, 3)],
    [certified(10, 4)],
    [certified(11, 4, "0x02"), certified(12, 4)],
  ];
  const awaited = createAwaitedOutput();
  expect(views.map((list) => awaited({ certified: list }, { outputNumber: 7, executed: 3 }))).toEqual([0, 1, 1, 8, 11]);
});

test("a restarted validator expects the relayer to post a new L2 state if Layer 1 does not yet show a deposit as executed", () => {
  expect(createAwaitedOutput()({ certified: [certified(12, 4)] }, { outputNumber: 7, executed: 3 })).toBe(8);
});
