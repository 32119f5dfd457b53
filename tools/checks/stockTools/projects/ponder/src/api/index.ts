import { db } from "ponder:api";
import { balance } from "ponder:schema";
import { Hono } from "hono";

export default new Hono().get("/balances", async (c) => {
  const rows = await db.select().from(balance).orderBy(balance.block);
  return c.json(rows.map(({ amount }) => Number(amount)));
});
