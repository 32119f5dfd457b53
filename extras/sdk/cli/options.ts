/** Creates the SDK client with which a command reads from a table or submits to it. */

import type { Client, ClientOptions } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { withoutPassword } from "@/lib/base/address";
import { addressIn, serverIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse, type Options } from "@/lib/cli/arguments";
import type { HelpRow } from "@/lib/cli/help";
import { ALLOW_UNKNOWN, NO_NETWORK_ID, readClientTable, type TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { RoundtableError } from "@/lib/client/error";
import { identityText } from "@/lib/protocol/chain/checkpoint";

/** How long a command keeps retrying while the server is down. */
export const TIMEOUT_MS = 10 * 60_000;

export const KEY_VARIABLE = [
  ["ROUNDTABLE_KEY", "environment variable: API key, if the gateway requires one"],
] as const satisfies readonly HelpRow[];

export function clientOf(...given: Parameters<typeof clientOptionsOf>): Result<Client, string> {
  const options = clientOptionsOf(...given);
  return options.ok ? attemptParse(() => createClient(options.value)) : options;
}

/**
 * Warns on standard error if a server on loopback chooses the network, and no flag has allowed that.
 * @param key the API key, from the environment because other users can read a process's arguments
 */
export function clientOptionsOf(
  options: Options<typeof TABLE_OPTIONS>,
  key: string | undefined,
  onRetry: (error: Error) => void,
): Result<ClientOptions, string> {
  const wanted = readClientTable(options);
  if (!wanted.ok) return err(withoutPassword(wanted.error));
  const { origin, roomCode, networkId, checkpoint } = wanted.value;
  const table =
    networkId === null || checkpoint === null
      ? (networkId ?? roomCode)
      : `/r/${roomCode}#${identityText({ networkId, checkpoint })}`;
  if (networkId === null && !options[ALLOW_UNKNOWN]) console.error(`Warning: ${NO_NETWORK_ID}`);
  const url = addressIn(options.server) || serverIn(options.room) || origin;
  return ok({ url, table, allowUnknownNetwork: true, timeoutMs: TIMEOUT_MS, onRetry, ...(key && { key }) });
}

/** The newest height that the gateway has; 0 before the first block. */
export async function newestHeight(client: Pick<Client, "getHead">): Promise<number> {
  try {
    return (await client.getHead()).header.height;
  } catch (error) {
    if (error instanceof RoundtableError && error.code === "not-final") return 0;
    throw error;
  }
}
