/**
 * The page's client of the sandbox worker: it sends commands and receives the view of one seat and the state of the
 * table.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { createCalls } from "@/lib/base/calls";
import { NodeError } from "@/lib/client/nodeError";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { NodeResponse, Question } from "@/lib/validator/port/port";
import type {
  BuyCommand,
  Checked,
  Command,
  EnvelopeLook,
  FromSandbox,
  Instant,
  SandboxStatus,
  SubmitCommand,
  Submitted,
  ToSandbox,
} from "@/lib/validator/port/sandbox";

export interface SandboxState {
  /** Null until the worker has opened the table. */
  readonly status: SandboxStatus | null;
  /** Why the worker has stopped; null while it runs. */
  readonly failed: string | null;
  /** Parts of the link that were invalid. */
  readonly warnings: readonly string[];
}

export interface Sandbox {
  readonly store: StoreApi<SandboxState>;
  run(speed: number): void;
  /** The clock waits while the table is hidden or off screen, and keeps its speed. */
  see(isSeen: boolean): void;
  step(until: "event" | "round"): void;
  seek(events: number): void;
  /** Stops the clock, and resolves with the state in which it has stopped. */
  freeze(): Promise<SandboxStatus>;
  /** The number of events that the worker has reported. The store follows with the next frame. */
  events(): number;
  /** Calls the handler with the number of events after each rewind. Returns the function that unsubscribes. */
  onRewind(handler: (events: number) => void): () => void;
  /** Takes the seat and the exact time of the sandbox that this one is forked from. */
  align(original: SandboxStatus): void;
  /** Runs the table again from its beginning. */
  startOver(): void;
  observe(seat: number): void;
  /** Requests the views of all seats, or of only one. */
  survey(all: boolean): void;
  /** Resolves when the command has been applied. */
  perform(command: Command): Promise<void>;
  /** @throws NodeError `paused` if the seat is paused */
  submit(seat: Seat, text: string, how?: Pick<SubmitCommand, "namespace" | "salt" | "sealed">): Promise<Submitted>;
  /** @throws NodeError `paused` if the seat is paused */
  buy(command: BuyCommand): Promise<Submitted>;
  /** What the observed seat's final blocks say of an envelope. */
  lookAt(txId: TxId): Promise<EnvelopeLook>;
  check(block: BlockDetail): Promise<Checked>;
  /** @throws NodeError with the worker's code if the request fails */
  ask<T extends Question["type"]>(
    question: Extract<Question, { type: T }>,
  ): Promise<Extract<NodeResponse, { type: T }>>;
  /** The table's virtual wall clock, milliseconds since the Unix epoch. */
  nowMs(): number;
  /** Virtual milliseconds per real millisecond. */
  pace(): number;
  onBatch(handler: (batch: Batch) => void): void;
  close(): void;
}

/** The clock and the frames with which batches are drawn. */
export interface Screen {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Calls `run` in the next frame, then reports how many batches it drew and the frame's duration in milliseconds. */
  draw(run: () => number, onDrawn: (batches: number, tookMs: number) => void): void;
}

type Batch = Extract<FromSandbox, { type: "batch" }>;

interface SandboxWorker {
  postMessage(message: ToSandbox): void;
  onmessage: ((event: MessageEvent<FromSandbox>) => void) | null;
  onerror: ((event: ErrorEvent) => void) | null;
  terminate(): void;
}

/**
 * The page extrapolates the virtual time for at most this long after a batch. A longer gap means that the worker is
 * busy.
 */
const GUESS_MS = 500;

