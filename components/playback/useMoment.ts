"use client";
/** Keeps the held moment in the address: `?at=<event>`, or `?step=` for a held round. Without them the page is live. */
import { parseAsInteger, parseAsString, useQueryStates } from "nuqs";
import { useEffect, useRef, useState } from "react";
import { toast } from "@/components/ui/toaster";
import { formatStep, parsePosition, showPosition, stepPosition } from "@/lib/page/state/history/position";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import type { Tab } from "@/lib/page/state/tab";
import { useLab, useLastSeq, usePlayer, useTab } from "@/lib/page/state/useTab";

/** Duration of the toast, which is long because the page has just been opened. */
const TOLD_MS = 15_000;

const POSITION = { at: parseAsInteger, ms: parseAsInteger, step: parseAsString };

export function useMoment(): void {
  const [{ at, step }, set] = useQueryStates(POSITION);
  const { replay, isSandbox } = useTab();
  const isOpening = useLinkedPosition();
  const heldStep = useRoundStepper(({ held }) => held && formatStep(stepPosition(held)));
  const isNarrated = useLab(({ isWaiting }) => isWaiting) || heldStep !== null;
  const held = usePlayer(({ mode, seq }) => (mode === "held" && !isNarrated ? seq : null));
  const isLive = usePlayer(({ mode }) => mode === "live");
  // A reload can return to a step only in a recording, and in a sandbox whose link has named one.
  const keptStep = replay !== undefined || (isSandbox && step !== null) ? heldStep : null;
  useEffect(() => {
    if (isOpening) return;
    // The browser's Back button restores an old address, but the displayed moment stays.
    if (keptStep === null && held === null && !isLive) return;
    if (at !== held || step !== keptStep) void set({ at: held, ms: null, step: keptStep });
  }, [isOpening, at, step, held, keptStep, isLive, set]);
}

/** Goes to the position that the address had when the page was opened. True until it is displayed or known to be missing. */
function useLinkedPosition(): boolean {
  const tab = useTab();
  // The events of a sandbox's link arrive in several parts.
  const hasEvents =
    useLastSeq() > 0 && (!tab.isSandbox || tab.history.range().last >= tab.session.store.getState().view.seq);
  const [query] = useState(() => new URLSearchParams(window.location.search));
  const [isOpening, setOpening] = useState(Boolean(query.get("step") || query.get("at")));
  const hasBegun = useRef(false);
  useEffect(() => {
    if (!isOpening || !hasEvents || hasBegun.current) return;
    hasBegun.current = true;
    void open(tab, query).then(() => setOpening(false));
  }, [isOpening, hasEvents, tab, query]);
  return isOpening;
}

async function open(tab: Tab, query: URLSearchParams): Promise<void> {
  const position = parsePosition(query);
  // Event numbers mean the same to everybody only in recordings and sandboxes. A validator numbers its own events.
  const isShared = tab.replay !== undefined || tab.isSandbox;
  if (position !== null && isShared && (await showPosition(tab, position))) return;
  if (position !== null && "seq" in position && position.seq === tab.player.store.getState().seq) return;
  const [kind, asked] = query.get("step") ? ["step", query.get("step")] : ["event", query.get("at")];
  const description = isShared
    ? `This trace has no such ${kind}.`
    : `Only the tab that recorded the ${kind} has it, until that tab is reloaded.`;
  toast(`The linked ${kind} ${asked?.slice(0, 20)} cannot be shown`, { description, duration: TOLD_MS });
}
