"use client";
/** The names of the seats whose finality votes are in the certificate, and of those that were not needed. */
import { Glyph } from "@/components/glyphs/glyph";
import { Missing } from "@/components/inspect/missing";
import { Section } from "@/components/inspect/rows";
import type { BlockFacts } from "@/components/inspect/selectors/blockFacts";
import { cn } from "@/components/ui/cn";
import { useWholeView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";

export function CertificateRow({ detail, facts }: { readonly detail: BlockDetail; readonly facts: BlockFacts }) {
  const view = asOf(useWholeView(), detail.header.height);
  const { signers, missing } = facts;
  if (detail.certificate === null)
    return (
      <Section title="Finality certificate">
        <Missing>
          Final because a later block with a certificate builds on it. This block's own certificate is not stored here.
        </Missing>
      </Section>
    );
  const n = signers.length + missing.length;
  return (
    <Section title={`Finality certificate: ${signers.length} of ${n}, ${view.table?.q ?? "?"} needed`}>
      <ul className="flex flex-wrap gap-1.5">
        {Array.from({ length: n }, (_, seat) => seat).map((seat) => (
          <li
            key={seat}
            className={cn(
              "flex h-7 items-center gap-1.5 rounded-sm border px-2 text-sm",
              signers.includes(seat) ? "border-final/40" : "border-line border-dashed text-muted",
            )}
          >
            {signers.includes(seat) && <Glyph kind="finality" label="signed" className="size-3.5" />}
            <span className="font-mono text-muted text-xs">{seat}</span>
            {seatName(view, seat)}
          </li>
        ))}
      </ul>
      <p className="mt-1.5 text-muted text-sm">
        {missing.length === 0
          ? "All validators signed in time."
          : `Not needed: ${formatList(missing.map((seat) => seatName(view, seat)))}. The certificate holds the first quorum of votes; later votes are not added.`}
      </p>
    </Section>
  );
}
