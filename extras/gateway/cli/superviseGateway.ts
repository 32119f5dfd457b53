/**
 * Runs a standalone gateway in a child process, and restarts it if it crashes. For a web server's gateway, see
 * keepGateway.ts.
 */

import { supervise } from "@/extras/headless/cli/supervise";
import { onUnread } from "@/lib/cli/command";
import { onStopSignal } from "@/lib/cli/stopSignals";

/** Sent by the child once it is listening and has printed its URL. */
export interface Listening {
  readonly port: number;
}

/** Resolves to the exit code. */
export function superviseGateway(): Promise<number> {
  let port: number | null = null;
  let restarts = 0;
  const supervisor = supervise<Listening, never>({
    command: "gateway",
    // Reuse the first run's port, even if the system chose it, because clients already know it.
    env: () => ({
      ROUNDTABLE_GATEWAY_RESTARTS: String(restarts),
      ...(port !== null && { GATEWAY_PORT: String(port), ROUNDTABLE_GATEWAY_ANNOUNCED: "1" }),
    }),
    onMessage(listening) {
      port = listening.port;
    },
    onCrash(detail, willRestart) {
      restarts++;
      if (willRestart) console.warn(`warning: ${detail}`);
      else console.error(`failed: ${detail}`);
    },
  });
  onStopSignal(supervisor.stop);
  onUnread(supervisor.stop);
  return supervisor.ended;
}
