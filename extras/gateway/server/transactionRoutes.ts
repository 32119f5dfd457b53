/** The endpoints that tell what has become of a transaction. */
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import { behindRefusal } from "@/extras/gateway/readiness";
import { receiptOf } from "@/extras/gateway/receipt";
import { receiptSchema, transactionStateSchema } from "@/extras/gateway/schemas";
import { type State, stateOf } from "@/extras/gateway/state";
import type { Tables } from "@/extras/gateway/tables";
import { err } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import { json, mount, problem, responded } from "./endpoint";
import { type StartedTable, startedTable } from "./finalRoutes";
import type { Limits } from "./limits";
import { tableParam, txIdParam, wholeParam } from "./parameters";
import { boundedRead } from "./responses";
import { WAIT_MS_MAX } from "./submitRoutes";

const waiting = {
  wait: z.enum(["final"], "want final").optional().openapi({
    description:
      "Set to `final` to delay the response until the transaction is final or refused, or `waitMs` has passed.",
  }),
  waitMs: wholeParam(1, WAIT_MS_MAX)
    .optional()
    .openapi({ description: `How long to wait, in milliseconds, 1 to ${WAIT_MS_MAX}. Default: ${WAIT_MS_MAX}.` }),
};

export function addTransactionRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  mount(app, {
    id: "getTransaction",
    method: "get",
    path: "/tables/{table}/transactions/{id}",
    what: "Returns the state of a transaction, and its receipt once it is final.",
    hasPayloads: true,
    takes: { table: tableParam, id: txIdParam, ...waiting },
    response: transactionStateSchema,
    async run(asked, context) {
      const found = startedTable(tables, asked.table);
      if (!found.ok) return problem(found.error);
      const { archive } = found.value;
      const id = asked.id as TxId;
      // Both may wait, and must not hold up other reads meanwhile.
      const state = await (asked.wait === undefined
        ? currentState(found.value, id)
        : awaitedState(found.value, id, asked.waitMs ?? WAIT_MS_MAX, context.req.raw.signal));
      if (!state.ok || state.value.type !== "final") return responded(state);
      return boundedRead(context, limits, async () => {
        const receipt = await receiptOf(archive, id);
        return receipt.ok ? json({ ...state.value, receipt: receipt.value }) : problem(receipt.error);
      });
    },
  });
  mount(app, {
    id: "getReceipt",
    method: "get",
    path: "/tables/{table}/transactions/{id}/receipt",
    what: "Returns the receipt of a final transaction, which proves its position in the log and can be verified offline.",
    hasPayloads: true,
    takes: { table: tableParam, id: txIdParam },
    response: receiptSchema,
    async run({ table, id }, context) {
      const found = startedTable(tables, table);
      if (!found.ok) return problem(found.error);
      const behind = await unlessArchived(found.value, id as TxId);
      if (behind !== undefined) return problem(behind);
      return boundedRead(context, limits, async () => responded(await receiptOf(found.value.archive, id as TxId)));
    },
  });
}

async function currentState(started: StartedTable, id: TxId): Promise<State> {
  const behind = await unlessArchived(started, id);
  const state = await stateOf(started.table, started.archive, id);
  return behind !== undefined && state.ok && state.value.type === "unknown" ? err(behind) : state;
}

/** An unknown transaction is waited for too, because another gateway may have accepted it. */
async function awaitedState(started: StartedTable, id: TxId, waitMs: number, signal: AbortSignal): Promise<State> {
  const { waiters, closed } = started.table;
  // The wait starts first, so that it misses no block that arrives during the lookup.
  const waiter = waiters.add(id, waitMs, signal);
  try {
    const state = await currentState(started, id);
    if (waiter === null || !state.ok || state.value.type === "final" || state.value.type === "refused") return state;
    await waiter.ended;
    // A closed table has no observer to ask.
    return signal.aborted || closed.aborted ? state : await currentState(started, id);
  } finally {
    waiter?.end();
  }
}

/** An archive that is behind cannot tell that a transaction is not final. */
const unlessArchived = async ({ table, archive }: StartedTable, id: TxId) =>
  table.pace.isCurrent() || (await archive.find(id)) !== null ? undefined : behindRefusal(table);
