/**
 * Checks that notifications arrive. A server broadcasts keep-alives once a second, even if the list is empty, and
 * receives its own broadcasts. It must therefore receive a notification at least that often.
 */
import { DatabaseFailure, type DatabaseHealth } from "@/extras/postgres/client/health";

/** Numbers of sends without any notification, after which the server starts polling, and reports and reconnects. */
const UNHEARD = { poll: 3, report: 5 };
/** A pooler in transaction mode lets an occasional notification through, so recovery requires several in a row. */
const HEARD_MIN = 3;

const NO_ECHO = new DatabaseFailure(
  "no-notifications",
  "this server polls once a second instead. LISTEN needs a direct connection, or a pooler in session mode",
);

export interface Echo {
  /** True while the server has to poll. */
  isMissing(): boolean;
  /** The database has accepted a notification from this server. */
  sent(): void;
  /** A notification has arrived. */
  heard(): void;
}

export function createEcho(health: Pick<DatabaseHealth, "report">, reconnect: () => void): Echo {
  let isMissing = false;
  let unheard = 0;
  /** The number of consecutive sends that were followed by a notification. */
  let run = 0;
  return {
    isMissing: () => isMissing,
    sent() {
      unheard += 1;
      if (unheard < UNHEARD.poll) return;
      isMissing = true;
      run = 0;
      if (unheard % UNHEARD.report !== 0) return;
      health.report("notifications", NO_ECHO);
      reconnect();
    },
    heard() {
      if (unheard > 0) run += 1;
      unheard = 0;
      if (run < HEARD_MIN) return;
      isMissing = false;
      health.report("notifications", null);
    },
  };
}
