/**
 * Serves the endpoints of submitRoutes.ts on Node's own request and response. A program may submit hundreds of times a
 * second, and the router's `Request`, `Response` and web streams cost several times as much CPU as the submission itself.
 * For the same reason an `AbortSignal` is created only for a request that has to wait for memory or finality.
 */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { untilFinal } from "@/extras/gateway/finality";
import { refuse } from "@/extras/gateway/problems";
import type { GivenTransaction } from "@/extras/gateway/submissions";
import type { Outcome, Submission } from "@/extras/gateway/tableSubmit";
import { present } from "@/lib/base/assert";
import { err, ok } from "@/lib/base/result";
import { discardBody, isUnread } from "@/lib/server/http/body";
import { FREE } from "@/lib/server/http/budget";
import { type AppDeps, admit, refusalOfError } from "./admission";
import { BASE_PATH, problemReply, type Reply } from "./endpoint";
import { type StartedTable, startedTable } from "./finalRoutes";
import { clientOf, readerOn } from "./limits";
import { heldBody, PIECE_BYTES } from "./memory";
import { reachTable } from "./reach";
import { siteHeaders } from "./sites";
import { type Results, type Target, WAIT_MS_MAX } from "./submitRoutes";
import { type Entry, type Exchange, receive } from "./uploads";

const NEED = { archive: false, observer: true };

/** An endpoint that is served without the router. */
export interface DirectRoute {
  /** Below {@link BASE_PATH}, as the metrics write it. */
  readonly path: string;
  reply(deps: AppDeps, exchange: Exchange): Promise<Reply>;
}

export async function serveDirectly(
  deps: AppDeps,
  direct: DirectRoute,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const fromMs = performance.now();
  const exchange: Exchange = { request, response, memory: deps.limits.memory, client: "", lease: FREE };
  try {
    const reply = await direct.reply(deps, exchange).catch((error) => problemReply(refusalOfError(deps, error)));
    const route = reply.status === 404 ? "none" : BASE_PATH + direct.path;
    deps.metrics.responded(route, "POST", reply.status, (performance.now() - fromMs) / 1_000);
    // A short body has arrived with its head, and Node parses it in this turn. Its connection can then stay open.
    if (isUnread(request)) await nextTurn();
    // A browser names its origin in every POST. Other clients ignore the ten headers for browsers, and would only parse them.
    const isBrowser = request.method !== "POST" || request.headers.origin !== undefined;
    const headers = isBrowser ? { ...siteHeaders(deps.settings.origins, request), ...reply.headers } : reply.headers;
    if (isUnread(request)) {
      // The refusal is sent at once, but the connection is closed only after the body has arrived.
      response.writeHead(reply.status, { ...headers, connection: "close" }).write(reply.text);
      await discardBody(request);
      response.end();
    } else if (Buffer.byteLength(reply.text) <= PIECE_BYTES) response.writeHead(reply.status, headers).end(reply.text);
    else await sendPaced(response.writeHead(reply.status, headers), exchange, Buffer.from(reply.text));
  } finally {
    exchange.lease.release();
  }
}

export async function replyToSubmit(deps: AppDeps, exchange: Exchange, { route, asked }: Target): Promise<Reply> {
  const { request, response } = exchange;
  const caller = admit(deps, request);
  if (!caller.ok) return problemReply(caller.error);
  if (!asked.ok) return problemReply(asked.error);
  const { table: name, wait, waitMs = WAIT_MS_MAX } = asked.value;
  const access = await reachTable(deps, request, name, NEED);
  if (!access.ok) return problemReply(access.error);
  const found = startedTable(deps.tables, name);
  if (!found.ok) return problemReply(found.error);
  exchange.client = clientOf(caller.value);
  const entries = await receive(exchange, route.bytesMax, (body) =>
    route.parse(body, request.headers["content-type"], asked.value),
  );
  // After the upload, which a client can draw out until the table has got a list.
  const refusal = access.value.toSubmit();
  if (refusal !== undefined) return problemReply(refusal);
  if (!entries.ok) return problemReply(entries.error);
  const cost = route.cost(entries.value.length);
  const tooMuch = cost === 0 ? undefined : deps.limits.charge(caller.value, cost);
  if (tooMuch !== undefined) return problemReply(tooMuch);

  const txs: GivenTransaction[] = [];
  for (const entry of entries.value) if (entry.ok) txs.push(entry.value);
  const untilMs = performance.now() + Math.max(waitMs, RESPONSE_MS);
  const submission = found.value.table.submit(txs, untilMs - RESPONSE_MS, exchange.client);
  const outcomes = merged(entries.value, await outcomesWithin(submission, txs, untilMs, exchange));
  const results = wait === "final" ? await withPlaces(found.value, outcomes, untilMs, response) : outcomes;
  return route.reply(results, found.value.archive, () => readerOn(exchange), untilMs);
}

