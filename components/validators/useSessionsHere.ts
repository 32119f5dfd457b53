"use client";
/**
 * Which sessions of the table run in this browser. Every page holds a Web Lock named after its session
 * (lib/network/signaling/signalingStream), and a browser lists the locks of its pages.
 */
import { useState } from "react";
import { useAsync } from "@/lib/page/state/useAsync";

/** Interval at which the locks are read. */
const POLL_MS = 2_000;
const PREFIX = "roundtable/session/";

/** Null if the browser has no Web Locks. */
export function useSessionsHere(): ReadonlySet<string> | null {
  const [sessions, setSessions] = useState<ReadonlySet<string> | null>(null);
  useAsync(async ({ signal, onEnd }) => {
    const { locks } = navigator;
    if (locks === undefined) return;
    const poll = async () => {
      const { held = [] } = await locks.query();
      const names = held.flatMap(({ name = "" }) => (name.startsWith(PREFIX) ? [name.slice(PREFIX.length)] : []));
      if (!signal.aborted) setSessions((known) => (known !== null && same(known, names) ? known : new Set(names)));
    };
    void poll();
    const timer = setInterval(() => void poll(), POLL_MS);
    onEnd(() => clearInterval(timer));
  }, []);
  return sessions;
}

const same = (known: ReadonlySet<string>, names: readonly string[]): boolean =>
  known.size === names.length && names.every((name) => known.has(name));
