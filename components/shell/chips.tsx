"use client";
/** Indicators in the top bar: linked peers, quorum, and the signaling server. */
import { CloudOff } from "lucide-react";
import { cn } from "@/components/ui/cn";
import { Tooltip } from "@/components/ui/tooltip";
import { countOf } from "@/lib/base/words";
import { quorumOf } from "@/lib/page/selectors/quorum";
import { onlineOf } from "@/lib/page/selectors/seatSummary";
import { useSeatSummaries, useTabState, useView } from "@/lib/page/state/useTab";

export function PeersChip() {
  const linked = useView(({ peers }) => new Set(peers.flatMap(({ seat }) => (seat === null ? [] : [seat]))).size);
  const all = useView(({ table, seat }) => (table === null ? 0 : table.n - (seat === null ? 0 : 1)));
  const q = useView(({ table }) => table?.q ?? 0);
  const mode = useView((view) => view.mode);
  const links = useSeatSummaries(({ link }) => link);
  const presence = useTabState(({ members, online, returning }) => ({ members, online, returning }));
  const quorum = useView((view) => quorumOf({ ...presence, view }));
  const hasLeft = useTabState(({ left }) => left);
  if (q === 0 || hasLeft) return null;
  // An observer links to a few seats; for the others it depends on the server.
  const online = onlineOf(links, { mode });
  const isEnough = quorum === "present";
  const isUnknown = quorum === "unknown";
  return (
    <Tooltip
      label={
        isEnough
          ? `${countOf(online, "validator")} online, ${countOf(q, "makes", "make")} a quorum.`
          : isUnknown
            ? `${countOf(linked, "validator is", "validators are")} connected to this tab. Whether the others are online is unknown.`
            : `${countOf(online, "validator")} online, ${countOf(q, "is", "are")} needed: rounds will fail.`
      }
    >
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: What a tooltip says must be reachable by keyboard. */}
      <span tabIndex={0} className="hidden items-center gap-3 whitespace-nowrap text-muted text-sm @min-[64rem]:flex">
        <span>
          peers <b className="font-medium text-ink">{`${linked}/${all}`}</b>
        </span>
        {!isUnknown && (
          <span className={cn("flex items-center gap-1.5", !isEnough && "text-warn")}>
            {q <= DOTS_MAX && <QuorumDots online={online} q={q} />}
            {isEnough ? "quorum" : "no quorum"}
          </span>
        )}
      </span>
    </Tooltip>
  );
}

/** More dots would not fit. */
const DOTS_MAX = 16;

/** One dot per seat of a quorum, filled for those that are online. */
const QuorumDots = ({ online, q }: { readonly online: number; readonly q: number }) => (
  <svg aria-hidden viewBox={`0 0 ${q * 7 - 2} 6`} className="h-1.5" style={{ width: `${(q * 7 - 2) / 16}rem` }}>
    {Array.from({ length: q }, (_, at) => (
      <circle
        // biome-ignore lint/suspicious/noArrayIndexKey: Dots are their place.
        key={at}
        cx={2.5 + at * 7}
        cy={3}
        r={2}
        fill={at < online ? "currentColor" : "none"}
        stroke="currentColor"
        className={at < online && online >= q ? "text-final" : ""}
      />
    ))}
  </svg>
);

/** Displayed only if the server is unreachable. */
export function ServerChip() {
  const isLost = useTabState(({ online }) => online === false);
  if (!isLost) return null;
  return (
    <Tooltip label="The signaling server is unreachable. Validators are connected directly and keep running, but no one new can join.">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: What a tooltip says must be reachable by keyboard. */}
      <span tabIndex={0} className="flex items-center gap-1.5 font-medium text-sm text-warn">
        <CloudOff className="size-4" aria-hidden />
        <span className="hidden @min-[80rem]:inline">server lost</span>
      </span>
    </Tooltip>
  );
}
