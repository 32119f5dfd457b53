/** The endpoints that tell what has become of a transaction. */
import type { OpenAPIHono } from "@hono/zod-openapi";
import { behindRefusal } from "@/lib/gateway/readiness";
import { receiptOf } from "@/lib/gateway/receipt";
import { receiptSchema, transactionStateSchema } from "@/lib/gateway/schemas";
import { stateOf } from "@/lib/gateway/state";
import type { Tables } from "@/lib/gateway/tables";
import type { TxId } from "@/lib/protocol/chain/ids";
import { answered, json, mount, problem } from "./endpoint";
import { type StartedTable, startedTable } from "./finalRoutes";
import type { Limits } from "./limits";
import { tableParam, txIdParam } from "./parameters";
import { boundedRead } from "./responses";

export function addTransactionRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  mount(app, {
    id: "getTransaction",
    method: "get",
    path: "/tables/{table}/transactions/{id}",
    what: "Returns the state of a transaction, and its receipt once it is final.",
    hasPayloads: true,
    takes: { table: tableParam, id: txIdParam },
    response: transactionStateSchema,
    async run(asked, context) {
      const found = startedTable(tables, asked.table);
      if (!found.ok) return problem(found.error);
      const { table, archive } = found.value;
      const id = asked.id as TxId;
      // It may wait for the archive, and must not hold up other reads meanwhile.
      const behind = await unlessArchived(found.value, id);
      const state = await stateOf(table, archive, id);
      if (behind !== undefined && state.ok && state.value.type === "unknown") return problem(behind);
      if (!state.ok || state.value.type !== "final") return answered(state);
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
      return boundedRead(context, limits, async () => answered(await receiptOf(found.value.archive, id as TxId)));
    },
  });
}

/** An archive that is behind cannot tell that a transaction is not final. */
const unlessArchived = async ({ table, archive }: StartedTable, id: TxId) =>
  table.pace.isCurrent() || (await archive.find(id)) !== null ? undefined : behindRefusal(table);
