"use client";
/** Buttons that fill the table with tabs or practice validators, or start it as it is; each says who will have a seat. */
import { Play, SquarePlus, Users } from "lucide-react";
import { type ReactNode, useState } from "react";
import { Button } from "@/components/ui/button";
import { countOf } from "@/lib/base/format";
import { isTooFewToSeal } from "@/lib/page/state/actions/sealing";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { describePractice, describePresent, type Lobby } from "@/lib/page/state/joining/lobby";
import { starterOf } from "@/lib/page/state/joining/starter";
import { PRACTICE_MAX } from "@/lib/page/state/lab/practice";
import { useTab, useTabState } from "@/lib/page/state/useTab";

/** In a low window, the buttons shrink with the height, so that all three stay on the first screen. */
const FITTED = "flat:h-[max(2rem,9.5dvh)] flat:text-base";

interface LobbyActionsProps {
  readonly lobby: Lobby;
  /** True for an observer, whose main action is another one. */
  readonly isWatching: boolean;
}

export function LobbyActions({ lobby, isWatching }: LobbyActionsProps) {
  const { roomCode } = useTab();
  if (lobby.takenCount >= lobby.seats.length || lobby.isFounding) return null;
  return (
    <div className="flex flex-col gap-2 flat:gap-[max(0.125rem,5dvh-0.875rem)]">
      <Button
        variant={isWatching ? "secondary" : "primary"}
        size="lg"
        className={FITTED}
        onClick={() => openAnotherTab(roomCode)}
      >
        <SquarePlus /> Open another tab
      </Button>
      {/* A phone has no windows to arrange, and on its side it needs this line for its taller buttons. */}
      <div className="flat:pointer-coarse:sr-only">
        <Said>
          Each tab is a validator.<span className="pointer-coarse:hidden"> Put the windows side by side.</span>
        </Said>
      </div>
      <Filling lobby={lobby} />
    </div>
  );
}

/** One tab for each click, because browsers block pages that open several. */
export const openAnotherTab = (roomCode: string): void =>
  void window.open(inviteUrl("", roomCode, null, "another"), "_blank", "noreferrer");

function Filling({ lobby }: Pick<LobbyActionsProps, "lobby">) {
  const { practice, roomCode } = useTab();
  const [isFilling, setFilling] = useState(false);
  const starter = starterOf(roomCode);
  const free = lobby.seats.length - lobby.takenCount;
  const isLost = useTabState(({ online }) => online !== true);
  const practising = useTabState((state) => state.practice);
  const more = Math.min(free, PRACTICE_MAX - practising);
  // At a table by invitation, the creator decides which validators have a seat.
  if (lobby.isByInvitation && starter === null) return null;

  async function fill(): Promise<void> {
    setFilling(true);
    await practice.fill(free).finally(() => setFilling(false));
  }

  return (
    <>
      {more > 0 ? (
        <>
          <Button
            size="lg"
            className={FITTED}
            disabled={isLost}
            // Not disabled meanwhile, so that it keeps the focus.
            aria-disabled={isFilling}
            onClick={() => void fill()}
          >
            <Users />
            {isFilling ? "Joining…" : `${more === free ? "Fill with" : "Seat"} ${countOf(more, "practice validator")}`}
          </Button>
          <Said>{describePractice(lobby, more)}</Said>
        </>
      ) : (
        <p className="text-muted text-sm">
          {`This page runs ${countOf(practising, "practice validator")}, which is its limit. Fill the other seats with people, or from another page.`}
        </p>
      )}
      {(starter !== null || lobby.mayStart) && lobby.takenCount > 0 && <StartNow lobby={lobby} />}
    </>
  );
}

export function StartNow({ lobby }: Pick<LobbyActionsProps, "lobby">) {
  const { session, roomCode } = useTab();
  const free = lobby.seats.length - lobby.takenCount;
  const isLost = useTabState(({ online }) => online !== true);
  const losesSealing = useTabState(({ room }) => isTooFewToSeal(room?.params, lobby.takenCount));
  return (
    <>
      <Button size="lg" className={FITTED} disabled={isLost} onClick={() => void session.begin(starterOf(roomCode))}>
        <Play /> {`Start now with ${countOf(lobby.takenCount, "seat")}`}
      </Button>
      <Said>{`Starts the table with only ${describePresent(lobby)}. The ${countOf(free, "free seat is", "free seats are")} removed.${losesSealing ? " With so few seats, the table has no sealed transactions." : ""}`}</Said>
    </>
  );
}

const Said = ({ children }: { readonly children: ReactNode }) => (
  <p className="mb-1 max-w-sm text-muted text-sm flat:text-xs">{children}</p>
);
