/** A standalone gateway in a child process that is restarted when it crashes. keepGateway.ts keeps a web server's gateway. */
import { onUnread } from "@/lib/cli/command";
import { supervise } from "@/lib/cli/supervise";

/** The child listens, and has printed its address. */
export interface Listening {
  readonly port: number;
}

/** Resolves to the exit code. */
export function superviseGateway(): Promise<number> {
  let port: number | null = null;
  let restarts = 0;
  const supervisor = supervise<Listening, never>({
    command: "gateway",
    // Clients know the port of the first run, also if the system has chosen it.
    env: () => ({
      ROUNDTABLE_GATEWAY_RESTARTS: String(restarts),
      ...(port !== null && { GATEWAY_PORT: String(port), ROUNDTABLE_GATEWAY_ANNOUNCED: "1" }),
    }),
    onMessage(listening) {
      port = listening.port;
    },
    onCrash(detail, willRestart) {
      restarts++;
      console.error(`${willRestart ? "warning" : "failed"}: ${detail}`);
    },
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, supervisor.stop);
  onUnread(supervisor.stop);
  return supervisor.ended;
}
