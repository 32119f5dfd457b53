/**
 * The table on the start page: a sandbox of four validators that generates its own transactions. One validator at a
 * time can be silenced. It recovers as soon as it has caused a round to fail, so that the next round decides.
 */

import { useStore } from "zustand";
import { createStore, type StoreApi } from "zustand/vanilla";
import {
  hasFailed,
  nextToSilence,
  type Silence,
  silenceOf,
  silenceStage,
} from "@/extras/sandbox/page/selectors/silence";
import { paymentOf } from "@/lib/scenarios/samplePayments";
import type { Fault } from "@/lib/trace/fault";
import { SETTINGS, type Settings } from "@/lib/validator/port/sandbox";
import { openSandboxTab, type SandboxTab } from "./sandboxTab";

export interface LivingState {
  readonly isRunning: boolean;
  /** The most recent silencing; null before the first. */
  readonly silence: Silence | null;
  /** Whether that validator is still silent. */
  readonly isSilent: boolean;
}

export interface LivingTable {
  readonly tab: SandboxTab;
  readonly store: StoreApi<LivingState>;
  run(isRunning: boolean): void;
  /** Silences the validator whose turn is next, and starts the clock. */
  silence(): void;
  close(): void;
}

export const useLivingState = (table: LivingTable): LivingState => useStore(table.store);

/** Virtual seconds per second: slow enough to follow a round with the eye. */
export const LIVING_SPEED = 0.4;
/** Message delays are typical of intercontinental links. */
export const LIVING_SETTINGS: Settings = { ...SETTINGS, delayMs: 120 };
/** Virtual time between two transactions. */
export const SUBMIT_MS = 600;
/**
 * A silenced validator withholds its own messages but still receives and syncs, so it can take part again immediately.
 * A paused validator would have to catch up first, and could miss its turn in the next round too.
 */
export const SILENT: readonly Fault[] = (["commitment", "proposal", "attestation", "finality"] as const).map(
  (what): Fault => ({ type: "withhold", what, rounds: null }),
);
/** Rounds before the table is shown, so that it has blocks. */
const ROUNDS_BEFORE = 3;
/** Number of events to run in the following round, so that votes are in flight when the table appears. */
const EVENTS_INTO_ROUND = 70;
/**
 * The table stops after this many transactions, about ten minutes, so that a forgotten page does not use CPU forever.
 */
const PAYMENTS_AT_ONCE = 400;

export async function openLivingTable(page: Window & typeof globalThis): Promise<LivingTable> {
  const instant = { settings: LIVING_SETTINGS, commands: [], events: 0 };
  const tab = openSandboxTab(page, { instant, warnings: [] });
  // Programs treat `window.roundtable` as the sign that a table is open, and the start page has no real table.
  delete page.roundtable;
  const { sandbox, session } = tab;
  const store = createStore<LivingState>(() => ({ isRunning: false, silence: null, isSilent: false }));
  let payments = 0;
  let paymentsMax = PAYMENTS_AT_ONCE;
  let paidMs = 0;

  async function pay(): Promise<void> {
    paidMs = sandbox.nowMs();
    await tab.submit(paymentOf(payments++));
  }

  function run(isRunning: boolean): void {
    paymentsMax = payments + PAYMENTS_AT_ONCE;
    store.setState({ isRunning });
    sandbox.run(isRunning ? LIVING_SPEED : 0);
  }

  function onView(): void {
    const { view } = session.store.getState();
    const { silence, isSilent, isRunning } = store.getState();
    if (silence !== null && isSilent && hasFailed(silenceStage(view, silence))) {
      store.setState({ isSilent: false });
      void sandbox.perform({ type: "heal", seat: silence.seat, fault: null });
    }
    if (!isRunning || sandbox.nowMs() - paidMs < SUBMIT_MS) return;
    if (payments < paymentsMax) void pay();
    else run(false);
  }

  for (let round = 0; round < ROUNDS_BEFORE; round++) {
    await pay();
    sandbox.step("round");
  }
  await pay();
  for (let event = 0; event < EVENTS_INTO_ROUND; event++) sandbox.step("event");
  const stop = session.store.subscribe(onView);
  return {
    tab,
    store,
    run,
    silence() {
      const { view } = session.store.getState();
      const seat = nextToSilence(view);
      if (seat === null || store.getState().isSilent) return;
      store.setState({ silence: silenceOf(view, seat), isSilent: true });
      for (const fault of SILENT) void sandbox.perform({ type: "inject", seat, fault });
      run(true);
    },
    close() {
      stop();
      tab.close();
    },
  };
}
