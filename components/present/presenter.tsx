"use client";
/**
 * The presenter's mode of a page: large type, the lab's scenarios as a lesson, and a phone that moves it on. The arrow
 * keys of a clicker do the same.
 */
import { Smartphone } from "lucide-react";
import { useEffect, useState } from "react";
import { QrCode } from "@/components/lobby/qrCode";
import { useViewId } from "@/components/navigation/address";
import { useOrigins } from "@/components/navigation/origins";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Dialog } from "@/components/ui/dialog";
import { useIsTile } from "@/components/ui/useWide";
import { toHex } from "@/lib/base/bytes";
import { setPreferences } from "@/lib/page/state/browser/preferences";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { useTab } from "@/lib/page/state/useTab";
import { ENDED, moveOn, screenOf, tapOf } from "./lesson";
import { openRemote } from "./remote";

/** The type grows with the screen, so that every projector shows the same picture. */
const FONT_SIZE = "max(112.5%, min(1.3vw, 2.3vh))";

export function Presenter() {
  const [id] = useState(() => toHex(crypto.getRandomValues(new Uint8Array(16))));
  const isPhoneHere = useLesson(id);
  const { dialog, open } = useShell();
  const [view, go] = useViewId();
  // A tile has no room for larger type.
  const fontSize = useIsTile() ? "100%" : FONT_SIZE;
  useEffect(() => {
    document.documentElement.style.fontSize = fontSize;
    return () => void document.documentElement.style.removeProperty("font-size");
  }, [fontSize]);
  useEffect(() => {
    if (isPhoneHere && dialog === "phone") open(null);
  }, [isPhoneHere, dialog, open]);
  return (
    <>
      <section
        aria-label="Presenting"
        className="flex shrink-0 flex-wrap items-center gap-x-3 gap-y-2 border-line border-b bg-panel px-4 py-0.5 text-sm"
      >
        <Smartphone className="size-4 text-muted" aria-hidden />
        <p role="status" className="min-w-0 flex-1 basis-64">
          {isPhoneHere ? "Your phone advances the lesson." : "Presenting: PageDown advances the lesson."}
        </p>
        {!isPhoneHere && (
          <Button size="sm" variant="ghost" onClick={() => open("phone")}>
            Connect a phone
          </Button>
        )}
        <Button size="sm" variant="ghost" onClick={() => go(view === "live" ? "lab" : "live")}>
          {view === "live" ? "Scenarios" : "Ring and grid"}
        </Button>
      </section>
      <Dialog
        open={dialog === "phone"}
        onOpenChange={() => open(null)}
        title="Present with your phone"
        description="Open this link on your phone. It shows speaker notes and a button that advances the lesson. PageDown does the same here."
        className="sm:max-w-md"
      >
        <PhoneLink id={id} />
      </Dialog>
    </>
  );
}

function PhoneLink({ id }: { readonly id: string }) {
  const origins = useOrigins();
  const url = `${origins?.[0] ?? window.location.origin}/remote/${id}`;
  return (
    <div className="flex flex-col gap-4">
      <div className="mx-auto aspect-square w-full max-w-[17.5rem]">
        <QrCode text={url} />
      </div>
      <CopyButton text={url} label="Copy link for the phone">
        Copy link
      </CopyButton>
    </div>
  );
}

/** Connects the lab with the phone, while it is mounted. @returns whether a phone has opened its page */
function useLesson(id: string): boolean {
  const { lab, roundStepper } = useTab();
  const [, go] = useViewId();
  const [isPhoneHere, setPhoneHere] = useState(false);
  // biome-ignore lint/correctness/useExhaustiveDependencies: The view is chosen once; afterwards the presenter may change it.
  useEffect(() => {
    setPreferences({ projector: true }, null);
    lab.setAuto(false);
    go("live");
    return () => {
      setPreferences({ projector: false }, null);
      lab.setAuto(true);
    };
  }, [lab]);
  useEffect(() => {
    let taps = 0;
    const remote = openRemote(
      { fetch: (...asked) => window.fetch(...asked), after: pageTimers.after },
      id,
      "page",
      (word) => {
        const tap = tapOf(word);
        if (tap === null) return;
        setPhoneHere(true);
        taps++;
        if (tap === "on") moveOn(lab, roundStepper);
        emit();
      },
      () => undefined,
    );
    // The lab may still change while the page is being left, and that must not replace the last word.
    let hasEnded = false;
    const emit = () => remote.say(hasEnded ? ENDED : { ...screenOf(lab, roundStepper), taps });
    const end = () => {
      hasEnded = true;
      remote.sayAtOnce(ENDED);
    };
    const resume = () => {
      hasEnded = false;
      emit();
    };
    emit();
    const stops = [lab.store.subscribe(emit), roundStepper.store.subscribe(emit)];
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== "PageDown") return;
      event.preventDefault();
      moveOn(lab, roundStepper);
    };
    window.addEventListener("keydown", onKey);
    window.addEventListener("pagehide", end);
    // The browser may keep a page that was left, and show it again.
    window.addEventListener("pageshow", resume);
    return () => {
      window.removeEventListener("keydown", onKey);
      window.removeEventListener("pagehide", end);
      window.removeEventListener("pageshow", resume);
      for (const stop of stops) stop();
      end();
      remote.close();
    };
  }, [id, lab, roundStepper]);
  return isPhoneHere;
}
