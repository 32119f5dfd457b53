/**
 * `window.roundtable`: the validator of this tab, for scripts and the browser's console. The page's own buttons call
 * the same functions. A refusal is a NodeError with a `code` and a detail of the form "got X, want Y"; a wrong argument
 * is a TypeError with the code `malformed`. Every question to the validator may also fail with `busy` (too many at
 * once), `not-started` (the table is not sealed yet), `left` (this tab has left it) or `storage-failed` (a damaged
 * record).
 */

import { EVENTS_PER_ANSWER_MAX } from "@/lib/port/port";
import type { BlockId, Height, NetworkId, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { currentRound, type Phase, phaseOf } from "@/lib/trace/phase";
import type { ObserverReason, TraceEvent, TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { checkHandler, parseEventType, parseHeight, parseNamespace, parsePayload, parseTxId } from "./arguments";
import { createFaults, type Faults } from "./faults";
import { createOwnSeats } from "./ownSeats";
import { createSeats, type Seats } from "./seatsApi";
import type { Session } from "./session";
import type { TabState, UserError } from "./state";

export interface RoundtableApi {
  /**
   * Where this tab and its table stand, in short.
   *
   * @example roundtable.status().height
   * @returns a snapshot; it does not change afterwards
   */
  status(): Status;
  /**
   * Everything this page draws: rounds, blocks, seats, peers, faults.
   *
   * @example roundtable.view().blocks.at(-1)
   * @returns a snapshot; it does not change afterwards
   */
  view(): View;
  /**
   * Submits a transaction. Equal bytes in one namespace are one transaction.
   *
   * @example const { id } = await roundtable.submit("pay ada 5")
   * @param payload bytes, or a text, which is sent as UTF-8
   * @param namespace an integer from 0 to 2^32 - 1; 0 if left out
   * @returns once the transaction is durable here: its id, and whether it was known before
   * @throws TypeError if an argument is none of these
   * @throws NodeError `paused`, `oversize`, `malformed`, `pool-full`, `storage-full`, `log-full`
   */
  submit(payload: string | Uint8Array, namespace?: number): Promise<{ readonly id: TxId; readonly duplicate: boolean }>;
  /**
   * How far a transaction has come.
   *
   * @example (await roundtable.transaction(id)).type
   * @param id 64 hexadecimal digits in either letter case, also after `0x`
   * @returns `unknown`, `pooled`, `proposed`, `attested` or `final`, the last with its height and its index in the log
   * @throws TypeError if `id` is not such a text
   */
  transaction(id: string): Promise<TxStatus>;
  /**
   * The final block of a height.
   *
   * @example await roundtable.block(roundtable.status().tip.height)
   * @param height a whole number, the first block has 1
   * @returns the block with its certificate and transaction ids; null where this validator has none
   * @throws TypeError if `height` is no whole number
   */
  block(height: Height): Promise<BlockDetail | null>;
  /**
   * Proves to anyone the exact place of a transaction in the order, also after the validators have changed: `npm run
   * verify` checks the text without this table.
   *
   * @example const file = await roundtable.receipt(id)
   * @param id as for `transaction`
   * @returns the text of a receipt; null while the transaction is not final
   * @throws TypeError if `id` is not 64 hexadecimal digits
   */
  receipt(id: string): Promise<string | null>;
  /**
   * Proves to anyone that a transaction is final, in the older format; once the validators have changed, by a receipt.
   *
   * @example const file = await roundtable.proof(id)
   * @param id as for `transaction`
   * @returns the text of a proof file; null while the transaction is not final
   * @throws TypeError if `id` is not 64 hexadecimal digits
   */
  proof(id: string): Promise<string | null>;
  /**
   * Pauses the validator: it neither reads nor votes, and keeps its links. Without effect where none runs.
   *
   * @example roundtable.pause()
   */
  pause(): void;
  /**
   * Ends a pause.
   *
   * @example roundtable.resume()
   */
  resume(): void;
  /**
   * Leaves idle mode for about a minute. A table without transactions for about a minute is in idle mode: it makes one
   * empty block a minute (P14). Without effect where no validator runs.
   *
   * @example roundtable.exitIdle()
   */
  exitIdle(): void;
  /** The same as `exitIdle`, under its older name. */
  rouse(): void;
  /**
   * Leaves the table: closes links, event stream and timers. The seat stays this tab's. Accepted transactions that are not
   * final (`view().pool.own`) stay on this disk, and are sent again after `rejoin`.
   *
   * @example roundtable.leave()
   */
  leave(): void;
  /**
   * Joins the table again after `leave`, from what the store holds (P17). Without effect while joined.
   *
   * @example await roundtable.rejoin()
   * @returns once the tab has asked to join; what went wrong is in `status().trouble`
   */
  rejoin(): Promise<void>;
  /** Faults of this page's own validators, for tests and lessons. */
  readonly faults: Faults;
  /** Who has which seat, and how seats change hands. */
  readonly seats: Seats;
  /**
   * The trace: what the validator has recorded of its work, as far back as it keeps it.
   *
   * @example (await roundtable.trace()).filter(({ type }) => type === "final")
   * @returns the events, oldest first
   */
  trace(): Promise<readonly TraceEvent[]>;
  /**
   * Calls back with every further event of a type, without delay, also in a hidden tab. An error of the handler goes to
   * the console.
   *
   * @example const stop = roundtable.on("final", ({ block }) => console.log(block.height))
   * @param type of the event, see lib/trace/trace.ts
   * @returns a function that ends the subscription
   * @throws TypeError if there is no such type, or the handler is no function
   */
  on<T extends TraceEvent["type"]>(type: T, handler: (event: Extract<TraceEvent, { type: T }>) => void): () => void;
}

export interface Status {
  readonly networkId: NetworkId | null;
  readonly room: string;
  readonly seat: Seat | null;
  readonly role: TabState["view"]["mode"]["type"] | "joining" | "left";
  /** Why this tab only watches; null if it does not. */
  readonly why: ObserverReason | null;
  /** The height being decided. */
  readonly height: Height;
  /** The round that `phase` belongs to. */
  readonly round: number;
  readonly phase: Phase;
  /** The last final block. */
  readonly tip: { readonly height: Height; readonly id: BlockId };
  /** Blocks before the newest ones that are still to come. Voting does not wait for them. */
  readonly missing: number;
  /** Transactions sequenced. */
  readonly final: number;
  /** Transactions waiting. */
  readonly pool: number;
  readonly peers: readonly {
    readonly seat: Seat | null;
    readonly name: string;
    readonly state: string;
    readonly rttMs: number | null;
  }[];
  /** Whether the signaling server is reachable. */
  readonly online: boolean;
  /** What went wrong last, and what can be done about it. */
  readonly trouble: UserError | null;
}

export function createApi(
  session: Session,
  faults: Faults = createFaults(
    session,
    createOwnSeats(session, () => []),
  ),
): RoundtableApi {
  return {
    status: () => statusOf(session.store.getState()),
    view: () => session.store.getState().view,
    async submit(payload, namespace = 0) {
      // A wrong argument is named also where there is no validator to ask.
      const given = { payload: parsePayload(payload), namespace: parseNamespace(namespace) };
      const { txId, duplicate } = await session.node().ask({ type: "submit", ...given, salt: new Uint8Array(0) });
      return { id: txId, duplicate };
    },
    transaction: async (id) => (await session.node().ask({ type: "transaction", txId: parseTxId(id) })).status,
    block: async (height) => (await session.node().ask({ type: "block", height: parseHeight(height) })).block,
    receipt: (id) => receiptOf(session, parseTxId(id)),
    async proof(id) {
      const txId = parseTxId(id);
      if (session.store.getState().view.past.length > 0) return receiptOf(session, txId);
      const { proof } = await session.node().ask({ type: "proof", txId });
      if (proof === null) return null;
      const [{ bundleToText }] = await loadProofWriters();
      return bundleToText(proof);
    },
    pause: session.pause,
    resume: session.resume,
    exitIdle: session.rouse,
    rouse: session.rouse,
    leave: session.leave,
    rejoin: session.rejoin,
    faults,
    seats: createSeats(session),
    async trace() {
      const events: TraceEvent[] = [];
      for (;;) {
        const fromSeq = (events.at(-1)?.seq ?? 0) + 1;
        const answer = await session.node().ask({ type: "trace", fromSeq });
        events.push(...answer.events);
        if (answer.events.length < EVENTS_PER_ANSWER_MAX) return events;
      }
    },
    on: (type, handler) => session.onEvent(parseEventType(type), checkHandler(handler) as (event: TraceEvent) => void),
  };
}

async function receiptOf(session: Session, txId: TxId): Promise<string | null> {
  const { receipt } = await session.node().ask({ type: "receipt", txId });
  if (receipt === null) return null;
  const [, { receiptToText }] = await loadProofWriters();
  return receiptToText(receipt);
}

/** Apart from the page's first scripts, because most pages never write a proof. A table's page loads it after a while. */
export const loadProofWriters = () =>
  Promise.all([import("@/lib/protocol/lightClient/bundle"), import("@/lib/protocol/lightClient/receipt")]);

/** Whoever only watches is joining until its validator follows the table, and can be asked; in the lobby there is none. */
function isJoining({ self, room, record, trouble, view }: TabState): boolean {
  if (self === null) return true;
  const hasBegun = room === null || room.networks.length > 0;
  return view.mode.type === "observing" && record === null && hasBegun && trouble === null;
}

function statusOf(state: TabState): Status {
  const { roomCode, view, online, left, networkId, members, trouble } = state;
  const nameOf = (seat: Seat | null, session: string) =>
    (seat === null ? members.find((member) => member.session === session)?.name : view.table?.validators[seat]?.name) ??
    "";
  return {
    networkId,
    room: roomCode,
    seat: view.seat,
    role: left ? "left" : isJoining(state) ? "joining" : view.mode.type,
    why: view.mode.type === "observing" ? view.mode.why : null,
    height: view.height,
    round: currentRound(view)?.round ?? 0,
    phase: phaseOf(view, Date.now()),
    tip: view.tip,
    missing: view.missing,
    final: view.final,
    pool: view.pool.waiting,
    peers: view.peers.map(({ seat, session, state: link, rttMs }) => ({
      seat,
      name: nameOf(seat, session),
      state: link,
      rttMs,
    })),
    online: online === true,
    trouble,
  };
}
