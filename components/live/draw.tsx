"use client";
/** The draw: the random value and its remainder, which is the proposer's seat. Both are verified by this tab. */
import { useEffect, useRef } from "react";
import { Tick } from "@/components/glyphs/provenance";
import { useIsHurried } from "@/components/motion/useIsHurried";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { cn } from "@/components/ui/cn";
import { ends } from "@/lib/page/selectors/hashes";
import { useView } from "@/lib/page/state/useTab";
import { currentRound } from "@/lib/trace/phase";

/** Duration of the animation in milliseconds, and the number of random values in it. */
const SETTLE_MS = 600;
const TURNS = 8;

export function Draw() {
  const beta = useView((view) => currentRound(view)?.drawn?.beta ?? null);
  const proposer = useView((view) => currentRound(view)?.drawn?.proposer ?? null);
  const modulus = useView(({ table }) =>
    table === null ? 1 : table.params.delegation === "whitepaper" ? table.n - 1 : table.n,
  );
  return (
    <div
      className={cn(
        "mt-[1.2cqw] flex flex-col items-center whitespace-nowrap font-mono text-2xs leading-tight @min-[40rem]:text-xs",
        beta === null && "invisible",
      )}
    >
      <span className="font-sans text-commit @max-[20rem]:sr-only">VRF commitment</span>
      <span className="flex items-center gap-1">
        <Digits beta={beta} />
        <Tick of="verified" className="size-[1.1em]" />
      </span>
      <span className="text-muted">
        {`mod ${modulus} = `}
        <b className="font-semibold text-propose">
          <span className="@max-[27rem]:sr-only">seat </span>
          {proposer ?? "–"}
        </b>
      </span>
    </div>
  );
}

/**
 * Rolls through random digits to the right ones. The compositor runs the animation, so the page draws only one frame.
 */
function Digits({ beta }: { readonly beta: string | null }) {
  const reel = useRef<HTMLSpanElement>(null);
  const motion = useMotionLevel();
  const isQuick = useIsHurried();
  useEffect(() => {
    const { current } = reel;
    if (beta === null || current === null || motion !== "full" || isQuick || document.visibilityState === "hidden")
      return;
    current.dataset.above = Array.from({ length: TURNS }, anyDigits).join("\n");
    const turning = current.animate([{ transform: "translateY(0)" }, { transform: `translateY(-${TURNS}lh)` }], {
      duration: SETTLE_MS,
      easing: `steps(${TURNS}, end)`,
      fill: "forwards",
    });
    const stop = () => {
      turning.cancel();
      delete current.dataset.above;
    };
    turning.onfinish = stop;
    return stop;
  }, [beta, motion, isQuick]);
  return (
    <span className="inline-block h-[1lh] w-[7ch] overflow-hidden text-center contain-strict">
      <span ref={reel} className="block whitespace-pre before:block before:content-[attr(data-above)_/_'']">
        {beta === null ? "" : ends(beta)}
      </span>
    </span>
  );
}

const anyDigits = (): string =>
  ends(
    Math.floor(Math.random() * 0x10000)
      .toString(16)
      .padStart(4, "0"),
  );
