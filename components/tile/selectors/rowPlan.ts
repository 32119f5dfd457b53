/**
 * Divides the width of the row among the blocks. An empty or missing block is a narrow chip, and a block with transactions is as wide as
 * its texts. Widths are in units of the font size.
 */
import type { RowRoom, TxLine } from "@/lib/page/selectors/blockRow";
import { type BlockText, TEXTS_MAX } from "@/lib/page/selectors/blockTexts";

/** The number of newest blocks that the row considers, and so the longest that a typed transaction stays. */
export const ROW_BLOCKS = 14;

export interface PlannedBlock {
  readonly height: number;
  readonly txCount: number;
  readonly proposedRound: number;
  /** The most important one first. Undefined until the block has been read. */
  readonly texts?: readonly BlockText[] | undefined;
}

export interface RowPart {
  readonly height: number;
  readonly width: number;
  /** The number of texts that it has room for. 0 for a chip. */
  readonly span: number;
  /** Present if the part stands for all heights from `height` to this one. */
  readonly to?: number;
}

export interface RowFacts {
  readonly blocks: readonly PlannedBlock[];
  readonly tip: number;
  readonly top: number;
  readonly room: RowRoom;
  readonly waiting?: { readonly first?: TxLine | undefined } | undefined;
  /** The first of the blocks that were missing a moment ago. */
  readonly fetchedFrom?: number | undefined;
}

/** The padding of a part, and the gap after it. */
const FRAME = 1.7;
const FOLD = 2.8;
/** A sample payment fits, so the row does not move when one begins to wait. */
const PAYMENT = 9.4;
const POSITION = 1.7;
/** A longer text is cut. */
const WHOLE_CHARS = 30;

const letterWidth = (letter: string): number =>
  /[ ijlftr.,:;'!]/.test(letter)
    ? 0.33
    : /[MWmw@%]|[^\0-\u2000]/u.test(letter)
      ? 1
      : /\p{Lu}/u.test(letter)
        ? 0.7
        : 0.6;
const textWidth = ({ text }: TxLine): number =>
  [...text].slice(0, WHOLE_CHARS).reduce((sum, letter) => sum + letterWidth(letter), 0.2);
const heightWidth = (height: number): number => 0.72 * `#${height}`.length;

const chip = (height: number): RowPart => ({
  height,
  span: 0,
  width: FRAME + Math.max(3.6, heightWidth(height) + 0.6),
});
const typedIn = ({ texts = [] }: PlannedBlock): number => texts.filter(({ isTyped }) => isTyped).length;
export const widthOf = (parts: readonly RowPart[]): number => parts.reduce((sum, { width }) => sum + width, 0);

function wantedSpan(block: PlannedBlock, { isWide }: RowRoom): number {
  const { texts = [], txCount } = block;
  // Equal labels show no order.
  if (texts.every(({ text, isLabel }) => isLabel && text === texts[0]?.text)) return 1;
  const wanted = txCount <= (isWide ? TEXTS_MAX : 3) ? txCount : Math.max(typedIn(block), txCount <= TEXTS_MAX ? 2 : 1);
  return Math.min(wanted, texts.length);
}

/** The forms of a block, the widest first. */
function formsOf(block: PlannedBlock, room: RowRoom): readonly RowPart[] {
  const { height, txCount, proposedRound, texts = [] } = block;
  const spans = txCount === 0 ? 0 : wantedSpan(block, room);
  return Array.from({ length: spans }, (_, fewer) => {
    const span = spans - fewer;
    const body = texts.slice(0, span).reduce((sum, it) => sum + textWidth(it) + (span > 1 ? POSITION : 0), 0);
    const notes = (proposedRound > 0 ? 3.8 : 0) + (span < txCount ? 4.4 : 0) + (room.isWide ? 4 : 0);
    return { height, span, width: Math.max(PAYMENT, FRAME + Math.max(body, heightWidth(height) + notes)) };
  });
}

/** In order, with a fold for each run of heights that is left out. */
function withFolds(parts: ReadonlyMap<number, RowPart>): readonly RowPart[] {
  return [...parts.values()]
    .sort((a, b) => a.height - b.height)
    .flatMap((part, at, all) => {
      const height = (all[at - 1]?.height ?? part.height) + 1;
      return height < part.height ? [{ height, to: part.height - 1, span: 0, width: FOLD }, part] : [part];
    });
}

/** The blocks of the two newest typed transactions. If nobody types, the two sample payments of a split are the order to read. */
function keptOf({ blocks, top, room }: RowFacts): readonly PlannedBlock[] {
  const recent = blocks.filter(({ height }) => height > top - ROW_BLOCKS && height <= top).toReversed();
  const typed = recent.flatMap((it) => Array<PlannedBlock>(typedIn(it)).fill(it));
  return typed.length > 0 ? typed.slice(0, 2) : recent.filter((it) => wantedSpan(it, room) > 1).slice(0, 1);
}

/** The parts of the row, oldest first. Each step below takes what room the steps before it have left. */
export function rowPlan(facts: RowFacts): readonly RowPart[] {
  const { blocks, tip, top, room, waiting, fetchedFrom = top } = facts;
  const parts = new Map<number, RowPart>();
  const blockAt = (height: number) => blocks.find((it) => it.height === height);
  const formsAt = (height: number, block = blockAt(height)) => (block === undefined ? [] : formsOf(block, room));
  function place(forms: readonly RowPart[]): boolean {
    const form = forms.find((it) => widthOf(withFolds(new Map(parts).set(it.height, it))) <= room.widthEm);
    if (form !== undefined) parts.set(form.height, form);
    return form !== undefined;
  }
  const next = (width: number): RowPart => ({ height: top + 1, span: 1, width });

  // The newest block, and what comes after it.
  if (top > 0) parts.set(top, chip(top));
  if (blockAt(top + 1) !== undefined) place([...formsAt(top + 1), chip(top + 1)]);
  else if (waiting !== undefined)
    place([next(Math.max(PAYMENT, FRAME + (waiting.first ? textWidth(waiting.first) : 0))), next(PAYMENT)]);
  // The gaps, also for a moment after they have filled. If they need the whole row, no older block is folded before them.
  let height = top - 1;
  const firstGap = Math.max(1, Math.min(tip + 1, fetchedFrom));
  while (height >= firstGap && place([chip(height)])) height--;
  if (height < firstGap) for (const block of keptOf(facts)) place(formsOf(block, room));
  if (!parts.has(top + 1)) place([next(PAYMENT), next(PAYMENT - 3)]);
  // The other blocks, as far back as there is room.
  const oldest = Math.min(firstGap, blocks[0]?.height ?? top);
  for (height = top; height >= Math.max(1, oldest); height--)
    if (!parts.get(height)?.span && !place([...formsAt(height), chip(height)]) && !parts.has(height)) break;
  return withFolds(parts);
}
