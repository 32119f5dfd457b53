import { describe, expect, test } from "vitest";
import { createSandboxClient } from "@/extras/sandbox/page/sandboxClient";
import { createSandboxSession } from "@/extras/sandbox/page/sandboxSession";
import { sleep } from "@/lib/base/sleep";
import { NodeError } from "@/lib/client/nodeError";
import { eventLine } from "@/lib/page/selectors/eventText";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import { block, counted, entered } from "@/lib/trace/testing/samples";
import { numbered, TEST_TABLE } from "@/lib/trace/testing/testFacts";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { type FromSandbox, type SandboxStatus, SETTINGS, type ToSandbox } from "@/lib/validator/port/sandbox";
import type { Session } from "@/lib/validator/session/session";
import type { Self } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { createTimeTravel } from "./timeTravel";

test("before the validator's worker starts, fetching missed events fails silently, and is retried on the next state update", async () => {
  const store = createTabStore(initialPageState("7QK4MZ2X", "Ada", null));
  const clock = { dateMs: () => 0, after: () => () => undefined };
  let asked = 0;
  const session: Pick<Session, "store" | "node" | "onEvents"> = {
    store,
    node() {
      asked++;
      throw new NodeError("not-started", "this tab does not sit at the table yet");
    },
    onEvents: () => () => undefined,
  };
  const timeTravel = createTimeTravel(session, createDisplayedView(store, clock), clock, null);
  const reach = (seq: number) => store.setState(({ view }) => ({ view: { ...view, seq } }));
  expect(() => reach(5)).not.toThrow();
  // The request is repeated with the next view, when a worker may exist.
  await sleep(0);
  reach(6);
  expect(asked).toBe(2);
  timeTravel.close();
});

/** A clock whose delayed callbacks run only when the test says so. */
function lateClock() {
  let due: (() => void)[] = [];
  const after = (_delayMs: number, run: () => void) => {
    due.push(run);
    return () => undefined;
  };
  return {
    clock: { dateMs: () => 0, after },
    pass() {
      const now = due;
      due = [];
      for (const run of now) run();
    },
  };
}

const SELF: Self = {
  session: "a",
  signingKey: null,
  purpose: "seat",
  why: null,
  durable: true,
  overPlainHttp: false,
};

test("after a tab rejoins, the event list shows only events since the rejoin, and each row refers to the right event", () => {
  const store = createTabStore(initialPageState("7QK4MZ2X", "Ada", null));
  const handlers = new Set<(events: readonly TraceEvent[]) => void>();
  const session: Pick<Session, "store" | "node" | "onEvents"> = {
    store,
    node() {
      throw new NodeError("not-started", "nobody is asked here");
    },
    onEvents(handler) {
      handlers.add(handler);
      return () => handlers.delete(handler);
    },
  };
  const { clock, pass } = lateClock();
  const timeTravel = createTimeTravel(session, createDisplayedView(store, clock), clock, null);
  const sit = (...facts: TraceFact[]) => {
    store.setState({ self: { ...SELF } });
    for (const handler of handlers) handler(numbered(facts));
  };
  sit(entered(0), counted("attest", 1), counted("attest", 2), counted("attest", 3));
  pass();
  expect(timeTravel.log.events()).toHaveLength(4);
  sit(entered(0), counted("nullify", 3, { reason: 1 }), entered(1, "nullified"));
  // The old events are cleared immediately, not at the next render.
  expect(timeTravel.log.events()).toEqual([]);
  pass();
  const listed = timeTravel.log.events();
  expect(listed).toHaveLength(3);
  const words = (event: TraceEvent | undefined) => event && eventLine(event, TEST_TABLE).text;
  expect(listed.map(({ seq }) => words(timeTravel.history.eventAt(seq)))).toEqual(listed.map(words));
  timeTravel.close();
});

describe("a sandbox", () => {
  const STORY = numbered([
    { type: "began", table: TEST_TABLE, seat: 0, tip: BEFORE_ALL.tip, logSize: 0, blocks: [] },
    entered(0),
    counted("attest", 1),
    { type: "pooled", count: 3, ids: [], own: false, sizes: [] },
    { type: "final", block: block(1, { txCount: 3 }), synced: false },
    entered(0, "decided", 2),
  ]);
  const viewAfter = (count: number): View => STORY.slice(0, count).reduce(reduce, BEFORE_ALL);

  /**
   * The fake worker reports the events that the test gives it. Like the real one, it answers a trace request with the
   * events since the last snapshot.
   */
  function open() {
    let base = BEFORE_ALL;
    let told: readonly TraceEvent[] = [];
    const worker = {
      onmessage: null as ((event: MessageEvent<FromSandbox>) => void) | null,
      onerror: null,
      terminate: () => undefined,
      postMessage(message: ToSandbox) {
        if (message.type === "ask")
          post({ type: "response", id: message.id, response: { type: "trace", events: told, base } });
      },
    };
    const post = (data: FromSandbox) => worker.onmessage?.({ data } as MessageEvent<FromSandbox>);
    const screen = { nowMs: () => 0, draw: (run: () => number) => void run() };
    const sandbox = createSandboxClient(worker, { settings: SETTINGS, commands: [], events: 0 }, [], screen);
    const { clock, pass } = lateClock();
    const session = createSandboxSession(sandbox);
    const timeTravel = createTimeTravel(session, createDisplayedView(session.store, clock), clock, null);
    return {
      timeTravel,
      async emit(snapshot: View | null, events: readonly TraceEvent[]) {
        if (snapshot !== null) [base, told] = [snapshot, []];
        told = [...told, ...events];
        post({ type: "batch", status: standingOf(snapshot ?? base), snapshot, events });
        await new Promise((resolve) => setImmediate(resolve));
        pass();
      },
    };
  }

  const standingOf = (view: View): SandboxStatus => ({
    instant: { settings: SETTINGS, commands: [], events: view.seq },
    seat: 0,
    wallMs: view.at,
    speed: 1,
    goal: null,
    pace: 1,
    digest: "",
    network: SETTINGS,
    view,
    views: null,
    pool: null,
  });

  test("drops undone events when rewound, and lists each new event once", async () => {
    const { timeTravel, emit } = open();
    await emit(BEFORE_ALL, STORY);
    expect(timeTravel.log.events()).toEqual(STORY);
    await emit(viewAfter(3), []);
    expect(timeTravel.log.events()).toEqual([]);
    expect(timeTravel.history.range()).toEqual({ first: 4, last: 3 });
    await emit(null, STORY.slice(3));
    expect(timeTravel.log.events()).toEqual(STORY.slice(3));
    expect(timeTravel.log.events().map(({ seq }) => timeTravel.history.eventAt(seq))).toEqual(timeTravel.log.events());
  });

  test("counts a transaction once after a rewind and replay", async () => {
    const { timeTravel, emit } = open();
    const counts = () => timeTravel.meter.seconds(2_000, 60).map(({ submitted, final }) => [submitted, final]);
    await emit(BEFORE_ALL, STORY);
    expect(counts()).toEqual([[3, 3]]);
    await emit(viewAfter(3), []);
    expect(counts()).toEqual([]);
    await emit(null, STORY.slice(3));
    expect(counts()).toEqual([[3, 3]]);
  });
});
