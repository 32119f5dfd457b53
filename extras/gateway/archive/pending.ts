/**
 * The ids of transactions that a gateway has accepted and that are not final yet. Validators send pending transactions
 * only to each other, so without this list the other gateways on the database would call them unknown. An entry expires
 * unless its gateway renews it: if that gateway is lost, clients learn that they have to submit again.
 */
import { sql } from "kysely";
import { createBatches } from "@/extras/postgres/client/batches";
import { fromHex, toHex } from "@/lib/base/bytes";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { bytesOf, type Database, type Stored } from "./database";

export interface PendingList {
  /** Lists transactions for {@link LISTED_MS}, except those that are final. Resolves to the IDs of the final ones. */
  keep(entries: readonly PendingEntry[]): Promise<readonly TxId[]>;
  has(entry: PendingEntry): Promise<boolean>;
  /** Deletes the expired entries of all gateways. */
  sweep(): Promise<void>;
}

export interface PendingEntry {
  readonly networkId: NetworkId;
  readonly id: TxId;
}

export const LISTED_MS = 60_000;
/** One query lists at most this many parts, each of at most this many transactions. */
const AT_ONCE = { parts: 32, entries: 250 };

export const createPendingList = (database: Database): PendingList => ({
  keep: inParts(createBatches((parts) => keepAll(database, parts), AT_ONCE.parts)),
  async has({ networkId, id }) {
    const { rows } = await sql`
      select from pending where network_id = ${fromHex(networkId)} and tx_id = ${fromHex(id)} and until > now()`.execute(
      database,
    );
    return rows.length > 0;
  },
  async sweep() {
    await sql`
      delete from pending where ctid in (select ctid from pending where until <= now() for update skip locked)`.execute(
      database,
    );
  },
});

const inParts =
  (keep: PendingList["keep"]): PendingList["keep"] =>
  async (entries) => {
    const parts = [];
    for (let at = 0; at < entries.length; at += AT_ONCE.entries)
      parts.push(keep(entries.slice(at, at + AT_ONCE.entries)));
    return (await Promise.all(parts)).flat();
  };

/** The order keeps gateways that list the same transactions from a deadlock. */
async function keepAll(database: Database, parts: readonly (readonly PendingEntry[])[]): Promise<readonly TxId[][]> {
  const entries = parts.flat();
  const { rows } = await sql<{ readonly network_id: Stored; readonly tx_id: Stored }>`
    insert into pending (network_id, tx_id, until)
    select distinct decode(network, 'hex'), decode(id, 'hex'), now() + ${LISTED_MS} * interval '1 millisecond'
    from unnest(${entries.map(({ networkId }) => networkId)}::text[], ${entries.map(({ id }) => id)}::text[])
      as given(network, id)
    where not exists (select from transactions where network_id = decode(network, 'hex') and tx_id = decode(id, 'hex'))
    order by 1, 2
    on conflict (network_id, tx_id) do update set until = excluded.until
    returning network_id, tx_id`.execute(database);
  const kept = new Set(rows.map((row) => toHex(bytesOf(row.network_id)) + toHex(bytesOf(row.tx_id))));
  return parts.map((part) => part.filter(({ networkId, id }) => !kept.has(networkId + id)).map(({ id }) => id));
}
