/** What stands at a place of the row of blocks. A block has the colour of its ID, so that windows that agree look the same. */
import { Hourglass, RotateCw } from "lucide-react";
import { type CSSProperties, memo } from "react";
import { BlockLink } from "@/components/chain/blockLink";
import { SignaturePips, type SignaturePipsProps } from "@/components/chain/signaturePips";
import { hashStyle } from "@/components/glyphs/hash";
import type { PlannedBlock } from "@/components/tile/selectors/rowPlan";
import { cn } from "@/components/ui/cn";
import { countOf, ordinal } from "@/lib/base/format";
import type { TxLine } from "@/lib/page/selectors/blockRow";
import { type BlockText, textsInOrder } from "@/lib/page/selectors/blockTexts";
import { describeTry } from "@/lib/page/selectors/finality";
import { shortHash } from "@/lib/trace/selectors/hashes";

/** Without texts, a block shows the number of its transactions. */
export interface RowBlock extends PlannedBlock {
  /** Hexadecimal. */
  readonly id: string;
  /** Its description for screen readers. Default: the height and the count. */
  readonly words?: string;
  readonly makers?: (SignaturePipsProps & { readonly proposer: string }) | undefined;
}

interface BlockProps extends RowBlock {
  /** The number of texts that it has room for. 0 for a chip. */
  readonly span: number;
  readonly hasId: boolean;
  readonly href: string | undefined;
  /** Without it, the block is no button. */
  readonly onOpen: ((height: number) => void) | undefined;
  readonly isSelected: boolean;
  readonly isTabStop: boolean;
}

const PLACE = "flex min-w-0 flex-col justify-center whitespace-nowrap rounded-md px-1.5 ample:px-2.5";
export const FILLED = "keep-colors bg-current *:text-[#0b0f14]";
const LINE = "flex items-center gap-1 ample:gap-1.5";
const HEIGHT = "font-mono text-sm/4 ample:text-lg/5";
const SMALL = "text-xs/4 ample:text-sm/5";
const ICON = "size-3 shrink-0 ample:size-3.5";

export const Block = memo(function Block(props: BlockProps) {
  const { height, id, txCount, texts = [], span, makers, href, onOpen, isSelected, isTabStop } = props;
  const { words = `Block ${height}, ${countOf(txCount, "transaction")}` } = props;
  const shown = textsInOrder(texts, Math.max(1, span));
  const spoken = shown.map(({ position, text }) => (txCount === 1 ? text : `Position ${position}: ${text}`));
  const more = shown.length > 0 && shown.length < txCount ? [`And ${txCount - shown.length} more`] : [];
  const shared = {
    "aria-label": [words, ...spoken, ...more].join(". "),
    style: blockColour(id),
    className: cn(
      PLACE,
      "hash-ink -outline-offset-2!",
      txCount === 0 ? "touch-area bg-panel ring ring-line ring-inset" : FILLED,
      onOpen !== undefined && "hover:opacity-85",
      isSelected && "outline-2 outline-ink",
    ),
    children: (
      <>
        {span === 0 ? <Chip {...props} /> : <Filled {...props} shown={shown} />}
        {makers !== undefined && (
          <span className={cn(LINE, "justify-between text-xs/5")}>
            <span className="truncate">by {makers.proposer}</span>
            <SignaturePips signers={makers.signers} seats={makers.seats} />
          </span>
        )}
      </>
    ),
  };
  if (onOpen === undefined) return <div role="img" {...shared} />;
  return (
    <BlockLink
      href={href}
      isPressed={isSelected}
      tabIndex={isTabStop ? 0 : -1}
      onOpen={() => onOpen(height)}
      {...shared}
    />
  );
});

const Chip = ({ height, txCount, proposedRound }: BlockProps) => (
  <>
    <span className={cn("flex items-center gap-1 font-mono", SMALL, txCount === 0 && "text-muted")}>
      {proposedRound > 0 ? (
        <Try round={proposedRound} className={txCount === 0 ? "text-fail" : ""} />
      ) : (
        txCount === 0 && <span className="hash-ink keep-colors size-2 shrink-0 rounded-xs bg-current" />
      )}
      {`#${height}`}
    </span>
    <span className={cn("truncate", SMALL, txCount === 0 && "text-muted")}>
      {txCount === 0 ? "empty" : `${txCount} tx`}
    </span>
  </>
);

