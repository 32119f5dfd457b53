"use client";
/** What a user can try beside the ring, and what came of it: the edge cases, the last failed round, and pausing a validator. */
import { Pause, Play } from "lucide-react";
import { Face } from "@/components/glyphs/face";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { errorToast } from "@/components/ui/toaster";
import { countOf } from "@/lib/base/words";
import { isSeatNumber } from "@/lib/page/selectors/names";
import { LINK_WORDS } from "@/lib/page/selectors/seatSummary";
import { setPaused, usePausable } from "@/lib/page/state/neighbours/pauses";
import { useSeatSummaries, useTab, useView } from "@/lib/page/state/useTab";
import { EdgeCases } from "./edgeCases";
import { FailureCard } from "./failureCard";

export function LivePanel({ className }: { readonly className?: string }) {
  const { replay } = useTab();
  return (
    <div className={cn("flex flex-col gap-4 *:shrink-0", className)}>
      {replay === undefined && <EdgeCases />}
      <FailureCard />
      <Seats />
    </div>
  );
}

function Seats() {
  // Without their part in the round, which changes several times a second.
  const seats = useSeatSummaries(({ seat, name, signingKey, head, link, isPractice }) => {
    return { seat, name, signingKey, head, link, isPractice };
  });
  const pausable = usePausable();
  const table = useView(({ table }) => table && { n: table.n, q: table.q });
  if (table === null) return null;
  return (
    <section>
      <h2 className="mb-1 flex items-baseline justify-between gap-3 font-semibold">
        {countOf(table.n, "validator")}
        <span className="font-normal text-muted text-xs">{`${table.q} must sign each block`}</span>
      </h2>
      <ul className="flex flex-col text-sm">
        {seats.map(({ seat, name, signingKey, head, link, isPractice }) => {
          const control = pausable.find((it) => it.seat === seat);
          const state = control?.isPaused ? "paused" : link === "linked" ? null : LINK_WORDS[link];
          return (
            <li key={seat} className="flex min-h-9 items-center gap-2.5">
              {!isSeatNumber(name, seat) && <span className="w-4 text-right font-mono text-faint">{seat}</span>}
              <Face signingKey={signingKey} head={head} className="size-5 shrink-0" />
              <span className="min-w-0 truncate font-medium">{name}</span>
              <span className={cn("mr-auto shrink-0 text-xs", control?.isPaused ? "text-warn" : "text-muted")}>
                {state ?? (isPractice && "practice")}
              </span>
              {/* The top bar has the button of this tab's own seat. */}
              {control !== undefined && link !== "self" && <PauseSeat name={name} {...control} />}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function PauseSeat({
  seat,
  name,
  isPaused,
}: {
  readonly seat: number;
  readonly name: string;
  readonly isPaused: boolean;
}) {
  const tab = useTab();
  const verb = isPaused ? "Resume" : "Pause";
  return (
    <Button
      size="sm"
      variant={isPaused ? "warn" : "secondary"}
      className="min-w-22"
      aria-label={`${verb} ${name}`}
      onClick={() => setPaused(tab, seat, !isPaused).catch(({ message }: Error) => errorToast(message))}
    >
      {isPaused ? <Play /> : <Pause />} {verb}
    </Button>
  );
}
