/** The endpoints that go on: final blocks from any height, and what a table's observer sees. */
import { setTimeout as pause } from "node:timers/promises";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { z } from "@hono/zod-openapi";
import type { TableArchive } from "@/extras/gateway/archive/archive";
import { ofNamespace } from "@/extras/gateway/namespaces";
import { refuse } from "@/extras/gateway/problems";
import { behindRefusal } from "@/extras/gateway/readiness";
import { blockJson, DESCENT_MAX, prunedRefusal, type Span, untilTip } from "@/extras/gateway/responses";
import { streamedBlockSchema } from "@/extras/gateway/schemas";
import type { GatewayTable } from "@/extras/gateway/table";
import { haltedRefusal } from "@/extras/gateway/tableRefusals";
import { type Tables, tableNamed } from "@/extras/gateway/tables";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { createListeners } from "@/lib/base/listeners";
import { err } from "@/lib/base/result";
import { toJson } from "@/lib/protocol/lightClient/json";
import { FREE } from "@/lib/server/http/budget";
import type { TraceEvent } from "@/lib/trace/trace";
import { parseEventType } from "@/lib/validator/session/arguments";
import { mount, responded } from "./endpoint";
import { type Cursor, joinFanOut } from "./fanOut";
import { type StartedTable, startedTable } from "./finalRoutes";
import type { Limits } from "./limits";
import { buildHeld, type Held, SMALL_BYTES } from "./memory";
import { bodiesParam, heightParam, namespaceParam, parse, tableParam } from "./parameters";
import { type Events, nextTold, streamTo } from "./sse";
import { blockEvent, type Variant } from "./tail";

/** Blocks read at once. */
const AHEAD = 64;

export function addStreamRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  mount(app, {
    id: "streamBlocks",
    method: "get",
    path: "/tables/{table}/stream/blocks",
    what: "Streams final blocks as server-sent events. The ID of each event is the height of its block.",
    hasPayloads: true,
    takes: {
      table: tableParam,
      from: heightParam.optional().describe("The first height. Default: the next block to become final."),
      bodies: bodiesParam,
      namespace: namespaceParam
        .optional()
        .describe("Send only this namespace's transactions, with a `proof` that none is omitted."),
    },
    headers: z.object({
      "last-event-id": z.string().optional().describe("Resume after this height. Overrides `from`."),
    }),
    response: streamedBlockSchema,
    responseType: "text/event-stream",
    async run({ table, from, bodies, namespace }, context) {
      const found = startedTable(tables, table);
      if (!found.ok) return responded(found);
      const last = parse(heightParam.optional(), context.req.header("last-event-id") || undefined, "last-event-id");
      if (!last.ok) return responded(last);
      const behind = (last.value ?? from) === undefined ? await behindRefusal(found.value.table) : undefined;
      if (behind !== undefined) return responded(err(behind));
      const next = last.value === undefined ? (from ?? found.value.archive.tip.height + 1) : last.value + 1;
      const halted = next > found.value.archive.tip.height ? haltedRefusal(found.value.table) : undefined;
      const refusal = halted ?? prunedRefusal(found.value.archive, next);
      if (refusal !== undefined) return responded(err(refusal));
      return streamTo(context, limits, blocksFrom(found.value, next, namespace ?? (bodies ? "bodies" : "ids")));
    },
  });
}

/** Before a stream that found no memory, or a failing database, tries again. */
const RETRY_MS = 1_000;

const blocksFrom =
  (started: StartedTable, from: number, variant: Variant): Events =>
  (reader, sendNow) => {
    const { table, archive } = started;
    const cursor: Cursor = { variant, sendNow, next: Math.max(1, from), wake: null };
    const tail = joinFanOut(started, cursor, reader.signal);
    /** The archive's height when it had no proof of the next block. */
    let unprovenAt = 0;

    function fromTail() {
      const part = tail.read(cursor.next, variant);
      if (part === null) return null;
      const { length } = part.bytes;
      const lease = length <= SMALL_BYTES ? FREE : reader.memory.responses.tryTake(reader.client, length);
      return lease && { ...part, lease };
    }

    const fromArchive = () =>
      buildHeld(reader, () => provenEvents(archive, cursor.next, variant)).then(
        (held) => (held.ok ? held.value : null),
        unlessOfDatabase,
      );

    return async () => {
      while (!reader.signal.aborted && !table.closed.aborted) {
        // An empty archive has started at an anchor. The client learns that when it connects again.
        if (cursor.next < archive.first) break;
        const { height } = archive.tip;
        if (height < cursor.next || height === unprovenAt) {
          // The client learns the reason when it connects again.
          if (table.failures().halted) break;
          await new Promise<void>((resolve) => {
            cursor.wake = resolve;
          });
          unprovenAt = 0;
          continue;
        }
        const part = fromTail() ?? (await fromArchive());
        if (part === null) await pause(RETRY_MS);
        else if (part.count > 0) {
          cursor.next += part.count;
          return part;
        } else {
          part.lease.release();
          unprovenAt = height;
        }
      }
      return null;
    };
  };

