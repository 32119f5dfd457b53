/**
 * A patch is an in-memory overlay on a storage engine's database tables. It holds two kinds of change to the layer
 * below: written records and removed key ranges. A read checks the patch first, and goes to the layer below only for
 * keys that no change covers.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { Change, Entry, Reader, TableName } from "@/lib/validator/storage/engine";
import { type KeyRange, only } from "@/lib/validator/storage/keys";

export interface Patch {
  add(change: Change): void;
  isEmpty(): boolean;
  touches(tables: readonly TableName[]): boolean;
  /** Whether any of these changes writes or removes a key that this patch also writes or removes. */
  meets(changes: readonly Change[]): boolean;
  /**
   * Returns the patch's combined effect as a list of changes. For example, if a record was written and then removed,
   * the list has only the removal.
   */
  changes(): readonly Change[];
  /** Returns a reader that sees the patch applied on top of `below`. */
  over(below: Reader): Reader;
}

interface Sheet {
  readonly puts: Map<string, Bytes>;
  /** The removed key ranges, which neither overlap nor touch. */
  removed: readonly KeyRange[];
}

export function createPatch(): Patch {
  const sheets = new Map<TableName, Sheet>();
  return {
    add(change) {
      const sheet = sheets.get(change.table) ?? { puts: new Map(), removed: [] };
      sheets.set(change.table, sheet);
      if (change.type === "put") sheet.puts.set(change.key, change.value);
      else remove(sheet, change.range);
    },
    isEmpty: () => sheets.size === 0,
    touches: (tables) => tables.some((table) => sheets.has(table)),
    meets: (changes) =>
      changes.some((change) => {
        const sheet = sheets.get(change.table);
        const range = change.type === "put" ? only(change.key) : change.range;
        return sheet !== undefined && covers(sheet, range);
      }),
    changes: () =>
      [...sheets].flatMap(([table, { puts, removed }]) => [
        ...removed.map((range): Change => ({ type: "remove", table, range })),
        ...[...puts].map(([key, value]): Change => ({ type: "put", table, key, value })),
      ]),
    over: (below) => readerOver(sheets, below),
  };
}

function remove(sheet: Sheet, range: KeyRange): void {
  for (const key of sheet.puts.keys()) if (holds(range, key)) sheet.puts.delete(key);
  let { from, until } = range;
  const apart = sheet.removed.filter((other) => {
    if (range.until < other.from || other.until < range.from) return true;
    if (other.from < from) from = other.from;
    if (other.until > until) until = other.until;
    return false;
  });
  sheet.removed = [...apart, { from, until }];
}

const covers = ({ puts, removed }: Sheet, range: KeyRange): boolean =>
  removed.some(({ from, until }) => from < range.until && range.from < until) ||
  [...puts.keys()].some((key) => holds(range, key));

const holds = ({ from, until }: KeyRange, key: string): boolean => from <= key && key < until;

function readerOver(sheets: ReadonlyMap<TableName, Sheet>, below: Reader): Reader {
  const isRemoved = (sheet: Sheet, key: string): boolean => sheet.removed.some((range) => holds(range, key));
  const isWhole = (sheet: Sheet, { from, until }: KeyRange): boolean =>
    sheet.removed.some((range) => range.from <= from && until <= range.until);
  const putsIn = (sheet: Sheet, range: KeyRange): Entry[] =>
    [...sheet.puts]
      .filter(([key]) => holds(range, key))
      .map(([key, value]) => ({ key, value }))
      .sort((a, b) => (a.key < b.key ? -1 : 1));

  /**
   * Reads the entries in `range` from the underlying layer, leaving out those that this patch overwrites or removes.
   * Stops once it has found at least `countMax` entries.
   */
  async function entriesBelow(
    table: TableName,
    sheet: Sheet,
    range: KeyRange,
    countMax: number | undefined,
  ): Promise<Entry[]> {
    const found: Entry[] = [];
    for (let { from } = range; ; ) {
      const some = await below.entries(table, { from, until: range.until }, countMax);
      found.push(...some.filter(({ key }) => !isRemoved(sheet, key) && !sheet.puts.has(key)));
      const last = some.at(-1);
      if (countMax === undefined || last === undefined || some.length < countMax || found.length >= countMax)
        return found;
      from = only(last.key).until;
    }
  }

  return {
    async get(table, key) {
      const sheet = sheets.get(table);
      if (sheet === undefined) return below.get(table, key);
      return sheet.puts.get(key) ?? (isRemoved(sheet, key) ? undefined : below.get(table, key));
    },
    async entries(table, range, countMax) {
      const sheet = sheets.get(table);
      if (sheet === undefined) return below.entries(table, range, countMax);
      const others = isWhole(sheet, range) ? [] : await entriesBelow(table, sheet, range, countMax);
      return [...others, ...putsIn(sheet, range)].sort((a, b) => (a.key < b.key ? -1 : 1)).slice(0, countMax);
    },
    async keys(table, range) {
      const sheet = sheets.get(table);
      if (sheet === undefined) return below.keys(table, range);
      const others = isWhole(sheet, range) ? [] : await below.keys(table, range);
      const left = others.filter((key) => !isRemoved(sheet, key) && !sheet.puts.has(key));
      return [...left, ...putsIn(sheet, range).map(({ key }) => key)].sort();
    },
    async lastKey(table, range) {
      const sheet = sheets.get(table);
      if (sheet === undefined) return below.lastKey(table, range);
      const own = putsIn(sheet, range).at(-1)?.key;
      if (isWhole(sheet, range)) return own;
      let other = await below.lastKey(table, range);
      while (other !== undefined && isRemoved(sheet, other) && (own ?? "") < other)
        other = await below.lastKey(table, { from: range.from, until: other });
      return other === undefined || (own !== undefined && own > other) ? own : other;
    },
  };
}
