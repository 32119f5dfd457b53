"use client";
/** The state of the switch "Sample payments". */
import { useSyncExternalStore } from "react";
import { draftRefusal } from "@/lib/page/state/transactions/draft";
import type { Payments } from "@/lib/page/state/transactions/payments";
import { useTab, useTabState } from "@/lib/page/state/useTab";

const NONE: Payments = { isOn: () => false, set: () => undefined, subscribe: () => () => undefined };

export function usePayments(): { readonly isOn: boolean; readonly canSet: boolean; readonly set: Payments["set"] } {
  const { payments = NONE, isSandbox } = useTab();
  const isOn = useSyncExternalStore(payments.subscribe, payments.isOn, payments.isOn);
  const isAccepted = useTabState((state) => draftRefusal(state) === null);
  return { isOn, canSet: payments !== NONE && (isOn || isSandbox || isAccepted), set: payments.set };
}
