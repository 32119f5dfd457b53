/**
 * What a page displays of its history, in a form that another page can restore: a step of a held round, or the view after an
 * event. Shared moments, exported traces and addresses hold it as query parameters.
 */
import { numberIn } from "@/lib/base/pasted";
import { failureStory } from "@/lib/page/selectors/failureStory";
import { STAGES, type Stage } from "@/lib/page/selectors/roundSteps";
import type { DisplayedView } from "@/lib/page/state/display/displayedView";
import type { History } from "@/lib/trace/history";
import { MOMENT_MS } from "@/lib/trace/moment";
import type { View } from "@/lib/trace/view";
import type { RoundPlace } from "./looks";
import type { Player } from "./player";
import type { Held, RoundStepper } from "./roundStepper";

/** A stage names the step, because two validators may count the steps of a round differently. */
interface StepPosition extends RoundPlace {
  readonly stage: Stage;
}

interface EventPosition {
  readonly seq: number;
  /** The time since the event, if the view follows a clock. A finished round then lingers as it did live. */
  readonly afterMs?: number;
}

export type Position = StepPosition | EventPosition;

/** The parts of a tab that decide what it displays. */
export interface Displaying {
  readonly displayed: DisplayedView;
  readonly history: History;
  readonly player: Player;
  readonly roundStepper: RoundStepper;
}

/** The held step or event. For a live view it is the round that is failing or has just failed, or else null. */
export function positionOf(tab: Displaying): Position | null {
  const { held } = tab.roundStepper.store.getState();
  if (held !== null) return stepPosition(held);
  const shown = tab.displayed.store.getState();
  return shown.held ? eventPosition(tab) : recentFailure(tab.history, shown.view);
}

export const stepPosition = ({ of, steps, at }: Held): StepPosition => ({ ...of, stage: steps[at]?.stage ?? "begin" });

export function eventPosition({ displayed }: Displaying): EventPosition {
  const { view, lingers } = displayed.store.getState();
  const afterMs = Math.max(0, Math.round(displayed.nowMs() - view.at));
  return lingers || afterMs > 0 ? { seq: view.seq, afterMs } : { seq: view.seq };
}

/** The step that explains why the view's last round failed, if that was within the span of a moment. */
export function recentFailure(history: Pick<History, "marks">, view: View): StepPosition | null {
  const story = failureStory(view, [], true);
  if (story === null) return null;
  const { height, round } = story;
  const marks = history.marks();
  const at = marks.findLastIndex((mark) => mark.height === height && mark.round === round);
  const endedMs = marks[at + 1]?.at ?? view.at;
  return at < 0 || endedMs < view.at - MOMENT_MS ? null : { height, round, stage: "failure" };
}

/** Holds the view at the position. False if the history does not have it. */
export async function showPosition(
  { roundStepper, player, history }: Displaying,
  position: Position,
): Promise<boolean> {
  if ("stage" in position) return roundStepper.open(position, position.stage);
  const { seq, afterMs } = position;
  const view = afterMs === undefined ? null : await history.load(seq);
  return player.seek(seq, view === null ? {} : { atMs: view.at + (afterMs ?? 0), mayLinger: true });
}

export const POSITION_PARAMETERS = ["step", "at", "ms"] as const;

export const formatStep = ({ height, round, stage }: StepPosition): string => `${height}.${round}.${stage}`;

export function formatPosition(position: Position): string {
  if ("stage" in position) return `step=${formatStep(position)}`;
  return `at=${position.seq}${position.afterMs === undefined ? "" : `&ms=${position.afterMs}`}`;
}

/** A larger `ms` could exceed the range of dates. */
const AFTER_MS_MAX = 2 ** 32;

/** Null if the query has no valid position. The user may have typed it. */
export function parsePosition(query: URLSearchParams): Position | null {
  const [, height, round, word] = /^(\d{1,15})\.(\d{1,10})\.([a-z]+)/.exec(query.get("step") ?? "") ?? [];
  const stage = (Object.keys(STAGES) as Stage[]).find((it) => it === word);
  if (stage !== undefined) return { height: Number(height), round: Number(round), stage };
  const [seq, afterMs] = [numberIn(query.get("at") ?? ""), numberIn(query.get("ms") ?? "")];
  if (seq === null) return null;
  return afterMs === null || afterMs > AFTER_MS_MAX ? { seq } : { seq, afterMs };
}
