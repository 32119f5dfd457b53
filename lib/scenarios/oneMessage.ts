/** One missing message in one round: the common part of the whitepaper's first two edge cases. */
import type { Withheld } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import type { RoundView } from "@/lib/trace/view";
import { payInRound } from "./payment";
import { describeAsk } from "./people";
import type { Act, Scenario, Scene, Step } from "./scenario";
import { agree, allFinal, always, failedFor, failedRounds, finalSince, isSafe, name } from "./sight";
import { describeTimeout, withheldFrom } from "./waiting";

export interface Omission {
  readonly what: Extract<Withheld, "commitment" | "proposal">;
  /** P10. */
  readonly reason: number;
  /** Whose turn it was in that round. */
  readonly culprit: (round: RoundView) => number | null | undefined;
  /** The seat that has a turn soon, if possible one of the cast, and the height from which it withholds the message. */
  readonly next: (scene: Scene) => { readonly seat: number; readonly from: number };
  /** The wait for the turn of the seat, which is undefined until it is chosen. */
  readonly waits: (scene: Scene, seat: number | undefined) => string;
  /** False while a better moment to choose the seat is near. */
  readonly when?: Step["when"];
  /** Rounds within which the seat must have had its turn, also if it has missed the expected one. */
  readonly within: number;
}

export const withoutOne = ({
  what,
  reason,
  culprit,
  next,
  waits,
  when = always,
  within,
}: Omission): Scenario["steps"] => {
  const told = (scene: Scene) => scene.told.find((act) => act.type === "inject")?.seat;
  const asks = (scene: Scene): readonly number[] => {
    const { seat } = next({ ...scene, view: scene.first });
    return scene.cast.includes(seat) ? [] : [seat];
  };
  // On a busy machine other seats may be late too: only the round of the chosen seat counts.
  const omitted = (scene: Scene) =>
    failedFor(
      scene,
      reason,
      (round) => told(scene) === undefined || (culprit(round) === told(scene) && round.height >= withheldFrom(scene)),
    );
  const silent = (scene: Scene) => {
    const failed = omitted(scene);
    return (failed && culprit(failed)) ?? null;
  };
  const isStruck = (scene: Scene): boolean => {
    const [seat, round] = [told(scene), currentRound(scene.view)];
    return (
      seat !== undefined && round !== undefined && culprit(round) === seat && scene.view.height >= withheldFrom(scene)
    );
  };
  return [
    {
      when,
      asks,
      failed: omitted,
      waits: (scene) => (isStruck(scene) ? describeTimeout(scene, scene.view.height) : waits(scene, told(scene))),
      say: (scene) =>
        asks(scene).length > 0
          ? `No validator of this browser can withhold a ${what}.${describeAsk(scene, asks(scene), "Pause")}`
          : `${name(scene, next(scene).seat)} will withhold its next ${what}: one message, in one round.`,
      focus: (scene) => asks(scene)[0] ?? next(scene).seat,
      act(scene) {
        const { seat, from } = next(scene);
        return asks(scene).length > 0
          ? []
          : [{ type: "inject", seat, fault: { type: "withhold", what, rounds: 1, from } }];
      },
      meanwhile: (scene) => payInRound(scene, isStruck(scene)),
      expect: {
        text: `A round fails, and the signed reason is "no ${what}"`,
        holds: (scene) => omitted(scene) !== undefined,
      },
      within,
    },
    afterwards(
      (scene) => {
        const failed = omitted(scene);
        const from = name(scene, silent(scene));
        return `Round ${failed?.round} of block ${failed?.height} failed: no ${what} from ${from}.${describeAsk(scene, asks(scene), "Resume")}`;
      },
      { focus: silent },
    ),
  ];
};

interface Afterwards {
  readonly focus?: Step["focus"];
  /** True if the scenario always submits a transaction. An edge case submits none if a transaction waits already. */
  readonly needsOwn?: boolean;
}

/** The last step: a later round decides, all agree, and no transaction is lost. */
export const afterwards = (say: (scene: Scene) => string, { focus = () => null, needsOwn }: Afterwards = {}): Step => ({
  when: always,
  say: (scene) => `${say(scene)} The next round has another committer and a new draw.`,
  focus,
  // Faults that last until other people act end here.
  act: ({ told }) => (told.some(isLasting) ? [{ type: "heal" }] : []),
  expect: {
    text: "The table continues, all validators agree, and no transaction is lost",
    holds: (scene) =>
      scene.view.tip.height >= (failedRounds(scene)[0]?.height ?? 0) &&
      finalSince(scene) >= 1 &&
      (allFinal(scene) || (scene.sent.length === 0 && !needsOwn)) &&
      agree(scene) &&
      isSafe(scene),
  },
  within: 20,
});

const isLasting = (act: Act): boolean =>
  act.type === "inject" && act.fault.type === "withhold" && act.fault.rounds === null;