export function createSandboxClient(
  worker: SandboxWorker,
  instant: Instant,
  warnings: readonly string[],
  screen: Screen,
  heldHeight?: number,
): Sandbox {
  const store = createStore<SandboxState>(() => ({ status: null, failed: null, warnings }));
  const asked = createCalls<NodeResponse>();
  const doing = createCalls<Submitted | null>();
  const looking = createCalls<EnvelopeLook>();
  const checking = createCalls<Checked>();
  let onBatch: (batch: Batch) => void = () => undefined;
  /** Arrival times of the newest batch, and of the displayed one. */
  let newestMs = 0;
  let heardMs = 0;
  let isSurveyed = false;
  let events = 0;
  const post = (message: ToSandbox): void => worker.postMessage(message);
  const perform = (command: Command) => doing.ask((id) => post({ type: "command", id, command }));
  const show = (batch: Batch): void => {
    heardMs = newestMs;
    store.setState({ status: batch.status });
    onBatch(batch);
  };
  const take = createDrawing(screen, show, (batches, tookMs) => post({ type: "drawn", batches, tookMs }));

  worker.onmessage = ({ data }) => {
    switch (data.type) {
      case "batch":
        newestMs = screen.nowMs();
        events = data.status.instant.events;
        return take(data);
      case "response":
        return asked.settle(data.id, data.response);
      case "done":
        return doing.settle(data.id, data.submitted);
      case "looked":
        return looking.settle(data.id, data.look);
      case "checked":
        return checking.settle(data.id, data.checked);
      case "failed":
        return store.setState({ failed: data.detail });
    }
  };
  worker.onerror = (event) => store.setState({ failed: event.message || "the worker did not load" });
  post({ type: "open", instant, seat: 0, heldHeight });

  return {
    store,
    run: (speed) => post({ type: "run", speed }),
    see: (isSeen) => post({ type: "see", isSeen }),
    step: (until) => post({ type: "step", until }),
    seek: (events) => post({ type: "seek", events }),
    freeze: () => freeze(store, post),
    onRewind: (handler) => onRewind(store, handler),
    align: ({ seat, wallMs }) => post({ type: "align", seat, wallMs }),
    events: () => events,
    startOver() {
      post({ type: "seek", events: 0 });
      post({ type: "run", speed: 1 });
    },
    observe: (seat) => post({ type: "observe", seat }),
    survey(all) {
      if (all !== isSurveyed) post({ type: "survey", all });
      isSurveyed = all;
    },
    perform: async (command) => void (await perform(command)),
    submit: (seat, text, how = {}) => perform({ type: "submit", seat, text, ...how }).then(accepted),
    buy: (command) => perform(command).then(accepted),
    lookAt: (txId) => looking.ask((id) => post({ type: "look", id, txId })),
    check: (block) => checking.ask((id) => post({ type: "check", id, block })),
    async ask<T extends Question["type"]>(question: Extract<Question, { type: T }>) {
      const response = await asked.ask((id) => post({ type: "ask", id, question }));
      if (response.type === "error") throw new NodeError(response.code, response.detail);
      return response as Extract<NodeResponse, { type: T }>;
    },
    nowMs: () => guessMs(store.getState().status, screen.nowMs() - heardMs),
    pace: () => paceOf(store.getState().status),
    onBatch(handler) {
      onBatch = handler;
    },
    close: () => worker.terminate(),
  };
}

const onRewind = (store: StoreApi<SandboxState>, handler: (events: number) => void): (() => void) =>
  store.subscribe(({ status: now }, { status: before }) => {
    if (now !== null && now.instant.events < (before?.instant.events ?? 0)) handler(now.instant.events);
  });

const freeze = (store: StoreApi<SandboxState>, post: (message: ToSandbox) => void): Promise<SandboxStatus> =>
  new Promise((resolve) => {
    post({ type: "run", speed: 0 });
    const stop = store.subscribe(({ status }) => {
      if (status?.speed !== 0 || status.goal !== null) return;
      stop();
      resolve(status);
    });
  });

function accepted(submitted: Submitted | null): Submitted {
  if (submitted === null) throw new NodeError("paused", "got a transaction for a seat that is paused, want it running");
  return submitted;
}

/** The requested speed, or the achieved speed if that is lower. */
const paceOf = (status: SandboxStatus | null): number => Math.min(status?.speed ?? 0, status?.pace ?? 0);

const guessMs = (status: SandboxStatus | null, sinceMs: number): number =>
  (status?.wallMs ?? 0) + Math.min(GUESS_MS, sinceMs) * paceOf(status);

/** Batches that arrived since the last frame are drawn together. */
function createDrawing(
  screen: Screen,
  show: (batch: Batch) => void,
  onDrawn: (batches: number, tookMs: number) => void,
): (batch: Batch) => void {
  let waiting: Batch[] = [];
  function draw(): number {
    const batches = waiting;
    waiting = [];
    for (const batch of batches) show(batch);
    return batches.length;
  }
  return (batch) => {
    if (waiting.push(batch) === 1) screen.draw(draw, onDrawn);
  };
}
