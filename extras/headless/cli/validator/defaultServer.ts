/**
 * A validator with a genesis file may run without a web server. If its operator names none, it still tries the default
 * server, which starts a table on one machine, but reports nothing about that server until the server has responded.
 */
import type { HeadlessEvent } from "@/extras/headless/events";

type Emit = (event: HeadlessEvent) => void;

export function ignoringAbsentServer(origin: string, emit: Emit): Emit {
  const detail = `a --peer that has the table, or a server that starts the table (--server, default ${origin})`;
  let hasResponded = false;
  return (event) => {
    hasResponded ||= event.event === "online";
    if (hasResponded) return emit(event);
    if (event.event === "offline" || (event.event === "warning" && event.code === "unreachable")) return;
    emit(event.event === "waiting" && event.what === "server" ? { ...event, detail } : event);
  };
}
