/** What a client and a verifying transport share: their checked options, their requests, and the opening of the table. */
import { isLoopback } from "@/lib/base/loopback";
import { WHERE_THE_ID_IS } from "@/lib/base/pasted";
import { durationOf } from "@/lib/client/arguments";
import { malformed } from "@/lib/client/refusals";
import type { ClientOptions } from "./api";
import { QUOTE_THE_LINK, tableOf } from "./arguments";
import { createCalls } from "./calls";
import { whileStale } from "./retry";
import { serverOf } from "./server";
import { openTable } from "./table";
import { createTransport } from "./transport";
import { createCachingVerifier } from "./verifier";

export const TIMEOUT_MS = 60_000;

export type Connection = ReturnType<typeof connect>;

/** Sends no request. @throws RoundtableError `malformed` if an option is invalid */
export function connect(options: ClientOptions, calls = createCalls()) {
  const { checkpoint: store, onRetry } = options;
  const timeoutMs = durationOf(options.timeoutMs ?? TIMEOUT_MS);
  const headAgeMaxMs = options.headAgeMaxMs === undefined ? null : durationOf(options.headAgeMaxMs, "headAgeMaxMs");
  const wanted = tableOf(options);
  const server = serverOf(options.url, options.key);
  const { hostname } = new URL(server.url);
  if (wanted.networkId === undefined && options.allowUnknownNetwork !== true && !isLoopback(hostname))
    throw malformed(
      `got no network ID for table ${wanted.table}, so ${hostname} could choose the validators whose signatures count. ` +
        `Pass the table's whole link, or set allowUnknownNetwork: true. ${WHERE_THE_ID_IS} ${QUOTE_THE_LINK}`,
    );
  const transport = createTransport({ server, table: wanted.table, timeoutMs, onRetry, signal: calls.shared });
  const verifier = createCachingVerifier();
  const verifyTable = () =>
    whileStale(timeoutMs, () => openTable({ transport, verifier, store, wanted }), onRetry, transport.pause);
  return { calls, transport, verifier, timeoutMs, headAgeMaxMs, onRetry, verifyTable };
}
