/** A tile's headline: the whitepaper's draw as an equation, with a caption above each side. */
import { ArrowRight } from "lucide-react";
import type { ShownDraw } from "@/lib/trace/selectors/drawText";

const CAPTION = "truncate text-xs max-[42rem]:text-[0.6875rem]/4 ample:text-base/5";

export const Draw = ({ height, committer, value, modulus, seat, proposer }: ShownDraw) => (
  <p className="grid grid-flow-col grid-cols-[minmax(min-content,auto)_minmax(0,1fr)] grid-rows-[auto_auto] gap-x-1.5 whitespace-nowrap text-[1rem]/5.5 max-[42rem]:text-[0.9375rem]/5.5 ample:text-[1.25rem]/7">
    <span className={`${CAPTION} text-commit contain-inline-size`}>{`VRF commitment of ${committer}`}</span>
    <span className="flex items-center gap-1.5">
      <span>
        <span className="text-commit">{value}</span>
        {` mod ${modulus} = seat ${seat}`}
      </span>
      <ArrowRight aria-hidden className="size-[0.9em] shrink-0 text-muted" />
    </span>
    <span className={`${CAPTION} text-propose`}>{`Proposer of #${height}`}</span>
    <b className="truncate font-semibold text-propose">{proposer}</b>
  </p>
);
