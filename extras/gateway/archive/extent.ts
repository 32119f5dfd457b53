/** Finds out how far the database has a table's chain without a hole, and reads what appending to that chain needs. */

import { DatabaseFailure } from "@/extras/postgres/client/health";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Log } from "@/lib/validator/machine/state/log";
import { readLog } from "@/lib/validator/runtime/readLog";
import { readAnchor } from "./anchors";
import type { Database, Storage } from "./database";
import { type ArchivedHead, createReads } from "./reads";
import { readSets, type Sets, setsFrom } from "./sets";

export interface Chain {
  /** The first height: 1, or that of an anchor. */
  readonly first: Height;
  /** The last block up to which none is missing; null before the first. */
  readonly head: Pick<ArchivedHead, "header" | "blockId"> | null;
  readonly log: Log;
  readonly sets: Sets;
}

export interface Found {
  readonly chain: Chain;
  /** The height of the lowest stored block; 0 if there is none. */
  readonly lowest: Height;
  /** The height of the last stored block. It is above the head if there is a hole. */
  readonly last: Height;
}

/** @throws DatabaseFailure if rows are missing that belong to a stored block, as in the middle of a restore */
export async function readChain({ database, slow }: Storage, config: ChainConfig): Promise<Found> {
  const network_id = fromHex(config.networkId);
  const { lowest, unbroken, last } = await readHeights(slow, network_id);
  const earlier = lowest > 1 ? await readAnchor(database, network_id, lowest) : null;
  const first = earlier === null ? 1 : lowest;
  const whole = lowest === first ? unbroken : 0;
  const damaged = (what: string) =>
    new DatabaseFailure("behind", `the archive of ${config.genesis.roomCode} lacks ${what}`);
  const reads = createReads(database, config, {
    first: () => first,
    height: () => whole,
    lost: async (at) => damaged(`block ${at}`),
  });
  const [head = null] = whole === 0 ? [] : await reads.heads(whole, 1);
  const log = await readLog(reads, head?.header.logSize ?? 0);
  if (log === undefined) throw damaged(`the log up to block ${whole}`);
  const before = setsFrom(config, earlier ?? []);
  const sets = head === null ? before : await readSets(before, first, head.header, reads);
  return { chain: { first, head, log, sets }, lowest, last };
}

/** `unbroken`: the last height up to which no block is missing after the lowest. */
async function readHeights(
  database: Database,
  network_id: Bytes,
): Promise<Record<"lowest" | "unbroken" | "last", Height>> {
  const blocks = database.selectFrom("blocks").where("network_id", "=", network_id);
  const { count, first, last } = await blocks
    .select(({ fn }) => [
      fn.countAll<number>().as("count"),
      fn.min<number | null>("height").as("first"),
      fn.max<number | null>("height").as("last"),
    ])
    .executeTakeFirstOrThrow();
  if (first === null || last === null) return { lowest: 0, unbroken: 0, last: 0 };
  if (count === last - first + 1) return { lowest: first, unbroken: last, last };
  const { height } = await blocks
    .select("height")
    .where(({ eb, not, exists, selectFrom }) =>
      not(
        exists(
          selectFrom("blocks as next")
            .select("next.height")
            .where("next.network_id", "=", network_id)
            .where("next.height", "=", eb("blocks.height", "+", 1)),
        ),
      ),
    )
    .orderBy("height")
    .limit(1)
    .executeTakeFirstOrThrow();
  return { lowest: first, unbroken: height, last };
}
