"use client";
/** Keeps the held moment in the address: `?at=<event>`; without it the page is live. */
import { parseAsInteger, useQueryState } from "nuqs";
import { useEffect, useRef } from "react";
import { toast } from "@/components/ui/toaster";
import { numberIn } from "@/lib/base/pasted";
import { useWalk } from "@/lib/page/state/history/useWalk";
import { useLab, useLastSeq, usePlayer, useTab } from "@/lib/page/state/useTab";

/** Duration of the toast, which is long because the page has just been opened. */
const TOLD_MS = 15_000;

/** The value in the address, even if it is not a number. */
const inAddress = (): string | null => new URLSearchParams(window.location.search).get("at") || null;

export function useMoment(): void {
  const [at, setAt] = useQueryState("at", parseAsInteger);
  const { player, replay, isSandbox } = useTab();
  const last = useLastSeq();
  // A reload cannot return to the steps of a round or of a scenario.
  const isWalking = useWalk((state) => state.held !== null);
  const isNarrated = useLab(({ isWaiting }) => isWaiting) || isWalking;
  const held = usePlayer(({ mode, seq }) => (mode === "held" && !isNarrated ? seq : null));
  const isLive = usePlayer(({ mode }) => mode === "live");
  /** The moment that the address requested when the page was opened, until it is displayed or known to be missing. */
  const wanted = useRef(inAddress());
  /**
   * True if event numbers mean the same to everybody: in recordings and sandboxes. A validator numbers its own events.
   */
  const isShared = replay !== undefined || isSandbox;
  useEffect(() => {
    if (wanted.current === null || last === 0) return;
    const asked = wanted.current;
    const seq = numberIn(asked);
    wanted.current = null;
    if (seq !== null && seq === player.store.getState().seq) return;
    const seeking = seq !== null && isShared ? player.seek(seq) : Promise.resolve(false);
    void seeking.then((isThere) => {
      if (isThere) return;
      const why = isShared
        ? "This trace has no such event."
        : "Only the tab that recorded the event has it, until that tab is reloaded.";
      toast(`The linked event ${asked.slice(0, 20)} cannot be shown`, { description: why, duration: TOLD_MS });
      void setAt(null);
    });
  }, [last, player, setAt, isShared]);
  useEffect(() => {
    if (wanted.current !== null) return;
    // The browser's Back button restores an old address, but the displayed moment stays.
    if (held !== null && at !== held) void setAt(held);
    else if (isLive && at !== null) void setAt(null);
  }, [at, held, isLive, setAt]);
}
