/** P19, P40: whether a table lists the gateway's key among its submitters, which an amendment can change. */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { TableArchive } from "./archive/archive";
import type { ArchivingDeps } from "./archiving";

export interface KeyedTable {
  readonly submitter: PublicKey | undefined;
  readonly archive: TableArchive | null;
}

/** False for a gateway without a key, which is meant only to read a table that has submitters. */
export const isKeyUnlisted = ({ submitter, archive }: KeyedTable): boolean =>
  submitter !== undefined && archive?.config.params.submitters?.includes(submitter) === false;

/**
 * Returns a function to call with each archived block, which logs when the key is revoked or listed.
 * @param isCurrent false while the archive catches up, and passes lists that are no longer in effect
 */
export function createKeyWarnings(
  table: KeyedTable,
  isCurrent: () => boolean,
  warn: ArchivingDeps["warn"],
): () => void {
  let wasUnlisted = false;
  return () => {
    if (isKeyUnlisted(table) === wasUnlisted || !isCurrent()) return;
    wasUnlisted = !wasUnlisted;
    const key = `the gateway's key ${table.submitter}`;
    if (wasUnlisted)
      warn("not-submitter", `the table does not list ${key} as a submitter, so the gateway refuses transactions`);
    else warn("recovered", `${key} may submit now, so the gateway sends its pending transactions and takes new ones`);
  };
}
