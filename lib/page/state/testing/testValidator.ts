/** Test support: a session whose validator has a chain of empty blocks, which a test can damage. */
import { createListeners } from "@/lib/base/listeners";
import type { Timers } from "@/lib/page/state/browser/timers";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { hashOf, sampleHeader, sampleSignedGenesis, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { final, viewOf } from "@/lib/trace/testing/fixtures";
import { numbered } from "@/lib/trace/testing/testFacts";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { Question } from "@/lib/validator/port/port";
import { createNodeClient, type WorkerLike } from "@/lib/validator/session/node";
import type { Session } from "@/lib/validator/session/session";
import { createTabStore } from "@/lib/validator/session/store";
import { initialPageState } from "./pageState";

/** Follows Vitest's fake clock. */
export const after: Timers["after"] = (delayMs, run) => {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
};

const BLOCKS_PER_RESPONSE = 8;

export function createTestValidator() {
  const draw = seededDraw(1);
  const state = {
    ...initialPageState("7QK4MZ2X", "Ada", null),
    record: sampleSignedGenesis(draw, 4),
    view: viewOf([]),
    online: false,
  };
  const store = createTabStore(state);
  const finals = createListeners<TraceEvent>(reportError);
  const chain = { tip: 0, first: 1, missing: new Set<number>() };
  const blockAt = (height: number): StoredBlock => ({
    header: { ...sampleHeader(draw), height },
    blockId: hashOf(`block ${height}`),
    txIds: [],
    body: [],
    certificate: null,
    certified: false,
  });

  function answerTo(question: Question) {
    if (question.type !== "blocks") return { type: "error", code: "paused", detail: "" } as const;
    if (question.from < chain.first) return { type: "error", code: "pruned", detail: "", first: chain.first } as const;
    const blocks: StoredBlock[] = [];
    for (let at = question.from; at <= chain.tip && !chain.missing.has(at) && blocks.length < BLOCKS_PER_RESPONSE; at++)
      blocks.push(blockAt(at));
    return { type: "blocks", blocks } as const;
  }

  const worker: WorkerLike = {
    postMessage(message) {
      if (message.type !== "ask") return;
      const responses = message.asked.map(({ id, question }) => ({ id, response: answerTo(question) }));
      worker.onmessage?.(new MessageEvent("message", { data: { type: "responses", responses } }));
    },
    onmessage: null,
    onerror: null,
    terminate() {},
  };
  const client = createNodeClient(worker);
  const session: Pick<Session, "store" | "node" | "onEvent"> = {
    store,
    node: () => client,
    onEvent: (_, handler) => finals.add(handler),
  };
  const show = (part: Partial<View>): void => store.setState({ view: { ...store.getState().view, ...part } });
  return {
    session,
    chain,
    show,
    /** @param isHidden the event arrives, but the view stays as it was */
    grow(height: number, isHidden = false): void {
      chain.tip = height;
      if (isHidden) for (const event of numbered([final(height)])) finals.emit(event);
      else show({ tip: { height, id: hashOf(`block ${height}`) } });
    },
  };
}

function reportError(mistake: unknown): never {
  throw mistake;
}
