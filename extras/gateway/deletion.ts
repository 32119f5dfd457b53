/**
 * Deletes tables. One row in the archive marks a table as deleted, so only a process with access to the data can delete.
 * Every gateway on that archive then stops serving the table and erases its data, which also completes a deletion that a
 * crash has interrupted. The mark stays, because a gateway would otherwise download the table again.
 */
import { messageIn } from "@/extras/postgres/client/errors";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Archive } from "./archive/archive";
import { takeMarkRequests } from "./archive/markRequests";
import type { Catalog } from "./catalog";
import type { ServedTableDeps } from "./servedTable";
import { eraseFolder, foldersByNetwork } from "./tableFolder";

/** Where a gateway keeps its tables. */
export interface Stores {
  readonly folder: string;
  readonly archive: Pick<Archive, "inventory">;
  readonly formerArchive?: Pick<Archive, "inventory"> | undefined;
}

export interface DeletionDeps extends Stores, Pick<ServedTableDeps, "emit"> {
  /** The catalog's list of deleted tables, which is kept up to date here. */
  readonly deleted: Set<NetworkId>;
  readonly tables: Pick<Catalog, "dropDeleted">;
}

/** How often a gateway looks for new marks. */
export const NOTICE_MS = 1_000;

/** Drops and erases the tables that are marked as deleted, until the returned function is called. */
export function followDeletions(deps: DeletionDeps): () => Promise<void> {
  const { archive, deleted, tables } = deps;
  const closing = new AbortController();
  /** The tables that may have data left, each with the last fault that was logged for it. */
  const due = new Map<NetworkId, string>();
  let revision = "";
  let noticing: Promise<void> | undefined;
  let erasing: Promise<void> | undefined;

  async function notice(): Promise<void> {
    // On a full disk a request fails, but earlier marks must still free space. The command reports the failure.
    await takeMarkRequests(deps.folder, archive.inventory).catch(() => undefined);
    const current = await archive.inventory.revision();
    const hasChanged = current !== revision;
    if (hasChanged) await readDeleted(archive, deleted);
    for (const id of await tables.dropDeleted()) due.set(id, "");
    if (hasChanged && deleted.size > 0) for (const id of await networksIn(deps)) if (deleted.has(id)) due.set(id, "");
    revision = current;
    // Erasing a large table must not delay the next mark.
    erasing ??= eraseDue().finally(() => {
      erasing = undefined;
    });
  }

  async function eraseDue(): Promise<void> {
    for (const [id, logged] of due) {
      if (closing.signal.aborted) return;
      try {
        await eraseTable(deps, id, closing.signal);
        due.delete(id);
      } catch (error) {
        if (closing.signal.aborted) return;
        const detail = `erasing the deleted table has failed, and will be retried: ${messageIn(error)}`;
        if (detail !== logged) deps.emit(id, { event: "warning", code: "deleted", detail });
        due.set(id, detail);
      }
    }
  }

  const timer = setInterval(() => {
    if (noticing !== undefined) return;
    // The archive logs its own faults.
    noticing = notice()
      .catch(() => undefined)
      .finally(() => {
        noticing = undefined;
      });
  }, NOTICE_MS);
  return async () => {
    clearInterval(timer);
    closing.abort();
    await erasing;
  };
}

/** Replaces the contents of `deleted` with the archive's marks. */
export async function readDeleted({ inventory }: Stores["archive"], deleted: Set<NetworkId>): Promise<void> {
  const marked = await inventory.deleted();
  deleted.clear();
  for (const { networkId } of marked) deleted.add(networkId);
}

async function networksIn({ folder, archive, formerArchive }: Stores): Promise<readonly NetworkId[]> {
  const stored = [...(await archive.inventory.tables()), ...((await formerArchive?.inventory.tables()) ?? [])];
  return [...foldersByNetwork(folder).keys(), ...stored.map(({ networkId }) => networkId)];
}

/**
 * Erases the data of a table that is marked as deleted. The folder goes first, because deleting rows needs free space.
 * Stops if another operator removes the mark, because a gateway then stores the table again.
 * @throws while an observer uses the folder, or the database fails. The call can then be repeated.
 */
export async function eraseTable(stores: Stores, networkId: NetworkId, signal?: AbortSignal): Promise<void> {
  function isWanted(): Promise<boolean> {
    signal?.throwIfAborted();
    return stores.archive.inventory.isDeleted(networkId);
  }
  for (const path of foldersByNetwork(stores.folder).get(networkId) ?? [])
    if (await isWanted()) await eraseFolder(path);
  await stores.formerArchive?.inventory.erase(networkId, isWanted);
  await stores.archive.inventory.erase(networkId, isWanted);
}
