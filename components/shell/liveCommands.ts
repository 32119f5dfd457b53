"use client";
/** The Live view's buttons as commands. Both are made from the same lists, and call the same functions. */

import { useSelection, useViewId } from "@/components/navigation/address";
import { errorToast, toast } from "@/components/ui/toaster";
import { EDGE_CASES, isEdgeCase, runEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { setPaused, usePausable } from "@/lib/page/state/actions/pauses";
import { usePayments } from "@/lib/page/state/hooks/usePayments";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useSealChoice } from "@/lib/page/state/hooks/useSealing";
import { useLab, useLiveView, useTab } from "@/lib/page/state/useTab";
import { isFailure, seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";
import type { Command } from "./command";

export function useLiveCommands(): readonly Command[] {
  const hasTable = useLiveView(({ table }) => table !== null);
  const { replay } = useTab();
  const actions = [...useEdgeCases(), ...usePauses(), ...useSwitches()];
  return [...(hasTable && replay === undefined ? actions : []), ...useCard()];
}

function useEdgeCases(): readonly Command[] {
  const tab = useTab();
  const showCard = useShowCard();
  const isWatcher = usePausable().length === 0;
  return EDGE_CASES.filter(({ scenario }) => !isWatcher || scenario.needs.cast === 0).map(
    ({ label, scenario: { id } }) => ({
      id,
      title: label,
      group: "Edge cases",
      run() {
        const obstacle = runEdgeCase(tab, id);
        if (obstacle !== null) return void toast(`“${label}” cannot play`, { description: obstacle });
        showCard();
      },
    }),
  );
}

/** The own validator has its command in commands.ts. */
function usePauses(): readonly Command[] {
  const tab = useTab();
  const own = useLiveView(({ seat }) => seat);
  const names = useLiveView((view) => view.table?.validators.map((_, seat) => seatName(view, seat)) ?? []);
  return usePausable()
    .filter(({ seat }) => seat !== own)
    .map(({ seat, isPaused }) => ({
      id: `pause-${seat}`,
      title: `${isPaused ? "Resume" : "Pause"} ${names[seat]}`,
      group: "Validator",
      run: () => void setPaused(tab, seat, !isPaused).catch(({ message }: Error) => errorToast(message)),
    }));
}

function useSwitches(): readonly Command[] {
  const seal = useSealChoice();
  return [
    { id: "payments", label: "Sample payments", ...usePayments() },
    { id: "seal", label: "Seal", ...seal, canSet: seal.refusal === null },
  ]
    .filter(({ canSet }) => canSet)
    .map(({ id, label, isOn, set }) => ({
      id,
      title: `Turn ${label} ${isOn ? "off" : "on"}`,
      group: "Table",
      run: () => set(!isOn),
    }));
}

/** The buttons of the card beside the ring. */
function useCard(): readonly Command[] {
  const { roundStepper, lab, displayed } = useTab();
  const showCard = useShowCard();
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const isComing = useLab(({ play }) => isEdgeCase(play) && play.state === "running");
  const hasFailed = useLiveView((view) => lastFailed(view) !== undefined);
  const hasDecided = useLiveView(({ decided }) => decided.length > 0);
  const hold = (find: typeof lastFailed) => () => {
    const found = find(displayed.store.getState().view);
    if (found !== undefined) roundStepper.hold(found.height, found.round);
    showCard();
  };
  const commands: readonly (Command | false)[] = [
    isComing && { id: "edge-cancel", title: "Cancel the edge case", group: "Edge cases", run: () => lab.clear() },
    hasFailed && { id: "hold-failed", title: "Hold the last failed round", group: "View", run: hold(lastFailed) },
    hasDecided && {
      id: "hold-final",
      title: "Hold the last final round",
      group: "View",
      run: hold(({ decided }) => decided.at(-1)),
    },
    isHeld && { id: "step-back", title: "Back one step", group: "View", run: () => roundStepper.step(-1) },
    isHeld && { id: "step-on", title: "Next step", group: "View", run: () => roundStepper.step(1) },
  ];
  return commands.filter((command) => command !== false);
}

const lastFailed = ({ failed }: View) => failed.findLast(isFailure);

function useShowCard(): () => void {
  const [, setView] = useViewId();
  const [, select] = useSelection();
  return () => {
    // The details of a selection would cover the card.
    select(null);
    setView("live");
  };
}
