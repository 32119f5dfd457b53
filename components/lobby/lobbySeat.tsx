/** A seat in the lobby: free, taken, or taken by somebody who has signed the draft of the genesis. */
import { Plus } from "lucide-react";
import { Face } from "@/components/glyphs/face";
import { Tick } from "@/components/glyphs/provenance";
import { isCrowd, placeAt, seatSize } from "@/components/live/ringFrame";
import { seatPoint } from "@/components/live/ringPlan";
import { cn } from "@/components/ui/cn";
import type { LobbySeat } from "@/lib/page/state/joining/lobby";

export interface LobbySeatNodeProps {
  readonly place: LobbySeat;
  readonly n: number;
  /** Null for a guest. */
  readonly onFill: (() => void) | null;
}

export function LobbySeatNode({ place: { seat, taken }, n, onFill }: LobbySeatNodeProps) {
  // The seats of a small ring shrink with it, which leaves room for the names.
  const size = `min(${seatSize(n)}, 15cqw)`;
  return (
    <li className="group absolute flex h-0 w-0 flex-col items-center hover:z-20" style={placeAt(seatPoint(seat, n))}>
      <div
        style={{ width: size, height: size, translate: "0 -50%" }}
        className={cn(
          "relative flex shrink-0 items-center justify-center rounded-full border-2 bg-page transition-colors duration-300",
          taken === null ? "border-edge/50 border-dashed" : "border-edge",
          taken?.isSelf && "border-ink shadow-[0_0_0_3px_var(--page),0_0_0_5px_var(--ink)]",
        )}
      >
        {taken === null ? (
          onFill && (
            <button
              type="button"
              // A keyboard has the lobby's first button for this.
              tabIndex={-1}
              aria-label={`Seat ${seat} is free: add a tab`}
              onClick={onFill}
              className="absolute -inset-0.5 flex items-center justify-center rounded-full border-2 border-transparent text-faint transition-colors hover:border-ink hover:bg-hover hover:text-ink"
            >
              <Plus className="size-[40%]" />
            </button>
          )
        ) : (
          <Face signingKey={taken.signingKey} head={null} className="w-[46%] animate-[fade-in_240ms_ease-out]" />
        )}
        {taken?.hasAcknowledged && (
          <span className="absolute -right-1 -bottom-1 rounded-full bg-page p-0.5">
            <Tick of="verified" className="size-5" />
          </span>
        )}
      </div>
      <span
        className={cn(
          "flex flex-col items-center text-center leading-tight",
          n > 10 ? "w-18 text-2xs" : "w-[min(7rem,33cqw)] text-xs @max-2xs:text-2xs",
          isCrowd(n) &&
            "pointer-events-none invisible rounded-md border border-line bg-raised py-0.5 group-hover:visible",
        )}
        style={{ marginTop: `calc(${size} / -2 + 0.4rem)` }}
      >
        <span
          className={cn(
            n > 10 ? "max-w-full truncate" : "line-clamp-2 wrap-anywhere",
            taken === null ? "text-faint" : "font-medium",
          )}
        >
          {taken === null ? `seat ${seat} is free` : taken.name}
        </span>
        {taken !== null && (
          <span className="@max-2xs:sr-only text-muted">
            {taken.isSelf ? "you" : taken.isPractice ? "practice" : `seat ${seat}`}
          </span>
        )}
      </span>
    </li>
  );
}