/** The observer stops waiting for room this long before the time is over, so that the client learns what was accepted. */
const RESPONSE_MS = 100;

const NO_RESPONSE = err(
  refuse("pool-full", "the transaction was not stored within the waiting time; submit it again", {
    retryAfterMs: 1_000,
  }),
);

/** Withdraws the request when its client disconnects. */
async function outcomesWithin(
  { outcomes, withdraw }: Submission,
  txs: readonly GivenTransaction[],
  untilMs: number,
  exchange: Exchange,
): Promise<readonly Outcome[]> {
  const { response, lease } = exchange;
  let timer: NodeJS.Timeout | undefined;
  if (response.destroyed) withdraw();
  else response.on("close", withdraw);
  try {
    return await new Promise((resolve, reject) => {
      outcomes.then(resolve, reject);
      function giveUp(): void {
        // The disk or the database is slow. The transactions keep their memory until the table has let go of them.
        exchange.lease = FREE;
        outcomes.then(lease.release, lease.release);
        resolve(txs.map(() => NO_RESPONSE));
      }
      timer = setTimeout(giveUp, untilMs - performance.now());
    });
  } finally {
    clearTimeout(timer);
    response.off("close", withdraw);
  }
}

/** Puts the refusals of malformed entries between the outcomes of the others. */
function merged(entries: readonly Entry[], outcomes: readonly Outcome[]): readonly Outcome[] {
  if (outcomes.length === entries.length) return outcomes;
  let at = 0;
  return entries.map((entry) => (entry.ok ? present(outcomes[at++], "an outcome of each transaction") : entry));
}

async function withPlaces(
  { table, archive }: StartedTable,
  outcomes: readonly Outcome[],
  untilMs: number,
  response: ServerResponse,
): Promise<Results> {
  const ids = outcomes.flatMap((outcome) => (outcome.ok ? [outcome.value.id] : []));
  const over = new AbortController();
  const end = (): void => over.abort();
  const timer = setTimeout(end, Math.max(0, untilMs - performance.now()));
  if (response.destroyed || table.closed.aborted) end();
  response.on("close", end);
  table.closed.addEventListener("abort", end);
  const places = await untilFinal(archive, table.grown, ids, over.signal).finally(() => {
    clearTimeout(timer);
    response.off("close", end);
    table.closed.removeEventListener("abort", end);
  });
  return outcomes.map((outcome): Results[number] => {
    if (!outcome.ok) return outcome;
    const place = places.get(outcome.value.id);
    return ok(
      place === undefined ? { ...outcome.value, type: "pending" } : { ...outcome.value, type: "final", ...place },
    );
  });
}

/** The response to a submission cannot be computed again, so it takes over the memory of its request. */
async function sendPaced(response: ServerResponse, exchange: Exchange, bytes: Uint8Array): Promise<void> {
  const { lease, memory } = exchange;
  const reader = readerOn(exchange);
  lease.resize(bytes.length);
  const pieces = heldBody(reader, memory.submissions, { bytes, lease }).getReader();
  for (let piece = await pieces.read(); !piece.done; piece = await pieces.read())
    if (!response.write(piece.value)) await once(response, "drain", { signal: reader.signal }).catch(() => undefined);
  response.end();
}
