"use client";
/** The draw: the random value and its remainder, which is the proposer's seat. Both are verified by this tab. */
import { Tick } from "@/components/glyphs/provenance";
import { cn } from "@/components/ui/cn";
import { ends } from "@/lib/page/selectors/hashes";
import { useShown } from "@/lib/page/state/display/useShown";
import { useView } from "@/lib/page/state/useTab";

export function Draw() {
  const beta = useShown((round) => round?.drawn?.beta ?? null);
  const proposer = useShown((round) => round?.drawn?.proposer ?? null);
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
      <span className="font-sans text-commit @max-[20rem]:sr-only tiled:@max-[24rem]:sr-only">VRF commitment</span>
      <span className="flex items-center gap-1 tiled:gap-0.5 tiled:text-commit">
        {beta === null ? "–" : ends(beta)}
        <Tick of="verified" className="size-[1.1em]" />
      </span>
      <span className="text-muted @max-[17rem]:sr-only tiled:@min-[11.5rem]:not-sr-only tiled:font-sans">
        {`mod ${modulus} = `}
        <b className="font-semibold text-propose">
          <span className="@max-[27rem]:sr-only">seat </span>
          {proposer ?? "–"}
        </b>
      </span>
    </div>
  );
}
