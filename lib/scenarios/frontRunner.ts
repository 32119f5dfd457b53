/** What both sandwich scenarios share: the dishonest proposer, and the moment at which a swap reaches its block. */
import { currentRound, phaseOf } from "@/lib/trace/phase";
import type { Scene, Step } from "./scenario";
import { always, name } from "./sight";

const FAULTS = ["propose late", "front-run"] as const;
/** Later in the round, a swap might reach the proposer after it has built its block. */
const IN_TIME_SHARE = 0.5;

export const liar = ({ liars }: Scene): number => liars[0] ?? 0;
export const visitor = (scene: Scene): number => scene.cast.findLast((seat) => seat !== liar(scene)) ?? 0;

export const turnDishonest: Step = {
  when: always,
  say: (scene) =>
    `${name(scene, liar(scene))} turns dishonest. As proposer it will wait until just before the deadline, and then put its own swaps around every swap that it can read.`,
  focus: liar,
  act: (scene) => FAULTS.map((how) => ({ type: "inject", seat: liar(scene), fault: { type: "lie", how } })),
  expect: {
    text: "One validator proposes late and front-runs",
    holds(scene) {
      const active = [...scene.views.values()].flatMap(({ faults }) => faults);
      const own = active.filter(({ seat }) => seat === liar(scene));
      return FAULTS.every((how) => own.some(({ fault }) => fault.type === "lie" && fault.how === how));
    },
  },
  within: 20,
};

export function isTimeToSwap(scene: Scene): boolean {
  const { view, nowMs } = scene;
  const round = currentRound(view);
  if (round === undefined) return false;
  // In idle mode the next draw is a minute away, and a transaction ends that mode (P14).
  if (phaseOf(view, nowMs) === "rest") return true;
  const isInTime = nowMs < round.enteredAt + IN_TIME_SHARE * round.deadlineMs;
  return round.drawn?.proposer === liar(scene) && round.proposal === null && isInTime;
}
