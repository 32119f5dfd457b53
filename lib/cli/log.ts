/**
 * The log of a long-running command. LOG_LEVEL drops the less severe lines. LOG_FORMAT=json prints each line as a JSON
 * object on standard output. The console writes to the log too, because Next.js and other libraries use the console.
 *
 * A text line begins with its time. Two kinds of line have no time, because they are the command's result: what
 * `console.log` announces, such as the address that programs wait for, and an error that prevents the start.
 */
import { format } from "node:util";
import { pino } from "pino";
import { VERSION } from "@/lib/base/version";
import { readVariables, type Values } from "@/lib/server/settings/read";
import { LOG } from "@/lib/server/settings/variables";

type LogSettings = Values<typeof LOG>;
export type LogLevel = LogSettings["LOG_LEVEL"];

export interface Log {
  /** Writes one line to the log. `fields` appear only in the JSON format. */
  (level: LogLevel, message: string, fields?: object): void;
  readonly isJson: boolean;
  /** Logs the release. @param where completes the command's name, as in "listens at …" */
  started(where: string, fields?: object): void;
}

const CONSOLE_LEVELS = [
  ["debug", "debug"],
  ["log", "info"],
  ["info", "info"],
  ["warn", "warn"],
  ["error", "error"],
] as const;

/**
 * Wraps the work of a command, so that it starts with the log open. Invalid settings end the command with code 1.
 * @param outputOf chooses the stream of the log, for a command that reserves standard output for its result
 */
export const withLog =
  <T>(name: string, run: (wanted: T, log: Log) => Promise<number>, outputOf?: (wanted: T) => NodeJS.WriteStream) =>
  async (wanted: T): Promise<number> => {
    const settings = readVariables(LOG, process.env);
    if (settings.ok) return run(wanted, openLog(name, settings.value, outputOf?.(wanted) ?? process.stdout));
    console.error(settings.error);
    return 1;
  };

export function openLog(name: string, settings: LogSettings, output: NodeJS.WriteStream): Log {
  const [level, isJson] = [settings.LOG_LEVEL, settings.LOG_FORMAT === "json"];
  const formatters = { level: (label: string) => ({ level: label }) };
  const logger = pino({ name, level, formatters, timestamp: pino.stdTimeFunctions.isoTime }, output);
  let hasBegun = false;
  const stamp = (severity: LogLevel): string => {
    hasBegun = true;
    return `${new Date().toISOString()} ${severity.toUpperCase().padEnd(5)} `;
  };
  for (const [method, severity] of CONSOLE_LEVELS) {
    const stream = severity === "warn" || severity === "error" ? process.stderr : output;
    if (!logger.isLevelEnabled(severity)) console[method] = () => undefined;
    else if (isJson) console[method] = (...parts: unknown[]) => logger[severity]({}, format(...parts));
    else
      console[method] = (...parts: unknown[]) => {
        const isResult = method === "log" || (method === "error" && !hasBegun);
        stream.write(`${isResult ? "" : stamp(severity)}${format(...parts)}\n`);
      };
  }
  const log = (severity: LogLevel, message: string, fields: object = {}): void => {
    if (isJson) logger[severity](fields, message);
    else if (logger.isLevelEnabled(severity)) output.write(`${stamp(severity)}${oneLine(message)}\n`);
  };
  return Object.assign(log, {
    isJson,
    started(where: string, fields: object = {}) {
      hasBegun = true;
      log("info", `Roundtable ${VERSION} on Node.js ${process.versions.node}: the ${name} ${where}`, {
        version: VERSION,
        ...fields,
      });
    },
  });
}

/** A message can quote a peer, which must not be able to forge a line or to control the terminal. */
const oneLine = (message: string): string =>
  message.replace(/[\p{Cc}\u2028\u2029]/gu, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);
