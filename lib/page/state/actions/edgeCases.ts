/** The whitepaper's three edge cases, which the Live view plays as scenarios of the lab. */

import { quorumOf } from "@/lib/page/selectors/quorum";
import type { PageState } from "@/lib/page/state/pageSession";
import type { Tab } from "@/lib/page/state/tab";
import { committerSilent } from "@/lib/scenarios/committerSilent";
import { oneRound } from "@/lib/scenarios/oneRound";
import type { Play } from "@/lib/scenarios/play";
import { proposerSilent } from "@/lib/scenarios/proposerSilent";
import { shortOfQuorum } from "@/lib/scenarios/shortOfQuorum";
import { resumeAll } from "./pauses";

export const EDGE_CASES = [
  { label: committerSilent.title, sign: "commit", scenario: committerSilent },
  { label: proposerSilent.title, sign: "propose", scenario: proposerSilent },
  { label: shortOfQuorum.title, sign: "attest", scenario: shortOfQuorum },
] as const;

/** The lesson on the whitepaper's rule plays like an edge case: it ends with the steps of a failed round. */
const PLAYED = [...EDGE_CASES.map(({ scenario }) => scenario), oneRound];

export const isEdgeCase = (play: Play | null): play is Play => PLAYED.some((scenario) => scenario === play?.scenario);

/** Why no edge case can be played now, as a sentence; null if the table is ready. */
export function edgeObstacle(state: PageState, isSandbox = false): string | null {
  const { view, left } = state;
  if (left) return "This tab has left the table.";
  if (view.table?.f === 0)
    return `A table needs 4 seats to survive a fault.${isSandbox ? "" : " Open its link in more tabs, and add their seats."}`;
  if (view.mode.type === "paused") return "Resume your validator to watch a round fail.";
  return quorumOf(state) === "missing" ? "The table needs a quorum to recover from a failed round." : null;
}

/**
 * Plays an edge case in the live view, with this browser's validators resumed.
 * @param id the ID of its scenario
 * @param keepsPauses true: paused validators stay paused
 * @returns why it cannot play, as a sentence; null if it has started
 */
export function runEdgeCase(tab: Tab, id: string, keepsPauses = false): string | null {
  const obstacle = edgeObstacle(tab.session.store.getState(), tab.isSandbox);
  if (obstacle !== null) return obstacle;
  tab.roundStepper.live();
  if (isStopped(tab)) tab.player.toggle();
  if (!keepsPauses) resumeAll(tab);
  return tab.lab.run(PLAYED.find((scenario) => scenario.id === id) ?? id, {
    isInLive: true,
    ...(!keepsPauses && { resumed: tab.faults.seats() }),
  });
}

/** True for a sandbox whose clock stands still. */
export const isStopped = (tab: Tab): boolean => tab.simulation?.isStopped() === true;
