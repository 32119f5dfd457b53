"use client";
/** The lobby: the table before it starts, who has which seat, and the ways to invite others and to start. */

import { Armchair, Gem, QrCode } from "lucide-react";
import { useEffect, useMemo, useState } from "react";
import { isCrowd, RingFrame } from "@/components/live/ringFrame";
import { CLOCK_RADIUS, SEAT_RADIUS } from "@/components/live/ringPlan";
import { useShell } from "@/components/navigation/shellState";
import { ActionButton } from "@/components/notices/actionButton";
import { NameField } from "@/components/seats/nameField";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { sleep } from "@/lib/base/sleep";
import { withRetries } from "@/lib/browser/withRetries";
import { HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { quarterHost } from "@/lib/page/state/four/quarter";
import type { HostPresence } from "@/lib/page/state/joining/hostPresence";
import { announceHost, type Browser, watchHost } from "@/lib/page/state/joining/hostPresence";
import { identityOf, inviteUrl } from "@/lib/page/state/joining/invite";
import { type Lobby as LobbyState, lobbyOf, withoutHost } from "@/lib/page/state/joining/lobby";
import { starterOf } from "@/lib/page/state/joining/starter";
import { actionFor } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";
import { useAsync } from "@/lib/page/state/useAsync";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import type { UserError } from "@/lib/trace/texts/userError";
import { keptOut } from "@/lib/trace/texts/userError";
import { Admission } from "./admission";
import { InvitationTo } from "./invitation";
import { JoinSteps } from "./joinSteps";
import { LobbyActions, openAnotherTab, StartNow } from "./lobbyActions";
import { LobbySeatNode } from "./lobbySeat";
import { Welcome } from "./welcome";

export function Lobby() {
  // Does not use the displayed view, which a hidden tab does not update while its validator already works.
  const state = useTabState(lobbyPartOf);
  const obstacle = useTabState(keptOut);
  const mode = useLiveView((view) => view.mode.type);
  const role = useLobbyRole();
  const host = useHostPresence(role === "guest");
  const lobby = lobbyOf(state, role === "guest" && host === "here");
  const isWatching = mode === "observing";
  // Who comes back to a running table passes here for a moment, and would see an invitation flash by.
  // The same holds for a quarter, whose table fills by itself.
  const isOpen = state.room !== null && state.room.phase !== "sealed" && quarterHost() === null;
  const hasLeft = useTabState(({ left }) => left);
  const [isHost, isGuest] = [isOpen && role === "host", isOpen && role === "guest"];
  if (obstacle !== null) return <ErrorPanel error={obstacle} />;
  const own = (
    <>
      {isWatching && <Watching maySit={maySit(state, lobby)} isByInvitation={lobby.isByInvitation} />}
      <Admission lobby={lobby} />
    </>
  );
  return (
    <main
      tabIndex={-1}
      className={cn(
        "grid min-h-0 flex-1 grid-cols-1 content-start overflow-y-auto outline-none",
        "auto-rows-max md:lg:grid-rows-[minmax(0,1fr)]",
        isHost &&
          "sm:grid-cols-[minmax(0,1fr)_21rem] sm:flat:grid-cols-[minmax(0,1fr)_22.5rem] md:lg:grid-cols-[auto_minmax(0,1fr)_21rem]",
        isGuest && "mx-auto w-full max-w-6xl sm:grid-cols-[minmax(19rem,2fr)_minmax(0,3fr)]",
      )}
    >
      {isGuest && (
        <div className="mx-auto flex w-full max-w-sm flex-col justify-center-safe gap-4 flat:gap-2 px-5 pt-5 sm:py-2">
          {own}
          {!isWatching && !hasLeft && <Welcome lobby={lobby} />}
          {!lobby.isFounding && <WithoutHost lobby={lobby} host={host} />}
        </div>
      )}
      {/* In two columns, the table and the controls fill the first screen, and the invitation follows below. */}
      <section
        aria-label="The table"
        className="flex flex-col gap-2 flat:gap-0 px-4 pt-4 flat:pt-2 pb-6 flat:pb-[7dvh] sm:min-h-[min(100dvh-3rem,42rem)] md:lg:min-h-0 md:lg:overflow-y-auto"
      >
        {(!isOpen || lobby.isFounding) && (
          <div className={cn(isOpen && "flat:sr-only")}>
            <JoinSteps layout="row" />
          </div>
        )}
        <p
          role="status"
          className="min-h-14 flat:min-h-10 content-center text-balance text-center text-lg flat:text-sm"
        >
          {state.room === null ? "Joining the table…" : lobby.sentence}
        </p>
        {state.room?.params.evm !== undefined && (
          <p className="text-balance text-center text-muted text-sm">
            <Gem aria-hidden className="mr-1.5 inline size-4 align-text-bottom" />
            This table has an Ethereum chain, which every tab executes.
            {state.room.params.evm.l1 && " It settles on a Layer 1, through a committee bridge for test networks."}
          </p>
        )}
        {lobby.unreached !== null && (
          <p role="alert" className="mx-auto max-w-prose text-balance text-center text-muted text-sm">
            {lobby.unreached}
          </p>
        )}
        <LobbyRing lobby={lobby} mayFill={isHost} />
        {isCrowd(lobby.seats.length) && <Arrived lobby={lobby} />}
      </section>
      {isHost && (
        <>
          <aside
            aria-label="Fill or start the table"
            className="mx-auto flex w-full max-w-lg flex-col gap-5 border-line px-5 pt-2 pb-6 sm:pt-6 sm:flat:pt-[max(0.5rem,15dvh-2.2rem)] sm:flat:pb-0 flat:gap-0.5 flat:px-4 md:lg:overflow-y-auto sm:border-l sm:bg-panel"
          >
            {own}
            <LobbyActions lobby={lobby} isWatching={isWatching} />
            <div className="flex flex-wrap items-center justify-between gap-x-2">
              {!isWatching && <NameField />}
              <InviteButton />
            </div>
            {lobby.takenCount === 1 && !lobby.isFounding && !lobby.isByInvitation && <Alone />}
          </aside>
          <aside
            aria-label="Invite validators"
            className="mx-auto w-full max-w-lg content-center px-5 py-6 sm:col-span-2 md:lg:col-span-1 md:lg:order-first md:lg:w-[max(20rem,min(40vw,100dvh-16.5rem))] md:lg:max-w-none md:lg:overflow-y-auto md:lg:pr-2 md:lg:pl-8"
          >
            <Invitation isLarge />
          </aside>
        </>
      )}
    </main>
  );
}

/** For the layout in which the invitation is below the first screen. */
function InviteButton() {
  const { open } = useShell();
  return (
    <Button size="sm" className="max-sm:hidden md:lg:hidden" onClick={() => open("share")}>
      <QrCode /> Invite
    </Button>
  );
}

function lobbyPartOf(state: PageState) {
  const { room, members, lobbySeats, acknowledged, self, freed, linkage, relayUse, online, trouble } = state;
  return { room, members, lobbySeats, acknowledged, self, freed, linkage, relayUse, online, trouble };
}

/** Whether an observer may still take a free seat. */
const maySit = ({ self }: Pick<PageState, "self">, { seats, takenCount, isFounding }: LobbyState): boolean =>
  (self?.why === "asked" || self?.why === "no-seat") && !isFounding && takenCount < seats.length;

function Watching({
  maySit: isOffered,
  isByInvitation,
}: {
  readonly maySit: boolean;
  readonly isByInvitation: boolean;
}) {
  const { roomCode } = useTab();
  const hasSeat = useTabState(({ self }) => self?.why === "seat-in-use");
  return (
    <div className="flex flex-col gap-3">
      <p className="text-center text-lg">
        {hasSeat ? "You have a seat already, in another tab." : "You are watching, without a seat."}
      </p>
      {isOffered && (
        <Button asChild variant="primary" size="lg">
          <a href={inviteUrl("", roomCode, null, "another")}>
            <Armchair /> {isByInvitation ? "Ask for a seat" : "Take a free seat"}
          </a>
        </Button>
      )}
    </div>
  );
}

function WithoutHost({ lobby, host }: { readonly lobby: LobbyState; readonly host: HostPresence }) {
  const { words, isOffered } = host === "here" ? { words: null, isOffered: false } : withoutHost(lobby, host);
  return (
    <div aria-live="polite" className="empty:absolute">
      {words !== null && (
        <div className="flex flex-col gap-2 rounded-lg border border-line bg-panel p-3">
          <p className="font-medium">{words}</p>
          {isOffered && <StartNow lobby={lobby} />}
          <p className="text-muted text-sm">
            {"You can also "}
            <a href="/" target="_blank" rel="noreferrer" className="text-ink underline underline-offset-2">
              start your own
            </a>
            {" table."}
          </p>
        </div>
      )}
    </div>
  );
}

/** The names that a crowded ring has no room for. */
const Arrived = ({ lobby }: { readonly lobby: LobbyState }) => (
  <ul aria-label="Arrived" className="flex flex-wrap justify-center gap-1.5">
    {lobby.seats.map(
      ({ taken }) =>
        taken && (
          <li
            key={taken.signingKey}
            className="max-w-40 truncate rounded-full border border-line bg-raised px-2.5 py-0.5"
          >
            {taken.name}
          </li>
        ),
    )}
  </ul>
);

function LobbyRing({ lobby, mayFill }: { readonly lobby: LobbyState; readonly mayFill: boolean }) {
  const { seats, takenCount, isFounding, watching } = lobby;
  const { roomCode } = useTab();
  const n = seats.length;
  return (
    <RingFrame
      className={cn(
        "aspect-square w-full shrink-0 sm:aspect-auto sm:max-h-none sm:min-h-48 sm:flex-1",
        mayFill ? "max-h-64" : "max-h-88",
      )}
    >
      <svg aria-hidden viewBox="0 0 1000 1000" className="absolute inset-0 size-full">
        {/* In a small ring, the names would cross the clock, so a table top replaces it. */}
        <circle cx="500" cy="500" r={SEAT_RADIUS} className="@sm:hidden fill-line/40" />
        <circle
          className="@max-sm:hidden"
          cx="500"
          cy="500"
          r={CLOCK_RADIUS}
          fill="none"
          stroke="var(--line)"
          strokeWidth="18"
          strokeDasharray={isFounding ? undefined : "4 10"}
        />
      </svg>
      <ol aria-label="Seats">
        {seats.map((place) => (
          <LobbySeatNode
            key={place.seat}
            place={place}
            n={n}
            onFill={mayFill ? () => openAnotherTab(roomCode) : null}
          />
        ))}
      </ol>
      {n > 0 && (
        <div className="absolute top-1/2 left-1/2 flex -translate-x-1/2 -translate-y-1/2 flex-col items-center">
          <span className="font-semibold text-[clamp(1.5rem,8cqw,3rem)] leading-none tracking-tight">
            {takenCount}
            <span className="text-faint">/{n}</span>
          </span>
          <span className="mt-1 text-muted text-sm @max-2xs:mt-0 @max-2xs:text-2xs">
            {isFounding ? "starting" : "seats taken"}
          </span>
          {watching > 0 && <span className="text-faint text-xs">{`${watching} watching`}</span>}
        </div>
      )}
    </RingFrame>
  );
}

/** Others who follow the same link have usually joined by then. */
const ALONE_MS = 3_000;

/** Offers the sandbox to somebody who has been alone at the table for a while. */
function Alone() {
  const [isOffered, setOffered] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setOffered(true), ALONE_MS);
    return () => clearTimeout(timer);
  }, []);
  if (!isOffered) return null;
  return (
    <p className="text-muted text-sm flat:text-xs">
      {"No one else here yet? Try the "}
      {/* Opens in a new tab, so that this one keeps its seat. */}
      <a href="/sandbox" target="_blank" rel="noreferrer" className="text-ink underline underline-offset-2">
        sandbox
      </a>
      .
      <span className="flat:hidden">
        {" It runs the same protocol with simulated validators, on a clock that you can pause and rewind."}
      </span>
    </p>
  );
}

