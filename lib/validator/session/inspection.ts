/**
 * The inner interface of a tab's validator, for the dashboard and for `roundtable/browser`. Code outside lib/validator sends
 * the worker no messages of its own. A call fails with a NodeError, which is `not-started` or `left` if no validator runs.
 */
import { NodeError } from "@/lib/client/nodeError";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { UnsignedMove } from "@/lib/protocol/chain/move";
import type { Plain } from "@/lib/protocol/envelope/envelope";
import type { FaultFact } from "@/lib/trace/fault";
import type { Question, Submission } from "@/lib/validator/port/port";
import { envelopeStatusOf, type Following, openingOf, type SealingSession, sealFor } from "./envelopes";
import { createFaults } from "./faults";
import type { NodeClient } from "./node";
import { ownEnvelopesOf } from "./ownEnvelopes";
import { type Controlled, createOwnSeats, type OwnSeats } from "./ownSeats";
import { receiptOf } from "./receipts";
import { createSeatCommands, NO_SEAT_COMMANDS } from "./seatCommands";
import type { Session, SessionWith } from "./session";
import { initialState, type TabState } from "./state";
import { createTabStore } from "./store";

type Line = Pick<NodeClient, "ask" | "post">;

/** The chain, the trace and the controls of one validator. */
export function inspect(session: { node(): Line }) {
  const ask = async <T extends Question["type"]>(question: Extract<Question, { type: T }>) =>
    session.node().ask<T>(question);
  return {
    /** Resolves when the transaction is stored durably. */
    submit: ({ payload, namespace, salt }: Submission) => ask({ type: "submit", payload, namespace, salt }),
    submitAll: async (txs: readonly Submission[], withinMs: number) =>
      (await ask({ type: "submitAll", txs, withinMs })).results,
    signMove: async (move: UnsignedMove) => (await ask({ type: "signMove", move })).move,
    status: async (txId: TxId) => (await ask({ type: "transaction", txId })).status,
    /** The transaction itself, from the mempool or a block. */
    content: async (txId: TxId) => (await ask({ type: "content", txId })).content,
    receipt: async (txId: TxId) => (await ask({ type: "receipt", txId })).receipt,
    /** Those of the transactions that are envelopes and wait in the mempool. */
    pooledEnvelopes: async (txIds: readonly TxId[]) => (await ask({ type: "pooledEnvelopes", txIds })).txIds,
    block: async (height: Height) => (await ask({ type: "block", height })).block,
    /** At most 256 consecutive final blocks, and about 1.5 MiB. */
    blocks: async (from: Height, count?: number) =>
      (await ask({ type: "blocks", from, ...(count !== undefined && { count }) })).blocks,
    consistency: async (first: Height, second: Height) => (await ask({ type: "consistency", first, second })).proof,
    seatSteps: async (from: Height) => (await ask({ type: "seatSteps", from })).steps,
    evidence: async () => (await ask({ type: "evidence" })).evidence,
    /** Why the node does not prune, and why a change of the seats waits. */
    waits: async () => (await ask({ type: "duties" })).waits,
    trace: (fromSeq: number) => ask({ type: "trace", fromSeq }),
    recording: () => ask({ type: "recording" }),
    messageBytes: async (seq: number) => (await ask({ type: "bytes", seq })).bytes,
    setPaused: (isPaused: boolean) => session.node().post({ type: isPaused ? "pause" : "resume" }),
    /** A validator whose view is not displayed reports rarely. */
    setVisible: (visible: boolean) => session.node().post({ type: "visible", visible }),
    /** Has such a validator report its present view now. */
    reportOnce(): void {
      for (const visible of [true, false]) session.node().post({ type: "visible", visible });
    },
    restart: () => session.node().post({ type: "restart" }),
    /** Records a fault of another validator in this one's trace. */
    witness: (fact: FaultFact) => session.node().post({ type: "witness", fact }),
  };
}

/** The sealed transactions of one validator. The page does their cryptography. */
export const sealedAt = (session: SealingSession) => ({
  own: () => ownEnvelopesOf(session),
  seal: (plain: Plain) => sealFor(session, plain),
  status: (txId: TxId, height: Height) => envelopeStatusOf(session, txId, height),
  opening: (txId: TxId, following?: Following, onProgress?: Parameters<typeof openingOf>[2]) =>
    openingOf(session, txId, onProgress, following),
  /** For an opened envelope, the receipt also proves the payload. */
  receipt: (txId: TxId) => receiptOf(session, txId),
});

/** The validators that a page controls together with its own, and their faults. */
export const controlsOf = (host: Session) => ({
  seats: <Own extends Controlled>(others: () => readonly Own[]) => createOwnSeats<Own | Session>(host, others),
  faults: (seats: OwnSeats) => createFaults(host, seats),
});

/** The two ends of a line to a validator in another tab. The caller carries the messages, without reading them. */
export const remote = {
  serve: (session: Controlled): Line => session.node(),
  control: (line: Line, state: ReturnType<Controlled["store"]["getState"]>): Controlled => ({
    store: { getState: () => state },
    node: () => line,
    seats: createSeatCommands(
      () => line,
      async () => undefined,
    ),
  }),
};

/** A session that has ended, as that of a recording: it has state to display, but no worker. */
export function endedSession<Fields extends object>(
  state: Fields & Partial<TabState>,
  why: string,
): SessionWith<Fields> {
  const nothing = (): undefined => undefined;
  const resolved = async (): Promise<undefined> => undefined;
  return {
    store: createTabStore({ ...initialState("", "", null), left: true, ...state }),
    node() {
      throw new NodeError("left", why);
    },
    onEvents: () => nothing,
    onEvent: () => nothing,
    start: resolved,
    pause: nothing,
    resume: nothing,
    exitIdle: nothing,
    seats: NO_SEAT_COMMANDS,
    begin: resolved,
    rename: resolved,
    leave: nothing,
    rejoin: resolved,
  };
}
