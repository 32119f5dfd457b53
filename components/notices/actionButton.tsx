"use client";
import { exportTrace } from "@/components/events/exportTrace";
import { useValidatorsTab } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { StartOverButton } from "@/components/seats/startOver";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { rememberedSeat } from "@/lib/client/seatMemory";
import { resumeAll, setOwnPaused } from "@/lib/page/state/actions/pauses";
import { reopen } from "@/lib/page/state/actions/reopen";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { leaveFor } from "@/lib/page/state/four/quarter";
import { askForSeat } from "@/lib/page/state/joining/secondScan";
import type { NoticeAction } from "@/lib/page/state/notices/notice";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { tabsToReopen } from "./reopenNotice";

interface ActionButtonProps {
  readonly action: Exclude<NoticeAction, "dismiss">;
  readonly isSecond?: boolean;
}

export function ActionButton({ action, isSecond = false }: ActionButtonProps) {
  const tab = useTab();
  const { open } = useShell();
  const [, show] = useValidatorsTab();
  const key = useTabState(({ unlisted }) => unlisted?.key ?? "");
  const { session, roomCode } = tab;
  if (action === "none") return null;
  if (action === "startOver") return <StartOverButton size="sm" variant={isSecond ? "secondary" : "primary"} />;
  if (action === "copyKey")
    return (
      <CopyButton size="sm" text={key} label="Copy the key">
        Copy the key
      </CopyButton>
    );
  const acts: Readonly<Record<typeof action, readonly [string, () => void]>> = {
    resume: ["Resume", () => setOwnPaused(tab, false)],
    resumeAll: ["Resume all", () => resumeAll(tab)],
    heal: ["Heal everything", () => void tab.faults.healAll()],
    reopen: ["Reopen", () => reopen(tab, tabsToReopen(session.store.getState()))],
    rejoin: ["Rejoin", () => void session.rejoin()],
    retry: ["Try again", () => window.location.reload()],
    reload: ["Reload", () => window.location.reload()],
    watch: ["Watch", () => leaveFor(`/r/${roomCode}?watch${window.location.hash}`)],
    home: ["To the start page", () => leaveFor("/")],
    // In a new tab, so that this validator resumes as soon as there is space.
    freeSpace: ["Free space", () => void window.open("/#tables", "_blank", "noopener")],
    moveSeat: ["Use the seat here", () => askForSeat(roomCode, rememberedSeat(sessionMemory(), roomCode))],
    standIn: ["Stand in", () => void session.seats.standIn()],
    chooseName: ["Choose a name", () => open("standIn")],
    askAccess: ["Ask for access", () => void session.seats.standIn()],
    revive: ["Revive", () => open("revive")],
    requests: ["Show the request", () => show("amendments")],
    sandbox: ["Open the sandbox", () => leaveFor("/sandbox")],
    share: ["Share the link", () => open("share")],
    links: ["Show the links", () => show("links")],
    export: ["Export the evidence", () => void exportTrace(tab)],
  };
  const [label, act] = acts[action];
  return (
    <Button
      size="sm"
      variant={action === "reopen" ? "primary" : action.startsWith("resume") ? "warn" : "secondary"}
      onClick={act}
    >
      {label}
    </Button>
  );
}
