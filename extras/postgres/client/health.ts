/** The condition of a database as one process sees it, for the log, the health endpoints and the metrics. */

/** The ways in which a database can fail, worst first, each with its wording in the log. */
const FAILURES = {
  unreachable: "cannot be reached",
  "read-only": "is read-only",
  full: "has no disk space left",
  busy: "is busy",
  failing: "reports errors",
  behind: "has lost data",
  "no-notifications": "delivers no notifications",
} as const;

export type FailureKind = keyof typeof FAILURES;
export type DatabaseState = "ok" | FailureKind;
export const DATABASE_STATES = ["ok", ...Object.keys(FAILURES)] as readonly DatabaseState[];

/** The shared database cannot be reached. The same request may succeed later. */
export class Unreachable extends Error {
  override readonly name = "Unreachable";
}

/** A request that fails with this error may be retried. The message can name hosts: it is for the log, not for clients. */
export class DatabaseFailure extends Unreachable {
  readonly kind: FailureKind;
  /** False if waiting is unlikely to help, as with a wrong password. A process that is starting then gives up. */
  readonly isPassing: boolean;

  constructor(kind: FailureKind, detail: string, isPassing = true) {
    super(detail);
    this.kind = kind;
    this.isPassing = isPassing;
  }
}

export interface DatabaseStatus {
  /** The worst current failure. */
  readonly state: DatabaseState;
  /** How many times the database has entered a faulty state. This reveals faults that end between two scrapes. */
  readonly errors: number;
}

export interface DatabaseHealth extends DatabaseStatus {
  /** Records the result of one check, which stands until that check reports again. Pass null if the check passed. */
  report(check: string, error: DatabaseFailure | null): void;
  /** Reports a one-off fault, such as a failed query. The fault expires after `holdMs`. */
  note(error: DatabaseFailure): void;
  /** Logs the first statement that fails with this SQLSTATE. Other statements still work, so the state does not change. */
  name(code: string, message: string): void;
  /** Stops reporting. */
  close(): void;
}

/** @param holdMs how long a fault reported with `note` stays active */
export function createDatabaseHealth(log: (line: string) => void, holdMs: number): DatabaseHealth {
  const found = new Map<string, FailureKind>();
  const timers = new Map<FailureKind, NodeJS.Timeout>();
  const has = (state: DatabaseState): boolean => [...found.values()].some((kind) => kind === state);
  const namedCodes = new Set<string>();
  /** The permanent faults that were logged since the database last worked. */
  const namedErrors = new Set<string>();
  let errors = 0;
  let isClosed = false;

  function report(check: string, error: DatabaseFailure | null): void {
    if (isClosed) return;
    if (error === null) {
      if (!found.delete(check) || found.size > 0) return;
      namedErrors.clear();
      return log("The database works again.");
    }
    const isNew = !has(error.kind);
    if (isNew) errors += 1;
    // An outage can turn into a permanent fault, as when a database comes back with another password.
    if (isNew || !(error.isPassing || namedErrors.has(error.message)))
      log(`The database ${FAILURES[error.kind]}: ${error.message}.`);
    if (!error.isPassing) namedErrors.add(error.message);
    found.set(check, error.kind);
  }

  return {
    get state() {
      return DATABASE_STATES.find(has) ?? "ok";
    },
    get errors() {
      return errors;
    },
    report,
    note(error) {
      const check = `noted ${error.kind}`;
      report(check, error);
      clearTimeout(timers.get(error.kind));
      timers.set(error.kind, setTimeout(report, holdMs, check, null).unref());
    },
    name(code, message) {
      if (!namedCodes.has(code)) log(`The database refuses a statement: ${message} (SQLSTATE ${code}).`);
      namedCodes.add(code);
    },
    close() {
      isClosed = true;
    },
  };
}

/** The fields of a health response. Its HTTP status stays 200: restarting the process would not repair the database. */
export const healthOf = ({ state }: DatabaseStatus) =>
  ({ status: state === "ok" ? "ok" : "degraded", database: state }) as const;

/** The status in Prometheus's text format. Web servers and gateways use the same names, so one alert covers both. */
export const databaseMetrics = ({ state, errors }: DatabaseStatus): string =>
  [
    "# HELP roundtable_database_state 1 for the current state of the database, 0 for the other states",
    "# TYPE roundtable_database_state gauge",
    ...DATABASE_STATES.map((each) => `roundtable_database_state{state="${each}"} ${Number(each === state)}`),
    "# HELP roundtable_database_faults_total Number of times that the database entered a faulty state",
    "# TYPE roundtable_database_faults_total counter",
    `roundtable_database_faults_total ${errors}`,
    "",
  ].join("\n");
