"use client";
/** The waiting transactions as squares: area shows the bytes, colour the age, a ring those of this tab. */
import { Lock } from "lucide-react";
import type { CSSProperties } from "react";
import { memo } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { hashStyle } from "@/components/glyphs/hash";
import { useSelection } from "@/components/navigation/address";
import { describePending } from "@/components/pool/selectors/pendingText";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/format";
import { usePooledEnvelopes } from "@/lib/page/state/hooks/useSealing";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { useView } from "@/lib/page/state/useTab";
import { presentRound } from "@/lib/trace/phase";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { tallyOf } from "@/lib/trace/selectors/rounds";
import type { PooledTxView } from "@/lib/trace/view";

/** Smallest and largest side in pixels. */
const SIDE_MIN = 8;
const SIDE_MAX = 44;
/** The colour does not change after this time. */
const OLD_MS = 10_000;

export function Squares() {
  const view = useThrottledView();
  const [selection, select] = useSelection();
  const { waiting, own, shown } = view.pool;
  const hidden = Math.max(0, waiting - shown.length);
  const isSealed = usePooledEnvelopes(shown);
  const sealed = shown.filter(({ id }) => isSealed(id)).length;
  return (
    <div>
      <h2 className="font-semibold text-xl">
        {waiting === 0 ? "The mempool is empty" : countOf(waiting, "pending transaction", "pending transactions")}
        {own > 0 && " "}
        {own > 0 && <span className="ml-1 font-normal text-base text-muted">{`${own} of them from this tab`}</span>}
      </h2>
      <div className="mt-3 flex flex-wrap items-stretch gap-4">
        <div
          role="img"
          aria-label={`Showing ${shown.length} of ${countOf(waiting, "waiting transaction")}${sealed > 0 ? `, ${sealed} of them sealed` : ""}`}
          className={cn(
            "flex min-h-[4.75rem] min-w-48 flex-1 flex-wrap items-end gap-1 rounded-md border border-line bg-panel p-2",
            waiting === 0 ? "content-center" : "content-start",
          )}
        >
          {shown.map((tx) => (
            <Square key={tx.id} tx={tx} ageMs={view.at - tx.at} isSealed={isSealed(tx.id)} />
          ))}
          {waiting === 0 && (
            <span className="m-auto text-center text-faint text-sm">
              Submitted transactions wait in the mempool until they are in a final block.
            </span>
          )}
          {hidden > 0 && <span className="px-1 text-muted text-sm">{`and ${hidden} more, not listed here`}</span>}
        </div>
        <div className="flex items-center gap-3">
          <span aria-hidden className="text-faint text-xl">
            →
          </span>
          <PendingCube
            isSelected={selection?.type === "round" && selection.height === view.height}
            onSelect={(height, round) => select({ type: "round", height, round })}
          />
        </div>
      </div>
      <p className="mt-1.5 flex flex-wrap gap-x-4 text-faint text-xs">
        <span>area: bytes</span>
        <span>tint: new to {OLD_MS / 1_000} s old</span>
        <span>ring: submitted in this tab</span>
        {sealed > 0 && <span>lock: sealed</span>}
      </p>
    </div>
  );
}

interface SquareProps {
  readonly tx: PooledTxView;
  readonly ageMs: number;
  readonly isSealed: boolean;
}

function Square({ tx: { bytes, own, id }, ageMs, isSealed }: SquareProps) {
  const side = Math.min(SIDE_MAX, Math.max(SIDE_MIN, 1.6 * Math.sqrt(bytes)));
  const age = Math.round(100 * Math.min(1, Math.max(0, ageMs / OLD_MS)));
  const style: CSSProperties = {
    width: side,
    height: side,
    backgroundColor: `color-mix(in oklch, var(--propose) ${age}%, var(--commit))`,
  };
  return (
    <span
      title={`${id.slice(0, 8)}…, ${bytes} B${isSealed ? ", sealed" : ""}`}
      style={style}
      className={cn(
        "keep-colors grid place-items-center rounded-[2px]",
        own && "shadow-[0_0_0_1px_var(--panel),0_0_0_3px_var(--ink)]",
      )}
    >
      {isSealed && <Lock aria-hidden className="size-1/2 text-page" />}
    </span>
  );
}

interface PendingCubeProps {
  readonly isSelected: boolean;
  readonly onSelect: (height: number, round: number) => void;
}

/** The block of the current height: empty, proposed or attested. The bar at its edge grows with the votes. */
const PendingCube = memo(function PendingCube({ isSelected, onSelect }: PendingCubeProps) {
  const height = useView((view) => view.height);
  const round = useView((view) => presentRound(view)?.round ?? 0);
  const proposal = useView((view) => presentRound(view)?.proposal ?? null);
  const attested = useView((view) => tallyOf(view, presentRound(view)?.attested ?? []));
  const finality = useView((view) => tallyOf(view, presentRound(view)?.finality ?? []));
  const waiting = useView(({ pool }) => pool.waiting);
  const words = useView(describePending);
  const share = attested.of === 0 ? 0 : (attested.count + finality.count) / (2 * attested.of);
  return (
    <button
      type="button"
      aria-pressed={isSelected}
      onClick={() => onSelect(height, round)}
      style={proposal === null ? undefined : hashStyle(proposal.blockId)}
      className={cn(
        "keep-colors relative flex h-11 w-26 shrink-0 flex-col justify-between overflow-hidden rounded-md border border-edge border-dashed py-1 pr-1.5 pl-2.5 text-left text-xs hover:bg-panel tall:h-[4.75rem] tall:w-30 tall:py-1.5 tall:pr-2 tall:pl-3",
        proposal !== null && "hash-ink",
        isSelected && "bg-raised",
      )}
    >
      <span className="flex items-center justify-between gap-1">
        <span className="font-mono font-semibold text-ink text-xs tall:text-sm">#{height}</span>
        <span className="flex items-center gap-1 font-mono">
          {proposal !== null && proposal.carriedFrom !== null && (
            <Glyph kind="carried" label="carried" className="size-3.5" />
          )}
          {proposal === null ? "" : shortHash(proposal.blockId)}
        </span>
      </span>
      <span className="hidden text-muted tall:block">
        {proposal === null ? `${waiting} waiting` : proposal.txCount === 0 ? "empty" : `${proposal.txCount} tx`}
      </span>
      <span className="text-faint">{words}</span>
      <span
        aria-hidden
        className="absolute inset-x-0 bottom-0 h-1 origin-left bg-attest"
        style={{ scale: `${share} 1` }}
      />
    </button>
  );
});
