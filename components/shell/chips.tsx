"use client";
/** Indicators in the top bar: who is voting, and the signaling server. */
import { CloudOff } from "lucide-react";
import { cn } from "@/components/ui/cn";
import { Tooltip } from "@/components/ui/tooltip";
import { describeVoting, votingShare } from "@/lib/page/selectors/quorum";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useTabState, useView } from "@/lib/page/state/useTab";
import { isAtStandstill } from "@/lib/trace/phase";

export function PeersChip() {
  const voting = useVoting();
  const { need, quorum } = voting;
  const hasLeft = useTabState(({ left }) => left);
  const isStill = useView(isAtStandstill);
  if (need === 0 || hasLeft || isStill) return null;
  if (voting.uncounted !== undefined)
    return (
      <span className="whitespace-nowrap text-muted text-sm tile:hidden @max-[22rem]:hidden">
        {describeVoting(voting)}
      </span>
    );
  const tone = quorum === "missing" ? "text-warn" : "text-muted";
  return (
    <>
      <span
        className={cn(
          "hidden overflow-hidden whitespace-nowrap text-center text-2xs leading-tight tile:text-sm @min-[22rem]:@max-[64rem]:block",
          tone,
        )}
      >
        <b className="block font-semibold text-xs tile:inline tile:text-sm">{votingShare(voting)}</b> voting
      </span>
      <span className={cn("hidden items-center gap-2 whitespace-nowrap text-sm @min-[64rem]:flex", tone)}>
        {quorum === "missing" && <b className="font-medium">no quorum</b>}
        {quorum === "present" && <span className="sr-only">quorum</span>}
        {quorum === "present" && <span aria-hidden className="size-1.5 rounded-full bg-final" />}
        <span>{describeVoting(voting)}</span>
      </span>
    </>
  );
}

/** Displayed only if the server is unreachable. */
export function ServerChip() {
  const isLost = useTabState(({ online }) => online === false);
  if (!isLost) return null;
  return (
    <Tooltip label="The server is unreachable. Validators with direct links keep running. Links through the server, and new visitors, wait for it.">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: What a tooltip says must be reachable by keyboard. */}
      <span tabIndex={0} className="flex items-center gap-1.5 font-medium text-sm text-warn">
        <CloudOff className="size-4" aria-hidden />
        <span className="hidden @min-[80rem]:inline">server lost</span>
      </span>
    </Tooltip>
  );
}
