/**
 * Practice validators: additional full sessions in this page, each with its own keys, worker and links, so that one
 * person can run a table alone. They are labelled as practice validators and return with their page.
 */

import type { PageSession, PageState } from "@/lib/page/state/pageSession";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { practiceName } from "@/lib/trace/selectors/names";
import type { TraceEvent } from "@/lib/trace/trace";
import { inspect } from "@/lib/validator/session/inspection";
import type { KeptPractice, PracticeMemory } from "./practiceMemory";

export interface Practice {
  /** Adds `count` validators one after another. A validator that gets no seat leaves immediately. */
  fill(count: number): Promise<void>;
  /** The current practice validators. */
  sessions(): readonly PageSession[];
  /** Rejoins them on their own seats after the browser has restored the page without its links. */
  renew(): void;
  /** Stops them. Their keys and votes stay in the browser. */
  close(): void;
}

/** For recordings and sandboxes, which have no practice validators. */
export const NO_PRACTICE: Practice = {
  fill: async () => undefined,
  sessions: () => [],
  renew: () => undefined,
  close: () => undefined,
};

/** More workers than this would slow each other down. */
export const PRACTICE_MAX = 7;

/** Faults of practice seats are reported in the page's own trace. */
function witness(host: PageSession, of: PageSession, event: TraceEvent): void {
  if (event.type !== "fault" && event.type !== "healed") return;
  const { seq, at, causeSeq, ...fact } = event;
  const { self, left, view } = host.store.getState();
  const key = of.store.getState().self?.signingKey;
  // P28: a former validator's faults have left the view, and its seat is another's.
  if (key && view.table?.validators.every(({ signingKey }) => signingKey !== key)) return;
  if (self !== null && !left) inspect(host).witness(fact);
}

/** @param open creates a practice session, not started: on the stored seat of that key, or on a new seat for null */
export function createPractice(
  host: PageSession,
  open: (name: string, key: PublicKey | null) => PageSession,
  memory: PracticeMemory,
): Practice {
  const running = new Map<PageSession, PublicKey | null>();
  const closing = new AbortController();
  const { signal } = closing;
  let hostId: string | null = null;

  async function run(name: string, kept: PublicKey | null): Promise<void> {
    const session = open(name, kept);
    running.set(session, kept);
    for (const type of ["fault", "healed"] as const) session.onEvent(type, (event) => witness(host, session, event));
    session.store.subscribe((state) => look(session, state, kept !== null));
    host.store.setState({ practice: running.size });
    await session.start();
    if (running.get(session) === null) dismiss(session);
  }

  function look(session: PageSession, state: PageState, hasReturned: boolean): void {
    if (!running.has(session)) return;
    const key = state.self?.signingKey ?? null;
    if (isSpent(state)) dismiss(session);
    else if (state.self?.why === "no-seat") {
      // The server may turn a seated validator away, for example after the clock was set back. Its key must survive that.
      const seats = host.store.getState().view.table?.validators;
      dismiss(session, seats?.some(({ signingKey }) => signingKey === running.get(session)) ?? hasReturned);
    } else if (running.get(session) === null && key !== null) {
      running.set(session, key);
      void memory.hold(key, signal);
      remember();
    }
  }

  function remember(): void {
    for (const [{ store }, key] of running)
      if (key !== null) memory.keep({ key, name: store.getState().name, host: hostId ?? OBSERVER });
  }

  function dismiss(session: PageSession, isKept = false): void {
    const key = running.get(session);
    running.delete(session);
    if (key && !isKept) memory.forget(key);
    session.leave();
    host.store.setState({ practice: running.size });
  }

  async function restore({ key, name }: KeptPractice): Promise<void> {
    if ([...running.values()].includes(key)) return;
    await memory.hold(key, signal);
    if (signal.aborted || !memory.list().some((kept) => kept.key === key)) return;
    const count = (more: number) => host.store.setState(({ returning }) => ({ returning: returning + more }));
    count(1);
    await run(name, key).finally(() => count(-1));
  }

  const stop = host.store.subscribe((state) => {
    const id = hostIdOf(state);
    if (id === null || id === hostId) return;
    hostId = id;
    remember();
    for (const kept of memory.list()) if (kept.host === id) void restore(kept);
  });

  return {
    sessions: () => [...running.keys()],
    async fill(count) {
      for (let more = Math.min(count, PRACTICE_MAX - running.size); more > 0 && !signal.aborted; more--) {
        const names = [
          ...host.store.getState().members,
          ...Array.from(running.keys(), ({ store }) => store.getState()),
        ];
        await run(practiceName(names.map(({ name }) => name)), null);
      }
    },
    renew: () => renew(running.keys()),
    close() {
      stop();
      closing.abort();
      for (const session of running.keys()) session.leave();
      running.clear();
    },
  };
}

function renew(sessions: Iterable<PageSession>): void {
  for (const session of sessions) {
    session.leave();
    void session.rejoin();
  }
}

export const OBSERVER = "observer";

/**
 * Identifies the page across reloads. Null until it has joined, and while another tab uses its seat. A key without a seat
 * does not count, because a new tab does not open it again.
 */
export function hostIdOf({ self, view: { mode } }: PageState): string | null {
  if (self === null || self.why === "seat-in-use") return null;
  return mode.type === "observing" ? OBSERVER : (self.signingKey ?? OBSERVER);
}

/** Blocks that a former validator stays for, so that its peers have the block that replaced it. */
const FAREWELL_BLOCKS = 2;

/** True if the validator will never vote: it has handed its seat over, or its store is gone. */
function isSpent({ self, trouble, view: { mode, tip, seatedFrom } }: PageState): boolean {
  if (mode.type === "observing" && mode.why === "replaced") return tip.height >= seatedFrom + FAREWELL_BLOCKS;
  return self === null && trouble?.code === "seat-lost";
}
