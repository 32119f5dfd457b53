/** What stands at a place of the row of blocks. A block has the colour of its ID, so that windows that agree look the same. */
import { Hourglass, RotateCw } from "lucide-react";
import { type CSSProperties, memo } from "react";
import { BlockLink } from "@/components/chain/blockLink";
import { SignaturePips, type SignaturePipsProps } from "@/components/chain/signaturePips";
import { hashStyle } from "@/components/glyphs/hash";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/words";
import type { TxLine } from "@/lib/page/selectors/blockRow";
import { shortHash } from "@/lib/page/selectors/hashes";

export interface RowBlock {
  readonly height: number;
  /** Hexadecimal. */
  readonly id: string;
  readonly txCount: number;
  /** The transaction that stands for all; without it, the block shows only the count. */
  readonly first?: TxLine | undefined;
  /** Its description for screen readers. Default: the height and the count. */
  readonly words?: string;
  /** The number of rounds that failed at its height. */
  readonly failures?: number;
  readonly makers?: (SignaturePipsProps & { readonly proposer: string }) | undefined;
}

interface BlockProps extends RowBlock {
  readonly hasId: boolean;
  readonly href: string | undefined;
  /** Without it, the block is no button. */
  readonly onOpen: ((height: number) => void) | undefined;
  readonly isSelected: boolean;
  readonly isTabStop: boolean;
}

const PLACE = "flex min-w-0 flex-col justify-center whitespace-nowrap rounded-md px-1.5 ample:px-2.5";
const LINE = "flex items-center gap-1 ample:gap-1.5";
const HEIGHT = "font-mono text-sm/4 ample:text-lg/5";
const SMALL = "text-xs/4 ample:text-sm/5";
const ICON = "size-3 shrink-0 ample:size-3.5";

export const Block = memo(function Block(props: BlockProps) {
  const { height, id, txCount, first, makers, href, onOpen, isSelected, isTabStop } = props;
  const { words = `Block ${height}, ${countOf(txCount, "transaction")}` } = props;
  const shared = {
    "aria-label": first === undefined ? words : `${words}. ${first.text}`,
    style: { ...hashStyle(id), ...lightnessOf(id) },
    className: cn(
      PLACE,
      "hash-ink -outline-offset-2!",
      txCount === 0
        ? "touch-area self-center bg-panel py-1 ring ring-line ring-inset"
        : "keep-colors bg-current *:text-[#0b0f14]",
      onOpen !== undefined && "hover:opacity-85",
      isSelected && "outline-2 outline-ink",
    ),
    children: (
      <>
        {txCount === 0 ? <Empty {...props} /> : <Filled {...props} />}
        {makers !== undefined && (
          <span className={cn(LINE, "justify-between text-xs/5", txCount === 0 && "text-muted")}>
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

const Empty = ({ height, id, hasId, failures = 0 }: BlockProps) => (
  <span className={cn(LINE, "text-muted text-xs/4 ample:text-sm/4")}>
    {failures > 0 ? (
      <Failures rounds={failures} className="text-fail" />
    ) : (
      <span className="hash-ink keep-colors size-2 shrink-0 rounded-xs bg-current" />
    )}
    <span className="truncate">
      <span className="font-mono">{`#${height}`}</span> empty
    </span>
    {hasId && <Id id={id} />}
  </span>
);

const Filled = ({ height, id, txCount, first, hasId, failures = 0 }: BlockProps) => (
  <>
    <span className={LINE}>
      <b className={HEIGHT}>{`#${height}`}</b>
      {failures > 0 && <Failures rounds={failures} hasWords={txCount === 1} />}
      {first !== undefined && <More count={txCount} isShort={failures > 0} className={hasId ? "" : "ml-auto"} />}
      {hasId && <Id id={id} />}
    </span>
    <Text first={first} count={txCount} />
  </>
);

const Id = ({ id }: { readonly id: string }) => <span className="ml-auto font-mono text-xs">{shortHash(id)}</span>;

interface FailuresProps {
  readonly rounds: number;
  /** False where there is room only for a sign. */
  readonly hasWords?: boolean;
  readonly className?: string;
}

const TRIES = ["2nd try", "3rd try"];

/** The block is final, so it must not look as if it had failed. */
const Failures = ({ rounds, hasWords = false, className }: FailuresProps) => (
  <span title={`After ${countOf(rounds, "failed round")}`} className={cn("flex items-center", SMALL, className)}>
    {hasWords ? (TRIES[rounds - 1] ?? `try ${rounds + 1}`) : <RotateCw aria-hidden strokeWidth={3} className={ICON} />}
  </span>
);

interface MoreProps {
  readonly count: number;
  readonly isShort: boolean;
  readonly className: string;
}

const More = ({ count, isShort, className }: MoreProps) =>
  count > 1 && <span className={cn("truncate", SMALL, className)}>{`+${count - 1}${isShort ? "" : " more"}`}</span>;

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
        {first !== undefined && <More count={count} isShort={!isTall} className="ml-auto" />}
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
const lightnessOf = (id: string) =>
  ({ "--hash-lightness": 0.68 + 0.07 * (Number.parseInt(id.slice(4, 5), 16) % 4) }) as CSSProperties;
