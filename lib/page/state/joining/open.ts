/** Opens a session of this page. Only this file uses the real window. */

import { storeNameOf } from "@/lib/base/storeNames";
import { identityAfterHash, openValidator, type ValidatorOptions } from "@/lib/browser/open";
import type { TabMemory } from "@/lib/client/seatMemory";
import { rememberedSeat, rememberSeat } from "@/lib/client/seatMemory";
import { createPageMessages, type PageMessages, type PageMessagesDeps } from "@/lib/network/links/pageMessages";
import { createSharedViews, type SharedViews } from "@/lib/network/links/sharedViews";
import { readPreferences } from "@/lib/page/state/browser/preferences";
import { databaseNames, localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { PAGE_FIELDS, type PageSession } from "@/lib/page/state/pageSession";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { SessionOptions } from "@/lib/validator/session/activeSession";
import { distinctName } from "./lobby";
import { createNamesHere, type NamesHere, rememberedName } from "./nameHere";
import { recentTables } from "./recentTables";
import { findHeldSeat } from "./secondScan";
import { takeWorker } from "./validatorWorker";

/**
 * @param about the user's name, and the role that the URL requests
 * @param kept the key of a stored practice validator
 */
export function openSession(
  page: Window & typeof globalThis,
  roomCode: string,
  about: Pick<SessionOptions, "name" | "watch" | "another" | "keyStart" | "practice">,
  kept: PublicKey | null = null,
): PageSession {
  const memory = about.practice ? ownMemory() : sessionMemory();
  if (kept !== null) rememberSeat(memory, roomCode, kept);
  const session = withPageMessages(page, {
    ...about,
    setup: { origin: "", spawn: takeWorker, memory },
    isShown: !about.practice,
    roomCode,
    // The page may not have loaded its preferences yet.
    keep: readPreferences(localMemory()).prune ? "recent" : "fit",
    // The room page has already handled a damaged link.
    ...(identityAfterHash(page.location.hash) ?? { networkId: null }),
  });
  if (about.practice) return session;
  // On a computer, a second tab of the same link is a second validator.
  const mayBeSecondScan =
    !about.watch &&
    !about.another &&
    quarterHost() === null &&
    page.matchMedia("(pointer: coarse)").matches &&
    rememberedSeat(memory, roomCode) === null &&
    recentTables(localMemory()).some(({ code }) => code === roomCode);
  const names = createNamesHere(roomCode, page.navigator.locks, sessionMemory(), Math.random);
  return named(session, names, async () => (mayBeSecondScan ? firstScan(roomCode, about.keyStart) : null));
}

function withPageMessages(page: Window & typeof globalThis, options: ValidatorOptions): PageSession {
  let open: { sharedViews: SharedViews; looks: PageMessages; roots: PageMessages } | null = null;
  function onLinks(links: PageMessagesDeps): () => void {
    const sharedViews = createSharedViews({ ...links, nowMs: () => page.performance.now() });
    const own = { sharedViews, looks: createPageMessages("look", links), roots: createPageMessages("root", links) };
    open = own;
    return () => {
      for (const each of Object.values(own)) each.close();
      if (open === own) open = null;
    };
  }
  return {
    ...openValidator(page, { ...options, onLinks }, PAGE_FIELDS),
    sharedViews: () => open?.sharedViews ?? null,
    looks: () => open?.looks ?? null,
    roots: () => open?.roots ?? null,
  };
}

/** The seat of another tab, unless the address names a different seat of this browser. */
async function firstScan(roomCode: string, keyStart: string | undefined): ReturnType<typeof findHeldSeat> {
  const held = await findHeldSeat(roomCode);
  if (keyStart === undefined || held?.signingKey.startsWith(keyStart)) return held;
  return (await databaseNames()).some((name) => name.startsWith(storeNameOf(roomCode, keyStart))) ? null : held;
}

/** A session that has a name of its own at the table, or after a second scan the name and the seat of the first. */
function named(session: PageSession, names: NamesHere, findHeld: () => ReturnType<typeof findHeldSeat>): PageSession {
  const { store } = session;
  const { roomCode } = store.getState();
  const brought = rememberedName(sessionMemory(), roomCode);
  let isNewTab = brought === null;
  store.subscribe((state, before) => {
    const seated = state.view.table?.validators[state.view.seat ?? -1];
    // A reopened seat has a name already.
    if (isNewTab && seated !== undefined && state.online === true) {
      isNewTab = false;
      if (seated.name !== state.name) void session.rename(seated.name);
    }
    if (state.name !== before.name) names.keep(state.name);
    if (state.lobbySeats === before.lobbySeats) return;
    const other = distinctName(state, Math.random, brought);
    if (other !== null) void session.rename(other);
  });
  return {
    ...session,
    async start() {
      const held = await findHeld();
      if (held !== null) rememberSeat(sessionMemory(), roomCode, held.signingKey);
      store.setState({ name: held?.name ?? (await names.take(store.getState().name)) });
      // The session may have been closed meanwhile.
      if (!store.getState().left) await session.start();
    },
    leave() {
      names.free();
      session.leave();
    },
  };
}

/** The page remembers the seats of practice validators apart from its own (lib/page/state/lab/practiceMemory.ts). */
function ownMemory(): TabMemory {
  const stored = new Map<string, string>();
  return {
    getItem: (key) => stored.get(key) ?? null,
    setItem: (key, value) => void stored.set(key, value),
    removeItem: (key) => void stored.delete(key),
  };
}
