/** The endpoints that read final blocks. They answer from the archive, with proofs (extras/gateway/responses.ts). */
import type { OpenAPIHono, z } from "@hono/zod-openapi";
import type { TableArchive } from "@/extras/gateway/archive/archive";
import { namespaceBlocks } from "@/extras/gateway/namespaces";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { behindRefusal } from "@/extras/gateway/readiness";
import { block, blocks, consistency, head, headers, inclusion, seats, table } from "@/extras/gateway/responses";
import {
  blockSchema,
  blocksSchema,
  consistencySchema,
  headersSchema,
  headSchema,
  inclusionSchema,
  LIST_MAX,
  namespaceBlocksSchema,
  seatsSchema,
  tableSchema,
} from "@/extras/gateway/schemas";
import type { GatewayTable } from "@/extras/gateway/table";
import { type Tables, tableNamed } from "@/extras/gateway/tables";
import { err, ok, type Result } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Json } from "@/lib/protocol/lightClient/json";
import type { Description } from "./describe";
import { mount, responded } from "./endpoint";
import type { Limits } from "./limits";
import { bodiesParam, heightParam, namespaceParam, tableParam, txIdParam, wholeParam } from "./parameters";
import { boundedRead } from "./responses";

interface FinalRoute<T extends z.ZodRawShape, A extends z.ZodType> extends Omit<Description<T, A>, "method"> {
  /** Below the table's own path. */
  readonly path: string;
  /** Whether the response says where the chain ends. An archive that is behind must not give it. */
  readonly needsNewest?: (archive: TableArchive, asked: z.output<z.ZodObject<T>>) => boolean;
  readonly read: (
    archive: TableArchive,
    asked: z.output<z.ZodObject<T>>,
  ) => Promise<Result<Json<z.input<A>>, ApiRefusal>>;
}

const span = {
  from: heightParam.default(1).describe("The first height. Default: 1."),
  count: wholeParam(1, LIST_MAX)
    .default(20)
    .describe(`The maximum number of blocks to return, from 1 to ${LIST_MAX}. Default: 20.`),
};

export function addFinalRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  const add = <T extends z.ZodRawShape, A extends z.ZodType>(route: FinalRoute<T, A>) =>
    addOne(app, tables, limits, route);
  add({
    id: "getTable",
    path: "",
    what: "Returns the table's genesis, present parameters and newest final block.",
    takes: {},
    response: tableSchema,
    read: table,
  });
  add({
    id: "getHead",
    path: "/head",
    what: "Returns the header and certificate of the newest final block.",
    takes: {},
    response: headSchema,
    needsNewest: () => true,
    read: head,
  });
  add({
    id: "listHeaders",
    path: "/headers",
    what: "Lists the headers of consecutive final blocks.",
    takes: span,
    response: headersSchema,
    needsNewest: startsAboveTip,
    read: headers,
  });
  add({
    id: "listBlocks",
    path: "/blocks",
    what: "Lists consecutive final blocks.",
    hasPayloads: true,
    takes: { ...span, bodies: bodiesParam },
    response: blocksSchema,
    needsNewest: startsAboveTip,
    read: blocks,
  });
  add({
    id: "getBlock",
    path: "/blocks/{height}",
    what: "Returns one final block with its transactions and the data needed to verify them.",
    hasPayloads: true,
    takes: { height: heightParam.describe("The height of the block.") },
    response: blockSchema,
    needsNewest: ({ tip }, { height }) => height > tip.height,
    read: (archive, { height }) => block(archive, height),
  });
  add({
    id: "listNamespaceBlocks",
    path: "/namespaces/{namespace}/blocks",
    what: "Lists consecutive final blocks with one namespace's transactions and a proof that none is omitted.",
    hasPayloads: true,
    takes: { ...span, namespace: namespaceParam.describe("The namespace, from 0 to 2^32 - 1.") },
    response: namespaceBlocksSchema,
    needsNewest: startsAboveTip,
    read: (archive, { namespace, ...asked }) => namespaceBlocks(archive, namespace, asked),
  });
  add({
    id: "getInclusionProof",
    path: "/inclusion",
    what: "Returns the Merkle proof that a transaction is in the log at a given height.",
    takes: {
      id: txIdParam,
      height: heightParam.optional().describe("The height whose log root the proof leads to. Default: the newest."),
    },
    response: inclusionSchema,
    needsNewest: ({ tip }, { height }) => height === undefined || height > tip.height,
    read: (archive, { id, height }) => inclusion(archive, id as TxId, height),
  });
  add({
    id: "getConsistencyProof",
    path: "/consistency",
    what: "Returns the Merkle proof that the log at one height is a prefix of the log at a later height.",
    takes: { first: heightParam.describe("The earlier height."), second: heightParam.describe("The later height.") },
    response: consistencySchema,
    needsNewest: ({ tip }, { second }) => second > tip.height,
    read: (archive, { first, second }) => consistency(archive, first, second),
  });
  add({
    id: "listSeatChanges",
    path: "/seats",
    what: "Lists the changes of the validator set and the amendments, each certified by the previous set.",
    takes: { from: span.from },
    response: seatsSchema,
    read: (archive, { from }) => seats(archive, from),
  });
}

const startsAboveTip = ({ tip }: TableArchive, { from }: { readonly from: number }): boolean => from > tip.height;

const NOT_STARTED = refuse("not-started", "not all validators have signed the table's genesis yet", {
  retryAfterMs: 5_000,
});

export interface StartedTable {
  readonly table: GatewayTable;
  readonly archive: TableArchive;
}

export function startedTable(tables: Tables, name: string): Result<StartedTable, ApiRefusal> {
  const found = tableNamed(tables, name);
  if (!found.ok) return found;
  const { archive } = found.value;
  return archive === null ? err(NOT_STARTED) : ok({ table: found.value, archive });
}

function addOne<T extends z.ZodRawShape, A extends z.ZodType>(
  app: OpenAPIHono,
  tables: Tables,
  limits: Limits,
  { path, takes, read, needsNewest, ...description }: FinalRoute<T, A>,
): void {
  mount(app, {
    ...description,
    method: "get",
    path: `/tables/{table}${path}`,
    takes: { ...takes, table: tableParam },
    async run(asked, context) {
      const { table: name, ...rest } = asked as { readonly table: string };
      const found = startedTable(tables, name);
      if (!found.ok) return responded(found);
      const own = rest as z.output<z.ZodObject<T>>;
      const { table, archive } = found.value;
      const behind = needsNewest?.(archive, own) ? await behindRefusal(table) : undefined;
      if (behind !== undefined) return responded(err(behind));
      return boundedRead(context, limits, async () => responded(await read(archive, own)));
    },
  });
}
