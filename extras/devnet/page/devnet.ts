/**
 * This tab's remote control of a devnet's validators (extras/devnet/cli/control.ts). It polls their active faults, and
 * records each change in the tab's own trace, from which the page draws them like the faults of its own validators.
 */

import { type Order, type Outcome, outcomeSchema, RESTART_MS } from "@/extras/devnet/protocol";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { NodeError } from "@/lib/client/nodeError";
import { parse } from "@/lib/network/signaling/fields";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
import { problemSchema } from "@/lib/network/signaling/problem";
import { faultChanges } from "@/lib/page/state/lab/faultChanges";
import type { ActiveFault } from "@/lib/trace/fault";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { View } from "@/lib/trace/view";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";

export interface Devnet {
  /** The seats of the devnet's validators; none if the devnet has not responded for longer than a restart takes. */
  seats(): readonly number[];
  /** The active faults of those seats. The tab's view shows them a moment later. */
  faults(): readonly ActiveFault[];
  /** The views of the validators by seat. They are fetched only while this is called regularly, so at first there are none. */
  views(): ReadonlyMap<number, View>;
  /** @throws NodeError if the server or a validator refuses the order */
  order(order: Order): Promise<Outcome>;
  close(): void;
}

export interface DevnetPlatform {
  readonly fetch: typeof globalThis.fetch;
  readonly dateMs: () => number;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

const POLL_MS = 1_000;
/** While a scenario of the lab reads the validators' views. */
const POLL_VIEWS_MS = 200;
const REQUEST_MS = 10_000;
/** Refusals after which polling is pointless: the secret is wrong, or the server is not a devnet. */
const FINAL: readonly string[] = ["not-starter", "unknown-endpoint"];

export function openDevnet(platform: DevnetPlatform, host: Pick<Session, "store" | "node">, secret: string): Devnet {
  const { fetch, dateMs, after } = platform;
  /** One request at a time, so that an older list of faults never replaces a newer one. */
  const inTurn = createSerialQueue();
  let last: Outcome | null = null;
  let recorded: readonly ActiveFault[] = [];
  let viewsWantedMs = 0;
  let heardMs = Number.NEGATIVE_INFINITY;
  let isClosed = false;
  let cancel = (): void => undefined;

  async function order(asked: Order): Promise<Outcome> {
    // A submission changes no fault, so it need not wait for its turn.
    const outcome = await (asked.type === "submit" ? send(fetch, secret, asked) : inTurn(() => exchange(asked)));
    if (outcome.refused !== undefined) throw new NodeError(outcome.refused.code, outcome.refused.detail);
    return outcome;
  }

  /** The faults outlast a restart, so the page keeps showing them, and an order to end them waits. */
  const isRestarting = (fault: unknown): boolean =>
    fault instanceof NodeError && fault.code === "unreachable" && !isClosed && dateMs() - heardMs < RESTART_MS;

  const sendWithRetries = (asked: Order): Promise<Outcome> =>
    send(fetch, secret, asked).catch(async (error) => {
      if (!asked.type.startsWith("heal") || !isRestarting(error)) throw error;
      await new Promise<void>((again) => after(POLL_VIEWS_MS, again));
      return sendWithRetries(asked);
    });

  async function exchange(asked: Order): Promise<Outcome> {
    const outcome = await sendWithRetries(asked);
    heardMs = dateMs();
    last = asked.type === "list" ? outcome : { ...outcome, views: last?.views };
    record(outcome.faults, asked);
    return outcome;
  }

  function record(faults: readonly ActiveFault[], asked: Order): void {
    const { view, left } = host.store.getState();
    // A tab that joins again starts a new trace.
    const isFollowing = view.table !== null && !left;
    if (isFollowing)
      for (const fact of faultChanges(recorded, faults, asked.type.startsWith("heal"), dateMs()))
        inspect(host).witness(fact);
    recorded = isFollowing ? faults : [];
  }

  async function poll(): Promise<void> {
    const views = dateMs() - viewsWantedMs < POLL_MS + POLL_VIEWS_MS;
    const asked = { type: "list", views } as const;
    try {
      await order(asked);
    } catch (error) {
      if (!isRestarting(error)) {
        last = null;
        record([], asked);
      }
      // Joining clears errors, so this one is shown only after the tab has joined.
      if (error instanceof NodeError && FINAL.includes(error.code) && host.store.getState().view.table !== null)
        return host.store.setState({ trouble: userErrorOf("no-control", error.message) });
    }
    if (!isClosed) cancel = after(views ? POLL_VIEWS_MS : POLL_MS, () => void poll());
  }

  void poll();
  return {
    seats: () => last?.seats ?? [],
    faults: () => last?.faults ?? [],
    views() {
      viewsWantedMs = dateMs();
      return new Map(last?.views);
    },
    order,
    close() {
      isClosed = true;
      cancel();
    },
  };
}

/** @throws NodeError */
async function send(fetch: DevnetPlatform["fetch"], secret: string, order: Order): Promise<Outcome> {
  const reply: unknown = await fetch(CONTROL_PATH, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ secret, order }),
    signal: AbortSignal.timeout(REQUEST_MS),
  })
    .then((response) => response.json())
    .catch(() => null);
  const outcome = parse(outcomeSchema, reply);
  if (outcome.ok) return outcome.value;
  const problem = parse(problemSchema, reply);
  if (problem.ok) throw new NodeError(problem.value.code, problem.value.detail);
  throw new NodeError("unreachable", "the devnet does not respond");
}
