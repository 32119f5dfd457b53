/** Runs the seats that share one executor: gets their keys, reads the L1 for all of them, and submits their messages. */
import { toHex } from "@/lib/base/bytes";
import type { BridgeView, L1Endpoint, PortalReading } from "@/lib/bridge/format/view";
import { checkL1, httpCall } from "@/lib/bridge/l1/call";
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

const TICK_MS = 1_000;
/** The pause between readings. Finality takes minutes, so the finalized block need not be read often. */
const PAUSE_MS = { newest: 400, deeper: 4_000, longest: 15_000 };

export function startAgent(deps: AgentDeps): Agent {
  /** A seat stays after its validator has left the set, because its vote may be needed for the handover. */
  const held = new WeakMap<TableLink, Held>();
  let reading: PortalReading | null = null;

  function wake(): void {
    const view = deps.view();
    if (view === null) return;
    // B2: a former validator may have been restarted before it has voted.
    const isHandingOver = awaitsLeaver(view);
    for (const { link, signingKey } of deps.links()) {
      const isNew = signingKey === null ? isHandingOver && !held.has(link) : held.get(link)?.signingKey !== signingKey;
      if (isNew) void hold(link, signingKey);
      for (const payload of held.get(link)?.seat?.next(view, reading, performance.now()) ?? []) link.submit(payload);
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
  const stopReading =
    deps.l1 &&
    keepReading(deps, deps.l1, (next) => {
      reading = next;
      wake();
    });
  return {
    wake,
    close() {
      clearInterval(ticks);
      stopReading?.();
    },
  };
}

/** Returns a function that stops it. */
function keepReading(deps: AgentDeps, { url, depth }: L1Endpoint, take: (reading: PortalReading | null) => void) {
  const call = httpCall(url);
  const usualMs = depth === 0 ? PAUSE_MS.newest : PAUSE_MS.deeper;
  let [pauseMs, isChecked, isStopped] = [usualMs, false, false];
  let fault: string | null | undefined;
  let timer = setTimeout(turn);

  async function read(): Promise<void> {
    const view = deps.view();
    if (!view?.portal || view.isFrozen || deps.links().every(({ signingKey }) => signingKey === null)) return;
    if (!isChecked) await checkL1(call, view.l1ChainId);
    isChecked = true;
    const reading = await readPortal(call, { portal: view.portal, depth, from: view.accepted });
    if (!isStopped) take(reading);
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
