"use client";
/** Through which validator of this page its table is seen: the own one, or a practice validator. */
import { createContext, type ReactNode, useContext, useEffect, useMemo, useState } from "react";
import type { Tab } from "@/lib/page/state/tab";
import { TabProvider } from "@/lib/page/state/useTab";
import { practiceOn, throughSeat } from "./throughSeat";

export interface Perspective {
  /** The page's own table, whoever is looked through. */
  readonly own: Tab;
  /** The seat that is looked through; null: the own one. */
  readonly seat: number | null;
  /** Null returns to the own one. */
  readonly look: (seat: number | null) => void;
  /** Whether a seat belongs to a practice validator of this page. */
  readonly canLook: (seat: number) => boolean;
}

const Context = createContext<Perspective | null>(null);

/** Null in a sandbox, which has a choice of its own, and in a recording. */
export const usePerspective = (): Perspective | null => useContext(Context);

export interface PerspectivesProps {
  readonly own: Tab;
  readonly children: ReactNode;
}

export function Perspectives({ own, children }: PerspectivesProps) {
  const [seat, look] = useState<number | null>(null);
  const [through, show] = useState<Tab | null>(null);
  useEffect(() => {
    const session = seat === null ? undefined : practiceOn(own, seat);
    if (session === undefined) return;
    const tab = throughSeat(own, session, document);
    show(tab);
    return () => {
      show(null);
      tab.close();
    };
  }, [own, seat]);
  const perspective = useMemo(
    () => ({
      own,
      seat: through === null ? null : seat,
      look,
      canLook: (at: number) => practiceOn(own, at) !== undefined,
    }),
    [own, seat, through],
  );
  return (
    <Context value={perspective}>
      <TabProvider value={through ?? own}>{children}</TabProvider>
    </Context>
  );
}
