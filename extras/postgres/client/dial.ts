/** Finds the host of DATABASE_URL that accepts writes, and the encryption with which that host can be reached. */

import { existsSync, readFileSync } from "node:fs";
import { isIP, Socket } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import type { Client } from "pg";
import { textOfFile } from "@/lib/base/savedText";
import { type HostConfig, requiring } from "./authentication";
import { codeIn, connectError, isHangUp, messageIn, NO_TLS } from "./errors";
import { DatabaseFailure } from "./health";
import type { Host, Target, Tls } from "./target";

export interface Connection {
  readonly client: Client;
  /** Closes the socket without waiting for the server, which may be silent. */
  destroy(): void;
}

export interface Dialed extends Connection {
  /** The configuration for opening more connections to the same host. */
  readonly config: HostConfig;
  /** The host and port, for the log. */
  readonly label: string;
  readonly isWritable: boolean;
}

/**
 * Connects to the first host that accepts writes. If there is none and the target allows it, connects to the first
 * read-only host.
 * @param connectMs timeout per host, unless the target has its own
 * @throws DatabaseFailure that lists each host's error
 */
export async function dial(target: Target, connectMs: number): Promise<Dialed> {
  const errors: DatabaseFailure[] = [];
  let readOnly: Dialed | undefined;
  for (const host of target.hosts) {
    const dialed = await dialHost(target, host, target.connectMs ?? connectMs).catch(connectError);
    if (dialed instanceof DatabaseFailure) {
      errors.push(new DatabaseFailure(dialed.kind, `${labelOf(host)}: ${dialed.message}`, dialed.isPassing));
    } else if (dialed.isWritable) {
      readOnly?.destroy();
      return dialed;
    } else if (readOnly === undefined && !target.needsWritable) {
      readOnly = dialed;
    } else {
      dialed.destroy();
      errors.push(readOnlyError(dialed));
    }
  }
  if (readOnly !== undefined) return readOnly;
  const kind = errors.find((error) => error.kind !== "unreachable")?.kind ?? "unreachable";
  const isPassing = errors.some((error) => error.isPassing);
  throw new DatabaseFailure(kind, errors.map(({ message }) => message).join("; "), isPassing);
}

export const readOnlyError = ({ label }: Dialed): DatabaseFailure =>
  new DatabaseFailure("read-only", `${label} accepts no writes`);

const labelOf = ({ address, port }: Host): string => `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;

async function dialHost({ tls, session, authentication }: Target, host: Host, connectMs: number): Promise<Dialed> {
  const { default: pg } = await import("pg");
  const errors: DatabaseFailure[] = [];
  for (const ssl of encryptionsOf(tls, host)) {
    const config: HostConfig = {
      ...session,
      Client: requiring(pg.Client, authentication),
      host: host.address,
      port: host.port,
      ssl,
      sslnegotiation: ssl && tls.isDirect ? "direct" : "postgres",
      connectionTimeoutMillis: connectMs,
      keepAlive: true,
      keepAliveInitialDelayMillis: 10_000,
      // Counts, heights and times stay below 2^53, so 8-byte integers are read as numbers.
      types: {
        getTypeParser: (type: number, format?: "text" | "binary") =>
          type === pg.types.builtins.INT8 ? Number : pg.types.getTypeParser(type, format as "text"),
      },
    };
    let connection: Connection | undefined;
    try {
      connection = await connect(config);
      return { ...connection, config, label: labelOf(host), isWritable: await isWritable(connection, connectMs) };
    } catch (error) {
      connection?.destroy();
      const thrown = connectError(error);
      // Trying another TLS mode does not help if the host is down or out of connections.
      if (thrown.isPassing && !isHangUp(error)) throw thrown;
      errors.push(thrown);
    }
  }
  const telling = errors.filter(({ message }) => errors.length === 1 || !message.startsWith(NO_TLS));
  const isPassing = telling.every((error) => error.isPassing);
  throw new DatabaseFailure("unreachable", [...new Set(telling.map(({ message }) => message))].join("; "), isPassing);
}

/** Opens one connection outside any pool. */
export async function connect(config: HostConfig): Promise<Connection> {
  const socket = new Socket();
  const client = new config.Client({ ...config, stream: () => socket });
  // An error event without a listener would crash the process. The next query reports the error.
  client.on("error", () => undefined);
  try {
    await client.connect();
  } catch (error) {
    socket.destroy();
    throw error;
  }
  return { client, destroy: () => void socket.destroy() };
}

/** False on a standby, and with default_transaction_read_only. @throws if there is no response in time */
export async function isWritable({ client }: Connection, limitMs: number): Promise<boolean> {
  const { rows } = await inTime(client.query("show transaction_read_only"), limitMs);
  return rows[0]?.transaction_read_only === "off";
}

/** Rejects with a DatabaseFailure if the work takes longer. The work goes on until its socket is destroyed. */
export function inTime<T>(work: Promise<T>, limitMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void =>
      reject(new DatabaseFailure("unreachable", `got no response within ${limitMs / 1_000} s`));
    // If this process was stalled, the response may be waiting in the socket: setImmediate lets Node read it first.
    const timer = setTimeout(() => setImmediate(giveUp), limitMs);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** The TLS options to try, in order; false means no TLS. Like libpq, this never uses TLS over a Unix socket. */
function encryptionsOf(tls: Tls, host: Host): readonly (ConnectionOptions | false)[] {
  if (tls.mode === "disable" || host.address.startsWith("/")) return [false];
  const options = tlsOptionsOf(tls, host);
  if (tls.mode === "allow") return [false, options];
  return tls.mode === "prefer" ? [options, false] : [options];
}

function tlsOptionsOf({ mode, files, passphrase, minVersion, maxVersion }: Tls, { name }: Host): ConnectionOptions {
  const ca = files.sslrootcert === "system" ? undefined : readFile(files, "sslrootcert", "root.crt");
  if (mode === "verify-ca" && ca === undefined)
    throw new DatabaseFailure("unreachable", "sslmode=verify-ca needs sslrootcert, the certificate of the CA", false);
  return {
    ca,
    cert: readFile(files, "sslcert", "postgresql.crt"),
    key: readFile(files, "sslkey", "postgresql.key"),
    crl: readFile(files, "sslcrl", "root.crl"),
    passphrase,
    ...(minVersion === undefined ? {} : { minVersion }),
    ...(maxVersion === undefined ? {} : { maxVersion }),
    ...(isIP(name) === 0 ? { servername: name } : {}),
    // As in libpq, the weaker modes verify the chain only if a root certificate is given, and never the name.
    rejectUnauthorized: mode === "verify-full" || ca !== undefined,
    ...(mode === "verify-full" ? {} : { checkServerIdentity: () => undefined }),
  };
}

/** @param usual the file in ~/.postgresql that libpq reads if the keyword is not given */
function readFile(files: Tls["files"], keyword: keyof Tls["files"], usual: string): string | undefined {
  const path = files[keyword] ?? join(homedir(), ".postgresql", usual);
  if (files[keyword] === undefined && !existsSync(path)) return undefined;
  try {
    return textOfFile(readFileSync(path));
  } catch (error) {
    const reason = codeIn(error) || messageIn(error);
    // As in libpq, a backslash in keyword=value escapes the next character.
    const hint = /^[a-z]:[^\\/]/i.test(path) ? "; in DATABASE_URL, write the path with forward slashes" : "";
    throw new DatabaseFailure("unreachable", `the file ${path} of ${keyword} cannot be read (${reason})${hint}`, false);
  }
}
