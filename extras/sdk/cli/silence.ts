/** Tells the user of `follow` why no block arrives although the server responds. */
import type { Client } from "@/extras/sdk/api";
import { newestHeight } from "./options";

type Gateway = Pick<Client, "getReadiness" | "getHead">;

/** The pause between two checks. A cause must last for two checks, so that a gateway's restart is not reported. */
export const SILENCE_MS = 5_000;

/**
 * Reports each cause once, until the process ends. Makes no request while blocks arrive.
 * @param next returns the first height that is not printed yet, or null while that block waits for a slow reader
 */
export function explainSilence(gateway: Gateway, next: () => number | null, say: (line: string) => void): void {
  const from = next();
  let height = from;
  let lasting = { kind: "", checks: 0 };
  async function check(): Promise<void> {
    const cause = height !== null && next() === height ? await causeOf(gateway, height, height === from) : "";
    // A cause may contain a height or a duration that keeps changing.
    const kind = next() === height ? cause.replace(/\d[\d,.]*/g, "") : "";
    lasting = { kind, checks: kind === lasting.kind ? lasting.checks + 1 : 1 };
    if (kind !== "" && lasting.checks === 2) say(`Waiting for block ${height}: ${cause}`);
    height = next();
    setTimeout(check, SILENCE_MS).unref();
  }
  setTimeout(check, SILENCE_MS).unref();
}

/** Empty unless `--from` skips blocks that do not exist yet. */
export const beyondHead = (from: number, newest: number): string =>
  from > newest + 1
    ? `the gateway's newest block is ${newest}. If --from comes from saved state, that state may belong to another table.`
    : "";

/** Empty if no cause is known. Failed requests are ignored, because the watch reports a server that is down. */
async function causeOf(gateway: Gateway, height: number, isFirst: boolean): Promise<string> {
  const readiness = await gateway.getReadiness().catch(() => null);
  if (readiness?.ready === false) return `the gateway is not ready: ${readiness.detail}`;
  return isFirst && height > 1 ? beyondHead(height, await newestHeight(gateway).catch(() => height)) : "";
}
