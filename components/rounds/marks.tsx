/** The symbols in the cells of the grid, and their legend. */
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import type { Mark } from "@/lib/page/selectors/roundsGrid";

export const MARK_WORDS: Readonly<Record<Mark, string>> = {
  commit: "committed",
  propose: "proposed",
  attest: "attested",
  finality: "voted final",
  skip: "voted to skip",
  noCommit: "its commitment did not arrive",
  noProposal: "its proposal did not arrive",
};

const HOLLOW = "text-fail! *:fill-none *:stroke-2 *:stroke-current";

export function Sign({ mark, className }: { readonly mark: Mark; readonly className: string }) {
  if (mark === "noCommit" || mark === "noProposal")
    return <Glyph kind={mark === "noCommit" ? "commit" : "propose"} className={cn(className, HOLLOW)} />;
  return <Glyph kind={mark === "skip" ? "failed" : mark} className={className} />;
}

export const Legend = () => (
  <p aria-hidden className="flex flex-wrap gap-x-2.5 text-2xs text-muted *:flex *:items-center *:gap-1">
    {(["commit", "propose", "attest", "finality", "skip"] as const).map((mark) => (
      <span key={mark}>
        <Sign mark={mark} className="size-2.5" /> {MARK_WORDS[mark]}
      </span>
    ))}
    <span>
      <Sign mark="noCommit" className="size-2.5" />
      <Sign mark="noProposal" className="size-2.5" /> missed turn
    </span>
  </p>
);
