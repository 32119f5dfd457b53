/**
 * The gateway's figures for Prometheus. Gauges of a table are read when they are asked for; what happens in between is
 * counted as it happens. Labels are room codes, route patterns and codes of ours: nothing that a caller writes.
 */
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import { DIFFERS_GAUGE, differingSeats, STATE_GAUGES } from "@/extras/headless/ethereum/signals";
import { databaseMetrics } from "@/extras/postgres/client/health";
import { dropOldest } from "@/lib/base/recent";
import { hasUnboundedLog } from "@/lib/protocol/chain/features";
import { NULLIFY_REASONS, type NullifyReason } from "@/lib/protocol/chain/votes";
import { DELAY_GAUGES } from "@/lib/trace/delayGauges";
import { seatDelays } from "@/lib/trace/lateness";
import { silentSeats } from "@/lib/trace/phase";
import { REASONS, whyNotReady } from "./readiness";
import type { GatewayTable } from "./table";
import type { Tables } from "./tables";

export interface Metrics {
  readonly contentType: string;
  /** In the text format of Prometheus. */
  read(): Promise<string>;
  /** Counts what happens at a table from now on. */
  watch(table: GatewayTable): void;
  /** @param route its pattern, e.g. `/api/v1/tables/:table/blocks` */
  responded(route: string, method: string, status: number, seconds: number): void;
}

/** Submissions whose way to the log is timed. */
const TIMED_MAX = 50_000;
const FINALITY_SECONDS = [0.1, 0.25, 0.5, 1, 2, 4, 8, 16, 60];

/** @param streams how many are open @param restarts of this process since the web server began */
export function createMetrics(served: Tables, streams: () => number, restarts: number): Metrics {
  // Visitors can leave any number of tables behind.
  const isShown = (table: GatewayTable) =>
    served.isStandalone || table.observer.isInRoom() || !served.isDeserted(table);
  const tables: Tables = { ...served, all: () => served.all().filter(isShown) };
  const registry = new Registry();
  const registers = [registry];
  collectDefaultMetrics({ register: registry, prefix: "roundtable_" });
  addTableGauges(registry, tables);
  addReadiness(registry, tables);
  addDelayGauges(registry, tables);
  addStateGauges(registry, tables);
  const plain = (name: string, help: string, read: () => number) =>
    new Gauge({
      name: `roundtable_${name}`,
      help,
      registers,
      collect() {
        this.set(read());
      },
    });
  plain("streams_open", "Number of open event streams", streams);
  new Counter({
    name: "roundtable_gateway_restarts_total",
    help: "Restarts of the gateway process after a crash",
    registers,
  }).inc(restarts);
  const requests = new Counter({
    name: "roundtable_http_requests_total",
    help: "HTTP requests served",
    registers,
    labelNames: ["route", "method", "status"],
  });
  const durations = new Histogram({
    name: "roundtable_http_request_duration_seconds",
    help: "Time from receiving a request to the start of the response",
    registers,
    labelNames: ["route"],
  });
  return {
    contentType: registry.contentType,
    async read() {
      await dropOtherCounts(registry, tables);
      return `${await registry.metrics()}\n${databaseMetrics(served.database)}`;
    },
    watch: createWatch(registry),
    responded(route, method, status, seconds) {
      requests.inc({ route, method, status });
      durations.observe({ route }, seconds);
    },
  };
}

/** Removes what has been counted for tables that are now deserted or deleted. */
async function dropOtherCounts(registry: Registry, tables: Tables): Promise<void> {
  const shown = new Set<unknown>([undefined, ...tables.all().map(({ room }) => room)]);
  for (const { name } of registry.getMetricsAsArray()) {
    const metric = registry.getSingleMetric(name);
    if (!(metric instanceof Counter || metric instanceof Histogram)) continue;
    for (const { labels } of (await metric.get()).values)
      if (!shown.has(labels.table) && labels.le === undefined) metric.remove(labels);
  }
}

const tableGauge =
  (registry: Registry, tables: Tables) =>
  (name: string, help: string, read: (table: GatewayTable) => number | undefined) =>
    new Gauge({
      name: `roundtable_${name}`,
      help,
      labelNames: ["table"],
      registers: [registry],
      collect() {
        this.reset();
        for (const table of tables.all()) {
          const value = read(table);
          if (value !== undefined) this.set({ table: table.room }, value);
        }
      },
    });

