/** A gateway at a running table, whose Postgres falls silent and comes back without its latest blocks. */
import { expect, onTestFinished, test } from "vitest";
import { startRelay } from "@/extras/postgres/testing/databaseRelay";
import { POSTGRES_FOLDER, runSql, startPostgres, urlAt } from "@/extras/postgres/testing/postgres";
import { startTestGateway } from "./testing/testGateway";

const SOON = { timeout: 30_000, interval: 50 };

test.skipIf(POSTGRES_FOLDER === undefined)(
  "health, readiness and metrics report a Postgres outage, and an open stream then delivers every block in order",
  async () => {
    const postgres = await startPostgres({ fsync: "off" });
    onTestFinished(postgres.remove);
    const relay = await startRelay(postgres.port);
    onTestFinished(relay.close);
    const gateway = await startTestGateway(
      { DATABASE_URL: `${urlAt(relay.port, "postgres")}?sslmode=disable` },
      { idleMs: 700 },
    );
    onTestFinished(gateway.close);
    const path = `/tables/${gateway.table.room}`;
    const height = (): number => gateway.table.archive?.tip.height ?? 0;
    const submit = async (text: string) => (await gateway.emit<{ id: string }>("/transactions", { text })).id;
    await submit("before");
    await expect.poll(height, SOON).toBeGreaterThan(1);

    relay.set("silent");
    const { database } = gateway.deps.tables;
    await expect.poll(() => database.state, SOON).toBe("unreachable");
    expect(await (await gateway.ask("/health")).json()).toMatchObject({ status: "degraded", database: "unreachable" });
    expect(await (await gateway.ask("/metrics")).text()).toContain('roundtable_database_state{state="unreachable"} 1');
    for (const asked of ["/ready", `${path}/blocks/1`]) {
      const refused = await gateway.ask(asked);
      expect([refused.status, refused.headers.get("retry-after")]).toEqual([503, "1"]);
      expect(await refused.text()).not.toContain(String(relay.port));
    }
    const id = await submit("meanwhile");
    const stream = await gateway.ask(`${path}/stream/blocks?from=1`);
    await runSql(postgres.url, "delete from blocks where height > 1; delete from transactions where height > 1");
    const lostHeight = height();

    relay.set("open");
    let text = "";
    const events = () => Array.from(text.matchAll(/^id: (\d+)\ndata: .*?"height":(\d+)/gm), ([, ...both]) => both);
    const reader = stream.body?.pipeThrough(new TextDecoderStream()).getReader();
    while (!text.includes(id) || events().length <= lostHeight) {
      const part = await reader?.read();
      text += part?.value ?? expect.fail("the stream has ended");
    }
    await reader?.cancel();
    expect(events()).toEqual(events().map((_, at) => [`${at + 1}`, `${at + 1}`]));
    await expect.poll(() => database.state, SOON).toBe("ok");
    expect(gateway.warnings).toContain("database: The database works again.");
    expect(gateway.warnings.join("\n"), "no stack trace").not.toMatch(/^\s+at /m);
  },
);
