/**
 * Adapts a sandbox to the interface of a session, so that the views of a table can display one of its seats. A room,
 * links and signatures do not exist; requests for them fail.
 */

import { toHex } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import { NodeError } from "@/lib/client/nodeError";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { PAGE_FIELDS, type PageSession, type PageState } from "@/lib/page/state/pageSession";
import { isCatchingUp } from "@/lib/trace/phase";
import { passTime } from "@/lib/trace/reduceCatchUp";
import type { TraceEvent } from "@/lib/trace/trace";
import type { EnvelopeReader } from "@/lib/validator/port/envelopes";
import type { NodeResponse, Question } from "@/lib/validator/port/port";
import { isSealable } from "@/lib/validator/port/sandbox";
import type { NodeClient } from "@/lib/validator/session/node";
import { NO_SEAT_COMMANDS } from "@/lib/validator/session/seatCommands";
import { initialState, type Self } from "@/lib/validator/session/state";
import { createBatchSink, createTabStore } from "@/lib/validator/session/store";
import type { Sandbox } from "./sandboxClient";

/** A sandbox stores nothing: its state is in its link. */
const SELF: Self = {
  session: "",
  signingKey: null,
  purpose: "practice",
  why: null,
  durable: true,
  overPlainHttp: false,
};

export function createSandboxSession(sandbox: Sandbox): PageSession {
  const store = createTabStore<PageState>({
    ...PAGE_FIELDS,
    ...initialState("SANDBOX", "Sandbox", null),
    online: true,
    self: SELF,
  });
  const drawn = createListeners<readonly TraceEvent[]>(sayMistake);
  // Batches already arrive in the frame in which they are drawn.
  const sink = createBatchSink(
    store,
    (draw) => draw(),
    () => undefined,
    drawn.emit,
  );
  sandbox.onBatch((batch) => {
    // Switching to another moment or seat counts as a new session, because event numbers start over.
    if (batch.snapshot !== null) store.setState({ self: { ...SELF } });
    sink.take(batch);
    // A sandbox has no reports of links, so a silent table would never end the state.
    const { view } = store.getState();
    if (isCatchingUp(view)) store.setState({ view: passTime(view, sandbox.store.getState().status?.wallMs ?? 0) });
  });
  const seat = (): number => sandbox.store.getState().status?.seat ?? 0;
  const pause = () => void sandbox.perform({ type: "inject", seat: seat(), fault: { type: "pause" } });
  const resume = () => void sandbox.perform({ type: "heal", seat: seat(), fault: null });
  const toSeal = new WeakSet<Uint8Array>();
  const node = createSandboxNode(sandbox, seat, toSeal);
  return {
    store,
    node: () => node,
    envelopes: createSandboxEnvelopes(sandbox, toSeal),
    onEvents: drawn.add,
    onEvent: (type, handler) =>
      drawn.add((events) => {
        for (const event of events) if (event.type === type) handler(event);
      }),
    start: () => Promise.resolve(),
    pause,
    resume,
    exitIdle: () => void sandbox.perform({ type: "rouse" }),
    seats: {
      ...NO_SEAT_COMMANDS,
      vouch: async (_, scope) =>
        void sandbox.perform({ type: "vouch", seat: seat(), given: typeof scope === "number" ? scope : null }),
      handOver: async () => void sandbox.perform({ type: "handOver", seat: seat() }),
    },
    begin: async () => undefined,
    rename: () => Promise.resolve(),
    leave: pause,
    rejoin: () => Promise.resolve(resume()),
  };
}

/**
 * The worker seals a payload when it is submitted, so that a link needs only the text to reproduce the envelope. `seal`
 * therefore returns the readable payload, and marks it in `toSeal`.
 */
const createSandboxEnvelopes = (sandbox: Sandbox, toSeal: WeakSet<Uint8Array>): EnvelopeReader => ({
  async seal({ namespace, salt, payload }) {
    if (!isSealable({ namespace, text: new TextDecoder().decode(payload) }))
      throw new NodeError("malformed", "got an empty payload or a reserved namespace, want neither in an envelope");
    const marked = payload.slice();
    toSeal.add(marked);
    return { version: 1, namespace, salt, payload: marked };
  },
  async look(txId) {
    const look = await sandbox.lookAt(txId);
    if (look.type !== "not-sealed") return look;
    throw new NodeError("not-sealed", "got the ID of an ordinary transaction, want that of a sealed transaction");
  },
});

/** A sandbox handles a submission as a command, not as a request. */
function createSandboxNode(sandbox: Sandbox, seat: () => number, toSeal: WeakSet<Uint8Array>): NodeClient {
  async function ask(question: Question): Promise<NodeResponse> {
    if (question.type !== "submit") return sandbox.ask(question);
    const { namespace, payload, salt } = question;
    const how = {
      ...(namespace !== 0 && { namespace }),
      ...(salt.length > 0 && { salt: toHex(salt) }),
      ...(toSeal.has(payload) && { sealed: true as const }),
    };
    return { type: "submit", ...(await sandbox.submit(seat(), new TextDecoder().decode(payload), how)) };
  }
  return {
    onReport: null,
    post: () => undefined,
    ask: ask as NodeClient["ask"],
    signPresence: () => Promise.reject(new NodeError("sandbox", "got a presence to sign, want a real table")),
    close: () => undefined,
  };
}
