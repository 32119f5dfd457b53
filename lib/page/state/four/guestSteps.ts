/** Keeps a quarter at the step of the page around it. If the quarter itself holds a round or goes live, all four do. */
import { returnToLive } from "@/lib/page/state/history/liveActions";
import type { Tab } from "@/lib/page/state/tab";
import type { Host, Shown } from "./quarter";

export function followHost(host: Host, tab: Pick<Tab, "walk" | "player">) {
  const { walk } = tab;
  let [isAlone, isFollowing] = [false, false];
  const stop = walk.store.subscribe(({ held }, before) => {
    if (isAlone || isFollowing) return;
    if (held === null && before.held?.isLed) host.live();
    else if (held !== null && !held.isLed && held.of !== before.held?.of) host.hold(held.of, held.at);
  });
  return {
    stop,
    show({ isEnlarged, step }: Shown): void {
      const { held } = walk.store.getState();
      const wasAlone = isAlone;
      isAlone = isEnlarged;
      // An enlarged quarter has its own steps, and takes the others along when it returns.
      if (isEnlarged) return held?.isLed && !wasAlone ? walk.hold(held.of.height, held.of.round, held.at) : undefined;
      if (wasAlone) return held === null ? goLive() : host.hold(held.of, held.at);
      isFollowing = true;
      if (step === null) returnToLive(tab);
      else walk.follow(step.explained, step.at);
      isFollowing = false;
    },
  };

  function goLive(): void {
    returnToLive(tab);
    host.live();
  }
}
