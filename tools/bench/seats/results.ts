/** The results of `npm run bench -- seats`, and their tables. */
import type { Machine, Source } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";
import type { DegradedRun } from "./degraded";
import type { RealRun } from "./real";
import type { SeatsRun } from "./simulate";

/** A simulation gives the same result on every machine, so no machine is stored. */
export interface SeatsResults extends Source {
  readonly command: string;
  readonly runs: readonly SeatsRun[];
  readonly degraded: readonly DegradedRun[];
}

/** The results with `--real`. */
export interface RealSeatsResults extends Machine {
  readonly runs: readonly (RealRun & Source)[];
}

export function seatsTable({ command, runs }: Pick<SeatsResults, "command" | "runs">): string {
  const rows = runs.map((run) => [
    String(run.seats),
    `${figure(run.finalityMs.p50 ?? 0)} / ${figure(run.finalityMs.p99 ?? 0)}`,
    run.blocksPerSecond.toFixed(1),
    run.sentKbPerSecond.toFixed(1),
    run.messagesPerBlock.toFixed(1),
    `${run.votesPercent.toFixed(0)} %`,
  ]);
  const head = [
    "validators",
    "latency p50 / p99, ms",
    "blocks/s",
    "sent per validator, kB/s",
    "messages per validator and block",
    "votes, share of bytes",
  ];
  return `\`${command}\`:\n\n${markdownTable([head, ...rows])}`;
}

export const degradedTable = ({ degraded }: Pick<SeatsResults, "degraded">): string =>
  markdownTable([
    ["table", "p50/p90, ms"],
    ...degraded.map(({ name, finalityMs: { p50, p90 } }) => [name, `${figure(p50 ?? 0)}/${figure(p90 ?? 0)}`]),
  ]);

export function realSeatsTable({ runs }: Pick<RealSeatsResults, "runs">): string {
  const rows = runs.map((run) => [
    `${run.seats}${run.links === "webrtc" ? ", `--webrtc`" : ""}`,
    `\`${run.preset}\`, ${run.rate}`,
    `${secondsOf(run.finalityMs.p50)} / ${secondsOf(run.finalityMs.p99)}`,
    run.blocksPerSecond.toFixed(2),
    `${run.messagesPerBlock.toFixed(0)} / ${run.sentKbPerBlock.toFixed(1)}`,
    run.processorMsPerBlock.toFixed(0),
    `${run.lost} / ${run.doubled}`,
    `${run.processors.validators.toFixed(1)} / ${run.processors.others.toFixed(1)}`,
  ]);
  const head = [
    "validators",
    "preset, tx/s",
    "latency p50 / p99, s",
    "blocks/s",
    "sent per validator and block: messages / kB",
    "CPU time per validator and block, ms",
    "lost / duplicated",
    "CPUs used: validators / other programs",
  ];
  return `${markdownTable([head, ...rows])}\n\n${idleLinks(runs)}`;
}

function idleLinks(runs: readonly RealRun[]): string {
  const ofKind = (kind: RealRun["links"], name: string): string[] => {
    const run = runs.findLast(({ links }) => links === kind);
    return run === undefined ? [] : [`${run.idleLinkMs.toFixed(2)} ms over ${name} (${run.seats} validators)`];
  };
  const each = [...ofKind("tcp", "TCP"), ...ofKind("webrtc", "WebRTC")].join(", and ");
  return `CPU time per second for each end of an idle link: ${each}.`;
}

const secondsOf = (ms: number | null): string => ((ms ?? 0) / 1_000).toFixed(1);
