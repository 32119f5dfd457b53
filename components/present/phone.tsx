"use client";
/** The presenter's phone: what to say now, and one button that moves the lesson on. */
import { ChevronRight } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { Mark } from "@/components/theme/mark";
import { Button } from "@/components/ui/button";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { openPhone, type Phone as Pairing, PHONE_OPENS } from "./phoneState";

export function Phone({ id }: { readonly id: string }) {
  const [{ screen, isReached, isUnheard }, setState] = useState(PHONE_OPENS);
  const pairing = useRef<Pairing | null>(null);
  useEffect(() => {
    const opened = openPhone({ fetch: (...asked) => window.fetch(...asked), after: pageTimers.after }, id, setState);
    pairing.current = opened;
    return opened.close;
  }, [id]);
  const { title = null, said = "", state = "waiting", next = null } = screen ?? {};
  const isLost = isUnheard && isReached;
  const isBusy = screen === null || state === "running";
  const isEnded = state === "ended";
  const isLast = screen !== null && state !== "reading" && state !== "running" && next === null;
  return (
    <main className="mx-auto flex min-h-dvh max-w-md flex-col gap-6 p-6">
      <p className="flex items-center gap-2.5 text-muted">
        <Mark /> {isReached ? "Your presentation" : "The server is not responding; retrying …"}
      </p>
      <div className="flex flex-1 flex-col justify-center gap-4" aria-live="polite">
        <h1 className="font-semibold text-2xl tracking-tight">
          {isEnded ? "The presentation has ended" : (title ?? "Ready to begin")}
        </h1>
        {isEnded ? (
          <p className="text-lg text-muted">
            To continue, choose “Present with a phone” on the presenting screen and scan the new code.
          </p>
        ) : (
          <p className="text-xl">{said}</p>
        )}
        {state === "running" && !isLost && <p className="text-muted">Playing on the screen …</p>}
        {isLost && !isEnded && (
          <p className="text-warn">
            The presenting screen is not responding. If its page was closed, reopen it, choose “Present with a phone”,
            and scan the new code.
          </p>
        )}
      </div>
      {isEnded || (isLost && isBusy) ? null : isLast ? (
        <p className="text-center text-muted">That was the last scenario.</p>
      ) : (
        <Button
          variant="primary"
          aria-disabled={isBusy}
          className="h-24 w-full whitespace-normal text-xl"
          onClick={() => pairing.current?.moveOn()}
        >
          {state === "reading" || state === "running" ? "Continue" : `Next: ${next ?? "…"}`} <ChevronRight />
        </Button>
      )}
    </main>
  );
}
