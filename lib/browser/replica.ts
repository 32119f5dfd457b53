/** `replicate`: applies the moves of one namespace to a state, and sends this seat's moves. */
import { jsonExcess } from "@/lib/base/json";
import { createListeners } from "@/lib/base/listeners";
import { messageOf } from "@/lib/base/messageOf";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { onAbort, throwIfAborted } from "@/lib/client/abort";
import { namespaceOf } from "@/lib/client/arguments";
import type { RoundtableError } from "@/lib/client/error";
import { malformed } from "@/lib/client/refusals";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import { MOVE_JSON_LIMITS, movePayload, NONCE_BYTES, type SignedMove } from "@/lib/protocol/chain/move";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";
import type { Replica, ReplicaOptions } from "./api";
import { errorOf, errorWith } from "./errors";
import { call, follow, halted, type Joined, whenRunning } from "./log";
import { createMoveReader, nameOf, type ReadMove } from "./moves";

/** How far a replica has come, for the table's status. */
export interface Progress {
  /** The last height whose moves are in the published state. */
  height: number;
  /** Whether it has once applied all blocks of its tab. */
  hasReachedEnd: boolean;
  error: RoundtableError | null;
}

type Applied = Awaited<ReturnType<Replica<unknown, unknown>["send"]>>;

interface Sending {
  /** Null until the validator has stored it. */
  id: TxId | null;
  resolve(applied: Applied): void;
  reject(error: RoundtableError): void;
}