/** Explains why a table cannot be joined, with one thing to do. */
const ErrorPanel = ({ error }: { readonly error: UserError }) => (
  <main className="mx-auto flex max-w-lg flex-1 flex-col justify-center px-6 py-16 flat:py-3">
    <div role="alert" className="flex flex-col gap-4">
      <h2 className="text-balance font-semibold text-2xl tracking-tight">{error.title}</h2>
      <p className="text-lg text-muted">{error.text}</p>
      <div className="mt-1">
        <ActionButton action={actionFor(error)} />
      </div>
      <p className="mt-4 break-words border-line border-t pt-3 font-mono text-faint text-xs">
        {`${error.code}: ${error.detail}`}
      </p>
    </div>
  </main>
);

/** @param isLarge for a projector, where the back row scans the code */
export function Invitation({ isLarge = false }: { readonly isLarge?: boolean }) {
  const { roomCode, session } = useTab();
  const networkId = useTabState((state) => state.networkId);
  // The link stays as it is while it is displayed, though blocks come.
  const identity = useMemo(() => identityOf({ ...session.store.getState(), networkId }), [networkId, session]);
  return <InvitationTo roomCode={roomCode} identity={identity} isLarge={isLarge} />;
}

const BROWSER: Browser = { fetch: (url, init) => fetch(url, init), after: pageTimers.after };

