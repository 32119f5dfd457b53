"use client";
/** The first transactions of an opened block, each with its position and its text. Payloads are displayed only as text. */
import { countOf } from "@/lib/base/format";
import { lineParams, txLine } from "@/lib/page/selectors/blockRow";
import { useTab, useView } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { ContentLine, type ContentProps } from "./content";

/** Enough to read at once. The Chain view has a tab that lists all. */
export const LISTED_MAX = 8;
const LINE_CHARS = 120;

interface OrderListProps {
  readonly height: number;
  readonly txCount: number;
  /** The transactions to list, from the block's first one. */
  readonly txIds: readonly ContentProps["id"][];
  /** Undefined while it is being read, and null if it is not stored. */
  readonly body: readonly (ContentProps["tx"] | undefined)[] | null | undefined;
  readonly onTransaction: (id: ContentProps["id"]) => void;
  /** Opens the list of all. A recording has none. */
  readonly onAll: (() => void) | undefined;
}

export function OrderList({ height, txCount, txIds, body, onTransaction, onAll }: OrderListProps) {
  const isRecording = useTab().replay !== undefined;
  const Line = isRecording ? RecordedLine : ContentLine;
  const more = `and ${txCount - txIds.length} more`;
  return (
    <div className="max-w-xl text-sm">
      <ol aria-label={`${countOf(txCount, "transaction")} in order`}>
        {txIds.map((id, at) => {
          const tx = body?.[at];
          return (
            <li key={id} className="border-line border-b last:border-b-0">
              <button
                type="button"
                onClick={() => onTransaction(id)}
                className="touchable flex w-full items-center gap-2 py-1.5 text-left hover:bg-chosen [&_bdi]:font-sans [&_bdi]:text-sm"
              >
                <span className="min-w-5 shrink-0 rounded-sm bg-ink px-1 text-center font-mono font-semibold text-page text-xs/5">
                  {at + 1}
                </span>
                {tx !== undefined && <Line id={id} tx={tx} height={height} charsMax={LINE_CHARS} />}
                {tx === undefined && body !== undefined && (
                  <span className="text-muted">{isRecording ? "not in the recording" : "not stored here"}</span>
                )}
                <span className="ml-auto shrink-0 font-mono text-muted text-xs">{shortHash(id)}</span>
              </button>
            </li>
          );
        })}
      </ol>
      {txIds.length < txCount &&
        (onAll === undefined ? (
          <p className="mt-1 text-muted">{more}</p>
        ) : (
          <button
            type="button"
            onClick={onAll}
            className="touchable mt-1 text-muted underline decoration-dotted underline-offset-4"
          >
            {more}
          </button>
        ))}
    </div>
  );
}

/** A recording has no validator that could open a sealed transaction. */
function RecordedLine({ tx, height }: ContentProps) {
  const { text, isLabel } = txLine(
    useView((view) => lineParams(view, height)),
    tx,
  );
  return <bdi className={isLabel ? "truncate italic" : "truncate"}>{text}</bdi>;
}
