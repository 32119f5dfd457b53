/**
 * Follows what another tab displays, and tells those who follow this one. Nothing is sent to anybody who has not asked;
 * who follows asks again now and then, so that a tab that has gone is forgotten.
 */
import { createListeners } from "@/lib/base/listeners";
import { remember } from "@/lib/base/recent";
import { ROOM_SESSIONS_MAX, type SessionId } from "@/lib/network/signaling/fields";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { createPageMessages, type PageMessagesDeps } from "./pageMessages";

export interface SharedViewsDeps extends PageMessagesDeps {
  readonly nowMs: () => number;
}

export type SharedViewEvent =
  /** Somebody follows this tab. */
  | { readonly type: "followed"; readonly by: SessionId }
  /** What a followed tab displays, as the query of its address. */
  | { readonly type: "seen"; readonly from: SessionId; readonly query: string };

export interface SharedViews {
  /** Asks that tab to tell what it displays, for {@link FOLLOWED_MS}. */
  ask(session: SessionId): void;
  /** What this tab displays now. */
  display(query: string): void;
  on(handler: (event: SharedViewEvent) => void): () => void;
  close(): void;
}

export const FOLLOWED_MS = 60_000;

export function createSharedViews({ nowMs, ...deps }: SharedViewsDeps): SharedViews {
  const messages = createPageMessages("sight", deps);
  const listeners = createListeners<SharedViewEvent>(sayMistake);
  /** Until when each of them wants to be told. */
  const followers = new Map<SessionId, number>();
  const asked = new Set<SessionId>();
  let displayed: string | null = null;

  messages.on(({ from, query }) => {
    if (query !== null) return asked.has(from) ? listeners.emit({ type: "seen", from, query }) : undefined;
    const isNew = (followers.get(from) ?? Number.NEGATIVE_INFINITY) < nowMs();
    remember(followers, from, nowMs() + FOLLOWED_MS, ROOM_SESSIONS_MAX);
    if (isNew) listeners.emit({ type: "followed", by: from });
    if (displayed !== null) messages.send(from, displayed);
  });
  return {
    ask(whom) {
      asked.add(whom);
      messages.send(whom, null);
    },
    display(query) {
      if (query === displayed) return;
      displayed = query;
      for (const [follower, untilMs] of followers)
        if (untilMs >= nowMs()) messages.send(follower, query);
        else followers.delete(follower);
    },
    on: listeners.add,
    close: messages.close,
  };
}
