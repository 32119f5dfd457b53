/** How far transactions have come, and the receipts of those that are final. */
import { doubled } from "@/lib/base/doubled";
import { durationOf, idOf } from "@/lib/client/arguments";
import { RoundtableError } from "@/lib/client/error";
import { notProven } from "@/lib/client/refusals";
import type { Receipt, TransactionState } from "@/lib/client/values";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { Client } from "./api";
import type { BlocksDeps } from "./blocks";
import type { Calls } from "./calls";
import { openReceipt, type ReceiptDeps } from "./receipt";
import { read, stateForm } from "./responses";
import { hasCode, pauseOrAbort } from "./retry";
import type { Query, Transport } from "./transport";

export interface TransactionsDeps {
  readonly calls: Calls;
  readonly verifier: Verifier;
  readonly timeoutMs: number;
  readonly transport: BlocksDeps["transport"];
  /** Runs a read on the open table, again while the gateway is behind. */
  readonly reading: <T>(signal: AbortSignal | undefined, task: (table: ReceiptDeps) => Promise<T>) => Promise<T>;
}

const WAIT_MS = 60_000;
/** Between two looks at a transaction that waits: first, and at most. */
const POLL_MS = [100, 1_000] as const;
/** How long the gateway is asked to hold a request: well below the 30 s after which many proxies give up. */
const HOLD_MS = 10_000;
/**
 * How many more requests the clients of this program may have held. Outside browsers each keeps a connection, and a proxy may
 * have only a few hundred for all visitors.
 */
let holdsLeft = 128;
/** How long a browser waits for the table's socket before it polls. */
const SOCKET_MS = 250;

type Found = Receipt | TransactionState;

export function createTransactions({
  calls,
  transport,
  verifier,
  timeoutMs,
  reading,
}: TransactionsDeps): Pick<Client, "getTransaction" | "getReceipt" | "waitForReceipt"> {
  const open = (id: string, receipt: unknown, signal?: AbortSignal) =>
    reading(signal, (table) => openReceipt(receipt, id, table, verifier));

  /** Resolves to the receipt if the transaction is final, and otherwise to its state. */
  async function look(
    over: Transport,
    id: string,
    triedMs: number,
    signal?: AbortSignal,
    query?: () => Query,
  ): Promise<Found> {
    const response = read(stateForm, await over.until(signal).get(`transactions/${id}`, query, triedMs));
    const { type, code, detail, first } = response;
    if (response.id !== id)
      throw notProven(`requested the state of transaction ${id}, but got the state of ${response.id}`);
    if (type === "final") return open(id, response.receipt, signal);
    if (type === "refused") return { type, id, code: String(code), detail: String(detail) };
    if (type === "unknown") return { type, id, ...(first !== null && { first }) };
    // A newer server may know more ways to wait.
    return { type: type === "proposed" || type === "attested" ? type : "pooled", id };
  }

  let canHold = true;

  /** As `look`, but asks the gateway to respond only when the transaction is final. Null if the gateway cannot wait. */
  async function lookHeld(id: string, untilMs: number, signal?: AbortSignal): Promise<Found | null> {
    holdsLeft--;
    try {
      const lasting = await transport.lasting(SOCKET_MS);
      if (lasting === null) return null;
      return await look(lasting, id, untilMs - Date.now(), signal, () => {
        const waitMs = Math.floor(Math.min(HOLD_MS, untilMs - Date.now() - POLL_MS[1]));
        return waitMs > 0 ? { wait: "final", waitMs } : {};
      });
    } catch (error) {
      // A gateway that cannot hold requests refuses the parameters.
      if (!hasCode(error, "malformed")) throw error;
      canHold = false;
      return null;
    } finally {
      holdsLeft++;
    }
  }

  return {
    getTransaction: (given) =>
      calls.run(given, async (signal) => {
        const found = await look(transport, idOf(given.id), timeoutMs, signal);
        return "type" in found ? found : { type: "final", id: found.txId, height: found.height, index: found.index };
      }),
    getReceipt: (given) =>
      calls.run(given, async (signal) => {
        const id = idOf(given.id);
        return open(id, await transport.until(signal).get(`transactions/${id}/receipt`), signal);
      }),
    waitForReceipt: (given) =>
      calls.run(given, async (signal) => {
        const { timeoutMs: waitedMs = WAIT_MS } = given;
        const id = idOf(given.id);
        const untilMs = Date.now() + durationOf(waitedMs);
        for (let waitMs: number = POLL_MS[0]; ; waitMs = doubled(waitMs, POLL_MS[1])) {
          const fromMs = Date.now();
          const held =
            canHold && holdsLeft > 0 && untilMs - fromMs > POLL_MS[1] && (await lookHeld(id, untilMs, signal));
          // The last look has time for its response too, or a slow table would be reported as an unreachable server.
          const found = held || (await look(transport, id, Math.max(POLL_MS[1], untilMs - Date.now()), signal));
          if (!("type" in found)) return found;
          if (found.type === "refused") throw new RoundtableError(found.code, found.detail);
          if (Date.now() + waitMs >= untilMs) throw timeout(found, waitedMs);
          // A gateway may respond at once although it was asked to wait.
          if (!held || Date.now() - fromMs < waitMs) await pauseOrAbort(waitMs, signal);
        }
      }),
  };
}

function timeout(state: TransactionState, waitedMs: number): RoundtableError {
  const next = state.type === "unknown" ? adviceOnUnknown(state.first) : "it is still pending, so wait again";
  const error = new RoundtableError("timeout", `got no receipt of ${state.id} in ${waitedMs} ms; ${next}`, true);
  if (state.type === "unknown" && state.first !== undefined) error.first = state.first;
  return error;
}

/** @param first the first height in the gateway's archive, if it lacks older blocks */
export const adviceOnUnknown = (first: number | undefined): string =>
  first === undefined
    ? "the gateway does not know it, so submit it again"
    : `the gateway does not know it, and lacks the blocks before ${first}, where it may be final. ` +
      "Submitting it again could order it twice, so look it up at a gateway with a complete archive";
