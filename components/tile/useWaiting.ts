"use client";
/** The transactions that the row shows as waiting. */
import { useEffect, useState } from "react";
import { isDelayed, type TxLine, waitingIn } from "@/lib/page/selectors/blockRow";
import type { NamedTx } from "@/lib/page/selectors/roundPayment";
import { readWaiting } from "@/lib/page/state/transactions/readWaiting";
import { useDisplayed, useTab } from "@/lib/page/state/useTab";
import type { TxId } from "@/lib/protocol/chain/ids";

/**
 * A healthy live table shows only the person's own transactions, because the others would cost a render and a request each.
 * @param preferred stands for all while it is in the mempool
 */
export function useWaiting(preferred: NamedTx | null): { first: TxLine | undefined; count: number } | undefined {
  const { session, submissions, displayed, replay } = useTab();
  const waiting = useDisplayed(({ view, held }) => {
    const all = waitingIn(view);
    if (all === undefined || displayed.racingMs() !== undefined) return undefined;
    const typed = submissions.store.getState().find(({ text }) => text !== null);
    const id = [preferred?.id, typed?.id].find((it) => view.pool.shown.some(({ id }) => id === it));
    if (id !== undefined) return { ...all, id };
    return held || isDelayed(view) ? all : undefined;
  });
  const id = waiting?.id === preferred?.id ? undefined : waiting?.id;
  const [read, setRead] = useState<{ readonly id: TxId; readonly line: TxLine | undefined }>();
  useEffect(() => {
    if (id === undefined) return;
    let isWanted = true;
    void readWaiting(session, id, replay).then((line) => isWanted && setRead({ id, line }));
    return () => {
      isWanted = false;
    };
  }, [session, id, replay]);
  if (waiting === undefined) return undefined;
  return { first: [preferred, read].find((it) => it?.id === waiting.id)?.line, count: waiting.count };
}
