/** How a page runs a validator. An app does so through table.ts, and the dashboard through lib/page/state/joining/open.ts. */
import { identityIn } from "@/lib/base/pasted";
import { type LinkIdentity, readIdentity } from "@/lib/protocol/chain/checkpoint";
import type { SessionOptions } from "@/lib/validator/session/activeSession";
import { type BrowserSetup, browserPlatform, type TabPlatform } from "@/lib/validator/session/platform";
import { createSession, type Session, type SessionWith } from "@/lib/validator/session/session";

type Page = Window & typeof globalThis;

export interface ValidatorOptions extends Omit<SessionOptions, "platform"> {
  readonly setup: BrowserSetup;
  /** False for a validator whose view nobody displays, which then reports rarely. */
  readonly isShown: boolean;
}

/** By server. Without a SharedWorker, the sessions of a page share one event stream. */
const streams = new Map<string, TabPlatform["openStream"]>();

/** Returns a session that has not started yet. @param fields further state for its store */
export function openValidator<Fields extends object>(
  page: Page,
  { setup, isShown, ...options }: ValidatorOptions,
  fields?: Fields,
): SessionWith<Fields> {
  const own = browserPlatform(page, setup);
  const openStream = streams.get(setup.origin) ?? own.openStream;
  streams.set(setup.origin, openStream);
  const onVisible: TabPlatform["onVisible"] = isShown ? own.onVisible : (emit) => emit(false);
  return createSession({ ...options, platform: { ...own, openStream, onVisible } }, fields);
}

/** What a link says after its `#`; null if that is nothing, or damaged. */
export const identityAfterHash = (hash: string): LinkIdentity | null =>
  readIdentity(identityIn(hash.replace(/^#/, "")));

/**
 * A page that the browser restores for Back has lost its event stream and links, so it joins again, which counts as a
 * restart (P17). Returns how to stop.
 */
export function rejoinAfterBack(page: Window, session: Session, afterwards?: () => void): () => void {
  function onShow({ persisted }: PageTransitionEvent): void {
    if (!persisted) return;
    session.leave();
    void session.rejoin();
    afterwards?.();
  }
  page.addEventListener("pageshow", onShow);
  return () => page.removeEventListener("pageshow", onShow);
}
