"use client";
/** The names of the lanes. */
import { useSelection } from "@/components/navigation/address";
import { cn } from "@/components/ui/cn";
import { useView } from "@/lib/page/state/useTab";
import { seatName } from "@/lib/trace/selectors/rounds";

export function LaneNames({ seats }: { readonly seats: readonly number[] }) {
  const [selection, select] = useSelection();
  const self = useView((view) => view.seat);
  const names = useView((view) => seats.map((seat) => seatName(view, seat)).join("\n")).split("\n");
  return (
    <div className="flex w-24 shrink-0 flex-col border-line border-r pt-12 sm:w-36">
      {seats.map((seat, i) => (
        <button
          key={seat}
          type="button"
          onClick={() => select({ type: "validator", seat })}
          aria-pressed={selection?.type === "validator" && selection.seat === seat}
          className={cn(
            "flex min-h-16 flex-1 items-center low:min-h-12 gap-2 truncate border-line border-t px-3 text-left text-sm hover:bg-hover",
            seat === self && "font-semibold",
          )}
        >
          <span className="font-mono text-faint text-xs">{seat}</span>
          <span className="truncate tile:line-clamp-2 tile:whitespace-normal">
            {seat === self ? `${names[i]}, you` : names[i]}
          </span>
        </button>
      ))}
    </div>
  );
}
