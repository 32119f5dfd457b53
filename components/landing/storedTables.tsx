"use client";
/** Every table that this browser stores, and the question before one is deleted. */
import { useCallback, useEffect, useRef, useState } from "react";
import { forget, type Question, questionAbout } from "@/components/landing/stored/forget";
import { type StoredTable, storedTables } from "@/components/landing/stored/inventory";
import { Button } from "@/components/ui/button";
import type { StoredItems } from "@/lib/page/state/extension";
import { TABLES_ITEM } from "@/lib/page/state/joining/recentTables";
import { StoredLine } from "./storedLine";

/** @param extras what the page's extensions store */
export function StoredTables({ extras }: { readonly extras: readonly StoredItems[] }) {
  const [tables, setTables] = useState<readonly StoredTable[]>([]);
  const list = useRef<HTMLElement>(null);
  const turn = useRef(0);
  const read = useCallback(async () => {
    const own = ++turn.current;
    const found = await storedTables(extras);
    if (own === turn.current) setTables(found);
  }, [extras]);
  useEffect(() => {
    void read();
    // Other tabs change the list, for instance when a table has started.
    const onStorage = ({ key }: StorageEvent) => void ((key ?? TABLES_ITEM) === TABLES_ITEM && read());
    window.addEventListener("storage", onStorage);
    return () => window.removeEventListener("storage", onStorage);
  }, [read]);
  const isEmpty = tables.length === 0;
  useEffect(() => {
    // The list appears after the browser has looked for the fragment.
    if (!isEmpty && window.location.hash === "#tables") list.current?.focus();
  }, [isEmpty]);
  function onGone(): Promise<void> {
    // The button disappears with its line, so the focus moves to the list, or to the page if the list is empty.
    (tables.length > 1 ? list.current : document.querySelector("main"))?.focus({ preventScroll: true });
    return read();
  }
  if (isEmpty) return null;
  return (
    <section ref={list} id="tables" tabIndex={-1} aria-labelledby="recent-title" className="outline-none">
      <h2 id="recent-title" className="font-medium text-muted text-sm">
        Tables in this browser
      </h2>
      <ul className="mt-2 divide-y divide-line border-line border-y">
        {tables.map((table) => (
          <Entry key={table.id} table={table} extras={extras} onGone={onGone} />
        ))}
      </ul>
    </section>
  );
}

interface EntryProps {
  readonly table: StoredTable;
  readonly extras: readonly StoredItems[];
  readonly onGone: () => Promise<void>;
}

function Entry({ table, extras, onGone }: EntryProps) {
  const [question, setQuestion] = useState<Question | null>(null);
  const [isBusy, setBusy] = useState(false);
  const entry = useRef<HTMLLIElement>(null);
  async function run(step: () => Promise<Question | null>): Promise<void> {
    if (isBusy) return;
    setBusy(true);
    try {
      const next = await step();
      if (next === null) await onGone();
      setQuestion(next);
    } finally {
      setBusy(false);
    }
  }
  function keep(): void {
    if (isBusy) return;
    entry.current?.querySelector("button")?.focus();
    setQuestion(null);
  }
  return (
    <li ref={entry}>
      <StoredLine
        table={table}
        onForget={question === null ? () => void run(() => questionAbout(table.id, extras)) : keep}
      />
      {question !== null && (
        <div role="alert" className="mb-3 flex flex-col gap-2 rounded-md border border-fail/40 bg-fail/8 p-3 text-sm">
          <p>
            Delete this table from this browser? This cannot be undone, and there may be no other copy of its chain.
          </p>
          <ul className="wrap-anywhere list-disc pl-5 empty:hidden">
            {question.losses.map((loss) => (
              <li key={loss}>{loss}</li>
            ))}
          </ul>
          {!isBusy && question.obstacle !== null && <p className="wrap-anywhere font-medium">{question.obstacle}</p>}
          <div className="flex flex-wrap gap-2">
            <Button size="sm" disabled={isBusy} onClick={keep}>
              Keep the table
            </Button>
            <Button
              size="sm"
              variant="danger"
              aria-disabled={isBusy}
              onClick={() => void run(() => forget(table.id, question, extras))}
            >
              {isBusy ? "Deleting…" : `Delete ${question.losses.length > 0 ? "the keys " : ""}and forget`}
            </Button>
          </div>
        </div>
      )}
    </li>
  );
}