/** @param onProgress gets null when the replica is stopped */
export function createReplica<State, Move>(
  table: Joined,
  options: ReplicaOptions<State, Move>,
  onProgress: (progress: Progress | null) => void,
): Replica<State, Move> {
  const { namespace, initial, apply } = optionsOf(options);
  const stopped = new AbortController();
  const joined = { ...table, ended: stopped.signal };
  onAbort(
    stopped.signal,
    onAbort(table.ended, () => stopped.abort(table.ended.reason)),
  );
  const listeners = createListeners<void>((error) => reportError(error));
  const readMoves = createMoveReader(globalThis.crypto.subtle);
  const progress: Progress = { height: 0, hasReachedEnd: false, error: null };
  const sender = createSender(joined, namespace, progress);
  let [state, published, height] = [initial, initial, 0];
  /** The calls of `send` end only when `state()` has their moves. */
  const endings: (() => void)[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;

  function take({ name, ...move }: ReadMove): void {
    const sending = sender.waiting.get(name);
    try {
      state = asState(apply(state, move as Parameters<typeof apply>[1]));
      if (sending) endings.push(() => sending.resolve({ id: move.id, height: move.height }));
    } catch (cause) {
      if (sending)
        endings.push(() => sending.reject(Object.assign(errorWith("move-refused", messageOf(cause)), { cause })));
    }
  }

  /** Once for a page of blocks, so that a late arrival does not draw every old state. */
  function publish(isAtEnd = false): void {
    clearTimeout(timer);
    timer = undefined;
    if (joined.ended.aborted) return;
    const hasChanged = !Object.is(state, published);
    [published, progress.height] = [state, height];
    progress.hasReachedEnd ||= isAtEnd;
    if (hasChanged) listeners.emit();
    for (const end of endings.splice(0)) end();
    onProgress(progress);
  }

  follow(table.session, {
    namespace,
    from: 1,
    signal: joined.ended,
    onRead: publish,
    async onBlock(block, set) {
      const moves = block.body.length === 0 ? [] : await readMoves(block, set);
      for (const move of moves) take(move);
      // An own move is dropped only if the seat was removed while the move waited. One that was applied has ended before.
      if (moves.length < block.body.length)
        for (const { id, reject } of sender.waiting.values())
          if (id !== null && block.txIds.includes(id))
            endings.push(() => reject(errorWith("no-seat", "the seat was removed before the move became final")));
      height = block.header.height;
      // The next block may wait for an opening.
      if (moves.length > 0) timer ??= setTimeout(publish, PUBLISH_MS);
    },
  }).catch((error: unknown) => {
    progress.error = errorOf(error);
    publish();
    for (const { reject } of sender.waiting.values()) reject(progress.error);
  });
  onProgress(progress);
  onAbort(joined.ended, () => onProgress(null));
  const stop = () => stopped.abort(errorWith("left", "this replica has been stopped"));
  return { state: () => published, subscribe: listeners.add, send: sender.send, stop };
}

const PUBLISH_MS = 100;

/** A forgotten `return` or an `async` function would otherwise replace the whole state. */
function asState<State>(state: State): State {
  if (state !== undefined && !(state instanceof Promise)) return state;
  throw new TypeError(`got ${state === undefined ? "undefined" : "a promise"} from apply, want the next state`);
}

function optionsOf<State, Move>(options: ReplicaOptions<State, Move>) {
  if (typeof options?.apply !== "function")
    throw malformed("got no function apply, want replicate({ initial, apply })");
  const namespace = namespaceOf(options.namespace ?? 0);
  if (namespace >= ANSWERS_NAMESPACE)
    throw malformed(`got the reserved namespace ${namespace}, want one below ${ANSWERS_NAMESPACE}`);
  try {
    // If `apply` changes its argument, two replicas of a page must still not share a state.
    return { namespace, apply: options.apply, initial: structuredClone(options.initial) };
  } catch (error) {
    throw malformed(`got an initial state that cannot be copied: ${messageOf(error)}`);
  }
}

function createSender(joined: Joined, namespace: number, progress: Progress) {
  const { session } = joined;
  /** By the move's name. */
  const waiting = new Map<string, Sending>();
  const inOrder = createSerialQueue();
  for (const type of ["expired", "unsendable", "halted"] as const) {
    const stop = session.onEvent(type, (event) => {
      const ids = new Set<string | null>("ids" in event ? event.ids : []);
      for (const { id, reject } of waiting.values())
        if (type === "halted") reject(halted());
        else if (ids.has(id)) reject(errorWith("refused", `the move is ${type}`));
    });
    onAbort(joined.ended, stop);
  }

  async function submit(signed: SignedMove, sealed: boolean, sending: Sending, signal: AbortSignal): Promise<void> {
    const tx = { namespace, salt: new Uint8Array(0), payload: movePayload(signed) };
    const note = (id: TxId): void => void Object.assign(sending, { id });
    const own = () => sealedAt(session).own();
    // A second copy is harmless, sealed or not, because a move is applied once.
    const { txId } = await whenRunning<{ readonly txId: TxId }>(session, signal, () =>
      sealed ? own().submit(tx, { onResealed: note }) : inspect(session).submit(tx),
    );
    note(txId);
    if (!sealed) return;
    const outcome = await whenRunning(session, signal, () => own().outcome(sending.id ?? txId));
    if (outcome.state === "void") throw errorWith("void", `the sealed move is void: ${outcome.reason}`);
  }

  const send: Replica<unknown, unknown>["send"] = (move, options) =>
    call(joined, options, async (signal) => {
      const unsigned = { namespace, nonce: crypto.getRandomValues(new Uint8Array(NONCE_BYTES)), json: jsonOf(move) };
      const signing = whenRunning(session, signal, () => inspect(session).signMove(unsigned));
      signing.catch(() => undefined);
      // Signatures may be ready in any order, but moves are submitted in the order of the calls.
      const signed = await inOrder(() => signing);
      throwIfAborted(signal);
      if (progress.error !== null) throw progress.error;
      let unlisten = (): void => undefined;
      return new Promise<Applied>((resolve, reject) => {
        const sending = { id: null, resolve, reject };
        waiting.set(nameOf(signed), sending);
        unlisten = onAbort(signal, reject);
        submit(signed, options?.sealed === true, sending, signal).catch(reject);
      }).finally(() => {
        unlisten();
        waiting.delete(nameOf(signed));
      });
    });

  return { waiting, send };
}

function jsonOf(move: unknown): Uint8Array {
  try {
    const text: string | undefined = JSON.stringify(move);
    const fault = text === undefined ? `got ${typeof move}` : jsonExcess(text, MOVE_JSON_LIMITS);
    if (fault !== undefined) throw new TypeError(fault);
    return new TextEncoder().encode(text);
  } catch (error) {
    throw malformed(`got a move that is no JSON: ${messageOf(error)}`);
  }
}
