/** The log level of each event of a headless validator or of a gateway's observer. */

import type { HeadlessEvent } from "@/extras/headless/events";
import type { LogLevel } from "@/lib/cli/log";

const LEVELS: Partial<Record<HeadlessEvent["event"], LogLevel>> = {
  failed: "error",
  warning: "warn",
  offline: "warn",
  waiting: "warn",
  refused: "warn",
  expired: "warn",
  unsendable: "warn",
  "round-failed": "warn",
  "disk-full": "warn",
};

export function levelOf(told: HeadlessEvent): LogLevel {
  if (told.event === "readiness" && told.reason !== null) return "warn";
  // The round that made its leader silent has had the warning.
  return told.event === "round-failed" && told.skipped ? "info" : (LEVELS[told.event] ?? "info");
}
