/** The vitals of Ada, a healthy validator in seat 0 of four, for the tests of her signals. */
import type { BridgeView } from "@/extras/bridge/format/view";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import type { Execution } from "@/extras/headless/ethereum/execution";
import { VERSION } from "@/lib/base/version";
import { block, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { EMPTY_AGENDA, type View } from "@/lib/trace/view";
import { NO_VITALS, type Vitals } from "./readiness";

export const DUTIES = { answersLateBlocks: 0, isReplaced: false, accused: [], waits: [] };

/** Ada has three links and has finalized block 1. These events follow, and then these changes to the view. */
export function vitalsAfter(facts: readonly TraceFact[], changes: Partial<View> = {}): Vitals {
  const final = { type: "final", block: block(1), synced: false } as const;
  const view = viewOf([...[1, 2, 3].map(peerUp), final, entered(0, "decided", 2), ...facts]);
  return { ...NO_VITALS, view: { ...view, ...changes }, duties: DUTIES };
}

/** Cleo and Dan have lost their stores. */
export const STUCK: Vitals = {
  ...vitalsAfter([
    {
      type: "agenda",
      agenda: {
        ...EMPTY_AGENDA,
        releases: Array(4).fill(VERSION),
        stuck: { lost: [2, 3], apart: [], absent: [], isCertain: true },
      },
    },
  ]),
  stuckMs: 6_000,
};

const HASH = "0x00";
export const CERTIFIED = {
  tableHeight: 1,
  timestampMs: block(1).timestampMs,
  blockNumber: 7,
  signers: [],
  tableBlockId: HASH,
  blockHash: HASH,
  stateRoot: HASH,
  remainderHash: HASH,
} as const;

/** Ada's executor, which has a certificate for block 1. */
export const STATUS: ExecutorStatus = {
  keepFrom: 2,
  isReady: true,
  waiting: null,
  hasGivenUp: false,
  snapshot: null,
  firstBlock: 0,
  certified: CERTIFIED,
  differing: [],
  divergedAt: null,
};

export const executing = (status: Partial<ExecutorStatus>, changes: Partial<Execution> = {}): Vitals => ({
  ...vitalsAfter([]),
  execution: { status: { ...STATUS, ...status }, height: 1, lateMs: 0, failure: null, ...changes },
});

/** Ada's chain has made no output, and the portal has one. */
export const IN_CONFLICT: Vitals = executing(
  { bridge: { open: null, certified: [], deadlineSeconds: 60, isFrozen: false } as unknown as BridgeView },
  { l1Error: null, newestOutput: { number: 3, l2BlockNumber: 2, outputRoot: "0x11", hasBlock: false } },
);
