/** Holds the view on the round that a scenario was started to show. No other failure moves the view. */
import type { RoundStepper } from "@/lib/page/state/history/roundStepper";
import type { Lab } from "./lab";

export const holdFailures = (lab: Lab, roundStepper: RoundStepper): (() => void) =>
  lab.store.subscribe(({ play }, before) => {
    if (play?.failed === before.play?.failed) return;
    if (play?.failed) roundStepper.hold(play.failed.height, play.failed.round);
    // A scenario was started or closed.
    else if (roundStepper.store.getState().held !== null) roundStepper.live();
  });
