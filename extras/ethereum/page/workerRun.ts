/** One run of a tab's Ethereum worker: starts the worker, and connects it to the validator. */

import type { EthereumError, FromEthereum, ToEthereum } from "@/extras/ethereum/browser/messages";
import type { Change } from "@/extras/ethereum/chain/types";
import { type ClientDeps, createWorkerClient, type WorkerClient } from "@/extras/ethereum/host/client";
import type { BlockSource } from "@/extras/ethereum/host/feed";
import type { Submitted } from "@/extras/ethereum/host/messages";
import { NodeError } from "@/lib/client/nodeError";
import type { TxId } from "@/lib/protocol/chain/ids";
import { loadProofWriters } from "@/lib/validator/session/api";
import { inspect } from "@/lib/validator/session/inspection";
import type { NodeExtension } from "./node";
import type { PageValidators } from "./pageValidators";
import { type SourceDeps, validatorSource } from "./validatorSource";

export interface EthereumWorker {
  postMessage(message: ToEthereum): void;
  onmessage: ((event: MessageEvent<FromEthereum>) => void) | null;
  onerror: ((event: ErrorEvent) => void) | null;
  terminate(): void;
}

export interface RunDeps
  extends SourceDeps,
    Pick<ClientDeps, "notify" | "onHead" | "onStatus" | "onClosed">,
    Pick<NodeExtension, "openAgent"> {
  readonly validators: Pick<PageValidators, "supplier" | "onSupplier">;
  onOpened(slot: number | null): void;
  onPool(changes: readonly Change[]): void;
  /** The caller must close the run. */
  onError(error: EthereumError): void;
}

export type WorkerRun = Pick<WorkerClient, "attach" | "status" | "height" | "request" | "headsAt" | "close">;

export function startRun(worker: EthereumWorker, open: ToEthereum & { type: "open" }, deps: RunDeps): WorkerRun {
  const client = createWorkerClient({
    ...deps,
    source: (wake) => supplierSource(deps, wake),
    openAgent: (chain) => deps.openAgent?.(chain) ?? { wake() {}, close() {} },
    emit: (message) => worker.postMessage(message),
    submit: (txs, withinMs) => submit(deps.session, txs, withinMs),
    refusal: () => refusal(deps.session),
    receipt: (tableId) => receipt(deps.session, tableId),
  });
  worker.onmessage = ({ data }) => {
    if (data.type === "opened") deps.onOpened(data.slot);
    else if (data.type === "pool") {
      deps.onPool(data.changes);
      worker.postMessage({ type: "poolKept" });
    } else if (data.type === "failed") deps.onError(data);
    else void client.take(data);
  };
  worker.onerror = (event) => {
    event.preventDefault();
    // The event has a message if the script threw, and none if it did not load.
    const detail = event.message || "got no script for the worker";
    deps.onError({ cause: client.status() === null ? "load" : "crash", detail });
  };
  worker.postMessage(open);
  return {
    ...client,
    close() {
      worker.onmessage = null;
      worker.onerror = null;
      // Each write is a transaction, so the store needs no orderly end.
      worker.terminate();
      client.close();
    },
  };
}

function supplierSource(deps: RunDeps, wake: () => void): BlockSource {
  const open = () => validatorSource({ ...deps, session: deps.validators.supplier() }, wake);
  let source = open();
  const stop = deps.validators.onSupplier(() => {
    source.close();
    source = open();
    wake();
  });
  return {
    read: (from) => source.read(from),
    tip: () => source.tip(),
    close() {
      stop();
      source.close();
    },
  };
}

async function submit(session: RunDeps["session"], txs: readonly Submitted[], withinMs: number) {
  try {
    const results = await inspect(session).submitAll(txs, withinMs);
    return results.map((result) => (result.ok ? null : `${result.rejection.code}: ${result.rejection.detail}`));
  } catch (error) {
    return txs.map(() => (error instanceof NodeError ? `${error.code}: ${error.message}` : String(error)));
  }
}

/** P19: a tab has no listed key, so it may submit to a table with `submitters` only while it has a seat. */
function refusal(session: RunDeps["session"]): string | undefined {
  const { table, seat } = session.store.getState().view;
  const isExcluded = table?.params.submitters !== undefined && seat === null;
  return isExcluded ? "not-submitter: a tab needs a seat to submit to this table" : undefined;
}

/** Null if the validator cannot make a receipt at present. */
async function receipt(session: RunDeps["session"], tableId: string): Promise<unknown> {
  try {
    const found = await inspect(session).receipt(tableId as TxId);
    const [, { receiptToText }] = await loadProofWriters();
    return found && JSON.parse(receiptToText(found));
  } catch {
    return null;
  }
}
