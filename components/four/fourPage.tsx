"use client";
/** The page "Four side by side": a bar, and four quarters, each with the table's own page in a frame. */
import { useEffect, useState } from "react";
import { type Four, quarterName } from "@/components/four/state/four";
import { listenForKeys } from "@/components/four/state/keys";
import { openFour, tablePath } from "@/components/four/state/openFour";
import { isSplit } from "@/components/four/state/split";
import { useFour, useHeld } from "@/components/four/state/useFour";
import { cn } from "@/components/ui/cn";
import type { Host, QuarterFrame } from "@/lib/page/state/four/quarter";
import { useAsync } from "@/lib/page/state/useAsync";
import { EmptyQuarter } from "./emptyQuarter";
import { FourBar } from "./fourBar";

export function FourPage({ code }: { readonly code: string }) {
  const [four, setFour] = useState<Four | null>(null);
  useAsync(
    async ({ signal, onEnd }) => {
      const opened = await openFour(window, code);
      if (signal.aborted) return opened?.close();
      setFour(opened);
      onEnd(() => opened?.close());
    },
    [code],
  );
  return four && <Quarters four={four} code={code} />;
}

interface FourProps {
  readonly four: Four;
  readonly code: string;
}

/** A quarter is at most as high as a tile can be (app/globals.css). In a narrow window the quarters stand below each other. */
function Quarters({ four, code }: FourProps) {
  const isEnlarged = useFour(four, ({ enlarged }) => enlarged !== null);
  const isCut = useFour(four, isSplit);
  useEffect(() => listenForKeys(window, four.pressKey), [four]);
  return (
    <div className={cn("flex min-h-dvh flex-col bg-panel", isEnlarged && "overflow-hidden")}>
      <FourBar four={four} code={code} className={cn(isEnlarged && "invisible")} />
      <main
        tabIndex={-1}
        className="relative m-auto grid w-full max-w-[140rem] flex-1 auto-rows-[minmax(14rem,1fr)] grid-cols-1 gap-0.5 bg-edge/50 pt-0.5 outline-none min-[73rem]:max-h-[min(70rem,1120px)] max-[73rem]:auto-rows-[minmax(17.5rem,1fr)] min-[73rem]:grid-cols-2"
      >
        {four.hosts.map((host) => (
          <Quarter key={host.index} four={four} code={code} host={host} />
        ))}
        {isCut && !isEnlarged && (
          <div
            role="img"
            aria-label="The links between the upper and the lower quarters are cut"
            className="keep-colors absolute inset-x-0 top-1/2 -mt-1 h-2 bg-[repeating-linear-gradient(-45deg,var(--fault)_0_0.5rem,var(--page)_0_1rem)]"
          />
        )}
      </main>
    </div>
  );
}

function Quarter({ four, code, host }: FourProps & { readonly host: Host }) {
  const { index } = host;
  const isHere = useFour(four, ({ quarters }) => quarters[index]?.place === "here");
  const name = useFour(four, (state) => quarterName(state, index));
  const enlarged = useFour(four, (state) => state.enlarged);
  const isUnrecorded = useHeld(four, (held) => held !== null && !held.moments[held.at]?.[index]) && enlarged !== index;
  return (
    <section
      aria-label={name}
      tabIndex={-1}
      // A frame that is outside the window does not animate its ring.
      className={cn(
        "relative bg-page outline-none",
        enlarged !== null && enlarged !== index && "-translate-x-[200vw] invisible",
      )}
    >
      {isHere && (
        <Frame
          four={four}
          code={code}
          host={host}
          name={name}
          isEnlarged={enlarged === index}
          isShown={!isUnrecorded}
        />
      )}
      {(!isHere || isUnrecorded) && <EmptyQuarter four={four} index={index} name={name} />}
    </section>
  );
}

interface FrameProps extends FourProps {
  readonly host: Host;
  readonly name: string;
  readonly isEnlarged: boolean;
  readonly isShown: boolean;
}

function Frame({ four, code, host, name, isEnlarged, isShown }: FrameProps) {
  // Another `src` would load the frame again.
  const [src] = useState(() => tablePath(window, code, four.store.getState().quarters[host.index]?.keyStart ?? null));
  return (
    <iframe
      ref={(frame: QuarterFrame | null) => {
        if (frame !== null) frame.quarterHost = host;
      }}
      src={src}
      title={name}
      // The browser's error page has another origin, and a proxy's error page has none of this app's scripts.
      onLoad={({ currentTarget }) =>
        currentTarget.contentDocument?.querySelector("script[src*='/_next/']") || four.block(host.index)
      }
      className={cn("inset-0 size-full bg-page", isEnlarged ? "fixed z-20" : "absolute", !isShown && "invisible")}
    />
  );
}
