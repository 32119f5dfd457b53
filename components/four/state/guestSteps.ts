/** Keeps a quarter at the step of the page around it. If the quarter itself holds a round or goes live, all four do. */

import type { Host, Shown } from "@/lib/page/state/four/quarter";
import { returnToLive } from "@/lib/page/state/liveActions";
import type { Tab } from "@/lib/page/state/tab";

export function followHost(host: Host, tab: Pick<Tab, "roundStepper" | "player">) {
  const { roundStepper } = tab;
  let [isAlone, isFollowing, hadStep] = [false, false, false];
  const stop = roundStepper.store.subscribe(({ held }, before) => {
    if (isAlone || isFollowing) return;
    if (held === null && before.held?.isLed) host.live();
    else if (held !== null && !held.isLed && held.of !== before.held?.of) host.hold(held.of, held.at);
  });
  return {
    stop,
    show({ isEnlarged, step }: Shown): void {
      const { held } = roundStepper.store.getState();
      const [wasAlone, isNews] = [isAlone, !(isAlone && hadStep)];
      [isAlone, hadStep] = [isEnlarged, step !== null];
      // An enlarged quarter has its own steps, and takes the others along when it returns.
      if (isEnlarged && step !== null && isNews)
        roundStepper.hold(step.explained.of.height, step.explained.of.round, step.at);
      if (isEnlarged) return;
      if (wasAlone) return held === null ? goLive() : host.hold(held.of, held.at);
      isFollowing = true;
      if (step === null) returnToLive(tab);
      else roundStepper.follow(step.explained, step.at);
      isFollowing = false;
    },
  };

  function goLive(): void {
    returnToLive(tab);
    host.live();
  }
}
