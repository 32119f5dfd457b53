/** The results of `npm run bench -- relay`, their targets, and their tables. */
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";

/** The p50 latency in milliseconds of four validators, by the transport between them. */
export type LatencyFigures = Readonly<Record<"webrtc" | "tcp" | "server", number>>;

export interface HallFigures {
  readonly seats: number;
  readonly cores: number;
  readonly packetsPerBlock: number;
  readonly kbPerBlock: number;
  readonly mbPerHour: number;
  readonly failedRounds: number;
}

export interface NeighbourPhase {
  readonly signalP99Ms: number;
  readonly packetP99Ms: number;
  readonly packetsPerSecond: number;
  readonly kbPerSecond: number;
  readonly cores: number;
}

export type NeighbourFigures = Readonly<Record<"quiet" | "small" | "large", NeighbourPhase>>;

export interface RelayFigures {
  readonly latency?: LatencyFigures;
  readonly hall?: HallFigures;
  readonly neighbour?: NeighbourFigures;
}

export interface RelayResults extends Origin, RelayFigures {
  readonly command: string;
}

const TARGETS = { latencyRatio: 1.5, cores: 0.25, neighbourRatio: 2 };

/** A sentence for each target that the figures miss. */
export function missedTargets({ latency, hall, neighbour }: RelayFigures): readonly string[] {
  const floods = neighbour ? [neighbour.small, neighbour.large] : [];
  const slowdown = (key: keyof NeighbourPhase) =>
    Math.max(0, ...floods.map((flood) => flood[key] / (neighbour?.quiet[key] ?? 1)));
  const rows = [
    ["Relayed latency over WebRTC's", latency ? latency.server / latency.webrtc : 0, TARGETS.latencyRatio],
    ["The server's CPU use", hall?.cores ?? 0, TARGETS.cores],
    ["The p99 of signaling over the quiet one", slowdown("signalP99Ms"), TARGETS.neighbourRatio],
    ["The p99 of a packet over the quiet one", slowdown("packetP99Ms"), TARGETS.neighbourRatio],
  ] as const;
  return rows.flatMap(([what, got, max]) => (got <= max ? [] : [`${what} is ${got.toFixed(2)}, want at most ${max}.`]));
}

export function relayTable({ command, latency, hall, neighbour }: RelayResults): string {
  const tables = [latency && latencyTable(latency), hall && hallTable(hall), neighbour && neighbourTable(neighbour)];
  return [`\`${command}\`:`, ...tables.filter((table) => table !== undefined)].join("\n\n");
}

const latencyTable = ({ webrtc, tcp, server }: LatencyFigures): string =>
  markdownTable([
    ["links of 4 validators", "p50, ms", "relayed / this"],
    ...Object.entries({ "the relay": server, WebRTC: webrtc, TCP: tcp }).map(([name, ms]) => [
      name,
      figure(ms),
      (server / ms).toFixed(2),
    ]),
  ]);

const hallTable = (hall: HallFigures): string =>
  markdownTable([
    ["relayed seats", "server's CPU, cores", "packets per block", "kB per block", "MB per hour", "failed rounds"],
    [hall.seats, hall.cores, hall.packetsPerBlock, hall.kbPerBlock, hall.mbPerHour, hall.failedRounds].map(figure),
  ]);

function neighbourTable({ quiet, small, large }: NeighbourFigures): string {
  const row = (name: string, key: keyof NeighbourPhase, hasRatio = false) => [
    name,
    figure(quiet[key]),
    ...[small, large].map(
      (flood) => figure(flood[key]) + (hasRatio ? ` (${(flood[key] / quiet[key]).toFixed(2)}×)` : ""),
    ),
  ];
  return markdownTable([
    ["another room sends", "nothing", "packets of 64 bytes", "packets of 16 KiB"],
    row("signaling request, p99, ms", "signalP99Ms", true),
    row("relayed packet, p99, ms", "packetP99Ms", true),
    row("all packets per second", "packetsPerSecond"),
    row("all kB per second", "kbPerSecond"),
    row("server's CPU, cores", "cores"),
  ]);
}
