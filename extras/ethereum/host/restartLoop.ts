/**
 * Restarts a chain's worker after a fault, for a gateway, a headless validator and a tab. The loop owns the timers, and
 * forgets earlier faults after a healthy minute. The host starts the worker, and its policy decides what follows a fault.
 */
import { doubled } from "@/lib/base/doubled";

/** A host extends the plan with what it remembers of earlier faults, and with how the next run opens its store. */
export interface RestartPlan {
  /** The pause before the run. */
  readonly delayMs: number;
}

export interface RestartPolicy<Plan extends RestartPlan, Failure> {
  /** The plan of a worker without recent faults. */
  readonly first: Plan;
  /** Returns null to give up. */
  next(last: Plan, error: Failure): Plan | null;
}

export interface RestartDeps<Plan extends RestartPlan, Failure> {
  readonly policy: RestartPolicy<Plan, Failure>;
  /** Returns a function that cancels the timer. */
  after(delayMs: number, run: () => void): () => void;
  restart(plan: Plan): void;
}

export interface RestartLoop<Plan extends RestartPlan, Failure> {
  /** Call when the worker works. The healthy minute begins. */
  running(): void;
  /** Call after a fault. Returns the plan of the scheduled restart, or null if the policy gives up. */
  failed(error: Failure): Plan | null;
  /** True during the pause before a restart. */
  isWaiting(): boolean;
  /** Call when the host stops the worker. Cancels the restart or the healthy minute, and still remembers the faults. */
  cancel(): void;
}

/** A fault after this time of work is not counted as a repetition of the one before. */
const HEALTHY_MS = 60_000;
/** A passing fault costs a second, and a lasting one causes two starts a minute. */
const PAUSE_MS = { first: 1_000, longest: 30_000 };

export function createRestartLoop<Plan extends RestartPlan, Failure>(
  deps: RestartDeps<Plan, Failure>,
): RestartLoop<Plan, Failure> {
  const { policy } = deps;
  let last = policy.first;
  let isWaiting = false;
  let cancelTimer = (): void => {};
  function cancel(): void {
    cancelTimer();
    isWaiting = false;
  }
  return {
    running() {
      cancel();
      cancelTimer = deps.after(HEALTHY_MS, () => {
        last = policy.first;
      });
    },
    failed(error) {
      cancel();
      const plan = policy.next(last, error);
      if (plan === null) return null;
      last = plan;
      isWaiting = true;
      cancelTimer = deps.after(plan.delayMs, () => {
        isWaiting = false;
        deps.restart(plan);
      });
      return plan;
    },
    isWaiting: () => isWaiting,
    cancel,
  };
}

/** The policy of a process that runs unattended: it never gives up, and doubles the pause after each fault. */
export const KEEP_TRYING = {
  first: { delayMs: 0 },
  next: ({ delayMs }: RestartPlan): RestartPlan => ({
    delayMs: delayMs === 0 ? PAUSE_MS.first : doubled(delayMs, PAUSE_MS.longest),
  }),
};
