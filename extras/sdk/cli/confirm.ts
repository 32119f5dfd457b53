/** Waits until the lines of `submit` are final, or opened if they are sealed, and tells the user why that takes long. */
import type { Client } from "@/extras/sdk/api";
import { adviceOnUnknown } from "@/extras/sdk/transactions";
import type { TransactionState } from "@/lib/client/values";
import { type Finality, followFinality, type Place } from "./finality";
import { createOpenedPlaces } from "./sealed";
import type { LineResult } from "./submitAll";
import type { WaitNotice } from "./waitNotice";

export interface Confirm {
  /** Call before each submission. */
  start(): Promise<void>;
  /** Resolves to the line with its place, or with the reason why it will have none. Calls must not overlap. */
  of(response: LineResult): Promise<Placed>;
  stop(): void;
}

export type Placed = LineResult & { readonly place?: Place };

export interface ConfirmDeps {
  readonly client: Client;
  readonly namespace: number;
  readonly sealed: boolean;
  readonly waitNotice: WaitNotice;
  readonly say: (line: string) => void;
}

/** A sealed line that is not opened after this long counts as slow. */
const SLOW_MS = 4_000;

export function createConfirm({ client, namespace, sealed, waitNotice, say }: ConfirmDeps): Confirm {
  const openedPlaceOf = createOpenedPlaces(client, namespace);
  let finality: Finality | null = null;
  let told = "";

  /** Speaks only when the reason changes, because at a slow table every block would repeat it. */
  async function onSlow(line: number, id: string, state?: TransactionState): Promise<void> {
    const why = await reasonOf(client, state);
    const goal = sealed ? "be opened" : "become final";
    if (why !== told) say(`Line ${line} was accepted as ${id}. Waiting for it to ${goal}. ${why}`);
    told = why;
  }

  return {
    async start() {
      if (!sealed) finality ??= await waitNotice.during("the server", followFinality(client, waitNotice.wait));
    },
    async of({ line, result }) {
      if (!("id" in result)) return { line, result };
      const timer = sealed ? setInterval(onSlow, SLOW_MS, line, result.id) : undefined;
      const finding = finality?.placeOf(result, (state) => onSlow(line, result.id, state)) ?? openedPlaceOf(result);
      const found = await finding.finally(() => clearInterval(timer));
      waitNotice.goOn();
      if ("code" in found) return { line, result: found };
      const { id, ...place } = { id: result.id, ...found };
      return { line, result: { ...result, id }, place };
    },
    stop: () => finality?.stop(),
  };
}

async function reasonOf(client: Client, state?: TransactionState): Promise<string> {
  if (state?.type === "unknown")
    return state.first === undefined
      ? "The gateway no longer knows this transaction. If that persists, run the command again with --resume."
      : `It is not pending: ${adviceOnUnknown(state.first)}.`;
  const readiness = await client.getReadiness().catch(() => null);
  return readiness?.ready === false && readiness.deserted
    ? "No validator is online. Open the table's tabs or start its validators, or press Ctrl+C to stop waiting."
    : "This requires a quorum of the table's validators to be online.";
}
