"use client";
import { ArrowLeft, FileCheck2 } from "lucide-react";
import { type DragEvent, type RefObject, useEffect, useMemo, useRef, useState } from "react";
import { useBlockBook } from "@/components/inspect/useBlock";
import { useSelection } from "@/components/navigation/address";
import { useChainPage, useNamedBlock } from "@/components/navigation/chainAddress";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { useMedia, useWide } from "@/components/ui/useWide";
import { countOf } from "@/lib/base/format";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import { useLiveView, useTab, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
/**
 * The Chain view: every final block with its certificate, and checks that run in this page. Blocks come from the
 * validator's store; the displayed view decides which of them are final, so an earlier moment has its own tip.
 */
import { describeSearched } from "@/lib/trace/selectors/catchUp";
import { BlockList } from "./blockList";
import { BlockPage } from "./blockPage";
import { FileCheck } from "./fileCheck";
import { TransactionPage } from "./transactionPage";
import { UNSEARCHED, useChainSearch } from "./useChainSearch";

export function ChainView() {
  const book = useBlockBook();
  const tip = useView((view) => view.tip.height);
  const [page, open] = usePage(tip);
  const isList = page === null;
  const [dropped, drop] = useState<File | null>(null);
  const openFile = (file: File | null) => {
    drop(file);
    open({ type: "file" });
  };
  const { isOver, ...dropping } = useDrop(openFile);
  const height = page?.type === "block" ? page.height : null;
  const [list, opened] = useFocusAt(page);
  return (
    <section
      aria-label="Blocks"
      className={cn("flex min-h-0 flex-1", isOver && "outline-2 outline-commit -outline-offset-4 outline-dashed")}
      {...dropping}
    >
      <div
        ref={list}
        tabIndex={-1}
        className={cn(
          "min-h-0 flex-col border-line outline-none md:flex md:w-72 md:border-r",
          isList ? "flex flex-1 md:flex-none" : "hidden",
        )}
      >
        <div className="flex h-12 pointer-coarse:h-14 shrink-0 items-center justify-between gap-2 border-line border-b px-4">
          <h2 className="font-semibold">{countOf(tip, "block")}</h2>
          <Button size="sm" onClick={() => openFile(null)}>
            <FileCheck2 /> Check a proof
          </Button>
        </div>
        <Missing />
        <Pruned />
        <BlockList book={book} tip={tip} selected={height} onOpen={(at) => open({ type: "block", height: at })} />
      </div>
      <div
        ref={opened}
        tabIndex={-1}
        className={cn("min-h-0 min-w-0 flex-1 flex-col outline-none md:flex", isList ? "hidden" : "flex")}
      >
        <Button variant="ghost" size="sm" className="m-2 self-start md:hidden" onClick={() => open(null)}>
          <ArrowLeft /> All blocks
        </Button>
        {page === null && <Empty tip={tip} />}
        {page?.type === "block" && (
          <BlockPage
            key={page.height}
            book={book}
            height={page.height}
            onTransaction={(id) => open({ type: "transaction", id })}
          />
        )}
        {page?.type === "transaction" && <TransactionPage key={page.id} id={page.id} onOpen={open} />}
        {page?.type === "beginning" && <BeginningPage key={page.digits} digits={page.digits} onOpen={open} />}
        {page?.type === "file" && <FileCheck dropped={dropped} />}
      </div>
    </section>
  );
}

/** P22: a tab that came to a long past votes before it has all of it. */
function Missing() {
  const missing = useView((view) => view.missing);
  const isPruned = useView((view) => view.missingPruned);
  if (useTab().replay !== undefined || missing === 0) return null;
  return (
    <p className="border-line border-b px-4 py-2 text-muted text-xs">
      {isPruned
        ? `This tab lacks ${countOf(missing, "older block")}, which its peers have pruned or never had. A gateway with a full archive has all blocks.`
        : `${countOf(missing, "older block is", "older blocks are")} still downloading. A block that you open is fetched first.`}
    </p>
  );
}

function Pruned() {
  const firstKept = useView((view) => view.firstKept ?? 1);
  if (firstKept === 1) return null;
  return (
    <p className="border-line border-b px-4 py-2 text-muted text-xs">{`The blocks before #${firstKept} are pruned.`}</p>
  );
}

const Empty = ({ tip }: { readonly tip: number }) => (
  <p className="p-8 text-muted">
    {tip === 0
      ? "No block is final yet. The first one appears here as soon as a quorum has voted for it."
      : "Choose a block."}
  </p>
);

/** Wide enough for the list and a block. */
const BESIDE = "(min-width: 48rem) and (min-height: 35rem)";

/**
 * What is open: a block that was selected in another view, else what the address names, else, on a wide page, the block
 * that was the newest when the view was opened.
 */
function usePage(tip: number): readonly [ChainPage | null, (next: ChainPage | null) => void] {
  const [named, open] = useChainPage();
  const [selection] = useSelection();
  const isWide = useWide();
  const isBeside = useMedia(BESIDE);
  const selected = isWide && selection?.type === "block" ? selection.height : null;
  useNamedBlock(selected);
  const [first, keep] = useState<number | null>(selected);
  if (first === null && tip > 0) keep(tip);
  const height = selected ?? (named === null && isBeside ? (first ?? (tip || null)) : null);
  const page = useMemo((): ChainPage | null => (height === null ? named : { type: "block", height }), [height, named]);
  return [page, open];
}

/** When the part that had the focus disappears, the newly opened page takes the focus, or the list. */
function useFocusAt(
  page: ChainPage | null,
): readonly [list: RefObject<HTMLDivElement | null>, opened: RefObject<HTMLDivElement | null>] {
  const list = useRef<HTMLDivElement>(null);
  const opened = useRef<HTMLDivElement>(null);
  const before = useRef(page);
  useEffect(() => {
    // On a phone the old part is hidden, and loses its focus only at the next layout.
    const { activeElement, body } = document;
    if (before.current !== page && (activeElement === body || activeElement?.getClientRects().length === 0))
      (page === null ? list : opened).current?.focus({ preventScroll: true });
    before.current = page;
  }, [page]);
  return [list, opened];
}

function useDrop(onFile: (file: File) => void) {
  const [isOver, setOver] = useState(false);
  return {
    isOver,
    onDragOver(event: DragEvent) {
      event.preventDefault();
      setOver(true);
    },
    onDragLeave: () => setOver(false),
    onDrop(event: DragEvent) {
      event.preventDefault();
      setOver(false);
      const [file] = event.dataTransfer.files;
      if (file !== undefined) onFile(file);
    },
  };
}

interface BeginningPageProps {
  readonly digits: string;
  readonly onOpen: (page: ChainPage) => void;
}

/** What an address leads to whose id was cut: the only transaction that begins so, or a list of them. */
function BeginningPage({ digits, onOpen }: BeginningPageProps) {
  const tip = useView((view) => view.tip.height);
  const pruned = useLiveView(describePrunedHistory);
  const covered = useLiveView(describeSearched);
  const [last, search] = useState({ from: tip, above: 0 });
  const { found, isDone, hasFailed, goOn, tip: searched } = useChainSearch(digits, last);
  // The digits may also occur in a payload.
  const all = found.flatMap((it) => (it.type === "transaction" && it.id.startsWith(digits) ? [it] : []));
  const only: BlockDetail["txIds"][number] | null = (isDone && goOn === null && all.length === 1 && all[0]?.id) || null;
  // A tab that has just been opened reads the chain as it arrives, and each block once.
  if (isDone && goOn === null && all.length === 0 && last.from !== tip) search({ from: tip, above: searched });
  useEffect(() => {
    if (only !== null) onOpen({ type: "transaction", id: only });
  }, [only, onOpen]);
  return (
    <div className="flex flex-col gap-3 p-4">
      <h2 className="font-semibold text-xl">{`Transactions that begin with ${digits}`}</h2>
      <p role="status" className="text-muted">
        {!isDone
          ? "Searching the chain …"
          : all.length > 0
            ? "Choose one."
            : hasFailed
              ? UNSEARCHED
              : `No matching transaction was found in ${covered}.`}
      </p>
      {isDone && pruned !== null && <p className="max-w-prose text-muted text-sm">{pruned}</p>}
      <ul className="flex flex-col gap-1">
        {all.map(({ id, line }) => (
          <li key={id}>
            <button
              type="button"
              onClick={() => onOpen({ type: "transaction", id })}
              className="touchable flex h-9 w-full min-w-0 items-center gap-3 rounded-md px-2 text-left text-sm hover:bg-hover"
            >
              <span className="shrink-0 font-mono text-xs">{id.slice(0, 16)}</span>
              <bdi className="min-w-0 truncate">{line}</bdi>
            </button>
          </li>
        ))}
      </ul>
      {goOn !== null && (
        <Button className="self-start" onClick={goOn}>
          Search older blocks
        </Button>
      )}
    </div>
  );
}
