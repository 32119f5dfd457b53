/** The churn of `npm run chaos -- soak`: one validator, observers and API clients repeatedly join and leave. */
import { setTimeout as pause } from "node:timers/promises";
import { createClient } from "@/extras/sdk/client";
import { startValidator, type ValidatorProcess, type ValidatorWanted } from "./validatorProcess";

/** The pause between two visits. The next constants are the length of the validator's outage and of a visit. */
const QUIET_MS = 20_000;
const AWAY_MS = 10_000;
const VISIT_MS = 30_000;

/**
 * Runs until the signal is aborted.
 * @param seat the validator that is repeatedly killed or stopped, and then restarted
 */
export async function comeAndGo(seat: ValidatorWanted, signal: AbortSignal): Promise<void> {
  let validator: ValidatorProcess = startValidator(seat);
  for (let turn = 0; await isStill(signal, QUIET_MS); turn++) {
    const stopFollowing = await follow(seat);
    if (turn % 2 === 0) {
      await validator.end(turn % 4 === 0 ? "SIGKILL" : "SIGTERM");
      await isStill(signal, AWAY_MS);
      validator = startValidator(seat);
      await isStill(signal, VISIT_MS - AWAY_MS);
    } else {
      const observer = startValidator({ ...seat, name: "observer", watch: true });
      await isStill(signal, VISIT_MS);
      await observer.end("SIGTERM");
    }
    stopFollowing();
  }
  await validator.end("SIGTERM");
}

/** Follows the newest blocks, as a newly started client would. Gives up if the gateway does not respond in time. */
async function follow({ origin, room }: ValidatorWanted): Promise<() => void> {
  const client = createClient({ url: origin, table: room, allowUnknownNetwork: true });
  const head = await client.getHead().catch(() => null);
  if (head === null) return () => undefined;
  const stop: () => void = client.watchBlocks({
    from: head.header.height,
    onBlock: () => undefined,
    onError: (error) => error.retryable || stop(),
  });
  return stop;
}

/** Resolves to true after the pause, or to false as soon as the signal is aborted. */
const isStill = (signal: AbortSignal, forMs: number): Promise<boolean> =>
  pause(forMs, true, { signal }).catch(() => false);
