/**
 * Test support: passes received messages through a real runtime, with a verifier that answers when the test says so.
 */
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { createTestNode, type TestNodeOptions } from "@/lib/validator/machine/testing/testNode";
import { createRecorder } from "@/lib/validator/recording/recorder";
import type { Watch } from "@/lib/validator/recording/watch";
import { receive } from "@/lib/validator/runtime/inbound";
import type { MessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { createRuntime } from "@/lib/validator/runtime/runner";
import type { Link, ValidatorRuntime } from "@/lib/validator/runtime/validatorRuntime";
import { createMemoryStore } from "@/lib/validator/storage/memory";

/** Seat 1 of 4, linked to all others. Records the outcome of each message. */
export function createTestInbound(options: TestNodeOptions = {}) {
  const node = createTestNode(options);
  for (const other of [0, 2, 3]) node.link(other);
  const open: ((holds: boolean) => void)[] = [];
  const messageVerifier: MessageVerifier = {
    verifyAll: async () => true,
    verifyVrf: () => null,
    check: () => new Promise((resolve) => open.push((holds) => resolve(holds ? { beta: new Uint8Array(64) } : null))),
  };
  const inputs: NodeInput[] = [];
  const failed: unknown[] = [];
  const { link, watch, told } = createWorld();
  let early: Promise<void> | null = null;
  const owed: Promise<void>[] = [];
  const runtime: ValidatorRuntime = {
    ...createRuntime({
      node: node.node,
      store: createMemoryStore(node.tables),
      keys: null,
      messageVerifier,
      clock: { now: () => ({ monotonicMs: 0, wallMs: 0 }), schedule: () => ignored },
      recorder: { ...createRecorder(() => 0), after: (_now, input) => void inputs.push(input) },
      link,
      watch,
      onStop: (stop) => void failed.push(stop.type === "assertion" ? stop.error : stop),
    }),
    allowances: {
      begin: ignored,
      served: ignored,
      rest: () => owed.shift() ?? null,
      take: () => early,
      charge: ignored,
      drop: ignored,
    },
  };
  return {
    node,
    runtime,
    /** The messages that reached the state machine. */
    get delivered() {
      return inputs.flatMap((input) =>
        input.type === "message" ? [{ from: input.from, message: input.message }] : [],
      );
    },
    /** Certificates that were found to contradict the chain here. */
    get compared() {
      return inputs.flatMap((input) => (input.type === "forked" ? [input.certificates[1]] : []));
    },
    failed,
    ...told,
    /** Makes the peers' next messages wait for these promises, one after another. */
    owe: (...steps: Promise<void>[]) => void owed.push(...steps),
    /** From now on, each message waits for this promise. */
    limit(until: Promise<void> | null) {
      early = until;
    },
    send: (from: number, message: WireMessage) => receive(runtime, peerOf(from), "votes", runtime.wire.encode(message)),
    /** Completes the verifier's oldest check, and waits for all consequences. */
    async response(holds = true) {
      await settled();
      const question = open.shift();
      if (question === undefined) throw new Error("the verifier was not asked");
      question(holds);
      await settled();
    },
    asked: () => open.length,
  };
}

const ignored = () => undefined;

/** A link and a watch that record what happens to received messages. */
function createWorld() {
  const blamed: string[] = [];
  const observed: string[] = [];
  /** The number of observed messages at each call of `handled`. */
  const handled: number[] = [];
  let consumed = 0;
  const link: Link = {
    send: ignored,
    consumed(_peer, _priority, bytes) {
      consumed += bytes;
    },
    ban: (peer, { code }) => void blamed.push(`${peer} ${code}`),
  };
  const watch: Watch = {
    note: ignored,
    stoodDown: ignored,
    blamed: ignored,
    limited: ignored,
    handled: () => void handled.push(observed.length),
    message({ direction, message, verified }) {
      if (direction === "out") return;
      if (message.type === "wantBlock") throw new Error("a watcher that fails");
      observed.push(`${message.type} ${verified}`);
    },
  };
  return { link, watch, told: { blamed, observed, handled, consumed: () => consumed } };
}

/** Longer than any chain of promises in the runtime. */
export async function settled(): Promise<void> {
  for (let i = 0; i < 50; i++) await Promise.resolve();
}
