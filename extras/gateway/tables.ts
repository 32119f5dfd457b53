/** The tables that a gateway serves, found by room code or network id. */

import type { DatabaseStatus } from "@/extras/postgres/client/health";
import { err, ok, type Result } from "@/lib/base/result";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { LOST_BRANCH } from "@/lib/trace/selectors/lostBranch";
import { type ApiRefusal, refuse } from "./problems";
import { whyNotReady } from "./readiness";
import { databaseRefusal } from "./responses";
import type { GatewayTable } from "./table";
import { observerRefusal, wrongLinkRefusal } from "./tableRefusals";

export interface Tables {
  /** Whether the operator has chosen the tables. Behind a web server visitors create them. */
  readonly isStandalone: boolean;
  /** Of the archive that all tables share. */
  readonly database: DatabaseStatus;
  all(): readonly GatewayTable[];
  /** Whether the server has said that no validator of the table is present. False while the gateway cannot tell. */
  isDeserted(table: GatewayTable): boolean;
  /**
   * Prepares a request: opens the table if it is open to programs and not served yet, and brings it up to date.
   * Resolves to a refusal if the gateway can't find out at present whether there is such a table.
   * @param name as for {@link tableNamed}
   */
  reach(name: string, need: Need): Promise<ApiRefusal | undefined>;
}

/** What a request uses. */
export interface Need {
  readonly archive: boolean;
  readonly observer: boolean;
}

export const isNetworkId = (name: string): name is NetworkId => /^[0-9a-f]{64}$/.test(name);

export const isNamed = ({ room, networkId }: GatewayTable, name: string): boolean =>
  room === name || networkId === name;

/** @param name a room code in capitals, or a network id */
export function tableNamed({ all }: Tables, name: string): Result<GatewayTable, ApiRefusal> {
  const table = all().find((each) => isNamed(each, name));
  if (table === undefined)
    return err(
      refuse(
        "unknown-table",
        `this gateway serves no table ${name}: the table does not exist or is not open to programs`,
      ),
    );
  if (table.isLost()) return err(refuse("halted", LOST));
  if (table.archive !== null) return ok(table);
  const wrongLink = wrongLinkRefusal(table);
  if (wrongLink !== undefined) return err(wrongLink);
  const { archive, observer } = table.failures();
  if (!archive && !observer) return ok(table);
  const detail = `the ${archive ? "archive" : "observer"} of ${name} cannot be opened; see the gateway's log for the reason`;
  return err(refuse("table-down", detail, { retryAfterMs: RETRY_AFTER_MS }));
}

const LOST = `${LOST_BRANCH}, so this gateway's newest blocks are no longer final. Ask another gateway. This one needs an empty data folder and archive, or a backup of the revived chain`;

const RETRY_AFTER_MS = 2_000;

/**
 * Why `/ready` fails; undefined if it does not. Without a name, a standalone gateway must be ready for all of its tables.
 * Behind a web server no table counts, because any visitor can create one that never begins.
 */
export async function readyRefusal(tables: Tables, name: string | undefined): Promise<ApiRefusal | undefined> {
  const { state } = tables.database;
  // A table whose lost blocks no observer here can supply stays behind, and must not fail the whole gateway.
  if (state !== "ok" && (state !== "behind" || tables.all().some(isBeingRefilled))) return databaseRefusal(state);
  if (name === undefined) {
    if (!tables.isStandalone) return undefined;
    if (tables.all().length === 0) return refuse("not-ready", "the gateway serves no table yet");
    const unready = (await Promise.all(tables.all().map(whyNotReady))).find((each) => each !== null);
    return unready && refuse("not-ready", unready.detail);
  }
  const unreached = await tables.reach(name, { archive: true, observer: false });
  const found = unreached === undefined ? tableNamed(tables, name) : err(unreached);
  if (!found.ok) return found.error;
  const table = found.value;
  if (table.archive?.isRefilling) return databaseRefusal("behind");
  if (table.failures().halted || table.failures().observer) return observerRefusal(table);
  const unready = await whyNotReady(table);
  if (unready === null) return undefined;
  const height = table.archive?.tip.height;
  const { tip, behindBy } = table.observer.view();
  const hasAll = height !== undefined && height >= tip.height && behindBy === 0;
  return {
    ...refuse("not-ready", unready.detail),
    ...(hasAll && tables.isDeserted(table) && { deserted: true }),
    ...(unready.isArchived && { archived: true }),
    ...(height !== undefined && { height }),
  };
}

const isBeingRefilled = ({ archive, observer }: GatewayTable): boolean =>
  archive?.isRefilling === true && observer.isRunning() && observer.view().tip.height > archive.tip.height;
