"use client";
/** Four validators in this page that order transactions, and what happens when one of them is silent. */

import { Camera } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { Button } from "@/components/ui/button";
import { Opened } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { LoadingAbove } from "@/components/ui/loading";
import { loadToasts } from "@/components/ui/toaster";
import { type LivingTable, openLivingTable, useLivingState } from "@/extras/sandbox/page/livingTable";
import { hasFailed, type Silence, type SilenceStage, silenceStage } from "@/extras/sandbox/page/selectors/silence";
import { messageOf } from "@/lib/base/messageOf";
import { watchSight } from "@/lib/page/state/browser/visibility";
import { useAsync } from "@/lib/page/state/useAsync";
import { TabProvider, useView } from "@/lib/page/state/useTab";
import { type Action, LivingControls, LivingFrame, Purpose } from "./livingFrame";
import { LivingRing } from "./livingRing";
import { Order } from "./order";

const MomentDialog = later(
  () => import("@/components/moment/momentDialog").then((it) => it.MomentDialog),
  <LoadingAbove what="the dialog" />,
);

export interface LivingProps {
  /** What was asked for before this part was loaded. */
  readonly action: Action | null;
  readonly onAction: (action: Action) => void;
  /** The picture and the text until the table is open. */
  readonly still: ReactNode;
  readonly meanwhile: ReactNode;
}

export function Living({ action, onAction, still, meanwhile }: LivingProps) {
  const [why, setWhy] = useState<string | null>(null);
  const table = useAsync(
    async ({ onEnd }) => {
      const opened = await openLivingTable(window);
      onEnd(() => opened.close());
      return opened;
    },
    [],
    (reason) => setWhy(messageOf(reason)),
  );
  if (table !== undefined)
    return (
      <TabProvider value={table.tab}>
        <Running table={table} action={action} />
      </TabProvider>
    );
  return (
    <LivingFrame
      ring={still}
      story={why === null ? meanwhile : <p>The validators cannot run in this browser: {why}</p>}
      controls={<LivingControls isRunning={false} isSilent={false} onAction={onAction} />}
    />
  );
}

function Running({ table, action }: { readonly table: LivingTable; readonly action: Action | null }) {
  const { isRunning, isSilent, silence } = useLivingState(table);
  const place = useRef<HTMLDivElement>(null);
  const isStill = useMotionLevel() !== "full";
  const stage = useStage(silence);
  const [isSharing, setSharing] = useState(false);
  useEffect(loadToasts, []);
  const first = useRef(action ?? (isStill ? null : "run"));
  const carryOut = (asked: Action) => (asked === "silence" ? table.silence() : table.run(asked === "run"));
  // biome-ignore lint/correctness/useExhaustiveDependencies: Only once, when the table is there.
  useEffect(() => {
    if (first.current !== null) carryOut(first.current);
    first.current = null;
  }, []);
  useEffect(() => (place.current === null ? undefined : watchSight(place.current, table.tab.sandbox.see)), [table]);
  return (
    <div ref={place} className="w-full">
      <LivingFrame
        ring={<LivingRing silent={isSilent && silence !== null ? silence.seat : null} />}
        story={stage === null ? <Purpose /> : <Story stage={stage} />}
        offer={
          stage !== null &&
          hasFailed(stage) && (
            <Button variant="ghost" size="sm" onClick={() => setSharing(true)}>
              <Camera /> Share this moment
            </Button>
          )
        }
        controls={<LivingControls isRunning={isRunning} isSilent={isSilent} onAction={carryOut} />}
        order={<Order />}
      />
      {isSharing && (
        <Opened what="Sharing this moment" onClose={() => setSharing(false)}>
          <MomentDialog onClose={() => setSharing(false)} />
        </Opened>
      )}
    </div>
  );
}

/** How long the end of a story stays, to be read and shared: blocks that follow its decision. */
const BLOCKS_TOLD = 10;

/** What the last silence has come to; null before the first one, and when its story is over. */
const useStage = (silence: Silence | null): SilenceStage | null =>
  useView((view) => {
    const stage = silence === null ? null : silenceStage(view, silence);
    return stage?.type === "decided" && view.tip.height >= stage.height + BLOCKS_TOLD ? null : stage;
  });

function Story({ stage }: { readonly stage: SilenceStage }) {
  const { sign, title, text } = toldOf(stage);
  return (
    <div>
      <p className="flex items-center justify-center gap-2 font-semibold">
        <Glyph kind={sign} /> {title}
      </p>
      <p className="text-muted">{text}</p>
    </div>
  );
}

interface Told {
  readonly sign: GlyphKind;
  readonly title: string;
  readonly text: string;
}

function toldOf(stage: SilenceStage): Told {
  switch (stage.type) {
    case "before":
      return {
        sign: "wait",
        title: `${began(stage.who)} is paused`,
        text: "The other validators continue until its turn comes.",
      };
    case "awaited":
      return {
        sign: "wait",
        title: `${began(stage.who)} is paused, and it is its turn`,
        text: "The other validators wait for the round to time out.",
      };
    case "failed":
      return {
        sign: "failed",
        title: `The round failed: ${stage.why}`,
        text: "The next round begins at once.",
      };
    case "decided":
      return {
        sign: "final",
        title: `The next round decided block ${stage.height}`,
        text: `The previous round failed: ${stage.why}. No payment is lost.`,
      };
  }
}

/** A name at the beginning of a sentence. */
const began = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1);
