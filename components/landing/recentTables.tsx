"use client";
/** Loads the list of stored tables, unless this browser has never stored anything. */
import { type ReactNode, useEffect, useState } from "react";
import { databaseNames, itemsWith, localMemory } from "@/lib/page/state/browser/storages";
import { useStartPage } from "./starting";

export function RecentTables() {
  const [list, setList] = useState<ReactNode>(null);
  const { extensions } = useStartPage();
  useEffect(() => {
    async function load(): Promise<void> {
      if (itemsWith(localMemory(), "roundtable/").length === 0 && (await databaseNames()).length === 0) return;
      const loading = Promise.all(extensions.flatMap(({ stored }) => stored?.() ?? []));
      const [{ StoredTables }, extras] = await Promise.all([import("./storedTables"), loading]);
      // The list watches for changes itself.
      window.removeEventListener("storage", poll);
      setList(<StoredTables extras={extras} />);
    }
    const poll = () =>
      void load().catch(() => setList(<p className="text-muted text-sm">Reload to see the tables in this browser.</p>));
    poll();
    window.addEventListener("storage", poll);
    return () => window.removeEventListener("storage", poll);
  }, [extensions]);
  return list;
}
