"use client";
/** Announces a host's page to the server, or watches for the host on a guest's page (hostPresence.ts). */
import { useEffect, useState } from "react";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { announceHost, type Browser, type HostPresence, watchHost } from "@/lib/page/state/joining/hostPresence";
import { starterOf } from "@/lib/page/state/joining/starter";
import { useTab, useTabState } from "@/lib/page/state/useTab";

const BROWSER: Browser = { fetch: (url, init) => fetch(url, init), after: pageTimers.after };

export function useHostPresence(isGuest: boolean): HostPresence {
  const { roomCode, session } = useTab();
  const [presence, setPresence] = useState<HostPresence>("here");
  // Without the server, the list of members is outdated.
  const own = useTabState(({ online, room, self }) =>
    online === true && room !== null && room.phase !== "sealed" ? self?.session : undefined,
  );
  useEffect(() => {
    if (own === undefined) return;
    const starter = starterOf(roomCode);
    if (starter !== null) return announceHost(BROWSER, roomCode, starter, own);
    if (!isGuest) return;
    const isMember = (id: string) => session.store.getState().members.some((member) => member.session === id);
    const stop = watchHost(BROWSER, roomCode, isMember, setPresence);
    return () => {
      stop();
      setPresence("here");
    };
  }, [roomCode, session, own, isGuest]);
  return presence;
}
