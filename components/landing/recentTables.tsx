"use client";
/** The tables that this browser has visited. */
import { UserPlus, X } from "lucide-react";
import Link from "next/link";
import { useEffect, useRef, useState } from "react";
import { Button } from "@/components/ui/button";
import { localMemory } from "@/lib/page/state/browser/storages";
import { removeContracts, removeKeys } from "@/lib/page/state/ethereum/storedKeys";
import { removeUnlistedStores } from "@/lib/page/state/ethereum/unlistedStores";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { forgetTable, type RecentTable, recentTables } from "@/lib/page/state/joining/recentTables";
import { halves } from "@/lib/page/state/joining/roomCode";

export function RecentTables() {
  const [tables, setTables] = useState<readonly RecentTable[]>([]);
  const list = useRef<HTMLElement>(null);
  useEffect(() => {
    const read = () => setTables(recentTables(localMemory()));
    read();
    // Other tabs change the list, for instance when a table has started.
    window.addEventListener("storage", read);
    return () => window.removeEventListener("storage", read);
  }, []);
  function forget(code: string, networkId: string | null): void {
    // The button disappears with its line, so the focus moves to the list, or to the page if the list is empty.
    (tables.length > 1 ? list.current : document.querySelector("main"))?.focus({ preventScroll: true });
    forgetTable(localMemory(), code);
    if (networkId !== null) {
      void removeKeys(localMemory(), navigator.locks, networkId);
      removeContracts(localMemory(), networkId);
    }
    void removeUnlistedStores(navigator, recentTables(localMemory()));
    setTables(recentTables(localMemory()));
  }
  if (tables.length === 0) return null;
  return (
    <section ref={list} tabIndex={-1} aria-labelledby="recent-title" className="outline-none">
      <h2 id="recent-title" className="font-medium text-muted text-sm">
        Tables in this browser
      </h2>
      <ul className="mt-2 divide-y divide-line border-line border-y">
        {tables.map(({ code, name, networkId, identity, seenAtMs }) => (
          <li key={code} className="flex items-center gap-3">
            <Link
              href={`/r/${code}${networkId === null ? "" : `#${identity ?? networkId}`}`}
              prefetch={false}
              className="flex min-w-0 flex-1 flex-wrap items-baseline gap-x-3 py-2.5 hover:underline"
            >
              <span className="truncate font-medium">{name}</span>
              <span className="shrink-0 font-mono text-muted text-sm">{halves(code)}</span>
              <time dateTime={new Date(seenAtMs).toISOString()} className="ml-auto shrink-0 text-faint text-sm">
                {whenWords(seenAtMs)}
              </time>
            </Link>
            {networkId === null && (
              // One tab per click, because browsers block pages that open several.
              <Button asChild size="sm">
                <a
                  href={inviteUrl("", code, null, "another")}
                  target="_blank"
                  rel="noreferrer"
                  aria-label={`Open another validator at ${name}`}
                >
                  <UserPlus /> <span className="hidden sm:inline">Open a validator</span>
                </a>
              </Button>
            )}
            <Button variant="ghost" size="icon" aria-label={`Forget ${name}`} onClick={() => forget(code, networkId)}>
              <X />
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
}

const whenWords = (atMs: number): string =>
  new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" }).format(atMs);