/** A stream outlasts a fault of the database. @throws any other fault */
function unlessOfDatabase(error: unknown): null {
  if (error instanceof DatabaseFailure) return null;
  throw error;
}

/** The next blocks as events, up to the first one that no certificate proves yet. */
async function provenEvents(archive: TableArchive, from: number, variant: Variant) {
  const blocks = await read(archive, untilTip(archive, { from, count: AHEAD }), variant);
  const heads = await archive.heads(from, blocks.length + DESCENT_MAX);
  const events: Uint8Array[] = [];
  for (const [at, block] of blocks.entries()) {
    // A block must never be sent under another height's ID, whatever the archive lacks.
    if (block.header.height !== from + at) break;
    const proof = heads.slice(at, at + 1 + DESCENT_MAX);
    const certified = proof.findIndex(({ certificate }) => certificate !== null);
    const certificate = proof[certified]?.certificate;
    // What proves this block comes with one of the next.
    if (!certificate) break;
    const descent = proof.slice(1, certified + 1).map(({ header }) => header);
    events.push(blockEvent(block, descent, certificate));
  }
  return { bytes: Buffer.concat(events), count: events.length };
}

async function read(archive: TableArchive, span: Span, variant: Variant) {
  if (typeof variant === "number") return ofNamespace(archive, variant, span);
  return (await archive.blocks(span.from, span.count, variant === "bodies")).map(blockJson);
}

export function addLiveRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  const typesParam = z
    .string()
    .transform((text) => text.split(","))
    .openapi({ type: "string", description: "A comma-separated list of event types." });
  mount(app, {
    id: "streamLive",
    method: "get",
    path: "/tables/{table}/stream/live",
    what: "Streams the events of the gateway's observer, in the format of `window.roundtable.on`. The events carry no proofs.",
    takes: { table: tableParam, types: typesParam },
    response: z.looseObject({ type: z.string() }),
    responseType: "text/event-stream",
    async run({ table, types }, context) {
      const found = tableNamed(tables, table);
      if (!found.ok) return responded(found);
      const unknown = types.find((type) => !isEventType(type));
      if (unknown !== undefined)
        return responded(err(refuse("malformed", `types: got ${unknown.slice(0, 40)}, want a known event type`)));
      return streamTo(context, limits, liveEvents(found.value, new Set(types.filter(isEventType))));
    },
  });
}

function isEventType(type: string): type is TraceEvent["type"] {
  try {
    return parseEventType(type) === type;
  } catch {
    return false;
  }
}

/** Events that may wait for a reader. A slower reader is told so by the end of the stream. */
const WAITING = { events: 1_000, bytes: 1024 * 1024 };

const liveEvents =
  ({ observer, closed }: GatewayTable, types: ReadonlySet<TraceEvent["type"]>): Events =>
  ({ client, memory, signal }) => {
    const waiting: Held[] = [];
    const arrived = createListeners<void>(() => undefined);
    let waitingBytes = 0;
    let isOver = false;

    function stop(): void {
      isOver = true;
      closed.removeEventListener("abort", stop);
      for (const unsubscribe of subscriptions.splice(0)) unsubscribe();
      for (const { lease } of waiting.splice(0)) lease.release();
      arrived.emit();
    }

    function add(event: TraceEvent): void {
      if (isOver) return;
      const bytes = Buffer.from(`data: ${JSON.stringify(toJson(event))}\n\n`);
      const isTooSlow = waiting.length >= WAITING.events || waitingBytes > WAITING.bytes;
      waitingBytes += bytes.length;
      const lease = waitingBytes <= SMALL_BYTES ? FREE : memory.responses.tryTake(client, bytes.length);
      if (lease !== null) waiting.push({ bytes, lease });
      if (lease === null || isTooSlow) stop();
      arrived.emit();
    }

    const subscriptions = [...types].map((type) => observer.on(type, add));
    signal.addEventListener("abort", stop);
    closed.addEventListener("abort", stop);
    return async () => {
      while (!isOver && waiting.length === 0) await nextTold(arrived, signal);
      const part = waiting.shift() ?? null;
      waitingBytes -= part?.bytes.length ?? 0;
      return part;
    };
  };
