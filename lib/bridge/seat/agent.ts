/** Runs the seats that share one executor: gets their keys, reads the L1 for all of them, and submits their messages. */
import { toHex } from "@/lib/base/bytes";
import {
  type BridgeView,
  type L1Endpoint,
  type NewestOutput,
  NO_OUTPUT,
  type PortalReading,
} from "@/lib/bridge/format/view";
import { type Call, checkL1, httpCall } from "@/lib/bridge/l1/call";
import { readNewestOutput } from "@/lib/bridge/l1/newest";
import { readPortal } from "@/lib/bridge/l1/read";
import { createStateSigner } from "@/lib/evm/certificates/signatures";
import type { TableLink } from "@/lib/port/execution";
import { awaitsLeaver, createSeat, type Seat } from "./seat";

export interface AgentDeps {
  /** Without an endpoint, the seats still bind their keys and vote. */
  readonly l1?: L1Endpoint | undefined;
  /** The attached validators, and the key of each one's seat. */
  links(): readonly { readonly link: TableLink; readonly signingKey: string | null }[];
  /** Null unless the executor has caught up. */
  view(): BridgeView | null;
  /** The JSON-RPC of the executor's own chain. */
  readonly l2: Call;
  /** True for a validator that has a seat, even if it may not use it. Before a revival (P43), it must know the portal. */
  ownsSeat?: (() => boolean) | undefined;
  onNewestOutput?: ((newest: NewestOutput) => void) | undefined;
  /** Why the L1 cannot be read; null after the first reading, and when it can be read again. */
  onL1Fault?: ((text: string | null) => void) | undefined;
}

export interface Agent {
  /** The view has changed. */
  wake(): void;
  close(): void;
}

interface Held {
  readonly signingKey: string | null;
  /** Null while the validator is being asked for the key. */
  seat: Seat | null;
}

/** What the seats know of the portal. */
interface Seen {
  reading: PortalReading | null;
  newest: NewestOutput | null;
}

const TICK_MS = 1_000;
/** The pause between readings. Finality takes minutes, so the finalized block need not be read often. */
const PAUSE_MS = { newest: 400, deeper: 4_000, longest: 15_000 };

export function startAgent(deps: AgentDeps): Agent {
  /** A seat stays after its validator has left the set, because its vote may be needed for the handover. */
  const held = new WeakMap<TableLink, Held>();
  const seen: Seen = { reading: null, newest: deps.l1 ? null : NO_OUTPUT };

  function wake(): void {
    const view = deps.view();
    if (view === null) return;
    // B2: a former validator may have been restarted before it has voted.
    const isHandingOver = awaitsLeaver(view);
    for (const { link, signingKey } of deps.links()) {
      const isNew = signingKey === null ? isHandingOver && !held.has(link) : held.get(link)?.signingKey !== signingKey;
      if (isNew) void hold(link, signingKey);
      for (const payload of held.get(link)?.seat?.next(view, seen.reading, seen.newest, performance.now()) ?? [])
        link.submit(payload);
    }
  }

  /** After a failure, the next tick causes another attempt. */
  async function hold(link: TableLink, signingKey: string | null): Promise<void> {
    const own: Held = { signingKey, seat: null };
    held.set(link, own);
    const secret = await link.bridgeKey();
    const signer = secret && createStateSigner(`0x${toHex(secret)}`);
    const binding = signer && signingKey !== null ? await link.bind(signer.address) : null;
    if (held.get(link) !== own) return;
    if (signer === null || (binding?.signingKey ?? null) !== signingKey) return void held.delete(link);
    own.seat = createSeat(signer, binding);
    wake();
  }

  const ticks = setInterval(wake, TICK_MS);
  const stopReading = deps.l1 && keepReading(deps, deps.l1, seen, wake);
  return {
    wake,
    close() {
      clearInterval(ticks);
      stopReading?.();
    },
  };
}

/** Returns a function that stops it. */
function keepReading(deps: AgentDeps, { url, depth }: L1Endpoint, seen: Seen, wake: () => void) {
  const call = httpCall(url);
  const usualMs = depth === 0 ? PAUSE_MS.newest : PAUSE_MS.deeper;
  let [pauseMs, isChecked, isStopped] = [usualMs, false, false];
  let fault: string | null | undefined;
  let timer = setTimeout(turn);

  async function read(): Promise<void> {
    const view = deps.view();
    if (!view?.portal || view.isFrozen) return;
    const hasSeat = deps.links().some(({ signingKey }) => signingKey !== null);
    if (!hasSeat && !deps.ownsSeat?.() && !awaitsLeaver(view)) return;
    if (!isChecked) await checkL1(call, view.l1ChainId);
    isChecked = true;
    // The newest output comes first, so that votes do not depend on the endpoint's logs.
    seen.newest = await readNewestOutput({ l1: call, l2: deps.l2 }, view.portal, seen.newest);
    if (isStopped) return;
    if (seen.newest !== null) deps.onNewestOutput?.(seen.newest);
    if (hasSeat) seen.reading = await readPortal(call, { portal: view.portal, depth, from: view.accepted });
    if (!isStopped) wake();
  }

  async function turn(): Promise<void> {
    const text = await read().then(
      () => null,
      (cause: unknown) => (cause instanceof Error ? cause.message : String(cause)),
    );
    if (isStopped) return;
    if (text !== fault) deps.onL1Fault?.(text);
    fault = text;
    // Another node may answer at the URL after an outage.
    isChecked &&= text === null;
    pauseMs = text === null ? usualMs : Math.min(2 * pauseMs, PAUSE_MS.longest);
    timer = setTimeout(turn, pauseMs);
  }

  return (): void => {
    isStopped = true;
    clearTimeout(timer);
  };
}
