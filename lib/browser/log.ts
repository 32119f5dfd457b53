/** The SDK's calls for the log, answered by this tab's own validator. */
import { throwIfAborted, untilAborted, withEither } from "@/lib/client/abort";
import { durationOf, idOf, namespaceOf, signalOf, singleOf, watchOf } from "@/lib/client/arguments";
import type { CallOptions } from "@/lib/client/options";
import { supervise, withoutRetry } from "@/lib/client/supervise";
import type { Block, Receipt, Transaction, VoidEntry } from "@/lib/client/values";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { createSets } from "@/lib/validator/session/sets";
import { ignoring, until } from "@/lib/validator/session/until";
import type { JoinedTable } from "./api";
import { errorOf, errorWith } from "./errors";

/** One `joinTable`'s use of a session. */
export interface Joined {
  readonly session: Session;
  /** Aborts at `leave`, or when the validator has failed for good. Its reason is the error of all calls. */
  readonly ended: AbortSignal;
}

type Log = Pick<JoinedTable, "submit" | "submitSealed" | "waitForReceipt" | "watchNamespace">;

const WAIT_MS = 60_000;

export function createLog(joined: Joined): Log {
  const { session, ended } = joined;
  return {
    submit: (payload, namespace = 0, salt, options) =>
      call(joined, options, async (signal) => {
        const tx = singleOf(payload, namespace, salt);
        const { txId, duplicate } = await whenRunning(session, signal, () => inspect(session).submit(tx));
        return { id: txId, duplicate };
      }),
    submitSealed: (payload, namespace = 0, salt, options) =>
      call(joined, options, async (signal) => {
        const plain = singleOf(payload, namespace, salt);
        // The submission itself is not repeated, because a second envelope could make the payload count twice.
        await whenRunning(session, signal, () => inspect(session).blocks(1, 1));
        const { txId, duplicate } = await sealedAt(session).own().submit(plain);
        return { id: txId, duplicate };
      }),
    waitForReceipt: (wanted) =>
      call(joined, wanted, (signal) =>
        waitForReceipt(session, idOf(wanted?.id) as TxId, durationOf(wanted.timeoutMs ?? WAIT_MS), signal),
      ),
    watchNamespace(given) {
      const { from, onBlock } = watchOf(given);
      const namespace = namespaceOf(given.namespace);
      const deliver = withoutRetry(onBlock);
      return supervise(given, async (stopped) => {
        await withEither(stopped, ended, (signal) =>
          follow(session, { namespace, from, signal, onBlock: (block) => deliver(block) }),
        );
        if (!stopped.aborted && ended.reason.code !== "left") throw ended.reason;
      });
    },
  };
}

/** Runs a call that ends with its own signal or with the table's, and fails only with a RoundtableError. */
export async function call<T>(
  { ended }: Joined,
  options: CallOptions | undefined,
  task: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return withEither(ended, signalOf(options), (signal) => untilAborted(signal, () => task(signal))).catch(
    (error: unknown) => {
      throw ended.aborted ? ended.reason : errorOf(error);
    },
  );
}

/** A validator restarts after Back, and when its tab takes a seat over. */
const ifRestarting = ignoring("not-started", "left", "paused", "busy");

export const halted = () => errorWith("halted", "the table has stopped for good");

/** Runs a task that may be repeated, and again after a restart of the validator. @throws `not-started` in the lobby */
export async function whenRunning<T>(session: Session, signal: AbortSignal, task: () => Promise<T>): Promise<T> {
  if (session.store.getState().networkId === null) throw errorWith("not-started", "the table is still in its lobby");
  // A halted validator refuses as one that restarts does.
  const attempt = () => (session.store.getState().view.halt === null ? task() : Promise.reject(halted()));
  return until(session, signal, () => attempt().catch(ifRestarting));
}

function waitForReceipt(session: Session, id: TxId, timeoutMs: number, signal: AbortSignal): Promise<Receipt> {
  const untilMs = Date.now() + timeoutMs;
  async function find(): Promise<Receipt | undefined> {
    const status = await inspect(session).status(id);
    if (status.type === "refused") throw errorWith(status.code, status.detail);
    const proof = status.type === "final" ? await inspect(session).receipt(id) : null;
    if (proof === null) return undefined;
    const { networkId, txId, height, index, position, tx } = proof;
    return { text: receiptToText(proof), networkId, txId, height, index, position, tx };
  }
  return until(session, signal, async () => {
    const receipt = await find().catch(ifRestarting);
    if (receipt !== undefined || Date.now() < untilMs) return receipt;
    throw errorWith("timeout", `got no receipt of ${id} in ${timeoutMs} ms`);
  });
}

export interface Following {
  readonly namespace: number;
  readonly from: number;
  readonly signal: AbortSignal;
  /** @param set the validators that have decided the block */
  onBlock(block: Block, set: ChainConfig): unknown;
  /** Called after each page of blocks, and whenever the validator has no further block. */
  onRead?(isAtEnd: boolean): void;
}

/** Delivers every final block once and in order, with sealed payloads opened. Resolves after the signal has aborted. */
export async function follow(session: Session, { namespace, from, signal, onBlock, onRead }: Following): Promise<void> {
  const readSets = createSets(session);
  let sets: readonly ChainConfig[] = [];
  let next = from;

  async function readPage(): Promise<readonly StoredBlock[] | undefined> {
    const blocks = await inspect(session).blocks(next);
    if (blocks[0]?.header.height !== next) return void onRead?.(true);
    // A change of the validators or their parameters gives the set another hash.
    if (sets.length === 0 || blocks.some(({ header }) => header.seatsAfter !== sets.at(-1)?.setHash))
      sets = await readSets();
    return blocks;
  }

  try {
    for (;;) {
      for (const stored of await until(session, signal, () => readPage().catch(ifRestarting))) {
        if (stored.header.height !== next) break;
        const set = sets.findLast((each) => each.from <= next) ?? (sets[0] as ChainConfig);
        const block = await openBlock(session, stored, set, namespace, signal);
        throwIfAborted(signal);
        await onBlock(block, set);
        next++;
      }
      onRead?.(false);
    }
  } catch (error) {
    if (!signal.aborted) throw Object.assign(errorOf(error), { retryable: false });
  }
}

/** The block's transactions of one namespace. It waits until each envelope among them is opened or void. */
async function openBlock(
  session: Session,
  stored: StoredBlock,
  { params }: ChainConfig,
  namespace: number,
  signal: AbortSignal,
): Promise<Block> {
  const { header, blockId } = stored;
  if (stored.body === null) throw errorWith("pruned", `this tab lacks the transactions of block ${header.height}`);
  const [txIds, body, voided]: [string[], Transaction[], VoidEntry[]] = [[], [], []];
  for (const [at, tx] of stored.body.entries()) {
    if (tx.namespace !== namespace) continue;
    const id = stored.txIds[at] as TxId;
    // The page's view may not have the amendment yet that has turned sealing on.
    const open = () =>
      sealedAt(session)
        .opening(id, { height: header.height, signal })
        .catch(ifRestarting)
        .catch(ignoring("sealing-off"));
    const opening = isEnvelope(params, tx) ? await until(session, signal, open) : null;
    if (opening?.state === "void") voided.push({ id, namespace, reason: opening.reason, before: body.length });
    else {
      txIds.push(id);
      body.push(opening === null ? tx : { ...tx, payload: opening.payload, sealed: true });
    }
  }
  return { header, blockId, txIds, body, ...(voided.length > 0 && { voided }) };
}
