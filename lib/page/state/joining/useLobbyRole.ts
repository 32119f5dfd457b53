"use client";
/** Whether this page may fill and start the table. At a table that a program created, every page is a host. */
import { useEffect, useState } from "react";
import { HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { patiently } from "./patiently";
import { starterOf } from "./starter";

const RETRY_MS = 2_000;

/** Null until the server has answered. */
export function useLobbyRole(): "host" | "guest" | null {
  const { roomCode } = useTab();
  const [role, setRole] = useState<"host" | "guest" | null>(() => (starterOf(roomCode) === null ? null : "host"));
  const isInLobby = useTabState(({ online, room }) => online === true && room !== null && room.phase !== "sealed");
  useEffect(() => {
    if (role !== null || !isInLobby) return;
    let isWanted = true;
    async function ask(): Promise<void> {
      const response = await patiently(() => fetch(`/api/rooms/${roomCode}`)).catch(() => null);
      if (response?.ok) setRole(response.headers.has(HOSTED_HEADER) ? "guest" : "host");
      else setTimeout(() => isWanted && void ask(), RETRY_MS);
    }
    void ask();
    return () => {
      isWanted = false;
    };
  }, [roomCode, role, isInLobby]);
  return role;
}
