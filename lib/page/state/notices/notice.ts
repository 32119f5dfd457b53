/** The parts of a notice: its kind, severity, text, and what the user can do. */
import type { UserError } from "@/lib/trace/texts/userError";

export type NoticeTone = "fail" | "warn" | "fault" | "plain";

/** "none": there is nothing to do but wait. */
export type NoticeAction =
  | UserError["action"]
  | "resume"
  | "resumeAll"
  | "heal"
  | "reopen"
  | "rejoin"
  | "moveSeat"
  | "standIn"
  | "chooseName"
  | "askAccess"
  | "copyKey"
  | "revive"
  | "startOver"
  | "requests"
  | "share"
  | "links"
  | "freeSpace"
  | "export"
  | "dismiss";

/** Programs read an error's own action, so the page's remedy for a full disk is not among those. */
export const actionFor = ({ code, action }: UserError): UserError["action"] | "freeSpace" =>
  code === "disk-full" || code === "storage-full" ? "freeSpace" : action;

export interface Notice {
  readonly kind: NoticeKind;
  readonly tone: NoticeTone;
  readonly title: string;
  readonly text: string;
  readonly action: NoticeAction;
  /** A second choice. */
  readonly also?: Exclude<NoticeAction, "dismiss">;
  /** True if the notice can be dismissed although it has another action. */
  readonly canDismiss?: boolean;
}

export type NoticeKind =
  | "left"
  | "unlisted"
  | "stuck"
  | "halted"
  | "stopped"
  | "trouble"
  | "paused"
  | "amnesiac"
  | "listening"
  | "no-quorum"
  | "partitioned"
  | "table-over"
  | "behind"
  | "observing"
  | "storage-full"
  | "log-nearly-full"
  | "log-full"
  | "log-stranded"
  | "not-durable"
  | "signaling-lost"
  | "through-server"
  | "lobby-lost"
  | "offline"
  | "late-proposer"
  | "clock-off"
  | "readable-key"
  | "seat-missing"
  | "discarded"
  | "plain-http";
