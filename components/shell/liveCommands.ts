"use client";
/** The Live view's buttons as commands. Both are made from the same lists, and call the same functions. */
import { errorToast, toast } from "@/components/ui/toaster";
import { seatName } from "@/lib/page/selectors/rounds";
import { useWalk } from "@/lib/page/state/history/useWalk";
import { EDGE_CASES, runEdgeCase } from "@/lib/page/state/lab/edgeCases";
import { setPaused, usePausable } from "@/lib/page/state/neighbours/pauses";
import { usePayments } from "@/lib/page/state/transactions/usePayments";
import { useSealChoice } from "@/lib/page/state/transactions/useSealing";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import { useSelection, useViewId } from "./address";
import type { Command } from "./command";

export function useLiveCommands(): readonly Command[] {
  const hasTable = useLiveView(({ table }) => table !== null);
  const { replay } = useTab();
  const actions = [...useEdgeCases(), ...usePauses(), ...useSwitches()];
  return [...(hasTable && replay === undefined ? actions : []), ...useSteps()];
}

function useEdgeCases(): readonly Command[] {
  const tab = useTab();
  const [, setView] = useViewId();
  const [, select] = useSelection();
  return EDGE_CASES.map(({ label, scenario: { id } }) => ({
    id,
    title: label,
    group: "Edge cases",
    run() {
      const obstacle = runEdgeCase(tab, id);
      if (obstacle !== null) return void toast(`“${label}” cannot play`, { description: obstacle });
      // The details of a selection would cover the explanation.
      select(null);
      setView("live");
    },
  }));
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

function useSteps(): readonly Command[] {
  const { walk } = useTab();
  const isHeld = useWalk(({ held }) => held !== null);
  if (!isHeld) return [];
  return [
    { id: "step-back", title: "Back one step", group: "View", run: () => walk.step(-1) },
    { id: "step-on", title: "Next step", group: "View", run: () => walk.step(1) },
  ];
}
