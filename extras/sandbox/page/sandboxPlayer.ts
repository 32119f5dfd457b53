/**
 * The player of a sandbox. While the newest view is displayed, its controls move the table itself; while an earlier
 * moment is held, they only move the displayed view.
 */
import type { Player } from "@/lib/page/state/history/player";
import type { Sandbox } from "./sandboxClient";

export function createSandboxPlayer(
  sandbox: Pick<Sandbox, "store" | "run" | "step" | "seek">,
  timeTravel: Player,
): Player {
  const status = () => sandbox.store.getState().status;
  const isLive = (): boolean => timeTravel.store.getState().mode === "live";
  return {
    ...timeTravel,
    toggle() {
      if (isLive()) sandbox.run((status()?.speed ?? 0) > 0 ? 0 : 1);
      else timeTravel.toggle();
    },
    stepEvent(step) {
      if (!isLive()) timeTravel.stepEvent(step);
      else if (step === 1) sandbox.step("event");
      else sandbox.seek(Math.max(0, (status()?.instant.events ?? 0) - 1));
    },
    stepRound(step) {
      if (isLive() && step === 1) sandbox.step("round");
      else timeTravel.stepRound(step);
    },
  };
}
