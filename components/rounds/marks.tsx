/** The symbols in the cells of the grid, and their legend. */
import { memo, type ReactNode } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import type { Mark } from "@/lib/page/selectors/roundsGrid";

const WORDS: Readonly<Partial<Record<Mark, string>>> = {
  commit: "committed",
  propose: "proposed",
  attest: "attested",
  finality: "voted final",
  skip: "voted to give up",
  noCommit: "its commitment did not arrive",
  noProposal: "its proposal did not arrive",
  badCommit: "its commitment was refused",
  badProposal: "its proposal was refused",
  twice: "signed twice",
  spareAttest: "attestation not needed",
  spareFinality: "finality vote not needed",
  spareSkip: "vote to give up not needed",
  paused: "paused",
  stopped: "not voting",
};

export const describeMark = (mark: Mark): string => WORDS[mark] ?? `attested block ${mark.at(-1)}`;

export const HATCHED =
  "bg-[repeating-linear-gradient(135deg,color-mix(in_srgb,var(--pause)_30%,transparent)_0_1px,transparent_1px_7px)]";
const HOLLOW = "text-fail! *:fill-none *:stroke-2 *:stroke-current";
const STRUCK = {
  badCommit: "M8 1.4 14.6 8 8 14.6 1.4 8ZM2 14 14 2",
  badProposal: "M2.4 2.4h11.2v11.2H2.4ZM1 15 15 1",
};

export function Sign({ mark, className }: { readonly mark: Mark; readonly className: string }) {
  const drawn = (color: string, drawing: ReactNode) => (
    <svg aria-hidden viewBox="0 0 16 16" className={cn("shrink-0", color, className)}>
      {drawing}
    </svg>
  );
  switch (mark) {
    case "commit":
    case "propose":
    case "attest":
    case "finality":
    case "skip":
      return <Glyph kind={mark === "skip" ? "failed" : mark} className={className} />;
    case "noCommit":
    case "noProposal":
      return <Glyph kind={mark === "noCommit" ? "commit" : "propose"} className={cn(className, HOLLOW)} />;
    case "badCommit":
    case "badProposal":
      return drawn("text-fail", <path d={STRUCK[mark]} className="fill-none stroke-2 stroke-current" />);
    case "spareAttest":
    case "spareFinality":
    case "spareSkip":
      return drawn("text-attest/45", <circle cx="8" cy="8" r="2.2" fill="currentColor" />);
    case "paused":
    case "stopped":
      return drawn("text-pause", <path d="M1 9 9 1M1 15 15 1M7 15l8-8" stroke="currentColor" />);
    case "twice":
      return drawn("text-fail", letters("×2", 13));
    default:
      return drawn(mark === "attest A" ? "text-attest" : "text-warn", letters(mark.slice(-1), 17));
  }
}

const letters = (text: string, size: number) => (
  <text x="8" y="8" dy="0.36em" fontSize={size} fontWeight="700" textAnchor="middle" fill="currentColor">
    {text}
  </text>
);

const ALWAYS: readonly (readonly [string, ...Mark[]])[] = [
  ...(["commit", "propose", "attest", "finality", "skip"] as const).map((it) => [describeMark(it), it] as const),
  ["not needed", "spareAttest"],
  ["missed turn", "noCommit", "noProposal"],
];
const AT_TIMES: typeof ALWAYS = [
  ["stopped", "stopped"],
  ["refused", "badCommit", "badProposal"],
  ["attested different blocks", "attest A", "attest B"],
  ["signed twice", "twice"],
];

/** @param shown the marks that the grid has now */
export const Legend = memo(({ shown }: { readonly shown: readonly Mark[] }) => (
  <p aria-hidden className="contents *:flex *:items-center *:gap-1">
    {[...ALWAYS, ...AT_TIMES.filter(([, ...marks]) => marks.some((it) => shown.includes(it)))].map(
      ([words, ...marks]) => (
        <span key={words}>
          {marks.map((mark) => (
            <Sign key={mark} mark={mark} className="size-2.5" />
          ))}
          {words}
        </span>
      ),
    )}
  </p>
));

/** The marks that the legend explains only while they are shown. */
export const rareMarks = (marks: readonly Mark[]): readonly Mark[] =>
  AT_TIMES.flatMap(([, ...own]) =>
    own.filter((it) => marks.includes(it) || (it === "stopped" && marks.includes("paused"))),
  );
