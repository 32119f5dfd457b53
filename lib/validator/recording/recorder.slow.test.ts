import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { addToPool } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { createRecorder, type Recorder } from "./recorder";

const NOW = { monotonicMs: 0, wallMs: 0 };
const { node } = createTestNode();
const ids = Array.from({ length: 4_096 }, (_, i) => hashOf<TxId>(`${i}`));
/** What a message of many ids takes, by its length on the wire: two digits a byte. */
const IDS_BYTES = 64 * ids.length;
const MIB = 1024 * 1024;

const stepsIn = (recorder: Recorder): number => recorder.recording()?.steps.length ?? 0;

describe("P23: the recorder of a validator's inputs keeps less than 17 MiB of a peer's flood", () => {
  const heard = (recorder: Recorder, message: WireMessage): void => {
    recorder.before(node);
    recorder.after(NOW, { type: "message", from: peerOf(9), message: message as Verified<WireMessage> }, []);
  };
  const stopped = (recorder: Recorder, message: WireMessage): void => {
    recorder.before(node);
    recorder.unadmitted(peerOf(9), message, NOW);
  };

  test.each<readonly [string, WireMessage, typeof heard, number]>([
    ["transaction ID announcements", { type: "announce", ids }, heard, IDS_BYTES],
    ["messages that were not admitted yet", { type: "announce", ids }, stopped, IDS_BYTES],
    ["transactions", { type: "transactions", txs: [txOf("x", 60_000)] }, heard, 60_000],
    ["empty transactions", { type: "transactions", txs: Array(4_096).fill(txOf("")) }, heard, 4_096 * 200],
  ])("of %s", (_, message, keep, bytes) => {
    const recorder = createRecorder(() => 0);
    for (let i = 0; i < 1_000; i++) keep(recorder, message);
    expect(stepsIn(recorder) * bytes).toBeLessThan(17 * MIB);
    expect(stepsIn(recorder)).toBeGreaterThan(5);
  });
});

test("a validator stops recording its inputs while the mempool is large, and resumes once the mempool has been small for a few seconds", () => {
  const recorder = createRecorder(() => 0);
  const withPool = (size: number, monotonicMs: number) => {
    const { node: busy } = createTestNode();
    for (const id of ids.slice(0, size)) addToPool(busy.pool, "seat 1", id, txOf(id));
    recorder.before(busy);
    recorder.after({ ...NOW, monotonicMs }, { type: "woke" }, []);
    return stepsIn(recorder);
  };
  expect([withPool(500, 0), withPool(500, 1)]).toEqual([1, 2]);
  expect([withPool(600, 1_000), withPool(0, 2_000), withPool(600, 4_000)]).toEqual([0, 0, 0]);
  expect([withPool(0, 6_000), withPool(0, 9_000), withPool(0, 9_001)]).toEqual([0, 0, 1]);
});

test("a validator records no inputs while thousands of submissions wait, so that no state snapshot has to copy them", () => {
  const busy = createTestNode();
  const recorder = createRecorder(() => 0);
  busy.dispatch({ type: "submit", request: 0, txs: ids.map((id) => txOf(id)) });
  recorder.before(busy.node);
  recorder.after(NOW, { type: "woke" }, []);
  expect(stepsIn(recorder)).toBe(0);
});

test("a validator stops recording its inputs while several downloaded block ranges are queued, and resumes a few seconds later", () => {
  const { node: behind } = createTestNode();
  const recorder = createRecorder(() => 0);
  const steps = (waiting: number, monotonicMs: number) => {
    behind.sync.ranges.clear();
    for (let from = 0; from < waiting; from++)
      behind.sync.ranges.set(from, { peer: peerOf(2), range: { type: "range", from, blocks: [], prunedBelow: 0 } });
    recorder.before(behind);
    recorder.after({ ...NOW, monotonicMs }, { type: "woke" }, []);
    return stepsIn(recorder);
  };
  expect([steps(0, 0), steps(1, 1), steps(2, 2), steps(0, 3), steps(0, 6_000), steps(0, 6_001)]).toEqual([
    1, 2, 0, 0, 0, 1,
  ]);
});
