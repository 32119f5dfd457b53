/** Whether a gateway does every job for a table, at the table's newest block. `/ready` and the metrics use this one list. */
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import { describeStuck } from "@/lib/trace/texts/requestText";
import type { View } from "@/lib/trace/view";
import type { TableArchive } from "./archive/archive";
import { lacksSpace } from "./disk";
import { connectedIn } from "./newest";
import { CATCH_UP_MS } from "./pace";
import { type ApiRefusal, refuse } from "./problems";
import { isKeyUnlisted } from "./submitterKey";
import type { GatewayTable } from "./table";
import { wrongLinkRefusal } from "./tableRefusals";

export interface Unready {
  readonly reason: (typeof REASONS)[number];
  readonly detail: string;
  /** True if the gateway nevertheless follows the table, and has archived every block that it knows of. */
  readonly isArchived: boolean;
}

interface Facts {
  readonly table: GatewayTable;
  readonly archive: TableArchive;
  readonly view: View;
}

/** Each check returns what is wrong, to follow the table's name, or false. */
type Checks = Readonly<Record<string, (facts: Facts) => string | false>>;

const OF_ARCHIVE = {
  halted: ({ table }) => table.failures().halted && "has two final blocks at the same height",
  observer: ({ table }) => table.failures().observer && "has no observer, which has failed; the gateway's log says why",
  archive: ({ table }) => table.failures().archive && "cannot be archived; the gateway's log says why",
  "not-connected"({ table, view }) {
    if (!table.observer.isInRoom()) return "has no validator online, or the gateway has no free observer";
    if (table.observer.isTurnedAway()) return "does not list the gateway's key among its readers or submitters";
    return connectedIn(view) === 0 && "has no validator that the gateway is connected to";
  },
  pruned: ({ table }) => table.isCutOff() && "has only peers that have pruned the gateway's next block",
  behind: ({ table }) => (!table.newest.hasCaughtUp() || !table.pace.isCurrent()) && describeBehind(table),
} as const satisfies Checks;

const OF_OTHER_JOBS = {
  "no-blocks"(facts) {
    const [{ stuck }, why] = [facts.view.agenda, whyNoBlocks(facts)];
    if (stuck === null || (why === false && !stuck.isCertain)) return why;
    return `is stuck until every operator has run \`roundtable revive\`: ${describeStuck(facts.archive.config, stuck)}`;
  },
  "disk-full": ({ table }) => lacksSpace(table) && "takes no transactions, because the gateway cannot store them",
  "log-full": ({ archive }) =>
    ["full", "closed"].includes(logLevel(archive.config, archive.tip.logSize)) &&
    "takes no transactions, because its log is full",
  "not-submitter": ({ table }) => isKeyUnlisted(table) && "does not list the gateway's key among its submitters",
  ethereum({ table }) {
    const error = table.evm.error();
    return error !== null && `has no JSON-RPC: ${error}`;
  },
} as const satisfies Checks;

const CHECKS = { ...OF_ARCHIVE, ...OF_OTHER_JOBS };
export const REASONS = ["not-started", ...(Object.keys(CHECKS) as (keyof typeof CHECKS)[])] as const;

/** A block that has only just become final is no reason to fail a check. */
const SETTLE_MS = 500;

/** The most basic reason why the table is not ready; null if it is ready. */
export async function whyNotReady(table: GatewayTable): Promise<Unready | null> {
  if (table.newest.hasCaughtUp()) await Promise.all([table.pace.wait(SETTLE_MS), table.evm.settle(SETTLE_MS)]);
  const { room, archive, observer } = table;
  if (archive === null) {
    const reason = table.failures().archive ? "archive" : table.failures().observer ? "observer" : "not-started";
    const why = reason === "not-started" ? "" : `, because its ${reason} has failed; the gateway's log says why`;
    const detail = wrongLinkRefusal(table)?.detail ?? `table ${room} has not started${why}`;
    return { reason, detail, isArchived: false };
  }
  const facts = { table, archive, view: observer.view() };
  for (const reason of Object.keys(CHECKS) as (keyof typeof CHECKS)[]) {
    const words = CHECKS[reason](facts);
    if (words !== false) return { reason, detail: `table ${room} ${words}`, isArchived: reason in OF_OTHER_JOBS };
  }
  return null;
}

/** Waits for an archive that is behind. Resolves to the refusal of a read that needs the newest block, if it still is. */
export async function behindRefusal(table: GatewayTable): Promise<ApiRefusal | undefined> {
  if (await table.pace.wait(CATCH_UP_MS, table.isCutOff)) return undefined;
  return refuse("not-ready", `table ${table.room} ${describeBehind(table)}`, { retryAfterMs: 1_000 });
}

/** Follows the table's name. */
function describeBehind({ archive, observer }: GatewayTable): string {
  const { tip, behindBy } = observer.view();
  const [archived, known] = [archive?.tip.height ?? 0, tip.height + behindBy];
  const newest = known > archived ? `has ${known} blocks` : "may have newer blocks";
  return `${newest}, and the gateway's archive is at height ${archived}`;
}

/** P14: an idle table makes a block a minute. */
const IDLE_MS = 60_000;
/** P14: two rounds with the longest deadline. */
const LATE_ROUNDS = 32;

/** A gateway cannot tell a table without a quorum from validators that are cut off from a table that goes on. */
function whyNoBlocks({ table, archive, view }: Facts): string | false {
  const last = table.newest.lastBlock();
  const [connected, { n, q }] = [connectedIn(view), archive.config];
  // A gateway may never reach a quorum, for example behind a NAT, and still get every block.
  if (connected < q && connected < (last?.connected ?? q))
    return `may have no quorum: the gateway is connected to ${connected} of ${n} validators, and has seen no block since`;
  const { roundMs, idleMs, clearingMs } = archive.config.params;
  const lateMs = idleMs + clearingMs + LATE_ROUNDS * roundMs;
  const silentMs = last === null ? Date.now() - archive.tipTimeMs : performance.now() - last.atMs;
  const waitedMs = Math.min(silentMs, Date.now() - (view.waitingSince ?? Date.now()));
  const isLate = silentMs > IDLE_MS + lateMs || waitedMs > Math.max(lateMs, WAITED_MS_MIN);
  return isLate && `has finalized no block for ${Math.round(silentMs / 1_000)} s`;
}

/** Fast tables have deadlines that a busy machine can miss many times in a row. */
const WAITED_MS_MIN = 15_000;
