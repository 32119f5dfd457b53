"use client";

/** The state of the page around the views: the open dialog, the question before a pause, and whom it follows. */

import { createContext, type ReactNode, useCallback, useContext, useMemo, useState } from "react";
import { present } from "@/lib/base/assert";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { around } from "@/lib/page/state/four/useQuarter";
import type { RoundPlace } from "@/lib/page/state/history/looks";
import type { Person } from "@/lib/page/state/history/sharedView";

export type DialogName =
  | "palette"
  | "help"
  | "share"
  | "moment"
  | "display"
  | "phone"
  | "more"
  | "submit"
  | "leave"
  | "revive"
  | "standIn"
  | "split"
  | "startOver";

export interface ShellState {
  /** True while this page presents a lesson. */
  readonly isPresenting: boolean;
  readonly present: (isPresenting: boolean) => void;
  /** True while the Live view shows a table of the seats in place of the ring. */
  readonly isSeatTable: boolean;
  readonly showSeatTable: (isSeatTable: boolean) => void;
  readonly dialog: DialogName | null;
  readonly open: (dialog: DialogName | null) => void;
  /** True while the page asks whether to pause the validator; pressing the key again confirms. */
  readonly isArmed: boolean;
  readonly arm: (isArmed: boolean) => void;
  /** Whose page this one follows. */
  readonly following: Person | null;
  readonly follow: (person: Person | null) => void;
  /** Whose view of the table this page has asked for. */
  readonly looking: Looking | null;
  readonly look: (looking: Looking | null) => void;
}

export interface Looking {
  readonly person: Person;
  /** Null: now. */
  readonly round: RoundPlace | null;
}

/** The id of the field for transactions, which a shortcut focuses. */
export const COMPOSER_ID = "new-transaction";

const Context = createContext<ShellState | null>(null);

export const useShell = (): ShellState => present(useContext(Context), "a component inside the shell");

export function ShellProvider({ children }: { readonly children: ReactNode }) {
  const [dialog, show] = useState<DialogName | null>(null);
  const open = useCallback((name: DialogName | null) => {
    // The invitation of four quarters stands once, above them.
    const host = name === "share" && !around.getState().isEnlarged ? quarterHost() : null;
    show(host === null ? name : null);
    host?.invite();
  }, []);
  const [isArmed, arm] = useState(false);
  const [following, follow] = useState<Person | null>(null);
  const [looking, look] = useState<Looking | null>(null);
  const [isPresenting, present] = useState(false);
  const [isSeatTable, showSeatTable] = useState(false);
  const state = useMemo(
    () => ({
      dialog,
      open,
      isArmed,
      arm,
      following,
      follow,
      looking,
      look,
      isPresenting,
      present,
      isSeatTable,
      showSeatTable,
    }),
    [dialog, open, isArmed, following, looking, isPresenting, isSeatTable],
  );
  return <Context value={state}>{children}</Context>;
}
