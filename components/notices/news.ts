/**
 * Notifications for a user who is not looking at the page: their transaction is final, or their validator has stopped
 * voting.
 */
import { countOf } from "@/lib/base/format";
import type { Tab } from "@/lib/page/state/tab";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import type { Mode } from "@/lib/trace/trace";

export interface News {
  readonly title: string;
  readonly text: string;
  /** A notification replaces an earlier one of the same kind. */
  readonly kind: "final" | "stopped";
}

const TEXT_CHARS = 80;

/** Covers only transactions typed in this tab. Programs and the load generator submit too many to notify about. */
export function finalNews(before: readonly Submission[], now: readonly Submission[]): News | null {
  const waited = new Set(before.filter(({ status }) => status.type !== "final").map(({ id }) => id));
  const [first, ...more] = now.flatMap(({ id, text, status }) =>
    text !== null && status.type === "final" && waited.has(id) ? [{ text, height: status.height }] : [],
  );
  if (first === undefined) return null;
  const title =
    more.length === 0 ? `Final in block ${first.height}` : `${countOf(more.length + 1, "transaction")} final`;
  return { title, text: first.text.slice(0, TEXT_CHARS), kind: "final" };
}

const STOPPED: Readonly<Partial<Record<Mode["type"], string>>> = {
  stopped: "It hit an error and no longer votes. Reload its tab to restart it.",
  halted: "It found two final blocks at the same height and no longer votes.",
  amnesiac: "It lost its vote history and is asking its peers before it votes again.",
};

export function stoppedNews(before: Mode, now: Mode): News | null {
  const wasAtWork = before.type === "validating" || before.type === "listening";
  const text = now.type === "observing" ? "Its seat is in use elsewhere, or it cannot store votes." : STOPPED[now.type];
  return wasAtWork && text !== undefined ? { title: "Your validator has stopped voting", text, kind: "stopped" } : null;
}

/** @returns a function that unsubscribes */
export function watchNews({ session, submissions }: Pick<Tab, "session" | "submissions">, emit: (news: News) => void) {
  const pass = (news: News | null) => news !== null && emit(news);
  const stops = [
    submissions.store.subscribe((now, before) => pass(finalNews(before, now))),
    session.store.subscribe(({ view: now, left }, { view: before }) => {
      if (now.mode !== before.mode && !left) pass(stoppedNews(before.mode, now.mode));
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}
