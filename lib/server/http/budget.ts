/**
 * A shared budget, such as bytes of memory, from which clients lease amounts while their requests are served. A client
 * may hold up to a fixed share, and at most half of what the other clients leave free, so that a new client always
 * finds some room. A request that does not fit waits only behind earlier requests of the same client.
 */
export interface BudgetSize {
  readonly total: number;
  /** At most half of `total`. */
  readonly perClient: number;
  /** Maximum number of waiting requests per client. The total limit is eight times this number. */
  readonly waitingPerClient: number;
}

export interface Lease {
  /** Sets the lease to the amount actually in use, even beyond the limits. Does nothing after `release`. */
  resize(amount: number): void;
  /** May be called more than once. */
  release(): void;
}

/** How long a request waits: milliseconds in all, or until the budget has served no waiting request for `stillMs`. */
export type Patience = number | { readonly stillMs: number };

/** Why a request got no lease: the budget is closed, too many requests wait, or the request's patience ran out. */
export type Shortage = "closed" | "crowded" | "late";

export interface Budget {
  readonly used: number;
  /** Null if there is no room now. */
  tryTake(client: string, amount: number): Lease | null;
  /** Waits for room. Null after `signal` aborts, or for a {@link Shortage}. */
  take(client: string, amount: number, patience: Patience, signal: AbortSignal): Promise<Lease | null>;
  /** Why `take` has just resolved to null for this client. */
  shortageOf(client: string): Shortage;
  /** Ends every wait, and lets no further request wait. Free room can still be taken. */
  close(): void;
  /** Whether a request waits for room that this client holds. */
  isWanted(client: string): boolean;
}

/** For amounts that are too small to count. */
export const FREE: Lease = { resize: () => undefined, release: () => undefined };

interface Waiter {
  readonly amount: number;
  readonly settle: (lease: Lease | null) => void;
}

interface State extends BudgetSize {
  readonly held: Map<string, number>;
  readonly queues: Map<string, Set<Waiter>>;
  used: number;
  waiting: number;
  /** The number of waiting requests that have been served. */
  served: number;
  isClosed: boolean;
}

export function createBudget(size: BudgetSize): Budget {
  const state: State = { ...size, held: new Map(), queues: new Map(), used: 0, waiting: 0, served: 0, isClosed: false };
  const tryTake = (client: string, amount: number): Lease | null =>
    !state.queues.has(client) && fits(state, client, amount) ? lease(state, client, amount) : null;
  return {
    get used() {
      return state.used;
    },
    tryTake,
    take: async (client, amount, patience, signal) =>
      signal.aborted ? null : (tryTake(client, amount) ?? wait(state, client, amount, patience, signal)),
    shortageOf: (client) => (state.isClosed ? "closed" : isCrowded(state, client) ? "crowded" : "late"),
    close() {
      state.isClosed = true;
      for (const queue of state.queues.values()) for (const { settle } of queue) settle(null);
    },
    isWanted: (client) => state.queues.has(client) || (state.waiting > 0 && state.used > state.total / 2),
  };
}

function fits({ held, used, total, perClient }: State, client: string, amount: number): boolean {
  const own = held.get(client) ?? 0;
  // An amount larger than the client's share is granted only while the client holds nothing else.
  return own + Math.min(amount, perClient) <= Math.min(perClient, (total - (used - own)) / 2);
}

function lease(state: State, client: string, first: number): Lease {
  let amount: number | null = 0;
  function set(next: number | null): void {
    if (amount === null) return;
    const change = (next ?? 0) - amount;
    amount = next;
    const own = (state.held.get(client) ?? 0) + change;
    if (own === 0) state.held.delete(client);
    else state.held.set(client, own);
    state.used += change;
    if (change < 0) admitWaiters(state);
  }
  set(first);
  return { resize: set, release: () => set(null) };
}

/** A client that has just been served goes to the end of the line. */
function admitWaiters(state: State): void {
  for (const [client, queue] of [...state.queues])
    for (const { amount, settle } of queue) {
      if (!fits(state, client, amount)) break;
      state.queues.delete(client);
      state.queues.set(client, queue);
      state.served++;
      settle(lease(state, client, amount));
    }
}

const isCrowded = ({ queues, waiting, waitingPerClient }: State, client: string): boolean =>
  (queues.get(client)?.size ?? 0) >= waitingPerClient || waiting >= 8 * waitingPerClient;

function wait(state: State, client: string, amount: number, patience: Patience, signal: AbortSignal) {
  if (state.isClosed || isCrowded(state, client)) return null;
  const { queues } = state;
  const queue = queues.get(client) ?? new Set<Waiter>();
  let { served } = state;
  return new Promise<Lease | null>((resolve) => {
    const waiter: Waiter = {
      amount,
      settle(granted) {
        clearTimeout(timer);
        signal.removeEventListener("abort", giveUp);
        queue.delete(waiter);
        if (queue.size === 0) queues.delete(client);
        state.waiting--;
        resolve(granted);
      },
    };
    function giveUp(): void {
      waiter.settle(null);
      admitWaiters(state);
    }
    function giveUpIfStill(): void {
      if (state.served === served) return giveUp();
      ({ served } = state);
      timer.refresh();
    }
    const timer =
      typeof patience === "number" ? setTimeout(giveUp, patience) : setTimeout(giveUpIfStill, patience.stillMs);
    signal.addEventListener("abort", giveUp);
    queues.set(client, queue.add(waiter));
    state.waiting++;
  });
}
