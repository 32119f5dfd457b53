/** A headless validator's metrics for Prometheus. Gauges are read from the validator's view at each request. */

import { Counter, collectDefaultMetrics, Gauge, Registry } from "prom-client";
import { connectedSeats } from "@/extras/headless/attendance";
import { DIFFERS_GAUGE, differingSeats, STATE_GAUGES } from "@/extras/headless/ethereum/signals";
import type { HeadlessEvent } from "@/extras/headless/events";
import { VERSION } from "@/lib/base/version";
import { DELAY_GAUGES } from "@/lib/trace/delayGauges";
import { seatDelays } from "@/lib/trace/lateness";
import { silentSeats } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import { clockAheadMs, isDiskFull, missingIn, REASONS, stuckIn, type Vitals, whyNotReady } from "./readiness";

export interface ValidatorMetrics {
  readonly contentType: string;
  /** In the text format of Prometheus. */
  read(): Promise<string>;
  count(event: HeadlessEvent): void;
}

const PREFIX = "roundtable_validator_";

/** Each gauge's name, help text and value. A value that is not known yet is NaN. */
const GAUGES: readonly (readonly [
  string,
  string,
  (view: View, vitals: Vitals) => number | boolean | null | undefined,
])[] = [
  ["ready", "1 while /ready responds with 200", (_, vitals) => whyNotReady(vitals).length === 0],
  ["voting", "1 while the validator has a seat and votes", ({ mode }) => mode.type === "validating"],
  ["seat", "The validator's seat; NaN for an observer", ({ seat }) => seat],
  ["height", "Height of the last final block", ({ tip }) => tip.height],
  ["log_size", "Transactions in the log", ({ final }) => final],
  ["behind_blocks", "Final blocks that the validator has yet to sync", ({ behindBy }) => behindBy],
  ["missing_blocks", "Older blocks that the validator has yet to backfill", ({ missing }) => missing],
  ["seats", "Size of the validator set", ({ table }) => table?.n],
  ["quorum", "Validators that form a quorum", ({ table }) => table?.q],
  ["connected_seats", "Connected validators, including this one", (view) => connectedSeats(view).size],
  ["silent_seats", "Validators whose rounds this one skips, because their votes do not arrive in time", silentSeats],
  ["stuck", "1 while lost stores keep the table from a quorum", (_, vitals) => stuckIn(vitals) !== null],
  [
    "pending_motions",
    "Amendments and removals that connected validators ask for",
    ({ agenda }) => agenda.motions.length,
  ],
  ["mempool_transactions", "Pending transactions in the mempool", ({ pool }) => pool.waiting],
  ["own_pending_transactions", "Transactions that were accepted here and are not final", ({ pool }) => pool.own],
  ["disk_full", "1 while the validator or its executor lacks disk space", (_, vitals) => isDiskFull(vitals)],
  [
    "log_used_ratio",
    "Used part of the log's limit, from 0 to 1",
    ({ table, final }) => table && final / table.params.maxLogSize,
  ],
  [
    "answers_late_blocks",
    "Age of the oldest block with sealed transactions that may lack this validator's answer",
    (_, { duties }) => duties?.answersLateBlocks,
  ],
  [
    "clock_ahead_seconds",
    "How far this clock is ahead of the other validators' clocks; negative if it is behind",
    (view) => (clockAheadMs(view) ?? Number.NaN) / 1_000,
  ],
  [
    "server_reachable",
    "1 while the web server is reachable; a running table does not need it",
    (_, { isOnline }) => isOnline,
  ],
  [
    "disputed",
    "1 if former validators have signed a conflicting old block since this process started",
    ({ dispute }) => dispute !== null,
  ],
  [
    "ethereum_lag_blocks",
    "Final blocks that the Ethereum chain's executor has yet to execute",
    ({ tip }, { execution }) => Math.max(0, tip.height - (execution?.height ?? Number.NaN)),
  ],
  [
    "l1_unreadable",
    "1 while the validator cannot read the Layer 1, and so reports no deposits; NaN without one",
    (_, { execution }) => (execution?.l1Error === undefined ? null : execution.l1Error !== null),
  ],
  ...STATE_GAUGES.map(
    ([name, help, read]) =>
      [name, help, (view: View, { execution }: Vitals) => execution?.status && read(execution.status, view)] as const,
  ),
];

type Sample = readonly [labels: Readonly<Record<string, string | number>>, value: boolean];

/** One sample for each validator of the current set. */
const bySeat = ({ view }: Vitals, seats: readonly number[]): readonly Sample[] =>
  (view.table?.validators ?? []).map(({ name }, seat) => [{ seat, name }, seats.includes(seat)]);

