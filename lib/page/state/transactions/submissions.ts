/**
 * Tracks own transactions, with the time at which this tab saw each step. A step that happened while the page was
 * hidden is marked as done, but has no time.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { err, ok, type Result } from "@/lib/base/result";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import { NodeError } from "@/lib/client/nodeError";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import { lineOf } from "@/lib/trace/selectors/payload";
import type { UserError } from "@/lib/trace/texts/userError";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { TraceEvent, TxStatus } from "@/lib/trace/trace";
import { TRACKED_TXS_MAX, type View } from "@/lib/trace/view";

export const TX_STEPS = ["stored", "sent", "proposed", "attested", "final"] as const;
export type TxStep = (typeof TX_STEPS)[number];

export interface Submission {
  readonly id: TxId;
  /** The beginning of the typed text, on one line; null if a program submitted it. */
  readonly text: string | null;
  /** Milliseconds since the Unix epoch. */
  readonly submittedAt: number;
  readonly status: TxStatus;
  /** When this tab saw each step done. */
  readonly doneAt: Readonly<Partial<Record<TxStep, number>>>;
  /**
   * The seats that the transaction was sent to, with the time of the first send. Peers do not acknowledge it; only a
   * block shows that it arrived.
   */
  readonly sentTo: readonly Sending[];
}

export interface Sending {
  readonly seat: Seat;
  readonly at: number;
}

export interface Submissions {
  /** Newest first. */
  readonly store: StoreApi<readonly Submission[]>;
  /** Adds an accepted submission. */
  add(id: TxId, text: string, submittedAt: number, storedAt: number): void;
  take(events: readonly TraceEvent[]): void;
  /** Applies status changes that no event reported. */
  reconcile(transactions: View["transactions"]): void;
  /** Removes everything after this view, when a sandbox has been rewound to it. */
  goBack(view: View): void;
}

/** A transaction that the validator has stored durably. */
export interface Accepted {
  readonly id: TxId;
  /** True if it had been submitted before. */
  readonly duplicate: boolean;
}

/** Submits a transaction and tracks it. @param text the text as typed @param nowMs the table's wall clock */
export async function submitted(
  submissions: Pick<Submissions, "add">,
  text: string,
  nowMs: () => number,
  send: () => Promise<{ readonly txId: TxId; readonly duplicate: boolean }>,
): Promise<Result<Accepted, UserError>> {
  if (hasHalfCharacter(text)) return err(userErrorOf("half-character", HALF_CHARACTER));
  const submittedAt = nowMs();
  try {
    const { txId, duplicate } = await send();
    submissions.add(txId, text, submittedAt, nowMs());
    return ok({ id: txId, duplicate });
  } catch (error) {
    if (error instanceof NodeError) return err(userErrorOf(error.code, error.message));
    throw error;
  }
}

const RANKS: Readonly<Record<TxStatus["type"], number>> = {
  unknown: 0,
  pooled: 1,
  proposed: 2,
  attested: 3,
  final: 4,
  refused: 4,
};

/** Longer than one line. Without a limit, a screen reader would read out a whole 60 kB text. */
const TEXT_CHARS_MAX = 200;

export function createSubmissions(): Submissions {
  const store = createStore<readonly Submission[]>(() => []);
  /** Notifies subscribers once per batch of changes. */
  const change = (next: (all: readonly Submission[]) => readonly Submission[]): void =>
    store.setState(next(store.getState()), true);

  return {
    store,
    add: (id, text, submittedAt, storedAt) =>
      change((all) =>
        changed(all, id, submittedAt, (known) => ({
          ...known,
          text: lineOf(text, TEXT_CHARS_MAX),
          submittedAt,
          doneAt: { ...known.doneAt, stored: known.doneAt.stored ?? storedAt },
        })),
      ),
    take: (events) => change((all) => events.reduce(after, all)),
    reconcile: (transactions) =>
      change((all) => {
        const ranks = new Map(all.map(({ id, status }) => [id, RANKS[status.type]]));
        const isNews = ({ id, status }: View["transactions"][number]) => RANKS[status.type] > (ranks.get(id) ?? -1);
        return transactions
          .filter(isNews)
          .reduce((known, { id, status, at }) => advanced(known, id, status, ranks.has(id) ? null : at), all);
      }),
    goBack({ at, transactions }) {
      const statuses = new Map(transactions.map(({ id, status }) => [id, status]));
      change((all) =>
        all
          .filter(({ id, submittedAt }) => submittedAt <= at || statuses.has(id))
          .map((it) => ({ ...knownAt(it, at), status: statuses.get(it.id) ?? { type: "unknown" } })),
      );
    },
  };
}

