"use client";
/** The Live view: the current round, its explanation, and own transactions. */
import { Circle } from "lucide-react";
import { Guarded } from "@/components/shell/errorBoundary";
import { COMPOSER_ID, useShell } from "@/components/shell/shellState";
import { useWide } from "@/components/shell/useWide";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { handFocusOn } from "@/components/ui/focusReturn";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { useKeptPace } from "@/lib/page/state/display/useKeptPace";
import { useWalk } from "@/lib/page/state/history/useWalk";
import { useTab } from "@/lib/page/state/useTab";
import { Composer } from "./composer";
import { LivePanel, usePresentedWidth } from "./livePanel";
import { Ring } from "./ring";
import { Sentence } from "./sentence";
import { TallyCaption } from "./tallyCaption";
import { Tracker } from "./tracker";

const SeatTable = later(() => import("./seatTable").then((it) => it.SeatTable), <Loading what="the list of seats" />);

export function LiveView() {
  const { isSeatTable, isPresenting } = useShell();
  const isHeld = useWalk(({ held }) => held !== null);
  const isWide = useWide();
  const presentedWidth = usePresentedWidth();
  useKeptPace();
  const takesAny = useTab().replay === undefined;
  return (
    <div className="flex min-h-0 flex-1 flex-col md:flex-row">
      {/* In a low window, as on a phone held sideways, the ring keeps a readable size and the view scrolls. */}
      <div
        data-presenting={isPresenting || undefined}
        className="flex min-h-0 min-w-0 flex-1 flex-col px-4 pt-2 pb-3 md:overflow-y-auto"
      >
        <div className={cn("@container shrink-0", isHeld && "upright:hidden")}>
          <Sentence />
        </div>
        {isSeatTable ? <AsTable /> : <AsRing isHeld={isHeld} />}
        {takesAny && !isPresenting && <OwnTransactions />}
      </div>
      {/* A wide page has it in the side panel. */}
      {!isWide && (
        <LivePanel
          className={cn(
            "shrink-0 overflow-y-auto border-line border-l bg-panel px-4 py-3",
            isPresenting ? presentedWidth : "w-[44%]",
          )}
        />
      )}
    </div>
  );
}

/** The counters stand in the ring's corners, or below it where the view is too narrow for that. */
const AsRing = ({ isHeld }: { readonly isHeld: boolean }) => (
  <div className="@container relative flex flex-1 flex-col md:min-h-80">
    <Ring
      className={cn(
        "aspect-square w-full presenting:mb-7 md:mb-5 md:aspect-auto md:max-h-none md:flex-1",
        // On a phone, the card of a held round stands above the ring.
        isHeld ? "max-h-[min(100vw-1rem,max(16rem,100dvh-25rem))]" : "max-h-[min(100vw-1rem,max(19rem,100dvh-20rem))]",
      )}
    />
    <div className="flex justify-between gap-4 pt-3 *:max-w-48 md:pointer-events-none md:inset-x-0 md:bottom-0 md:pt-0 md:@max-[38rem]:-mt-7 md:@max-[38rem]:h-19 md:@min-[38rem]:absolute">
      <TallyCaption kind="attest" />
      <TallyCaption kind="finality" className="items-end text-right" />
    </div>
  </div>
);

function AsTable() {
  const { showSeatTable } = useShell();
  return (
    <div className="mx-auto flex w-full max-w-3xl flex-1 flex-col gap-2 pb-6 max-sm:[&_:is(td,th)]:px-1">
      <Button ref={handFocusOn} variant="ghost" size="sm" className="self-end" onClick={() => showSeatTable(false)}>
        <Circle /> Ring view
      </Button>
      <Guarded what="The list of seats">
        <SeatTable />
      </Guarded>
    </div>
  );
}

/** The field for a transaction, and how far the newest own one is; a recording accepts none. */
const OwnTransactions = () => (
  <>
    <div className="mx-auto mt-2 hidden w-full max-w-3xl md:block low:max-w-none">
      <div className="@container">
        <div className="flex flex-col gap-1.5 low:@min-[54rem]:flex-row low:@min-[54rem]:items-center low:@min-[54rem]:gap-6 [&>*]:low:@min-[54rem]:basis-1/2">
          <Composer id={COMPOSER_ID} />
          <Tracker />
        </div>
      </div>
    </div>
    <div className="md:hidden">
      <Tracker />
    </div>
  </>
);