/** A single text has its position in words: a bare number would seem to rank it against the text of the next block. */
function Filled(props: BlockProps & { readonly shown: readonly BlockText[] }) {
  const { height, id, txCount, shown, span, hasId, proposedRound } = props;
  const more = shown.length === 0 ? 0 : txCount - shown.length;
  const single = shown.length === 1 && more > 0 ? shown[0] : undefined;
  const beside = hasId ? "" : "ml-auto";
  const isTight = span === 1 && more > 0 && proposedRound > 0;
  return (
    <>
      <span className={LINE}>
        <b className={HEIGHT}>{`#${height}`}</b>
        {proposedRound > 0 && <Try round={proposedRound} hasWords={!isTight} />}
        {single === undefined ? (
          <More count={more} isShort={false} className={beside} />
        ) : (
          <span className={cn("truncate", SMALL, beside)}>{`${ordinal(single.position)} of ${txCount}`}</span>
        )}
        {hasId && <Id id={id} />}
      </span>
      {shown.length < 2 ? <Text first={shown[0]} count={txCount} /> : <Order texts={shown} />}
    </>
  );
}

/** A long text gives way, so that a short one beside it stays whole. */
const Order = ({ texts }: { readonly texts: readonly BlockText[] }) => (
  <span className="grid auto-cols-[minmax(0,auto)] grid-flow-col gap-1 ample:gap-2">
    {texts.map((it) => (
      <span key={it.position} className="flex items-center gap-[0.2em]">
        <b className="min-w-[1.05em] shrink-0 rounded-[0.25em] bg-[#0b0f14] px-[0.15em] text-center text-[0.9em]/[1.25] text-white tabular-nums">
          {it.position}
        </b>
        <Text first={it} count={1} />
      </span>
    ))}
  </span>
);

const Id = ({ id }: { readonly id: string }) => <span className="ml-auto font-mono text-xs">{shortHash(id)}</span>;

interface TryProps {
  readonly round: number;
  /** False where there is room only for a sign. */
  readonly hasWords?: boolean;
  readonly className?: string;
}

/** The block is final, so it must not look as if it had failed. */
const Try = ({ round, hasWords = false, className }: TryProps) => (
  <span title={`${describeTry(round)} at this height`} className={cn("flex items-center", SMALL, className)}>
    {hasWords ? describeTry(round) : <RotateCw aria-hidden strokeWidth={3} className={ICON} />}
  </span>
);

interface MoreProps {
  readonly count: number;
  readonly isShort: boolean;
  readonly className: string;
}

const More = ({ count, isShort, className }: MoreProps) =>
  count > 0 && <span className={cn("truncate", SMALL, className)}>{`+${count}${isShort ? "" : " more"}`}</span>;

/** The letters are a little closer than usual, so that a payment fits the smallest tile. */
const Text = ({ first, count }: WaitingProps) => (
  <bdi className={cn("truncate tracking-tight", first?.isLabel === false ? "font-medium" : "italic")}>
    {first?.text ?? countOf(count, "transaction")}
  </bdi>
);

export const Gap = ({ height }: { readonly height: number }) => (
  <div
    role="img"
    aria-label={`Missing block ${height}`}
    className={cn(PLACE, "text-pause outline-dashed outline-2 outline-pause/70 -outline-offset-2")}
  >
    <b className={HEIGHT}>{`#${height}`}</b>
    <span>missing</span>
  </div>
);

/** The blocks for which the row has no room while it keeps older ones. */
export const Between = ({ from, to }: { readonly from: number; readonly to: number }) => (
  <div
    role="img"
    aria-label={`Not shown: blocks ${from} to ${to}`}
    title={`Not shown: blocks ${from} to ${to}`}
    className={cn(PLACE, SMALL, "px-0! text-center text-muted")}
  >
    {`+${to - from + 1}`}
  </div>
);

export interface WaitingProps {
  /** The transaction that stands for all; without it, the place shows only the count. */
  readonly first?: TxLine | undefined;
  readonly count: number;
}

/** The text has the line that it will have in its block. */
export function Waiting({ first, count, isTall }: WaitingProps & { readonly isTall: boolean }) {
  const more = count > 1 ? `, and ${count - 1} more` : "";
  return (
    <div
      role="img"
      aria-label={`Waiting: ${first === undefined ? countOf(count, "transaction") : first.text + more}`}
      className={cn(PLACE, "bg-chosen text-ink outline-dashed outline-1 outline-ink/70 -outline-offset-1")}
    >
      <span className={cn(LINE, "text-muted")}>
        <Hourglass aria-hidden className={ICON} />
        {first === undefined && count > 1 ? "wait" : "waits"}
        {first !== undefined && <More count={count - 1} isShort={!isTall} className="ml-auto" />}
      </span>
      <Text first={first} count={count} />
      {isTall && <span className="truncate text-muted text-xs/5">in the mempool</span>}
    </div>
  );
}

export const Next = () => (
  <div
    aria-hidden
    className={cn(PLACE, SMALL, "items-center text-faint outline-dashed outline-1 outline-line -outline-offset-1")}
  >
    next block
  </div>
);

/** Two hues are often close, so the lightness varies too. All values keep dark text legible, in both themes. */
export const blockColour = (id: string) =>
  ({ ...hashStyle(id), "--hash-lightness": 0.68 + 0.07 * (Number.parseInt(id.slice(4, 5), 16) % 4) }) as CSSProperties;
