/**
 * Fills the generated blocks of docs/reference from the code. A block starts with `<!-- generated: KIND ARGUMENTS -->`
 * and ends with `<!-- end -->`; `kindsOf` lists the kinds. Text outside the blocks is written by hand.
 */

import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { createRelayerMetrics } from "@/extras/bridge/cli/monitor";
import { codesWith, problemOf as gatewayProblem, isApiCode } from "@/extras/gateway/problems";
import { createValidatorMetrics } from "@/extras/headless/cli/validator/metrics";
import { NO_VITALS } from "@/extras/headless/cli/validator/readiness";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";
import { problemSchema, problemOf as serverProblem } from "@/lib/network/signaling/problem";
import { CHANGE_BYTES_MIN, type IntegerParam, PARAMS, PRESETS } from "@/lib/protocol/chain/params";
import { noCounts, relayMetrics } from "@/lib/server/relay/metrics";
import { variableRows } from "@/lib/server/settings/read";
import { PROXY } from "@/lib/server/settings/variables";
import { readHelp } from "@/tools/testing/help";
import { callEntry, typeEntry } from "./calls";
import { commandEntry, variableTable } from "./commands";
import { formatTable } from "./formats";
import { endpointEntry, fieldTable, limitTable, metricTable, readGateway } from "./gateway";
import { code, paragraphs, table } from "./markdown";
import { rpcLimitTable } from "./rpcLimits";
import { readDeclared } from "./types";

const FOLDER = "docs/reference";
const BLOCK = /^(<!-- generated: ([\w-]+) ?(.*?) -->)\n[\s\S]*?^<!-- end -->/gm;
const TYPED_FILES = [
  "extras/sdk/index.ts",
  "lib/client/error.ts",
  "lib/browser/index.ts",
  "lib/validator/session/api.ts",
  "lib/validator/session/faults.ts",
  "lib/validator/session/seatsApi.ts",
  "lib/validator/session/status.ts",
  "lib/playwright/roundtable.ts",
  "lib/playwright/tab.ts",
  "lib/playwright/tabs.ts",
  "extras/devnet/devnet.ts",
  "extras/devnet/options.ts",
  "lib/scenarios/driver/rounds.ts",
  "lib/scenarios/driver/failDuring.ts",
];

export interface Page {
  /** Relative to the repository's root. */
  readonly path: string;
  readonly stored: string;
  /** The page with its blocks generated from the current code, not yet formatted. */
  readonly fresh: string;
}

export async function readPages(): Promise<readonly Page[]> {
  const kinds = await kindsOf();
  return readdirSync(resolve(ROOT, FOLDER)).map((name) => {
    const stored = readFileSync(resolve(ROOT, FOLDER, name), "utf8");
    const fresh = stored.replace(BLOCK, (_block, start: string, kind: string, args: string) => {
      const write = present(kinds[kind], `a generator for ${start} in ${name}`);
      return paragraphs([start, write(...args.split(" ")), "<!-- end -->"]);
    });
    return { path: `${FOLDER}/${name}`, stored, fresh };
  });
}

async function kindsOf(): Promise<Readonly<Record<string, (...args: readonly string[]) => string>>> {
  const helps = await readHelp();
  const gateway = await readGateway();
  const metrics: Readonly<Record<string, string>> = {
    validator: await createValidatorMetrics(() => NO_VITALS, 0).read(),
    server: relayMetrics(noCounts()),
    relayer: await createRelayerMetrics(() => null).read(),
  };
  const declared = readDeclared(TYPED_FILES);
  const helpOf = (name: string) => present(helps.get(name), `the command ${name}`);
  const named = (name: string) => present(declared.get(name), `the export ${name}`);
  const methodsOf = (name: string) => named(name).members.filter(({ source }) => /^\w+[(<]/.test(source));
  return {
    function: (name) => callEntry(named(name)),
    methods: (name, prefix) => paragraphs(methodsOf(name).map((method) => callEntry(method, prefix))),
    types: (...names) => paragraphs(names.map((name) => typeEntry(named(name)))),
    command: (name) => commandEntry(helpOf(name).replace(/npm (?:run )?([\w-]+)(?: --(?= ))?/, "roundtable $1")),
    variables: (...names) => variableTable(names.map(helpOf)),
    "proxy-variables": () =>
      table(
        ["Variable", "Description"],
        variableRows(PROXY).map(([name, what]) => [code(name), what]),
      ),
    parameters: parameterTable,
    endpoint: (id) => endpointEntry(gateway, id),
    fields: (name) => fieldTable(gateway, name),
    limits: () => limitTable(gateway),
    metrics: (of = "") => metricTable(metrics[of] ?? gateway.metrics),
    formats: formatTable,
    "rpc-limits": rpcLimitTable,
    codes: (of) =>
      table(
        ["Code", "Retryable", "Meaning"],
        named(of).members.map(({ name, source, description }) => [
          code(name),
          source.endsWith("true") ? "yes" : "no",
          description,
        ]),
      ),
    "gateway-errors": () => {
      const codes = Array.from({ length: 600 }, (_, status) => codesWith(status)).flat();
      return problemTable(codes.filter(isApiCode).map((each) => gatewayProblem({ code: each, detail: "" })));
    },
    "server-errors": () =>
      problemTable(problemSchema.shape.code.options.map((each) => serverProblem({ code: each, detail: "" }))),
  };
}

const problemTable = (problems: readonly { code: string; status: number; retryable: boolean; title: string }[]) =>
  table(
    ["Code", "Status", "Retryable", "Meaning"],
    problems.map((problem) => [code(problem.code), problem.status, problem.retryable ? "yes" : "no", problem.title]),
  );

/** A new table has no `maxLogSize`, and its transactions must be able to hold a validator set change. */
const { maxLogSize: _bounded, ...NEW_TABLE_PARAMS } = {
  ...PARAMS,
  maxTxBytes: { ...PARAMS.maxTxBytes, min: CHANGE_BYTES_MIN },
  maxBlockBytes: { ...PARAMS.maxBlockBytes, min: CHANGE_BYTES_MIN },
};

/** The integer parameters that every preset sets. */
const parameterTable = (): string =>
  table(
    ["Parameter", "Minimum", "Maximum", ...Object.keys(PRESETS).map(code)],
    Object.entries(NEW_TABLE_PARAMS).flatMap(([name, spec]) => {
      if (spec.type !== "integer" || "isOptional" in spec) return [];
      return [
        [
          code(name),
          spec.min,
          spec.max,
          ...Object.values(PRESETS).map((preset) => Number(preset[name as IntegerParam])),
        ],
      ];
    }),
  );
