/** Hooks for sealed transactions: the switch "Seal", own envelopes, and the content of a transaction in a final block. */

import { useEffect, useState } from "react";
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import type { Bytes } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { amendmentLines } from "@/lib/page/selectors/amendmentText";
import { ANSWER_LABEL, describeAnswer, sealingAt } from "@/lib/page/selectors/envelopeText";
import { sealRefusal } from "@/lib/page/state/actions/sealing";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { useAsync } from "@/lib/page/state/useAsync";
import { useDisplayed, useLiveView, useTab } from "@/lib/page/state/useTab";
import { isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { changeIn } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { EnvelopeStatus } from "@/lib/validator/port/envelopes";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";
import type { OwnEnvelope } from "@/lib/validator/session/ownEnvelopes";

export interface SealChoice {
  readonly isOn: boolean;
  /** Why the table takes no sealed transactions, or null. */
  readonly refusal: string | null;
  set(isOn: boolean): void;
}

const SEAL_ITEM = "roundtable/seal";

/** All forms of a tab share one choice, and a reload keeps it, so that no form submits in plaintext by surprise. */
const choice = createStore(() => sessionMemory()?.getItem(SEAL_ITEM) === "true");

function choose(isOn: boolean): void {
  choice.setState(isOn, true);
  try {
    sessionMemory()?.setItem(SEAL_ITEM, String(isOn));
  } catch {
    // With a full storage, the choice lasts until a reload.
  }
}

export function useSealChoice(): SealChoice {
  const refusal = useLiveView(sealRefusal);
  return { isOn: useStore(choice) && refusal === null, refusal, set: choose };
}

/** The envelope at the displayed moment, or null if this tab did not seal the transaction. */
export function useOwnEnvelope(id: TxId): OwnEnvelope | null {
  const own = useStore(sealedAt(useTab().session).own().store, (all) => all.get(id));
  const status = useDisplayedStatus(own?.status ?? PENDING);
  return own === undefined ? null : { ...own, status };
}

/** Returns a function that tells whether one of these pending transactions is an envelope. */
export function usePooledEnvelopes(pending: readonly { readonly id: TxId }[]): (id: TxId) => boolean {
  const { session } = useTab();
  const allowsSealing = useLiveView((view) => sealRefusal(view) === null);
  const own = useStore(sealedAt(session).own().store);
  const [found, setFound] = useState<readonly TxId[]>([]);
  useEffect(() => {
    if (!allowsSealing || pending.length === 0) return;
    const ask = async () => {
      const txIds = await inspect(session).pooledEnvelopes(pending.map(({ id }) => id));
      // The displayed view may still list an envelope that has left the mempool.
      setFound((known) => (txIds.every((id) => known.includes(id)) ? known : txIds));
    };
    // Without a validator to ask, as in a recording, only own envelopes are marked.
    ask().catch(() => undefined);
  }, [session, allowsSealing, pending]);
  return (id) => own.has(id) || found.includes(id);
}

export type Content =
  | { readonly type: "plain"; readonly payload: Bytes }
  /** `fault` says why this tab cannot open the envelope. */
  | { readonly type: "envelope"; readonly status: EnvelopeStatus; readonly error: string | null }
  /** P40: what a transaction in the form of an amendment asks for. Its block shows whether it took effect. */
  | { readonly type: "amendment"; readonly lines: readonly string[] }
  /** P38. `words` repeat what the answer claims. Only the opener checks its signature. */
  | { readonly type: "answer"; readonly words: string };

/** What a transaction of the final block at `height` contains. An envelope is opened while the component is mounted. */
export function useContent(id: TxId, tx: Transaction, height: Height): Content {
  const type = useLiveView((view) => {
    const params = sealingAt(view, height);
    if (isEnvelope(params, tx)) return "envelope";
    return isAnswer(params, tx) ? "answer" : "plain";
  });
  const { status: newest, error } = useFollowed(type === "envelope" ? id : null, height);
  const status = useDisplayedStatus(newest);
  const words = useAnswerText(type === "answer" ? tx : null);
  const change = changeIn(tx)?.change;
  if (change?.type === "amend") return { type: "amendment", lines: amendmentLines(change.amendment) };
  if (type === "envelope") return { type, status, error };
  return type === "answer" && words !== null ? { type, words } : { type: "plain", payload: tx.payload };
}

const PENDING: EnvelopeStatus = { type: "pending" };

/** Hides what became known only after the displayed moment. */
function useDisplayedStatus(status: EnvelopeStatus): EnvelopeStatus {
  const { isSandbox } = useTab();
  const isLater = useDisplayed(({ held, view }) =>
    status.type === "resolved" ? (held || isSandbox) && status.height > view.tip.height : held,
  );
  return isLater ? PENDING : status;
}

interface Followed {
  readonly status: EnvelopeStatus;
  readonly error: string | null;
}

function useFollowed(id: TxId | null, height: Height): Followed {
  const { session } = useTab();
  const [known, setKnown] = useState<(Followed & { readonly id: TxId }) | null>(null);
  useAsync(
    async ({ signal }) => {
      if (id === null) return;
      await sealedAt(session).opening(id, { height, signal }, (status) => setKnown({ id, status, error: null }));
    },
    [session, id, height],
    (error) => id !== null && setKnown({ id, status: PENDING, error: messageOf(error) }),
  );
  return known !== null && known.id === id ? known : { status: PENDING, error: null };
}

/** Null if the transaction has an answer's tag but not its format. */
function useAnswerText(tx: Transaction | null): string | null {
  const [read, setRead] = useState<{ readonly tx: Transaction; readonly words: string | null } | null>(null);
  useEffect(() => {
    if (tx === null) return;
    // If the module does not load, the general label stays.
    import("@/lib/protocol/envelope/answer").then(
      ({ answerIn }) => {
        const answer = answerIn(tx);
        setRead({ tx, words: answer === null ? null : describeAnswer(answer) });
      },
      () => undefined,
    );
  }, [tx]);
  return read !== null && read.tx === tx ? read.words : ANSWER_LABEL;
}
