/** What the Ethereum chain uses of a gateway's table (extras/gateway/table.ts). */

import type { ArchivableBlock, TableArchive } from "@/extras/gateway/archive/archive";
import type { Observer } from "@/extras/gateway/observer";
import type { ApiRefusal } from "@/extras/gateway/problems";
import type { GivenTransaction } from "@/extras/gateway/submissions";
import type { Listeners } from "@/lib/base/listeners";
import type { Result } from "@/lib/base/result";
import type { PublicKey } from "@/lib/protocol/chain/ids";

export interface HostedTable {
  readonly archive: TableArchive | null;
  readonly observer: Observer;
  readonly submitter: PublicKey | undefined;
  /** Null while the height of the table's newest block is unknown. */
  newestHeight(): number | null;
  readonly grown: Listeners<ArchivableBlock>;
  submit(
    txs: readonly GivenTransaction[],
    untilMs: number,
    client: string,
  ): { readonly outcomes: Promise<readonly Result<unknown, ApiRefusal>[]> };
}
