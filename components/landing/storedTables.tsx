"use client";
import { UserPlus, X } from "lucide-react";
import Link from "next/link";
/** Every table that this browser stores, and the question before one is deleted. */
import { useCallback, useEffect, useEffectEvent, useRef, useState } from "react";
import { forget, forgetPhantom, type Question, questionAbout } from "@/components/landing/stored/forget";
import { isPhantom, type StoredTable, storedTables } from "@/components/landing/stored/inventory";
import { sizeOf } from "@/components/landing/stored/size";
import { Button } from "@/components/ui/button";
import { useMedia } from "@/components/ui/useWide";
import type { StoredItems } from "@/lib/page/state/extension";
import { FITS_FOUR, fourPath, seatsToLink } from "@/lib/page/state/joining/fourAddress";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { TABLES_ITEM } from "@/lib/page/state/joining/recentTables";
import { halves } from "@/lib/page/state/joining/roomCode";
import { keyStartOf } from "@/lib/page/state/joining/seatAddress";

/** @param extras what the page's extensions store */
export function StoredTables({ extras }: { readonly extras: readonly StoredItems[] }) {
  const [tables, setTables] = useState<readonly StoredTable[]>([]);
  const list = useRef<HTMLElement>(null);
  const turn = useRef(0);
  const read = useCallback(async () => {
    const own = ++turn.current;
    const found = await storedTables(extras);
    if (own === turn.current) setTables(found.filter((table) => !isPhantom(table)));
    // After a failure, the next visit tries again.
    for (const table of found.filter(isPhantom)) forgetPhantom(table, extras).catch(() => undefined);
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
  const erase = ({ losses }: Question, keepsAccounts: boolean) =>
    void run(() => forget(table.id, { losses, keepsAccounts }, extras));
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
            {question.hasAccounts && (
              <Button size="sm" variant="danger" aria-disabled={isBusy} onClick={() => erase(question, true)}>
                Delete all but the accounts
              </Button>
            )}
            <Button size="sm" variant="danger" aria-disabled={isBusy} onClick={() => erase(question, false)}>
              Delete {question.losses.length > 0 && "the keys "}and forget
            </Button>
            {isBusy && <span className="self-center text-muted">Deleting…</span>}
          </div>
        </div>
      )}
    </li>
  );
}

const LINE = "flex min-w-0 flex-1 flex-wrap items-baseline gap-x-3 py-2.5 [&[href]]:hover:underline";

/** The line of one stored table: its link, its size and its buttons. */
function StoredLine({ table, onForget }: { readonly table: StoredTable; readonly onForget: () => void }) {
  const { code, name, networkId, identity, four, seenAtMs } = table;
  const hash = networkId === null ? "" : `#${identity ?? networkId}`;
  const isFour = useMedia(FITS_FOUR) && four !== undefined;
  const size = useSize(table);
  const content = (
    <>
      <span className="truncate font-medium">{name}</span>
      <span className="shrink-0 font-mono text-muted text-sm">
        {code === null ? `network ${networkId?.slice(0, 8)}` : halves(code)}
      </span>
      {isFour && <span className="shrink-0 text-muted text-sm">side by side</span>}
      <span className="flex basis-full gap-3 text-faint text-sm sm:ml-auto sm:basis-auto">
        {seenAtMs > 0 && <time dateTime={new Date(seenAtMs).toISOString()}>{describeWhen(seenAtMs)}</time>}
        <span className="min-w-14 text-muted tabular-nums sm:text-right">{size}</span>
      </span>
    </>
  );
  return (
    <div className="flex items-center gap-3">
      {/* A plain link, because only a page that was loaded as "Four side by side" may have frames. */}
      {code === null ? (
        <div className={LINE}>{content}</div>
      ) : isFour ? (
        <a href={fourPath(code, seatsToLink(four, validatorsOf(table))) + hash} className={LINE}>
          {content}
        </a>
      ) : (
        <Link href={`/r/${code}${hash}`} prefetch={false} className={LINE}>
          {content}
        </Link>
      )}
      {code !== null && networkId === null && (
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
      <Button variant="ghost" size="icon" aria-label={`Forget ${name}`} onClick={onForget}>
        <X />
      </Button>
    </div>
  );
}

/** The key starts of the validators that have seen their table start, oldest first. */
const validatorsOf = ({ seats }: StoredTable): readonly string[] =>
  seats
    .filter(({ purpose, holds, table }) => purpose === "seat" && holds === "seat" && table !== null)
    .map(({ signingKey }) => keyStartOf(signingKey))
    .toReversed();

function useSize(table: StoredTable): string {
  const [size, setSize] = useState("…");
  const measure = useEffectEvent((signal: AbortSignal) => sizeOf(table, signal));
  // biome-ignore lint/correctness/useExhaustiveDependencies: Measuring reads every record, so only another number of seats repeats it.
  useEffect(() => {
    const ending = new AbortController();
    void measure(ending.signal).then((words) => ending.signal.aborted || setSize(words));
    return () => ending.abort();
  }, [table.seats.length]);
  return size;
}

const describeWhen = (atMs: number): string =>
  new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" }).format(atMs);
