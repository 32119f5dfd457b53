/**
 * Classifies the errors of the Postgres driver, and adds what the operator can change. The codes are SQLSTATEs
 * (https://www.postgresql.org/docs/current/errcodes-appendix.html) and Node's codes for sockets and TLS.
 */
import { DatabaseFailure, type FailureKind } from "./health";

export const codeIn = (error: unknown): string => (error instanceof Error && "code" in error ? String(error.code) : "");

/** If all addresses of a host name fail, Node reports an error with an empty message. */
export const messageIn = (error: unknown): string =>
  error instanceof Error ? error.message || codeIn(error) : String(error);

export const TOO_MANY_CONNECTIONS = "53300";
export const READ_ONLY = "25006";
export const NO_SUCH_TABLE = "42P01";
export const NO_TLS = "The server does not support SSL connections";

/** Why a connection could not be opened. */
export function connectError(error: unknown): DatabaseFailure {
  if (error instanceof DatabaseFailure) return error;
  const [code, message] = [codeIn(error), messageIn(error)];
  const isBusy = code === TOO_MANY_CONNECTIONS || /no more connections|timeout exceeded/.test(message);
  const hint = HINTS.find(([pattern]) => pattern.test(`${code} ${message}`))?.[1];
  const isPassing = isBusy || isHangUp(error) || NOT_YET.some((pattern) => pattern.test(`${code} ${message}`));
  return new DatabaseFailure(isBusy ? "busy" : "unreachable", hint ? `${message} (${hint})` : message, isPassing);
}

/** A proxy, such as Docker's, accepts connections before the database behind it does, and then closes them. */
export const isHangUp = (error: unknown): boolean =>
  /^(ECONNRESET|ECONNABORTED|EPIPE) |^ Connection terminated unexpectedly/.test(`${codeIn(error)} ${messageIn(error)}`);

/** Patterns for an error's code, a space and its message. */
const NOT_YET: readonly RegExp[] = [
  // The network, the host or its socket file is not up. A container's name resolves only while the container runs.
  /^(ECONNREFUSED|EHOST(UNREACH|DOWN)|ENET(UNREACH|DOWN)|EADDRNOTAVAIL|ETIMEDOUT|EAGAIN|ENOTFOUND|EAI_\w+) |^ENOENT connect /,
  // Postgres is starting, stopping or recovering, or a connection pooler cannot reach it.
  /^(57P0[123]|0800[0136]) /,
  /^08P01 .*(server login has been failing|cannot connect|server conn crashed|(wait|login|connect)_timeout)/,
  // The driver's own timeouts have no code.
  /^ .*timeout/,
];

const HINTS: readonly (readonly [RegExp, string])[] = [
  [/does not support SSL/, "enable ssl at the server, or use sslmode=prefer"],
  [/ALTNAME_INVALID/, "use a host name that the certificate lists, or sslmode=verify-ca"],
  [
    /SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/,
    "set sslrootcert to the certificate of the server's CA, or use sslmode=require without sslrootcert",
  ],
  [/^28P01/, "check the user and the password; in a URL, percent-encode / and % in the password"],
  [/password must be a/, "the server asks for a password: put one in DATABASE_URL or PGPASSWORD"],
  [/^28000.*(no encryption|SSL off)/, "the server may require TLS: use sslmode=require"],
  [/^3D000/, "create it with createdb, or name another database"],
  [/^53300/, "raise max_connections, or run fewer servers"],
  [/^ENOTFOUND/, "check the host name"],
  [/unsupported startup parameter/, "the connection pooler refuses this setting: remove it"],
];

/** What a failed statement says about the database; null if the statement or its one connection was at fault. */
export function statementError(error: unknown): DatabaseFailure | null {
  const code = codeIn(error);
  const kind = STATEMENT_FAILURES.find(([pattern]) => pattern.test(code))?.[1];
  if (kind === undefined) return null;
  if (code !== NO_PRIVILEGE) return new DatabaseFailure(kind, messageIn(error));
  const remedy = /must be owner/.test(messageIn(error))
    ? "an index is missing: start once as the owner of that table"
    : "grant the user CREATE on the schema and all on its tables";
  return new DatabaseFailure(kind, `${messageIn(error)} (${remedy})`, false);
}

const NO_PRIVILEGE = "42501";

const STATEMENT_FAILURES: readonly (readonly [RegExp, FailureKind])[] = [
  [/^25006$/, "read-only"],
  [/^53100$/, "full"],
  // Out of memory or connections, a statement timeout, a lock timeout.
  [/^(53...|57014|55P03)$/, "busy"],
  // A table is missing, or its primary key is, as during a restore.
  [/^(42P01|42P10)$/, "behind"],
  // I/O errors, corruption, missing privileges.
  [/^(58...|XX...|42501)$/, "failing"],
];

/**
 * Whether a statement would fail again: an unsupported feature, a value that the database cannot store, no schema on the
 * search path, a database table of the same name with other columns, or a fixed limit. Concurrent CREATEs are excepted.
 */
export const isPermanent = (code: string): boolean => /^(0A|22|3F|42(?!P07|710)|54)...$/.test(code);
