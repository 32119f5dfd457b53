"use client";
/** The transactions of a block, in order. Payloads are untrusted: they are displayed as text and never interpreted. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useRef, useState } from "react";
import { type ColumnName, ColumnsMenu } from "@/components/dataGrid/columnsMenu";
import { ContentDetails, ContentLine, type ContentProps } from "@/components/inspect/content";
import { Missing } from "@/components/inspect/missing";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Scroller } from "@/components/ui/scroller";
import { useRowPx } from "@/components/ui/useRowPx";
import { countOf } from "@/lib/base/format";
import { useColumnChoice } from "@/lib/page/state/display/columnChoice";
import { useTab } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { shortHash } from "@/lib/trace/selectors/hashes";

export interface TransactionsProps {
  readonly detail: BlockDetail;
  readonly onTransaction: (id: BlockDetail["txIds"][number]) => void;
}

const COLUMNS: readonly ColumnName[] = [
  { id: "place", name: "Position in the log" },
  { id: "id", name: "Id" },
  { id: "payload", name: "Payload", isName: true },
  { id: "size", name: "Kind and size" },
];

/** Height of a line at the default font size. */
const ROW_PX = 44;
const OVERSCAN = 8;
/** Characters of a payload in the list. */
const PREVIEW_CHARS = 120;

export function Transactions({ detail, onTransaction }: TransactionsProps) {
  const { isSandbox } = useTab();
  const scroller = useRef<HTMLElement>(null);
  const rowPx = useRowPx(ROW_PX);
  const [opened, setOpened] = useState<number | null>(null);
  const { hidden } = useColumnChoice("transactions");
  const { txIds, body, header } = detail;
  const openedId = txIds[opened ?? -1];
  const list = useVirtualizer({
    count: txIds.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowPx,
    overscan: OVERSCAN,
  });
  // Measures again when the font size has changed.
  useEffect(() => {
    if (rowPx > 0) list.measure();
  }, [list, rowPx]);
  if (txIds.length === 0) return <p className="p-4 text-muted">Empty block: no transactions were pending.</p>;
  return (
    <div className="flex h-full min-h-80 flex-col">
      {body === null && (
        <div className="p-4">
          <Missing>
            This tab pruned the block's transaction bodies to save space. Their ids and proofs are still available.
          </Missing>
        </div>
      )}
      <div className="flex justify-end border-line border-b px-2 py-1">
        <ColumnsMenu grid="transactions" columns={COLUMNS} canPin={false} />
      </div>
      <Scroller ref={scroller} label="Transactions in order" className="min-h-40 flex-1 overflow-auto">
        <ol className="relative" style={{ height: list.getTotalSize() }}>
          {list.getVirtualItems().map(({ index, start }) => {
            const id = txIds[index];
            return id === undefined ? null : (
              <li
                key={index}
                className="absolute inset-x-0 top-0 flex items-center gap-3 border-line border-b px-4 text-sm"
                style={{ height: rowPx, transform: `translateY(${start}px)` }}
              >
                {!hidden.includes("place") && (
                  <span className="w-12 shrink-0 text-right font-mono text-faint text-xs">
                    {header.logSize - header.txCount + index}
                  </span>
                )}
                {!hidden.includes("id") && <span className="shrink-0 font-mono text-xs">{shortHash(id)}</span>}
                <Preview
                  id={id}
                  tx={body?.[index]}
                  height={header.height}
                  onOpen={() => setOpened(opened === index ? null : index)}
                  isOpen={opened === index}
                  hasSize={!hidden.includes("size")}
                />
                <Button size="sm" className="ml-auto" onClick={() => onTransaction(id)}>
                  {isSandbox ? "Details" : "Proof"}
                </Button>
              </li>
            );
          })}
        </ol>
      </Scroller>
      {openedId !== undefined && <Opened key={opened} id={openedId} tx={body?.[opened ?? -1]} height={header.height} />}
    </div>
  );
}

type Shown = Omit<ContentProps, "tx"> & { readonly tx: ContentProps["tx"] | undefined };

interface PreviewProps extends Shown {
  readonly isOpen: boolean;
  readonly hasSize: boolean;
  readonly onOpen: () => void;
}

function Preview({ id, tx, height, isOpen, hasSize, onOpen }: PreviewProps) {
  if (tx === undefined) return <span className="text-faint">not stored here</span>;
  return (
    <button
      type="button"
      aria-expanded={isOpen}
      onClick={onOpen}
      className="touchable flex min-w-0 items-center gap-2 text-left hover:underline"
    >
      <ContentLine id={id} tx={tx} height={height} charsMax={PREVIEW_CHARS} hasSize={hasSize} />
    </button>
  );
}

function Opened({ id, tx, height }: Shown) {
  if (tx === undefined) return null;
  return (
    <Scroller label="Payload" className="max-h-80 shrink-0 overflow-y-auto border-line border-t bg-panel p-4">
      <p className="mb-2 flex flex-wrap items-center gap-x-3 text-muted text-sm">
        <span className="flex min-w-0 items-center gap-1">
          <span className="break-all font-mono text-xs">{id}</span>
          <CopyButton variant="ghost" size="icon" text={id} label="Copy the transaction id" />
        </span>
        {`namespace ${tx.namespace}, ${countOf(tx.salt.length, "byte")} of salt`}
      </p>
      <ContentDetails id={id} tx={tx} height={height} />
    </Scroller>
  );
}
