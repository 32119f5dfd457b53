"use client";
/** The page "Four side by side": a bar, and four quarters, each with the table's own page in a frame. */
import { useEffect, useState } from "react";
import { type Four, quarterName, shownHeightOf } from "@/components/four/state/four";
import { listenForKeys } from "@/components/four/state/keys";
import { openFour, tablePath } from "@/components/four/state/openFour";
import { isSplit } from "@/components/four/state/split";
import { useFour, useHeld } from "@/components/four/state/useFour";
import { Face } from "@/components/glyphs/face";
import { BlockRow, ROW_FRAME } from "@/components/tile/blockRow";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { describeLack } from "@/lib/page/selectors/blockRow";
import type { Host, QuarterFrame } from "@/lib/page/state/four/quarter";
import { useAsync } from "@/lib/page/state/useAsync";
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

const WORDS = {
  closed: { badge: "closed", text: "Not running.", action: "Reopen" },
  tab: { badge: "in a tab", text: "This validator runs in another tab.", action: "Take it back" },
  blocked: {
    badge: "not loaded",
    text: "The browser could not load this frame. The server may be down, or a proxy adds a Content-Security-Policy header whose frame-ancestors forbids frames.",
    action: "Try again",
  },
} as const;

/** Why a quarter has no recording: by its place if it has no frame, and otherwise by the place before its frame. */
const UNRECORDED = {
  closed: ["This validator is closed, and has no recording of the round.", "This validator was closed at this step."],
  tab: [
    "This validator runs in another tab, which has its recording.",
    "This validator ran in another tab at this step.",
  ],
  blocked: [WORDS.blocked.text, "This validator had not loaded at this step."],
  here: ["", "This validator has been reloaded since, and has no recording of this step."],
} as const;

interface EmptyQuarterProps {
  readonly four: Four;
  readonly index: number;
  readonly name: string;
}

/**
 * A quarter that shows no frame: its validator is closed or runs in a tab, its frame did not load, or it has no recording of the
 * held step. A closed one keeps its blocks, and shows the gaps.
 */
function EmptyQuarter({ four, index, name }: EmptyQuarterProps) {
  const quarter = useFour(four, ({ quarters }) => quarters[index]);
  const heldAt = useHeld(four, (held) => held?.explained.of.height);
  const { place = "closed", before = "here", last, row } = quarter ?? {};
  const tip = last?.height ?? 0;
  const top = useFour(four, (state) => (heldAt === undefined ? Math.max(tip, shownHeightOf(state)) : heldAt - 1));
  const words = place === "here" ? null : WORDS[place];
  return (
    <div data-quarter className="absolute inset-0 flex flex-col bg-panel [container:quarter/size]">
      <div className="flex h-10 ample:h-12 shrink-0 items-center gap-2 border-line border-b px-3.5 text-muted">
        {last?.signingKey && <Face signingKey={last.signingKey} head={null} className="size-5" />}
        <h2 className="truncate font-semibold text-2xl tracking-tight">{name}</h2>
        <span className="ml-1.5 shrink-0 rounded-full border border-edge px-2.5 py-px font-semibold">
          {words?.badge ?? "no recording"}
        </span>
      </div>
      <div className="mx-auto flex max-w-xl flex-1 flex-col items-center justify-center gap-3 px-4 text-center">
        {words === null || heldAt !== undefined ? (
          <p className="font-semibold text-lg text-muted ample:text-2xl">
            {place === "here" ? UNRECORDED[before][1] : UNRECORDED[place][0]}
          </p>
        ) : (
          <>
            {/* The button that had the focus has gone with the frame. */}
            <Button variant="primary" autoFocus onClick={() => four.reopen(index)}>
              {words.action}
            </Button>
            <p className="text-muted ample:text-lg">{row ? `${words.text} ${describeLack(tip, top)}` : words.text}</p>
          </>
        )}
      </div>
      {row && place !== "here" && (
        <div className={ROW_FRAME}>
          <BlockRow blocks={row.filter(({ height }) => height <= top)} tip={tip} top={top} />
        </div>
      )}
    </div>
  );
}