/** The gauges with labels: name, help text, label names and samples. */
const LABELLED: readonly (readonly [string, string, readonly string[], (vitals: Vitals) => readonly Sample[]])[] = [
  ["info", "Always 1; the label `version` is the release", ["version"], () => [[{ version: VERSION }, true]]],
  [
    "not_ready",
    "1 for each `reason` why /ready responds with 503",
    ["reason"],
    (vitals) => {
      const found = whyNotReady(vitals).map(({ reason }) => reason);
      return REASONS.map((reason) => [{ reason }, found.includes(reason)]);
    },
  ],
  [
    "seat_silent",
    "1 if the validator with this `seat` and `name` has not voted in a failed round, and no later vote has arrived in time",
    ["seat", "name"],
    (vitals) =>
      bySeat(
        vitals,
        vitals.view.seats.flatMap(({ silence }) => silence?.seat ?? []),
      ),
  ],
  [
    "seat_missing",
    "1 if the validator with this `seat` and `name` is not connected, or has not voted in an overdue round",
    ["seat", "name"],
    (vitals) =>
      bySeat(
        vitals,
        missingIn(vitals).map(({ seat }) => seat),
      ),
  ],
  [
    "seat_release",
    "Always 1; `release` is the release of the validator with this `seat` and `name`, or `unknown`",
    ["seat", "name", "release"],
    ({ view: { table, agenda } }) =>
      (table?.validators ?? []).map(({ name }, seat) => [
        { seat, name, release: agenda.releases[seat] ?? "unknown" },
        true,
      ]),
  ],
  [
    "seat_signed_twice",
    "1 if this node holds evidence that the validator with this `seat` and `name` signed conflicting messages",
    ["seat", "name"],
    (vitals) => bySeat(vitals, vitals.duties?.accused ?? []),
  ],
  [
    ...DIFFERS_GAUGE,
    ["seat", "name"],
    (vitals) => {
      const status = vitals.execution?.status;
      const seats = status && differingSeats(status, vitals.view).map(({ seat }) => seat);
      return seats ? bySeat(vitals, seats) : [];
    },
  ],
];

/** @param restarts how often the supervisor has restarted the validator after a crash */
export function createValidatorMetrics(vitals: () => Vitals, restarts: number): ValidatorMetrics {
  const view = (): View => vitals().view;
  const registry = new Registry();
  const registers = [registry];
  collectDefaultMetrics({ register: registry, prefix: "roundtable_" });
  for (const [name, help, read] of GAUGES)
    new Gauge({
      name: PREFIX + name,
      help,
      registers,
      collect() {
        this.set(Number(read(view(), vitals()) ?? Number.NaN));
      },
    });
  for (const [name, help, labelNames, read] of LABELLED)
    new Gauge({
      name: PREFIX + name,
      help,
      labelNames,
      registers,
      collect() {
        this.reset();
        for (const [labels, value] of read(vitals())) this.set(labels, Number(value));
      },
    });
  for (const [name, help, read] of DELAY_GAUGES)
    new Gauge({
      name: PREFIX + name,
      help,
      labelNames: ["seat"],
      registers,
      collect() {
        this.reset();
        for (const delay of seatDelays(view())) {
          const value = read(delay);
          if (value !== null) this.set({ seat: delay.seat }, value);
        }
      },
    });
  const counter = (name: string, help: string, ...labelNames: string[]) =>
    new Counter({ name: PREFIX + name, help, labelNames, registers });
  counter("restarts_total", "Restarts of the validator process after a crash").inc(restarts);
  const signed = counter("blocks_signed_total", "Final blocks whose certificate has this validator's vote");
  const proposed = counter("blocks_proposed_total", "Final blocks that this validator proposed");
  const failed = counter("rounds_failed_total", "Rounds that produced no block, without skipped rounds");
  const skipped = counter("rounds_skipped_total", "Rounds that ended at once, because their leader was silent");
  const warnings = counter("warnings_total", "Warnings, by the code that the log shows", "code");
  return {
    contentType: registry.contentType,
    read: () => registry.metrics(),
    count(event) {
      if (event.event === "round-failed") (event.skipped ? skipped : failed).inc();
      else if (event.event === "warning") warnings.inc({ code: event.code });
      else if (event.event === "block" && event.signers !== null) {
        const { seat } = view();
        if (seat !== null && event.signers.includes(seat)) signed.inc();
        if (event.proposer === seat) proposed.inc();
      }
    },
  };
}
