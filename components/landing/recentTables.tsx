"use client";
/** Loads the list of stored tables, unless this browser has never stored anything. */
import { type ReactNode, useEffect, useState } from "react";
import { itemsWith } from "@/extras/ethereum/page/storedKeys";
import { databaseNames, localMemory } from "@/lib/page/state/browser/storages";

export function RecentTables() {
  const [list, setList] = useState<ReactNode>(null);
  useEffect(() => {
    async function load(): Promise<void> {
      if (itemsWith(localMemory(), "roundtable/").length === 0 && (await databaseNames()).length === 0) return;
      const { StoredTables } = await import("./storedTables");
      setList(<StoredTables />);
    }
    const look = () =>
      void load().catch(() => setList(<p className="text-muted text-sm">Reload to see the tables in this browser.</p>));
    look();
    window.addEventListener("storage", look);
    return () => window.removeEventListener("storage", look);
  }, []);
  return list;
}