/** Read from each table at the time of the question. */
function addTableGauges(registry: Registry, tables: Tables): void {
  const gauge = tableGauge(registry, tables);
  gauge("head_height", "Height of the last block in the archive", ({ archive }) => archive?.tip.height);
  gauge("first_height", "Height of the first block in the archive", ({ archive }) => archive?.first);
  gauge("table_observed", "1 while the table has an observer", ({ observer }) => Number(observer.isInRoom()));
  new Gauge({
    name: "roundtable_table_fault",
    help: "1 while the table is halted or its observer or archive has failed",
    labelNames: ["table", "fault"],
    registers: [registry],
    collect() {
      this.reset();
      for (const table of tables.all())
        for (const [error, isThere] of Object.entries(table.failures()))
          this.set({ table: table.room, fault: error }, Number(isThere));
    },
  });
  gauge(
    "silent_seats",
    "Validators that have not voted in a failed round, and whose votes have not arrived in time since",
    ({ observer }) => silentSeats(observer.view()),
  );
  gauge("mempool_transactions", "Pending transactions in the mempool", ({ observer }) => observer.view().pool.waiting);
  gauge("log_used_ratio", "Size of the log as a fraction of maxLogSize; absent in genesis version 3", ({ archive }) =>
    archive === null || hasUnboundedLog(archive.config.params)
      ? undefined
      : archive.tip.logSize / archive.config.params.maxLogSize,
  );
  gauge("archive_lag_blocks", "Final blocks that are not in the archive yet", ({ archive, observer }) =>
    archive === null
      ? undefined
      : Math.max(0, observer.view().tip.height + observer.view().behindBy - archive.tip.height),
  );
  gauge(
    "ethereum_lag_blocks",
    "Archived blocks that a running Ethereum chain has yet to execute",
    ({ evm }) => evm.lag() ?? undefined,
  );
  // From the archive's tip, because a gateway that was started at a table that stands still has seen no block.
  gauge("last_block_timestamp_seconds", "Unix time of the last final block", ({ archive, observer }) =>
    archive === null || archive.isRefilling || !observer.isInRoom() ? undefined : archive.tipTimeMs / 1_000,
  );
  new Gauge({
    name: "roundtable_mempool_bytes",
    help: "Total size of the pending transactions in the mempool",
    registers: [registry],
    labelNames: ["table"],
    async collect() {
      this.reset();
      for (const { room, observer } of tables.all()) {
        const pool = observer.isRunning() ? await observer.ask({ type: "pool" }).catch(() => null) : null;
        if (pool !== null) this.set({ table: room }, pool.bytes);
      }
    },
  });
  new Gauge({
    name: "roundtable_peers",
    help: "Peer connections of the gateway's observer",
    registers: [registry],
    labelNames: ["table", "role"],
    collect() {
      this.reset();
      for (const { room, observer } of tables.all()) {
        const { peers } = observer.view();
        const seats = peers.filter(({ seat }) => seat !== null).length;
        this.set({ table: room, role: "seat" }, seats);
        this.set({ table: room, role: "observer" }, peers.length - seats);
      }
    },
  });
  new Counter({
    name: "roundtable_transactions_final_total",
    help: "Transactions in the log",
    registers: [registry],
    labelNames: ["table"],
    collect() {
      this.reset();
      for (const { room, archive } of tables.all())
        if (archive !== null) this.inc({ table: room }, archive.tip.logSize);
    },
  });
}

/** Behind a web server, visitors leave their tables or never start them, which is no fault of the gateway. */
function addReadiness(registry: Registry, tables: Tables): void {
  const isInUse = (table: GatewayTable) =>
    tables.isStandalone || (table.networkId !== null && !tables.isDeserted(table));
  new Gauge({
    name: "roundtable_table_not_ready",
    help: "1 for the reason why /ready fails for the table. Behind a web server, only for started tables with a validator online",
    labelNames: ["table", "reason"],
    registers: [registry],
    async collect() {
      const checks = tables
        .all()
        .filter(isInUse)
        .map(async (table) => [table.room, await whyNotReady(table)] as const);
      const results = await Promise.all(checks);
      this.reset();
      for (const [table, unready] of results)
        for (const reason of REASONS) this.set({ table, reason }, Number(reason === unready?.reason));
    },
  });
}

