/** Holds the view on the round that a scenario was started to show. No other failure moves the view. */
import type { Walk } from "@/lib/page/state/history/walk";
import type { Lab } from "./lab";

export const holdFailures = (lab: Lab, walk: Walk): (() => void) =>
  lab.store.subscribe(({ play }, before) => {
    if (play?.failed === before.play?.failed) return;
    if (play?.failed) walk.hold(play.failed.height, play.failed.round);
    // A scenario was started or closed.
    else if (walk.store.getState().held !== null) walk.live();
  });
