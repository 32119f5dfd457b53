/**
 * The log of a long-running command. LOG_LEVEL drops the less severe lines. LOG_FORMAT=json prints each line as a JSON
 * object on standard output. The console writes to the log too, because Next.js and other libraries use the console.
 */
import { format } from "node:util";
import { pino } from "pino";
import { err, ok, type Result } from "@/lib/base/result";

const LEVELS = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof LEVELS)[number];

export const LOG_VARIABLES = [
  ["LOG_LEVEL", `least severe level that is logged (${LEVELS.join(", ")}; default info)`],
  ["LOG_FORMAT", "text (default), or json for one JSON object per line on standard output"],
] as const;

interface LogSettings {
  readonly level: LogLevel;
  readonly isJson: boolean;
}

export function readLogSettings(env: Readonly<Record<string, string | undefined>>): Result<LogSettings, string> {
  const level = LEVELS.find((known) => known === (env.LOG_LEVEL?.trim().toLowerCase() || "info"));
  if (level === undefined) return err(`got LOG_LEVEL ${env.LOG_LEVEL}, want one of ${LEVELS.join(", ")}`);
  const form = env.LOG_FORMAT?.trim().toLowerCase() || "text";
  if (form !== "text" && form !== "json") return err(`got LOG_FORMAT ${env.LOG_FORMAT}, want text or json`);
  return ok({ level, isJson: form === "json" });
}

/** Writes one line to the log. `fields` appear only in the JSON format. */
export type Log = (level: LogLevel, message: string, fields?: object) => void;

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
    const settings = readLogSettings(process.env);
    if (settings.ok) return run(wanted, openLog(name, settings.value, outputOf?.(wanted) ?? process.stdout));
    console.error(settings.error);
    return 1;
  };

function openLog(name: string, { level, isJson }: LogSettings, output: NodeJS.WriteStream): Log {
  const formatters = { level: (label: string) => ({ level: label }) };
  const logger = pino({ name, level, formatters, timestamp: pino.stdTimeFunctions.isoTime }, output);
  for (const [method, severity] of CONSOLE_LEVELS) {
    if (!logger.isLevelEnabled(severity)) console[method] = () => undefined;
    else if (isJson) console[method] = (...parts: unknown[]) => logger[severity]({}, format(...parts));
    else if (output === process.stderr)
      console[method] = (...parts: unknown[]) => output.write(`${format(...parts)}\n`);
  }
  return (severity, message, fields = {}) => {
    if (isJson) logger[severity](fields, message);
    else if (logger.isLevelEnabled(severity)) output.write(`${message}\n`);
  };
}
