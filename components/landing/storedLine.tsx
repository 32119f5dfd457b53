"use client";
/** The line of one stored table: its link, its size and its buttons. */
import { UserPlus, X } from "lucide-react";
import Link from "next/link";
import { useEffect, useEffectEvent, useState } from "react";
import type { StoredTable } from "@/components/landing/stored/inventory";
import { sizeOf } from "@/components/landing/stored/size";
import { Button } from "@/components/ui/button";
import { useMedia } from "@/components/ui/useWide";
import { FITS_FOUR, fourPath, seatsToLink } from "@/lib/page/state/joining/fourAddress";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { halves } from "@/lib/page/state/joining/roomCode";
import { keyStartOf } from "@/lib/page/state/joining/seatAddress";

const LINE = "flex min-w-0 flex-1 flex-wrap items-baseline gap-x-3 py-2.5 [&[href]]:hover:underline";

export function StoredLine({ table, onForget }: { readonly table: StoredTable; readonly onForget: () => void }) {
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