/** Announces a host's page to the server, or watches for the host on a guest's page (hostPresence.ts). */
function useHostPresence(isGuest: boolean): HostPresence {
  const { roomCode, session } = useTab();
  const [presence, setPresence] = useState<HostPresence>("here");
  // Without the server, the list of members is outdated.
  const own = useTabState(({ online, room, self }) =>
    online === true && room !== null && room.phase !== "sealed" ? self?.session : undefined,
  );
  useEffect(() => {
    if (own === undefined) return;
    const starter = starterOf(roomCode);
    if (starter !== null) return announceHost(BROWSER, roomCode, starter, own);
    if (!isGuest) return;
    const isMember = (id: string) => session.store.getState().members.some((member) => member.session === id);
    const stop = watchHost(BROWSER, roomCode, isMember, setPresence);
    return () => {
      stop();
      setPresence("here");
    };
  }, [roomCode, session, own, isGuest]);
  return presence;
}

// Whether this page may fill and start the table. At a table that a program created, every page is a host.

const RETRY_MS = 2_000;

/** Null until the server has answered. */
function useLobbyRole(): "host" | "guest" | null {
  const { roomCode } = useTab();
  const [role, setRole] = useState<"host" | "guest" | null>(() => (starterOf(roomCode) === null ? null : "host"));
  const isInLobby = useTabState(({ online, room }) => online === true && room !== null && room.phase !== "sealed");
  useAsync(
    async ({ signal }) => {
      if (role !== null || !isInLobby) return;
      while (!signal.aborted) {
        const response = await withRetries(() => fetch(`/api/rooms/${roomCode}`)).catch(() => null);
        if (response?.ok) return setRole(response.headers.has(HOSTED_HEADER) ? "guest" : "host");
        await sleep(RETRY_MS);
      }
    },
    [roomCode, role, isInLobby],
  );
  return role;
}
