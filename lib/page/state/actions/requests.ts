/** P41, P43: makes and withdraws requests for the validators of this page, and keeps the cause of a refusal. */

import { useState } from "react";
import { messageOf } from "@/lib/base/messageOf";
import { quorumOf } from "@/lib/page/selectors/quorum";
import { returnToLive } from "@/lib/page/state/liveActions";
import type { Tab } from "@/lib/page/state/tab";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import type { RequestView } from "@/lib/trace/trace";
import type { Session } from "@/lib/validator/session/session";

/** False for an observer, in a sandbox and in a recording. */
export function useIsOperator(): boolean {
  const { isSandbox, replay } = useTab();
  return useTabState(({ view, left }) => view.agenda.seat !== null && !left) && !isSandbox && replay === undefined;
}

/** False while the table has no quorum, without which no seat and no parameter can change. */
export const useMayChange = (): boolean => useTabState((state) => quorumOf(state) !== "missing");

export interface Asking {
  /** Why the last attempt failed, of the form "got X, want Y". */
  readonly refusal: string | null;
  /** Resolves to true if the validator has stored the request. */
  ask(attempt: () => Promise<unknown>): Promise<boolean>;
}

export function useAsking(): Asking {
  const tab = useTab();
  const [refusal, setRefusal] = useState<string | null>(null);
  async function ask(attempt: () => Promise<unknown>): Promise<boolean> {
    returnToLive(tab);
    setRefusal(null);
    try {
      await attempt();
      return true;
    } catch (error) {
      setRefusal(messageOf(error));
      return false;
    }
  }
  return { refusal, ask };
}

const agendaOf = ({ store }: Session) => store.getState().view.agenda;

/** The page's other practice validators that have a seat, and are not among these seats. */
export const practiceBesides = ({ session, practice }: Tab, seats: readonly number[]): readonly Session[] =>
  practice.sessions().filter((other) => {
    const { seat } = agendaOf(other);
    return other.store !== session.store && seat !== null && !seats.includes(seat);
  });

export const requestAt = (sessions: readonly Session[], request: RequestView): Promise<unknown> =>
  Promise.all(sessions.map(({ seats }) => seats.request(request)));

/** Also at the practice validators, which have no operator but this page's user. */
export async function withdraw(tab: Tab, id: string): Promise<void> {
  // The view of a practice validator may be a second old, so each is asked, and may refuse.
  const others = id.startsWith("vouch-") || id === "hand-over" ? [] : practiceBesides(tab, []);
  await Promise.allSettled(others.map(({ seats }) => seats.withdraw(id)));
  await tab.session.seats.withdraw(id);
}
