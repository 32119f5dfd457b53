"use client";
/** Whether this page may fill and start the table. At a table that a program created, every page is a host. */
import { useState } from "react";
import { sleep } from "@/lib/base/sleep";
import { HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { starterOf } from "@/lib/page/state/joining/starter";
import { withRetries } from "@/lib/page/state/joining/withRetries";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useTabState } from "@/lib/page/state/useTab";

const RETRY_MS = 2_000;

/** Null until the server has answered. */
export function useLobbyRole(): "host" | "guest" | null {
  const { roomCode } = useTab();
  const [role, setRole] = useState<"host" | "guest" | null>(() => (starterOf(roomCode) === null ? null : "host"));
  const isInLobby = useTabState(({ online, room }) => online === true && room !== null && room.phase !== "sealed");
  useAsync(
    async ({ signal }) => {
      if (role !== null || !isInLobby) return;
      while (!signal.aborted) {
        const response = await withRetries(() => fetch(`/api/rooms/${roomCode}`)).catch(() => null);
        if (response?.ok) return setRole(response.headers.has(HOSTED_HEADER) ? "guest" : "host");
        await sleep(RETRY_MS);
      }
    },
    [roomCode, role, isInLobby],
  );
  return role;
}
