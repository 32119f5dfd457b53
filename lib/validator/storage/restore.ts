/**
 * Writes final blocks below the tip: restores a block whose records were damaged, or backfills skipped blocks (P22).
 */
import { cutFilled, type Filled } from "@/lib/protocol/chain/logPart";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";
import type { Change, Engine, Reader, TableName } from "./engine";
import { idsRecord, recordOf } from "./idsRecord";
import { readKept } from "./keptMark";
import { numberKey, numberOf, only, setKey } from "./keys";
import { countOf, findRecords, idsIn, type Placed } from "./logReads";
import { withoutWhole } from "./missing";
import { readMissing } from "./reads";
import { blockRecord, missingRecord, put, putBody } from "./records";

/** Rewrites the records of a damaged block. Resolves to the ID records that were written. */
export const restoreBlock = (engine: Engine, block: FinalBlock): Promise<readonly Placed[]> =>
  engine.write(["blocks", "ids", "bodies", "marks"], "strict", async (reader) => {
    const { height } = block.header;
    const isPruned = height < (await readKept(reader)).height;
    if (isPruned && (await reader.get("marks", setKey(height + 1))) === undefined) return { changes: [], value: [] };
    const { changes, written } = await idsOf(reader, [block]);
    return { changes: [...recordsOf(block), ...changes], value: written };
  });

/**
 * Stores backfilled blocks, and resolves to the records of transaction IDs that were written. The write does not wait
 * for the disk (`relaxed`), because blocks that are lost in a crash are fetched again.
 */
export const fillBlocks = (
  engine: Engine,
  fetched: readonly FinalBlock[],
  whole: Span | null,
): Promise<readonly Placed[]> =>
  engine.write(["blocks", "ids", "bodies", "marks"], "relaxed", async (reader) => {
    const kept = await readKept(reader);
    const blocks = fetched.filter(({ header }) => header.height >= kept.height);
    const { changes, written } = await idsOf(reader, blocks);
    const missing = await readMissing(reader);
    const left = withoutWhole(missing, whole);
    const mark = left === null ? remove("marks", "missing") : put("marks", "missing", missingRecord, left);
    return {
      changes: [...blocks.flatMap(recordsOf), ...changes, ...(left === missing ? [] : [mark])],
      value: written,
    };
  });

/**
 * Returns the changes that make the stored transaction IDs match these consecutive blocks. There are two cases:
 * - Normally a block's IDs are already stored, each with a block height. Only the heights are corrected, if they are
 *   wrong.
 * - If some of a block's IDs are missing because their record is damaged, all of the block's IDs are written to a new
 *   record.
 */
async function idsOf(
  reader: Reader,
  blocks: readonly FinalBlock[],
): Promise<{ readonly changes: readonly Change[]; readonly written: readonly Placed[] }> {
  const stretches = blocks.flatMap(({ header: { height, txCount, logSize }, txIds }) =>
    txCount === 0 ? [] : [{ height, txIds, from: logSize - txCount, until: logSize }],
  );
  const [from, until] = [stretches[0]?.from ?? 0, stretches.at(-1)?.until ?? 0];
  const { records, damaged } = await findRecords(reader, from, until);
  const lost = stretches.filter((it) => idsIn(records, it.from, it.until).length < it.txIds.length);
  const own = lost.map(({ height, txIds, from: first }) => ({
    first,
    record: recordOf({ filled: [{ height, count: txIds.length }], ids: txIds }),
  }));
  const written = [...records.flatMap((it) => withHeights(it, blocks)), ...own];
  const removed = damaged.filter((key) => numberOf(key) >= from).map((key): Change => remove("ids", key));
  const puts = written.map(({ first, record }) => put("ids", numberKey(first), idsRecord, record));
  return { changes: [...removed, ...puts], written };
}

const remove = (table: TableName, key: string): Change => ({ type: "remove", table, range: only(key) });

/**
 * Corrects the block heights in a record of transaction IDs. Returns a list with the corrected record, or an empty list
 * if the heights already agree with `blocks`.
 *
 * The heights can be wrong because a node that is far behind downloads the IDs before the blocks. Until the blocks
 * arrive, it stores the heights that a peer reported, without being able to verify them.
 */
function withHeights({ first, record }: Placed, blocks: readonly FinalBlock[]): Placed[] {
  const filled: Filled[] = [];
  let at = first;
  for (const { header } of blocks) {
    const begin = Math.max(at, header.logSize - header.txCount);
    const end = Math.min(first + countOf(record), header.logSize);
    if (end <= begin) continue;
    filled.push(...cutFilled(record.filled, at - first, begin - first), { height: header.height, count: end - begin });
    at = end;
  }
  filled.push(...cutFilled(record.filled, at - first, countOf(record)));
  const isRight = filled.length === record.filled.length && filled.every((it, i) => sameBlock(it, record.filled[i]));
  return isRight ? [] : [{ first, record: { ...record, filled } }];
}

const sameBlock = (a: Filled, b: Filled | undefined): boolean => a.height === b?.height && a.count === b.count;

function recordsOf({ header, blockId, txIds, body, certificate, certified }: FinalBlock): Change[] {
  const { height } = header;
  return [
    put("blocks", numberKey(height), blockRecord, { blockId, header, certificate, certified }),
    ...(txIds.length === 0 || body === null ? [] : putBody(height, blockId, body)),
  ];
}
