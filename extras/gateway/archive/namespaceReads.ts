/**
 * Reads one namespace of consecutive blocks. Of the other namespaces a proof needs their entries in the block (P27), which
 * cost a hash for each transaction: they are computed at the first question about a block, and kept.
 */
import { sql } from "kysely";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { codec, fixedBytes, listUpTo, struct, u32 } from "@/lib/protocol/chain/codec";
import type { Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type NamespaceEntry, namespaceEntries } from "@/lib/protocol/chain/namespaces";
import { PARAMS } from "@/lib/protocol/chain/params";
import { type Transaction, transactionCodec } from "@/lib/protocol/chain/transaction";
import { bytesOf, type Database, intact, type Stored } from "./database";
import { inserter } from "./writes";

export interface NamespacePart {
  /** Of the namespace, in the block's order. */
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
  /** Of all namespaces in the block, ascending. */
  readonly entries: readonly NamespaceEntry[];
}

type Head = { readonly header: Header };
/** Cuts a list of blocks by what each of them adds to it. */
type Cut = <T>(blocks: readonly T[], bytesOfOne: (block: T) => number) => readonly T[];

const entriesCodec = codec<readonly NamespaceEntry[]>(
  "namespaces of a block",
  listUpTo(PARAMS.maxBlockTxs.max, struct({ namespace: u32, count: u32, root: fixedBytes(32) })),
);
const ENTRY_BYTES = 40;

/** What is in each of the first blocks; null if the database lacks transactions of them. @param heads consecutive */
export async function readNamespace(
  database: Database,
  network_id: Bytes,
  namespace: number,
  heads: readonly Head[],
  cut: Cut,
): Promise<readonly NamespacePart[] | null> {
  const own = (blocks: readonly Head[]) => {
    const { from, until } = placesOf(blocks);
    return database
      .selectFrom("transactions")
      .where("network_id", "=", network_id)
      .where("namespace", "=", namespace)
      .where("log_index", ">=", from)
      .where("log_index", "<", until);
  };
  const sizes = await own(heads)
    .select(["height", sql<number>`sum(length(tx))`.as("bytes")])
    .groupBy("height")
    .execute();
  const bytesAt = new Map(sizes.map(({ height, bytes }) => [height, bytes]));
  const fitting = cut(
    heads,
    ({ header }) => (bytesAt.get(header.height) ?? 0) + ENTRY_BYTES * (header.namespaceCount ?? 0),
  );
  const rows = await own(fitting).select(["tx_id", "tx"]).orderBy("log_index").execute();
  const entries = await entriesOf(database, network_id, fitting);
  if (entries === null) return null;
  let next = 0;
  const parts = entries.map((all) => {
    const count = all.find((entry) => entry.namespace === namespace)?.count ?? 0;
    const here = rows.slice(next, next + count);
    next += count;
    return {
      txIds: here.map(({ tx_id }) => idOf(tx_id)),
      body: here.map(({ tx }) => intact(transactionCodec.decode(bytesOf(tx)))),
      entries: all,
    };
  });
  return next === rows.length ? parts : null;
}

/** The places in the log of these blocks' transactions. */
function placesOf(heads: readonly Head[]): { readonly from: number; readonly until: number } {
  const [first, last] = [heads[0]?.header, heads.at(-1)?.header];
  return { from: (first?.logSize ?? 0) - (first?.txCount ?? 0), until: last?.logSize ?? 0 };
}

const idOf = (stored: Stored): TxId => toHex(bytesOf(stored)) as TxId;

/** The entries of each block. */
async function entriesOf(
  database: Database,
  network_id: Bytes,
  heads: readonly Head[],
): Promise<readonly (readonly NamespaceEntry[])[] | null> {
  const kept = await database
    .selectFrom("namespaces")
    .select(["height", "entries"])
    .where("network_id", "=", network_id)
    .where("height", ">=", heads[0]?.header.height ?? 0)
    .where("height", "<=", heads.at(-1)?.header.height ?? 0)
    .execute();
  const known = new Map(kept.map(({ height, entries }) => [height, intact(entriesCodec.decode(bytesOf(entries)))]));
  for (const run of runsOf(heads, ({ height, txCount }) => txCount > 0 && !known.has(height))) {
    const computed = await computeEntries(database, network_id, run);
    if (computed === null) return null;
    for (const [height, entries] of computed) known.set(height, entries);
  }
  return heads.map(({ header }) => known.get(header.height) ?? []);
}

/** A run ends at this many transactions, which bounds the memory of a query and the time for which it blocks the gateway. */
const RUN_TRANSACTIONS_MAX = 2_048;

/** Groups the wanted blocks, so that the transactions of each group are consecutive in the log. */
function runsOf(heads: readonly Head[], isWanted: (header: Header) => boolean): readonly (readonly Head[])[] {
  const runs: Head[][] = [];
  for (const head of heads.filter(({ header }) => isWanted(header))) {
    const last = runs.at(-1) ?? [];
    const [run, own] = [placesOf(last), placesOf([head])];
    if (last.length > 0 && run.until === own.from && own.until - run.from <= RUN_TRANSACTIONS_MAX) last.push(head);
    else runs.push([head]);
  }
  return runs;
}

/** One read and one write for all blocks of a run. */
async function computeEntries(database: Database, network_id: Bytes, run: readonly Head[]) {
  const { from, until } = placesOf(run);
  const rows = await database
    .selectFrom("transactions")
    .select(["tx_id", "namespace"])
    .where("network_id", "=", network_id)
    .where("log_index", ">=", from)
    .where("log_index", "<", until)
    .orderBy("log_index")
    .execute();
  if (rows.length !== until - from) return null;
  const computed = run.map(({ header: { height, logSize, txCount } }) => {
    const own = rows.slice(logSize - txCount - from, logSize - from);
    const ids = own.map(({ tx_id }) => idOf(tx_id));
    return [height, namespaceEntries(ids, own)] as const;
  });
  const values = computed.flatMap(([height, entries]) => [height, entriesCodec.encode(entries)]);
  // This is only a cache: a database that is read-only or full still answers the read.
  await insertEntries(database, network_id, values).catch(() => undefined);
  return computed;
}

const insertEntries = inserter("namespaces", ["height", "entries"]);
