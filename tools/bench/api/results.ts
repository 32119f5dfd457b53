/** The results of `npm run bench -- api`, and their table. */
import { unreachable } from "@/lib/base/assert";
import { median } from "@/lib/base/statistics";
import type { Machine, Source } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";
import type { CatchUpFigures, OverloadFigures } from "./capacity";
import type { ApiFigures } from "./ledger";
import type { Path } from "./paths";
import type { ReadersFigures } from "./readers";

export const PARTS = ["paths", "large", "readers", "catchup", "overload"] as const;

export type Part = (typeof PARTS)[number];

/** The measurements of one turn follow each other directly, so their ratio is not affected by the machine's drift. */
export type Measurement =
  | { readonly part: "paths"; readonly rate: number; readonly turns: readonly Readonly<Record<Path, ApiFigures>>[] }
  | { readonly part: "large"; readonly bytes: number; readonly turns: readonly ApiFigures[] }
  | {
      readonly part: "readers";
      readonly rate: number;
      readonly readers: number;
      readonly turns: readonly Readonly<Record<"one" | "many", ReadersFigures>>[];
    }
  | ({ readonly part: "catchup" } & CatchUpFigures)
  | ({ readonly part: "overload" } & OverloadFigures);

export type ApiRun = Measurement & Source & { readonly command: string };

export interface ApiResults extends Machine {
  readonly runs: readonly ApiRun[];
}

/** New runs replace all stored runs of the same part. */
export const withParts = (kept: readonly ApiRun[], runs: readonly ApiRun[]): readonly ApiRun[] =>
  [...kept.filter((old) => !runs.some(({ part }) => part === old.part)), ...runs].sort(
    (a, b) => PARTS.indexOf(a.part) - PARTS.indexOf(b.part),
  );

/** True if every reader saw every accepted transaction exactly once. */
export const isExact = (measurement: Measurement): boolean =>
  rowsOf(measurement).every(({ of }) =>
    of.every(({ lost, duplicated, dropped = 0 }) => lost + duplicated + dropped === 0),
  );

export function apiTable({ runs }: Pick<ApiResults, "runs">): string {
  const rows = runs.flatMap(rowsOf).map(({ what, result, of }) => {
    const errors = (["refused", "lost", "duplicated"] as const).filter((name) => sum(of, name) > 0);
    return [what, [result, ...errors.map((name) => `${figure(sum(of, name))} ${name}`)].join(", ")];
  });
  return markdownTable([["measurement", "result"], ...rows]);
}

type Counts = Pick<ApiFigures, "lost" | "duplicated"> & Partial<Pick<ReadersFigures, "refused" | "dropped">>;

interface Row {
  readonly what: string;
  readonly result: string;
  /** The runs behind the result. */
  readonly of: readonly Counts[];
}

function rowsOf(measured: Measurement): readonly Row[] {
  switch (measured.part) {
    case "paths": {
      const load = `${figure(measured.rate)} tx/s`;
      const on = (path: Path) => measured.turns.map((turn) => turn[path]);
      return [
        latencyRow(`${load} at the gateway's port`, on("gateway")),
        ratioRow(`${load} through the web server`, on("webServer"), on("gateway")),
        ratioRow(`${load} through the SDK, verified`, on("sdk"), on("gateway")),
      ];
    }
    case "large": {
      const megabytes = (median(measured.turns.map(({ tps }) => tps)) * measured.bytes) / 1e6;
      return [{ what: "64 KiB transactions, finalized", result: `${megabytes.toFixed(1)} MB/s`, of: measured.turns }];
    }
    case "readers": {
      const load = `${figure(measured.rate)} tx/s`;
      const [one, many] = [measured.turns.map((turn) => turn.one), measured.turns.map((turn) => turn.many)];
      const row = ratioRow(`${load} with ${figure(measured.readers)} stream readers`, many, one);
      const dropped = sum(many, "dropped");
      return [
        latencyRow(`${load} with 1 stream reader`, one),
        dropped === 0 ? row : { ...row, result: `${row.result}, dropped readers: ${figure(dropped)}` },
      ];
    }
    case "catchup": {
      const what = `a follower verifies ${figure(measured.transactions)} transactions`;
      return [{ what, result: `${figure(measured.tps)} tx/s`, of: [measured] }];
    }
    case "overload": {
      const times = measured.samples.map(({ seconds }) => seconds).join(" / ");
      const memoryRow = (name: string, field: "gatewayMib" | "validatorMib"): Row => ({
        what: `overload: RSS of ${name} after ${times} s`,
        result: `${measured.samples.map((sample) => figure(sample[field])).join(" / ")} MiB`,
        of: [measured],
      });
      return [
        { what: "overload: finalized", result: `${figure(measured.tps)} tx/s`, of: [measured] },
        memoryRow("the gateway", "gatewayMib"),
        memoryRow("a validator", "validatorMib"),
      ];
    }
    default:
      return unreachable(measured);
  }
}

const latencyRow = (what: string, of: readonly ApiFigures[]): Row => ({
  what,
  result: `p50 ${figure(latencyMs(of))} ms`,
  of,
});

function ratioRow(what: string, of: readonly ApiFigures[], baseline: readonly ApiFigures[]): Row {
  const ratio = latencyMs(of) / latencyMs(baseline);
  return { what, result: `p50 ratio ${ratio.toFixed(2)}`, of };
}

const latencyMs = (runs: readonly ApiFigures[]): number =>
  Math.round(median(runs.map(({ finalityMs }) => finalityMs.p50 ?? Number.POSITIVE_INFINITY)));
const sum = (runs: readonly Counts[], name: keyof Counts): number =>
  runs.reduce((total, run) => total + (run[name] ?? 0), 0);
