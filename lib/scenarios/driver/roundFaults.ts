/**
 * The faults that make every round fail at one step, until a test lets the present round be the last.
 *
 * A test cannot heal a lasting fault exactly between two rounds. Each validator therefore gets faults of one round, and uses its oldest
 * fault first, so that healing the others cannot save the present round. A lasting fault comes last, because on a busy machine several
 * rounds can pass before the test adds another fault.
 */
import { present } from "@/lib/base/assert";
import type { ActiveFault, Withheld } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import type { Running } from "./running";
import { injectAll, type Validator } from "./validator";

export type Omitted = Extract<Withheld, "commitment" | "proposal" | "attestation">;

export interface RoundFaults {
  /** Adds faults for this many rounds, and replaces the lasting fault with a newer one. */
  add(rounds: number): Promise<void>;
  /** True if the view's round has reached the step, and its validators withhold their messages. */
  areUsedIn(view: View): Promise<boolean>;
  /** Heals the faults that the view's round does not use. Heals nothing, and resolves to false, unless `areUsedIn` holds. */
  keepOnlyFor(view: View): Promise<boolean>;
  heal(): Promise<void>;
}

type Injected = readonly [Validator, ActiveFault];

export const placeOf = (view: View): string => `${view.height}/${currentRound(view)?.round}`;

/** @param from the first height at which the validators withhold their messages */
export function createRoundFaults(running: Running, { table }: View, what: Omitted, from: number): RoundFaults {
  const { n, q } = present(table, "the table");
  // Any validator may be the next leader, but n − q + 1 suffice to withhold a quorum.
  const holders = [...running].slice(0, what === "attestation" ? n - q + 1 : n);
  let active: readonly Injected[] = [];
  let lasting: readonly Injected[] = [];

  async function inject(rounds: 1 | null): Promise<readonly Injected[]> {
    const added = await injectAll(
      holders.map(([, validator]) => [validator, { type: "withhold", what, rounds, from }]),
    );
    active = [...active, ...added];
    return added;
  }

  /** A fault that a validator could not heal stays in `active`, so that a later call tries again. */
  async function heal(ended: readonly Injected[]): Promise<void> {
    const results = await Promise.allSettled(ended.map(([validator, fault]) => validator.heal(fault)));
    active = active.filter((it) => results[ended.indexOf(it)]?.status !== "fulfilled");
  }

  /** Empty if the round has not reached the step, if its leader does not run, or if a validator has not withheld its message. */
  async function usedIn(view: View): Promise<readonly Injected[]> {
    const culprits = holders.filter(([seat]) => isAwaited(view, seat, what));
    const used = await Promise.all(
      culprits.map(async ([seat, validator]) => {
        const own = await validator.view();
        if (placeOf(own) !== placeOf(view) || !isAwaited(own, seat, what)) return undefined;
        const isListed = (fault: ActiveFault) => own.faults.some((it) => it.id === fault.id && it.seat === fault.seat);
        return active.find(([holder, fault]) => holder === validator && isListed(fault));
      }),
    );
    const isEnough = what !== "attestation" || culprits.length === holders.length;
    return isEnough && used.every((it) => it !== undefined) ? used : [];
  }

  return {
    async add(rounds) {
      for (let count = 0; count < rounds; count++) await inject(1);
      const older = lasting;
      lasting = await inject(null);
      await heal(older);
    },
    areUsedIn: async (view) => (await usedIn(view)).length > 0,
    async keepOnlyFor(view) {
      const used = await usedIn(view);
      if (used.length > 0) await heal(active.filter((it) => !used.includes(it)));
      return used.length > 0;
    },
    heal: () => heal(active),
  };
}

/** True if it is this seat's turn to send the message in the view's round, and the view lacks that message. */
function isAwaited(view: View, seat: number, what: Omitted): boolean {
  const round = currentRound(view);
  if (!round) return false;
  const { committer, drawn, proposal, attested } = round;
  if (what === "commitment") return committer === seat && drawn === null;
  if (what === "proposal") return drawn?.proposer === seat && proposal === null;
  return proposal !== null && !attested.some((vote) => vote.seat === seat);
}