function changed(
  all: readonly Submission[],
  id: TxId,
  at: number,
  next: (known: Submission) => Submission,
): readonly Submission[] {
  const place = all.findIndex((it) => it.id === id);
  const known = all[place];
  if (known !== undefined) return all.with(place, next(known));
  // Events come in batches, so the page may learn of a program's transaction after a later one from the form.
  const older = all.findIndex(({ submittedAt }) => submittedAt <= at);
  return all.toSpliced(older < 0 ? all.length : older, 0, next(fresh(id, at))).slice(0, TRACKED_TXS_MAX);
}

const advanced = (all: readonly Submission[], id: TxId, status: TxStatus, at: number | null): readonly Submission[] =>
  changed(all, id, at ?? 0, (known) =>
    RANKS[status.type] < RANKS[known.status.type] ? known : withStatus(known, status, at),
  );

/** Whether the event may be a step of an own transaction. */
export const concernsOwn = (event: TraceEvent): boolean =>
  event.type === "tx" || (event.type === "message" && event.direction === "out" && carriesTxs(event.kind));

function after(all: readonly Submission[], event: TraceEvent): readonly Submission[] {
  if (event.type === "tx") return advanced(all, event.id, event.status, event.at);
  if (event.type !== "message" || !concernsOwn(event)) return all;
  // Ignores observers and other tabs of this seat. A new link may lead to a seat that already has the transaction.
  const { from, to, at } = event;
  return to === null || to === from ? all : all.map((it) => sentTo(it, to, at));
}

const fresh = (id: TxId, at: number): Submission => ({
  id,
  text: null,
  submittedAt: at,
  status: { type: "unknown" },
  doneAt: {},
  sentTo: [],
});

/**
 * All pending transactions are sent together, so a message contains every transaction that entered the mempool before
 * it.
 */
function sentTo(known: Submission, seat: Seat, at: number): Submission {
  if (known.status.type !== "pooled" || known.sentTo.some((it) => it.seat === seat)) return known;
  const doneAt = { ...known.doneAt, sent: known.doneAt.sent ?? at };
  return { ...known, sentTo: [...known.sentTo, { seat, at }], doneAt };
}

/** The submission as it was known at that time. */
export function knownAt(known: Submission, untilMs: number): Submission {
  const doneAt = Object.entries(known.doneAt).filter(([, doneMs]) => doneMs <= untilMs);
  return {
    ...known,
    doneAt: Object.fromEntries(doneAt) as Partial<Record<TxStep, number>>,
    sentTo: known.sentTo.filter(({ at }) => at <= untilMs),
  };
}

const carriesTxs = (kind: string): boolean => kind === "transactions" || kind === "announce";

function withStatus(known: Submission, status: TxStatus, at: number | null): Submission {
  const step = stepOf(status);
  if (step === null || at === null) return { ...known, status };
  // Events use one clock, but this page may learn late that the transaction was stored, after it was sent.
  const doneAt = { ...known.doneAt, [step]: Math.min(known.doneAt[step] ?? at, at) };
  return { ...known, status, doneAt, submittedAt: Math.min(known.submittedAt, at) };
}

function stepOf(status: TxStatus): TxStep | null {
  if (status.type === "pooled") return "stored";
  return status.type === "proposed" || status.type === "attested" || status.type === "final" ? status.type : null;
}

/** The last step that is done; all steps before it are done too, with or without a time. */
export function stepReached({ status, sentTo: seats }: Submission): TxStep | null {
  if (status.type === "refused" || status.type === "unknown") return null;
  if (status.type !== "pooled") return status.type;
  return seats.length > 0 ? "sent" : "stored";
}

export interface Ordered {
  readonly id: TxId;
  readonly text: string | null;
  readonly height: number;
  /** Position in the log, starting at 0. */
  readonly index: number;
}

/** The last own transactions that are final, in their order. */
export const lastOrdered = (all: readonly Submission[], count: number): readonly Ordered[] =>
  all
    .flatMap(({ id, text, status }) => (status.type === "final" ? [{ id, text, ...status }] : []))
    .toSorted((a, b) => a.index - b.index)
    .slice(-count);
