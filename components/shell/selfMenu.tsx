"use client";
/** The menu "You": this tab's name, seat and mode now, its steps of joining, and a button to leave. */
import { ChevronDown, Eye, LogOut } from "lucide-react";
import { useState } from "react";
import { Face } from "@/components/glyphs/face";
import { JoinSteps } from "@/components/lobby/joinSteps";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Popover } from "@/components/ui/popover";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { keptOut } from "@/lib/trace/texts/userError";
import type { Mode } from "@/lib/trace/trace";

const MODES: Readonly<Record<Mode["type"], string>> = {
  waiting: "Waiting in the lobby",
  listening: "Syncing before it votes",
  validating: "Validating",
  observing: "Watching",
  amnesiac: "Vote history lost, asking peers",
  paused: "Paused",
  halted: "Halted",
  stopped: "Stopped",
};

/** @param isLarge true in a tile, where the name tells the windows apart */
export function SelfMenu({ isLarge = false }: { readonly isLarge?: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const seat = useLiveView((view) => view.seat);
  const mode = useLiveView((view) => view.mode.type);
  const own = useLiveView((view) => (view.seat === null ? undefined : view.table?.validators[view.seat]));
  const name = useTabState((state) => own?.name ?? state.name);
  const hasLeft = useTabState((state) => state.left);
  const isKeptOut = useTabState((state) => keptOut(state) !== null);
  const { isSandbox } = useTab();
  const unseated = isKeptOut ? "not seated" : mode === "waiting" ? "joining" : "watching";
  const who = hasLeft ? "left" : seat === null ? unseated : `seat ${seat}`;
  return (
    <Popover
      open={isOpen}
      onOpenChange={setOpen}
      label="You"
      trigger={
        isLarge ? (
          <Button variant="ghost" aria-label={`You: ${name}, ${who}`} className="min-w-0 shrink! px-1.5!">
            <FaceAndName />
          </Button>
        ) : (
          <Button variant="ghost" size="sm" className="font-normal @max-[26rem]:px-1.5">
            <span className="hidden text-muted @min-[40rem]:inline @min-[48rem]:@max-[56rem]:hidden">You:</span>
            {own !== undefined && (
              <span className="hidden max-w-28 truncate font-semibold text-ink @min-[59rem]:inline @min-[64rem]:@max-[84rem]:hidden">
                {name}
              </span>
            )}
            {who === "watching" && <Eye className="@min-[26rem]:hidden" />}
            <span className={cn("font-medium text-ink", who === "watching" && "@max-[26rem]:sr-only")}>{who}</span>
            <ChevronDown className="opacity-60 @max-[26rem]:hidden" />
          </Button>
        )
      }
    >
      <p className="truncate font-semibold">{name}</p>
      <p className="text-muted text-sm">
        {hasLeft ? "Has left the table" : isKeptOut ? "Not at the table" : MODES[mode]}
      </p>
      {!isSandbox && (
        <div className="mt-3 border-line border-t pt-3">
          <div className="mb-3 border-line border-b pb-3">
            <JoinSteps layout="list" />
          </div>
          <SelfActions onDone={() => setOpen(false)} />
        </div>
      )}
    </Popover>
  );
}

/** A quarter of "Four side by side" has no room for the menu. */
export const SelfName = () => (
  <h2 className="flex min-w-0 items-center gap-2 px-1.5">
    <FaceAndName />
  </h2>
);

function FaceAndName() {
  const own = useLiveView((view) => (view.seat === null ? undefined : view.table?.validators[view.seat]));
  const name = useTabState((state) => own?.name ?? state.name);
  return (
    <>
      {own === undefined ? (
        <Eye className="size-4 shrink-0" />
      ) : (
        <Face signingKey={own.signingKey} head={null} className="size-5! shrink-0 text-ink!" />
      )}
      <span className="truncate font-semibold text-2xl text-ink tracking-tight slim:text-base">{name}</span>
    </>
  );
}

export function SelfActions({ onDone }: { readonly onDone: () => void }) {
  const { session, isSandbox, replay } = useTab();
  const { open } = useShell();
  const hasLeft = useTabState((state) => state.left);
  const then = (act: () => void) => () => {
    act();
    onDone();
  };
  if (replay !== undefined) return null;
  return (
    <div className="flex flex-col gap-2">
      {hasLeft ? (
        <Button variant="primary" onClick={then(() => void session.rejoin())}>
          Rejoin
        </Button>
      ) : (
        !isSandbox && (
          <Button variant="ghost" onClick={then(() => open("leave"))}>
            <LogOut /> Leave the network
          </Button>
        )
      )}
    </div>
  );
}
