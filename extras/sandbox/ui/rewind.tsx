"use client";
/** Displays the current event of a sandbox, and goes to any other. */
import { useCallback, useEffect, useRef } from "react";
import { Button } from "@/components/ui/button";
import type { Sandbox, SandboxState } from "@/extras/sandbox/page/sandboxClient";
import { numberIn } from "@/lib/base/pasted";
import { useSandboxState } from "./useSandbox";

export interface RewindProps {
  readonly sandbox: Sandbox;
}

/** Events by which the button goes back. */
const BACK = 100;
/** The simulator's virtual time 0. */
const EPOCH_MS = 1_800_000_000_000;

export function Rewind({ sandbox }: RewindProps) {
  const go = (text: string) => {
    const to = numberIn(text);
    if (to !== null) sandbox.seek(to);
  };
  const back = () => go(String(Math.max(0, eventsOf(sandbox.store.getState()) - BACK)));
  return (
    <span className="flex items-center gap-1.5">
      <Button size="sm" variant="ghost" data-repeats onClick={back}>
        {`−${BACK}`}
      </Button>
      <EventBox sandbox={sandbox} onGo={go} />
      <Passed sandbox={sandbox} />
    </span>
  );
}

/** Shows the event's number and accepts another. From the focus until Enter it stands still, so that a selection stays. */
function EventBox({ sandbox, onGo }: RewindProps & { readonly onGo: (text: string) => void }) {
  const events = useSandboxState(sandbox, eventsOf);
  const box = useRef<HTMLInputElement>(null);
  const isTyping = useRef(false);
  const show = useCallback(() => {
    if (box.current !== null && !isTyping.current) box.current.value = String(events);
  }, [events]);
  useEffect(show, [show]);
  function startTyping(): void {
    isTyping.current = true;
  }
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        isTyping.current = false;
        onGo(box.current?.value ?? "");
      }}
    >
      <input
        ref={box}
        name="event"
        aria-label="Event"
        inputMode="numeric"
        defaultValue={events}
        onFocus={startTyping}
        onInput={startTyping}
        onBlur={() => {
          isTyping.current = false;
          show();
        }}
        className="touchable h-7 w-20 rounded-md border border-line bg-raised px-1.5 text-right tabular-nums"
      />
    </form>
  );
}

const eventsOf = ({ status }: SandboxState): number => status?.instant.events ?? 0;

function Passed({ sandbox }: RewindProps) {
  const ms = useSandboxState(sandbox, ({ status }) => (status === null ? 0 : status.wallMs - EPOCH_MS));
  return <span className="text-muted tabular-nums">{`events, ${(Math.max(0, ms) / 1_000).toFixed(2)} s`}</span>;
}
