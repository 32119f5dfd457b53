/** What this tab's validator is in the shown round, or why it takes no part. */
import { isCatchingUp, presentUnknown } from "@/lib/trace/phase";
import type { Mode } from "@/lib/trace/trace";
import type { RoundView, View } from "@/lib/trace/view";

const STATES = {
  waiting: "joining",
  listening: "syncing",
  amnesiac: "recovering",
  observing: "watching",
  paused: "paused",
  halted: "halted",
  stopped: "stopped",
} as const satisfies Record<Exclude<Mode["type"], "validating">, string>;

export type OwnRole =
  | (typeof STATES)[keyof typeof STATES]
  | NonNullable<ReturnType<typeof presentUnknown>>
  | "committer"
  | "proposer"
  | "voter";

/** A committer that draws itself is called the proposer, because that is its remaining duty. */
export function ownRole(round: RoundView | undefined, view: View): OwnRole {
  if (isCatchingUp(view)) return "catching up";
  if (view.mode.type !== "validating") return STATES[view.mode.type];
  const unknown = presentUnknown(view);
  if (unknown !== null) return unknown;
  if (round?.drawn?.proposer === view.seat) return "proposer";
  return round?.committer === view.seat ? "committer" : "voter";
}
