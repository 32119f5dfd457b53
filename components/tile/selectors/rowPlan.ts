/**
 * Divides the places of the row among the blocks. A block takes one place for each text that it shows. The two newest typed
 * transactions stay in the row for a while, so that a person can read their order; the blocks after them then share one place.
 */
import { type BlockText, TEXTS_MAX } from "@/lib/page/selectors/blockTexts";

/** The number of newest blocks that the row considers, and so the longest that a typed transaction stays. */
export const ROW_BLOCKS = 14;

export interface PlannedBlock {
  readonly height: number;
  readonly txCount: number;
  /** The most important one first. Undefined until the block has been read. */
  readonly texts?: readonly BlockText[] | undefined;
}

export interface RowPart {
  readonly height: number;
  /** The number of places. */
  readonly span: number;
  /** Present if the part stands for all heights from `height` to this one. */
  readonly to?: number;
}

export interface RowFacts {
  readonly blocks: readonly PlannedBlock[];
  readonly tip: number;
  readonly top: number;
  readonly places: number;
  readonly isWaiting: boolean;
}

/** The places beside the widest block: for the blocks that are left out, the newest one and the next one. */
const OTHER_PLACES = 3;

const typedIn = ({ texts = [] }: PlannedBlock): number => texts.filter(({ isTyped }) => isTyped).length;
const placesOf = (parts: readonly RowPart[]): number => parts.reduce((sum, { span }) => sum + span, 0);
const between = (height: number, to: number): RowPart => ({ height, span: 1, ...(to > height && { to }) });

function spanOf(block: PlannedBlock | undefined, places: number): number {
  if (block?.texts === undefined) return 1;
  const { texts, txCount } = block;
  const spanMax = Math.min(TEXTS_MAX, places - 1, Math.max(2, places - OTHER_PLACES));
  // Equal labels show no order.
  const isUniform = texts.every(({ text, isLabel }) => isLabel && text === texts[0]?.text);
  const wanted = txCount <= spanMax ? txCount : Math.max(typedIn(block), txCount <= TEXTS_MAX ? 2 : 1);
  return isUniform ? 1 : Math.min(spanMax, wanted, texts.length);
}

/** The width that a block with several texts needs for their positions, in places. */
const POSITIONS_WIDTH = 0.2;
/** The blocks that are left out need less than a place, and the kept texts get the rest. */
const BETWEEN_WIDTH = 0.7;

/** The relative width of each part, and of each place that a short chain leaves free. */
export const rowWidths = (parts: readonly RowPart[], places: number): readonly number[] => [
  ...parts.map(({ span, to }) => (to !== undefined ? BETWEEN_WIDTH : span > 1 ? span + POSITIONS_WIDTH : 1)),
  ...Array<number>(places - placesOf(parts)).fill(1),
];

/** The parts of the row, oldest first. They end with the next block. A short chain starts at the left. */
export function rowPlan({ blocks, tip, top, places, isWaiting }: RowFacts): readonly RowPart[] {
  const blockAt = (height: number) => blocks.find((it) => it.height === height);
  const partAt = (height: number): RowPart => ({ height, span: spanOf(blockAt(height), places) });
  /** The oldest part gets the places that remain. */
  function newest(room: number): RowPart[] {
    const parts: RowPart[] = [];
    for (let height = top + 1; height > 0 && placesOf(parts) < room; height--)
      parts.unshift({ height, span: Math.min(partAt(height).span, room - placesOf(parts)) });
    return parts;
  }

  const plain = newest(places);
  const recent = blocks.filter(({ height }) => height > top - ROW_BLOCKS && height <= top + 1);
  const typed = recent.flatMap((it) => Array<number>(typedIn(it)).fill(it.height));
  // If nobody types, the two sample payments of a split are the order to read.
  const several = recent.findLast((it) => spanOf(it, places) > 1)?.height;
  const [from, to] = typed.length > 1 ? typed.slice(-2) : [several, several];
  if (from === undefined || to === undefined) return plain;
  const whole = Array.from({ length: to - from + 1 }, (_, at) => partAt(from + at));
  const keptMax = Math.max(2, places - 2);
  // A narrow row keeps only the typed texts. The blocks between them share one place, and on a phone they have none.
  const narrow = (height: number) => ({ height, span: typed.filter((it) => it === height).length || 1 });
  const gap = to - from > 1 && keptMax > 2 ? [between(from + 1, to - 1)] : [];
  const kept = placesOf(whole) <= keptMax ? whole : [narrow(from), ...gap, ...(to > from ? [narrow(to)] : [])];
  const room = places - placesOf(kept);
  const isInSight = plain.some(({ height, span }) => height === from && span >= (kept[0]?.span ?? 1));
  // A missing block, a waiting transaction and the block of a held round matter more.
  const needed = top > tip ? OTHER_PLACES : isWaiting || blockAt(top + 1) ? 1 + partAt(top + 1).span : 1;
  if (isInSight || room < needed || to > top) return plain;
  const last = newest(room - 1);
  const end = (last[0]?.height ?? top + 1) - 1;
  if (end <= to) return [...kept, ...newest(room).filter(({ height }) => height > to)];
  return [...kept, between(to + 1, end), ...last];
}
