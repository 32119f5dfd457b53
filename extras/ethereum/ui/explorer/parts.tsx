"use client";
/** The pieces that the explorer's pages share. */
import { ChevronLeft, ChevronRight } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Missing } from "@/components/inspect/missing";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Scroller } from "@/components/ui/scroller";
import { Skeleton } from "@/components/ui/skeleton";
import type { ExplorerPage } from "@/extras/ethereum/page/explorer/explorerPage";
import type { Reading } from "@/extras/ethereum/page/explorer/follow";
import { formatCount, formatWhole } from "@/extras/ethereum/page/selectors/etherText";
import { formatDate, formatUtc } from "@/lib/page/selectors/clockText";
import { PageLink } from "./links";

export const LIST = "flex flex-col divide-y divide-line border-line border-y text-sm";

export const Title = ({ text, children }: { readonly text: string; readonly children?: ReactNode }) => (
  <div className="flex flex-wrap items-center gap-x-3 gap-y-2">
    <h2 className="font-semibold text-xl">{text}</h2>
    {children}
  </div>
);

/** A block's time, which has whole seconds. */
export const BlockTime = ({ atMs }: { readonly atMs: number }) => (
  <span title={formatUtc(atMs)}>{formatDate(atMs).replace(/\.000$/, "")}</span>
);

/** In place of what has not been read. */
export function Unread({ reading }: { readonly reading: Exclude<Reading<unknown>, { type: "read" }> }) {
  if (reading.type === "failed")
    return <Missing>{`This tab's Ethereum node cannot respond: ${reading.detail}`}</Missing>;
  return (
    <div role="status" aria-label="Loading" className="flex flex-col gap-3">
      <Skeleton className="h-7 w-48" />
      <Skeleton className="h-40 w-full" />
    </div>
  );
}

/** A link that looks like a button; disabled without a page. */
export function StepLink({ page, children }: { readonly page: ExplorerPage | null; readonly children: ReactNode }) {
  return (
    <Button size="sm" asChild={page !== null} {...(page === null && { disabled: true })}>
      {page === null ? children : <PageLink page={page}>{children}</PageLink>}
    </Button>
  );
}

export const Copyable = ({ text, label }: { readonly text: string; readonly label: string }) => (
  <span className="flex items-center gap-1">
    <span className="min-w-0 break-all font-mono text-xs">{text}</span>
    <CopyButton variant="ghost" size="icon" className="-my-2" text={text} label={label} />
  </span>
);

/** Displaying more would slow the page down; copying takes everything. */
const DISPLAYED_BYTES_MAX = 4096;

export function Bytes({ label, hex }: { readonly label: string; readonly hex: string }) {
  const bytes = hex.length / 2 - 1;
  const cut = bytes > DISPLAYED_BYTES_MAX ? `, of which the first ${formatWhole(DISPLAYED_BYTES_MAX)} are shown` : "";
  return (
    <div>
      <p className="flex items-center justify-between text-muted text-xs">
        {`${label}: ${formatCount(bytes, "byte")}${cut}`}
        <CopyButton variant="ghost" size="icon" text={hex} label={`Copy: ${label}`} />
      </p>
      <Scroller label={label} className="max-h-40 overflow-auto rounded-md border border-line bg-panel p-3">
        <pre className="whitespace-pre-wrap break-all font-mono text-xs">
          {hex.slice(0, 2 + 2 * DISPLAYED_BYTES_MAX)}
        </pre>
      </Scroller>
    </div>
  );
}

const ITEMS_PER_PAGE = 25;

interface PagedProps<T> {
  /** The plural of the items, for the buttons' labels. */
  readonly what: string;
  readonly items: readonly T[];
  readonly children: (item: T, index: number) => ReactNode;
}

/** A list of any length, of which one page is rendered. */
export function Paged<T>({ what, items, children }: PagedProps<T>) {
  const [chosen, choose] = useState(0);
  const last = Math.max(0, Math.ceil(items.length / ITEMS_PER_PAGE) - 1);
  const page = Math.min(chosen, last);
  const [first, end] = [page * ITEMS_PER_PAGE, Math.min(items.length, (page + 1) * ITEMS_PER_PAGE)];
  const step = (to: number, label: string, content: ReactNode) => (
    <Button
      size="sm"
      aria-label={`${label} ${what}`}
      aria-disabled={to === page}
      data-repeats
      onClick={() => choose(to)}
    >
      {content}
    </Button>
  );
  return (
    <>
      {last > 0 && (
        <div className="mb-2 flex flex-wrap items-center gap-1.5">
          <span className="mr-auto text-muted text-sm">{`${formatWhole(first + 1)} to ${formatWhole(end)}`}</span>
          {step(0, "First", "First")}
          {step(Math.max(0, page - 1), "Previous", <ChevronLeft />)}
          {step(Math.min(last, page + 1), "Next", <ChevronRight />)}
          {step(last, "Last", "Last")}
        </div>
      )}
      <ol aria-label={what} className={LIST}>
        {items.slice(first, end).map((item, i) => children(item, first + i))}
      </ol>
    </>
  );
}
