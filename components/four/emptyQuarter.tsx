"use client";
import { type Four, shownHeightOf } from "@/components/four/state/four";
import { useFour, useHeld } from "@/components/four/state/useFour";
/**
 * A quarter that shows no frame: its validator is closed or runs in a tab, its frame did not load, or it has no recording of the
 * held step. A closed one keeps its blocks, and shows the gaps.
 */
import { Face } from "@/components/glyphs/face";
import { BlockRow, ROW_FRAME } from "@/components/tile/blockRow";
import { Button } from "@/components/ui/button";
import { describeLack } from "@/lib/page/selectors/blockRow";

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

export function EmptyQuarter({ four, index, name }: EmptyQuarterProps) {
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
