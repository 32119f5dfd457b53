/**
 * Submits sealed transactions and follows them. If the validator set changes before an envelope is final, the envelope is
 * void and no validator reveals a share of it (P38), so the tab seals the payload again. The payload is kept only in this
 * page's memory: the validator, its store and its trace get only the envelope.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { messageOf } from "@/lib/base/messageOf";
import { remember } from "@/lib/base/recent";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Plain } from "@/lib/protocol/envelope/envelope";
import type { Opening } from "@/lib/protocol/envelope/opener";
import { TRACKED_TXS_MAX } from "@/lib/trace/view";
import type { EnvelopeStatus } from "@/lib/validator/port/envelopes";
import { openingOf, type SealingSession, sealFor, sealWhenCurrent } from "./envelopes";

export interface OwnEnvelope {
  readonly status: EnvelopeStatus;
  /** When the status last changed, in milliseconds since the Unix epoch. */
  readonly changedAt: number;
  /** False for an envelope of an earlier page, which this page cannot seal again. */
  readonly hasPayload: boolean;
  /** The envelope that replaces this one after a change of the validator set. */
  readonly successor?: TxId;
  /** Why this tab could not follow the envelope, or could not seal its payload again. */
  readonly error?: string;
}

/** The outcome of a payload, and the ID of its last envelope. */
export type Outcome = Opening & { readonly id: TxId };

export interface SealingEvents {
  /** Called with each envelope, before the validator gets it. */
  onSealed?(envelope: Transaction): void;
  /** Called when the validator has stored an envelope that replaces a void one. */
  onResealed?(id: TxId): void;
}

export interface OwnEnvelopes {
  /** The newest envelopes that this tab has submitted. */
  readonly store: StoreApi<ReadonlyMap<TxId, OwnEnvelope>>;
  /** Resolves when the validator has stored the envelope. */
  submit(plain: Plain, events?: SealingEvents): Promise<{ readonly txId: TxId; readonly duplicate: boolean }>;
  /** Follows an envelope that an earlier page has submitted. Its payload is lost, so it cannot be sealed again. */
  adopt(id: TxId): Promise<Outcome>;
  /** The outcome of any envelope. For an own envelope that was sealed again, it is the outcome of the replacement. */
  outcome(id: TxId): Promise<Outcome>;
}

/** Outcomes that are remembered. For an older envelope, `outcome` does not know of a replacement. */
const OUTCOMES_MAX = 1_024;

const bySession = new WeakMap<SealingSession["store"], OwnEnvelopes>();

export function ownEnvelopesOf(session: SealingSession): OwnEnvelopes {
  const own = bySession.get(session.store) ?? createOwnEnvelopes(session);
  bySession.set(session.store, own);
  return own;
}

function createOwnEnvelopes(session: SealingSession): OwnEnvelopes {
  const store = createStore<ReadonlyMap<TxId, OwnEnvelope>>(() => new Map());
  const outcomes = new Map<TxId, Promise<Outcome>>();

  function note(id: TxId, change: Partial<OwnEnvelope>): void {
    const known = store.getState().get(id);
    if (known !== undefined) store.setState(new Map(store.getState()).set(id, { ...known, ...change }), true);
  }

  async function send(envelope: Transaction, plain: Plain, events: SealingEvents) {
    events.onSealed?.(envelope);
    const { namespace, salt, payload } = envelope;
    const { txId, duplicate } = await session.node().ask({ type: "submit", namespace, salt, payload });
    void track(txId, plain, events);
    return { txId, duplicate };
  }

  function track(id: TxId, plain: Plain | null = null, events: SealingEvents = {}): Promise<Outcome> {
    const all = new Map(store.getState());
    remember(
      all,
      id,
      { status: { type: "pending" }, changedAt: Date.now(), hasPayload: plain !== null },
      TRACKED_TXS_MAX,
    );
    store.setState(all, true);
    const followed = follow(id, plain, events);
    remember(outcomes, id, followed, OUTCOMES_MAX);
    followed.catch((error: unknown) => {
      outcomes.delete(id);
      note(id, { error: messageOf(error) });
    });
    return followed;
  }

  async function follow(id: TxId, plain: Plain | null, events: SealingEvents): Promise<Outcome> {
    const opening = await openingOf(session, id, (status) => note(id, { status, changedAt: Date.now() }));
    if (plain === null || opening.state !== "void" || opening.reason !== "former-set") return { ...opening, id };
    // A tab that is catching up finds the void envelope in an old block.
    const { txId: successor } = await send(await sealWhenCurrent(session, plain), plain, events);
    note(id, { successor });
    events.onResealed?.(successor);
    return outcome(successor);
  }

  const outcome = (id: TxId): Promise<Outcome> =>
    outcomes.get(id) ?? openingOf(session, id).then((opening) => ({ ...opening, id }));

  return {
    store,
    submit: async (plain, events = {}) => send(await sealFor(session, plain), plain, events),
    adopt: (id) => outcomes.get(id) ?? track(id),
    outcome,
  };
}