/** The observer receives draws and proposals. Its mempool has few transactions besides those submitted to the gateway. */
function addDelayGauges(registry: Registry, tables: Tables): void {
  for (const [name, help, read] of DELAY_GAUGES)
    new Gauge({
      name: `roundtable_${name}`,
      help,
      labelNames: ["table", "seat"],
      registers: [registry],
      collect() {
        this.reset();
        for (const { room, observer } of tables.all())
          for (const delay of seatDelays(observer.view())) {
            const value = read(delay);
            if (value !== null) this.set({ table: room, seat: delay.seat }, value);
          }
      },
    });
}

function addStateGauges(registry: Registry, tables: Tables): void {
  for (const [name, help, read] of STATE_GAUGES)
    tableGauge(registry, tables)(name, help, ({ evm, observer }) => {
      const status = evm.status();
      return status === null ? undefined : read(status, observer.view());
    });
  new Gauge({
    name: `roundtable_${DIFFERS_GAUGE[0]}`,
    help: DIFFERS_GAUGE[1],
    labelNames: ["table", "seat", "name"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { room, evm, observer } of tables.all()) {
        const status = evm.status();
        for (const { seat, name } of status === null ? [] : differingSeats(status, observer.view()))
          this.set({ table: room, seat, name }, 1);
      }
    },
  });
}

function createWatch(registry: Registry): Metrics["watch"] {
  const counter = <L extends string>(name: string, help: string, ...labels: readonly L[]) =>
    new Counter({ name: `roundtable_${name}`, help, labelNames: ["table", ...labels], registers: [registry] });
  const submitted = counter("transactions_submitted_total", "Submitted transactions, by result", "result");
  const failed = counter(
    "rounds_failed_total",
    "Rounds that produced no block, without skipped rounds, by the reason that most validators gave",
    "reason",
  );
  const skipped = counter("rounds_skipped_total", "Rounds that ended at once, because their leader was silent");
  const evidence = counter("evidence_total", "Equivocations detected: a validator signed two conflicting messages");
  const finality = new Histogram({
    name: "roundtable_finality_duration_seconds",
    help: "Time from accepting a transaction until it is final",
    labelNames: ["table"],
    buckets: FINALITY_SECONDS,
    registers: [registry],
  });
  return ({ room: table, observer, grown, submissions }) => {
    const acceptedMs = new Map<string, number>();
    observer.onGenesis(() => evidence.inc({ table }, 0));
    submissions.add((outcomes) => {
      const nowMs = performance.now();
      const counts = new Map<string, number>();
      for (const outcome of outcomes) {
        const result = outcome.ok ? (outcome.value.duplicate ? "duplicate" : "accepted") : outcome.error.code;
        counts.set(result, (counts.get(result) ?? 0) + 1);
        if (outcome.ok && !outcome.value.duplicate) acceptedMs.set(outcome.value.id, nowMs);
      }
      for (const [result, count] of counts) submitted.inc({ table, result }, count);
      dropOldest(acceptedMs, TIMED_MAX);
    });
    grown.add(({ txIds }) => {
      const [labels, nowMs] = [{ table }, performance.now()];
      for (const id of acceptedMs.size === 0 ? [] : txIds) {
        const fromMs = acceptedMs.get(id);
        if (fromMs === undefined) continue;
        finality.observe(labels, (nowMs - fromMs) / 1_000);
        acceptedMs.delete(id);
      }
    });
    let isSkipped = false;
    observer.on("skipped", () => {
      isSkipped = true;
    });
    observer.on("certified", ({ certificate }) => {
      if (isSkipped) skipped.inc({ table });
      else if (certificate.type === "nullify") failed.inc({ table, reason: commonest(certificate.reasons) });
      isSkipped = false;
    });
    observer.on("accused", () => evidence.inc({ table }));
  };
}

function commonest(reasons: readonly NullifyReason[]): string {
  const count = (reason: NullifyReason): number => reasons.filter((each) => each === reason).length;
  const [most] = reasons.toSorted((a, b) => count(b) - count(a));
  return most === undefined ? "unknown" : NULLIFY_REASONS[most];
}
