/** What `submit --sealed` does differently: it seals each line, and waits for the opening. */

import type { Client } from "@/extras/sdk/api";
import { submissionOf } from "@/extras/sdk/submit";
import { NOT_BEGUN } from "@/lib/cli/firstLine";
import { RoundtableError } from "@/lib/client/error";
import type { RoundtableFault, Submitted } from "@/lib/client/values";
import { type Place, WAIT_MS } from "./finality";

/**
 * Like `submitBatch`. Calls of `submitSealed` that are made together keep their order and share a request. Salts are left
 * out: every envelope is a new transaction anyway, and its visible salt would reveal that a line is repeated.
 */
export const submitAllSealed = (client: Client, list: Parameters<Client["submitBatch"]>[0]) =>
  Promise.all(
    list.map(submissionOf).map(({ payload, namespace }) => client.submitSealed(payload, namespace).catch(errorOf)),
  );

/** @throws any error that is not about one line */
function errorOf(error: unknown): RoundtableFault {
  if (!(error instanceof RoundtableError)) throw error;
  const { code, detail } = error;
  if (code === "pool-full" || code === "storage-full") return { code, detail, retryable: true };
  if (code === "oversize" || code === "body-too-large") return { code, detail };
  throw error;
}

/** The place of the envelope that was opened, which has another ID if the line was sealed again. Calls must not overlap. */
export type OpenedPlaceOf = (line: Submitted) => Promise<(Place & { readonly id: string }) | RoundtableFault>;

/**
 * `waitForOpening` fetches and verifies several receipts, which is too slow for each of many lines. The next lines are likely
 * to be in the block of the previous one, so that block is opened once for all of them.
 */
export function createOpenedPlaces(client: Client, namespace: number): OpenedPlaceOf {
  let places: ReadonlyMap<string, Place> = new Map();
  let unread: number | null = null;
  return async ({ id }) => {
    if (unread !== null) [places, unread] = [await openedPlacesAt(client, namespace, unread), null];
    const place = places.get(id);
    if (place !== undefined) return { id, ...place };
    const opening = await client.waitForOpening({ id, timeoutMs: WAIT_MS });
    if (opening.type === "void") return { code: "void", detail: `envelope ${opening.id} is void: ${opening.reason}` };
    const { height, index } = opening.receipt;
    // Lines that were sealed again are in that block under other IDs.
    if (opening.id === id) unread = height;
    return { id: opening.id, height, index };
  };
}

/** Empty if an envelope of that block still waits for answers. */
async function openedPlacesAt(client: Client, namespace: number, height: number): Promise<Map<string, Place>> {
  const [{ header, txIds }, [block]] = await Promise.all([
    client.getBlock({ height }),
    client.getNamespaceBlocks({ namespace, from: height, count: 1, wait: false }),
  ]);
  const opened = new Set(block?.txIds);
  const first = header.logSize - header.txCount;
  return new Map(txIds.flatMap((id, at) => (opened.has(id) ? [[id, { height, index: first + at }]] : [])));
}

/** Says how to finish a stopped run. Each envelope is a new transaction, so repeating the whole input would count lines twice. */
export function adviceOnStop({ settled, sent }: { readonly settled: number; readonly sent: number }): string {
  if (sent === 0) return NOT_BEGUN;
  const rest = `the input from line ${sent + 1} on.`;
  const uncertain = sent === settled + 1 ? `Line ${sent}` : `Lines ${settled + 1} to ${sent}`;
  const steps =
    sent > settled
      ? `${uncertain} may be lost or still pending. Submit those that do not appear in \`follow\` as new blocks arrive, and then ${rest}`
      : `To finish, submit ${rest}`;
  return `Running the same command again could count lines twice. ${steps}`;
}
