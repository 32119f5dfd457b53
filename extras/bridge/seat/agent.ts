/** Runs the seats that share one executor: gets their keys, reads the L1 for all of them, and submits their messages. */

import { type L1Endpoint, NO_OUTPUT } from "@/extras/bridge/format/view";
import { createStateSigner } from "@/extras/ethereum/certificates/signatures";
import type { Agent } from "@/extras/ethereum/host/agent";
import { toHex } from "@/lib/base/bytes";
import type { TableLink } from "@/lib/validator/port/execution";
import { keepReading, type ReadingDeps, type Seen } from "./reading";
import { awaitsLeaver, createSeat, type Seat } from "./seat";

export interface AgentDeps extends ReadingDeps {
  /** Without an endpoint, the seats still bind their keys and vote. */
  readonly l1?: L1Endpoint | undefined;
}

interface Held {
  readonly signingKey: string | null;
  /** Null while the validator is being asked for the key. */
  seat: Seat | null;
}

const TICK_MS = 1_000;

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
