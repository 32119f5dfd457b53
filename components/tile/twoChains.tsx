"use client";
/** Replaces the row of blocks in the lesson on the whitepaper's rule: this validator's chain by that rule, and by ours. */
import { Fragment } from "react";
import { cn } from "@/components/ui/cn";
import type { Held } from "@/lib/page/state/history/roundStepper";
import { useView } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { finalIdAt, storedByOneRound } from "@/lib/trace/selectors/weakerRule";
import { blockColour, FILLED } from "./blockRowPlaces";

export function TwoChains({ held: { height, payment, lone, steps, at } }: { readonly held: Held }) {
  const { before, paper, ours, isLone } = useView((view) => ({
    before: finalIdAt(view, height - 1),
    paper: storedByOneRound(view, height),
    ours: finalIdAt(view, height),
    isLone: view.seat === lone,
  }));
  const isOwn = isLone && paper !== null && paper !== ours;
  const isForked = isOwn && steps[at]?.stage === "final";
  const rows = [
    { rule: "Paper's rule", id: paper, text: isOwn ? payment?.line.text : undefined, note: isForked && "fork" },
    { rule: "Our rule", id: ours, text: undefined, note: false },
  ];
  return (
    <dl
      aria-label="This chain by two rules"
      className="grid h-full grid-cols-[auto_minmax(0,0.6fr)_minmax(0,1fr)_3em] grid-rows-2 gap-x-1.5 gap-y-0.5 whitespace-nowrap text-xs/4 contain-strict ample:text-base/5"
    >
      {rows.map(({ rule, id, text, note }) => (
        <Fragment key={rule}>
          <dt className="self-center font-semibold">{rule}</dt>
          <Stored height={height - 1} id={before} />
          <Stored height={height} id={id} text={text} />
          <dd className="self-center font-semibold text-fail">{note}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

interface StoredProps {
  readonly height: number;
  /** Null if the validator has no such block by that rule. */
  readonly id: string | null;
  readonly text?: string | undefined;
}

const PLACE = "flex min-w-0 items-center gap-2 rounded px-1.5";

function Stored({ height, id, text }: StoredProps) {
  if (id === null)
    return (
      <dd className={cn(PLACE, "text-muted outline-dashed outline-1 outline-edge -outline-offset-1")}>
        {height > 0 && `#${height} is not final`}
      </dd>
    );
  return (
    <dd style={blockColour(id)} className={cn(PLACE, "hash-ink", FILLED)}>
      <b className="font-mono">{`#${height}`}</b>
      <bdi className="truncate font-medium">{text}</bdi>
      <span className="ml-auto font-mono max-sm:hidden">{shortHash(id)}</span>
    </dd>
  );
}
