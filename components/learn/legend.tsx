"use client";
/** Every symbol of the page with its meaning. Hash and pattern are examples from this table. */
import { Face } from "@/components/glyphs/face";
import { Glyph, type GlyphKind, SIGNS } from "@/components/glyphs/glyph";
import { Hash } from "@/components/glyphs/hash";
import { type Provenance, Tick } from "@/components/glyphs/provenance";
import { useView } from "@/lib/page/state/useTab";

const MEANINGS: Readonly<Record<GlyphKind, string>> = {
  wait: "Clearing: the round accepts only votes so far.",
  commit: "A round's random value and its proof. Dashed ring: the committer.",
  propose: "A block is proposed. Thick ring: the proposer.",
  attest: "A seat checked the block and signed it.",
  finality: "A seat saw a quorum of attestations and voted to finalize the block.",
  block: "A block that is not final yet.",
  final: "A final block: it has a finality certificate.",
  failed: "A round that was given up, or a failed check.",
  fault: "A fault that was injected on purpose.",
  carried: "A block carried over from a round that did not finalize it in time.",
};

const SOURCES: Readonly<Record<Provenance, string>> = {
  verified: "Verified by this tab.",
  reported: "Reported by others, not verified here.",
  unknown: "Unknown to this tab.",
};

export function Legend() {
  return (
    <div>
      <h2 className="font-semibold text-xl">Legend</h2>
      <dl className="mt-3 grid gap-x-8 gap-y-2.5 text-sm sm:grid-cols-2">
        {(Object.keys(MEANINGS) as GlyphKind[]).map((kind) => (
          <div key={kind} className="flex items-start gap-3">
            <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
              <Glyph kind={kind} /> {SIGNS[kind].word}
            </dt>
            <dd className="text-muted">{MEANINGS[kind]}</dd>
          </div>
        ))}
        {(Object.keys(SOURCES) as Provenance[]).map((of) => (
          <div key={of} className="flex items-start gap-3">
            <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
              <Tick of={of} className="size-4" /> {of}
            </dt>
            <dd className="text-muted">{SOURCES[of]}</dd>
          </div>
        ))}
        <OfThisTable />
      </dl>
    </div>
  );
}

function OfThisTable() {
  const tip = useView((view) => view.tip.id);
  const validator = useView(({ table }) => table?.validators[0] ?? null);
  return (
    <>
      <div className="flex items-start gap-3">
        <dt className="w-36 shrink-0 font-medium">{tip === "" ? "hash" : <Hash hash={tip} />}</dt>
        <dd className="text-muted">
          The newest block. Its colour is derived from its hash, so a fork is easy to spot.
        </dd>
      </div>
      {validator !== null && (
        <div className="flex items-start gap-3">
          <dt className="flex w-36 shrink-0 items-center gap-2 font-medium">
            <Face signingKey={validator.signingKey} head={tip === "" ? null : tip} className="size-5" /> face
          </dt>
          <dd className="text-muted">
            A pattern derived from a validator’s key, in the colour of the last block it voted to finalize.
          </dd>
        </div>
      )}
    </>
  );
}
