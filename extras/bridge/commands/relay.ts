/**
 * `roundtable relay`: deploys a table's portal on the Layer 1, and submits the table's outputs until it is stopped.
 * A fault that shows a mistake in the options ends it at the start. Later, it logs every fault and retries.
 */

import { unlock } from "@/extras/bridge/cli/key";
import { createRelayerMetrics, respondTo } from "@/extras/bridge/cli/monitor";
import { type CommandOptions, readOptions, USAGE } from "@/extras/bridge/cli/options";
import type { RelayerReason } from "@/extras/bridge/relayer/error";
import { type RelayerStatus, startRelayer } from "@/extras/bridge/relayer/relayer";
import { addressOf } from "@/extras/bridge/user/sender";
import { exitSoon, interrupted, runCommand } from "@/lib/cli/command";
import { type Log, withLog } from "@/lib/cli/log";
import { serveMonitor } from "@/lib/cli/monitorServer";
import { NO_NETWORK_ID } from "@/lib/cli/tableOptions";

const MISTAKES: readonly RelayerReason[] = ["no-bridge", "wrong-chain", "no-funds", "no-deployer"];
/** These faults pass without the operator, as a rule. */
const PASSING: readonly RelayerReason[] = ["l1", "l2", "fees"];

process.exitCode = await runCommand({ usage: USAGE, read: readOptions, run: withLog("relayer", runRelayer) });

async function runRelayer(
  { relayer: terms, key, monitor, isNetworkUnknown }: CommandOptions,
  log: Log,
): Promise<number> {
  const unlocked = await unlock(key);
  if (!unlocked.ok) {
    console.error(unlocked.error);
    return 1;
  }
  const relayer = { ...terms, privateKey: unlocked.value };
  let latest: RelayerStatus | null = null;
  const metrics = createRelayerMetrics(() => latest);
  const server = monitor && (await serveMonitor(monitor, metrics, (path) => respondTo(path, latest)));
  if (server?.ok === false) {
    console.error(server.error);
    return 1;
  }
  log.started(`pays from ${addressOf(relayer.privateKey)}${server ? `, and has metrics at ${server.value.url}` : ""}`);
  let hasWorked = false;
  const code = await new Promise<number>((end) => {
    const onStatus = (status: RelayerStatus): void => {
      const { error } = status;
      if (error !== null && !hasWorked && MISTAKES.includes(error.reason)) {
        console.error(error.detail);
        void running.close();
        return end(1);
      }
      if (isNetworkUnknown && !hasWorked && error === null) log("warn", NO_NETWORK_ID);
      hasWorked ||= error === null;
      emit(log, latest, status);
      latest = status;
    };
    const running = startRelayer({ ...relayer, onStatus });
    // A relayer stores nothing, so it does not wait for the end of its round.
    void interrupted().then(() => {
      void running.close();
      end(0);
    });
  });
  server?.value.close();
  return exitSoon(code);
}

/** Logs what has changed. */
function emit(log: Log, before: RelayerStatus | null, { error, sent, portal, bridge }: RelayerStatus): void {
  if (error !== null && error.reason !== before?.error?.reason)
    log(PASSING.includes(error.reason) ? "warn" : "error", error.detail, { event: "fault", reason: error.reason });
  if (error === null && before?.error) log("info", "The relayer works again.", { event: "recovered" });
  if (portal !== null && portal.outputNumber !== before?.portal?.outputNumber) {
    const fields = { event: "output", portal: bridge?.portal, output: portal.outputNumber };
    log(
      "info",
      `The portal ${fields.portal} has ${fields.output ? `output ${fields.output}` : "no output yet"}.`,
      fields,
    );
  }
  if (sent === null) return;
  const data = sent.handover ? ` It is a handover, with the data ${sent.handover}` : "";
  log("info", `Sent ${sent.what} in ${sent.hash}.${data}`, { event: "sent", ...sent });
}
