"use client";
/** The whitepaper's terms, with what the page calls them. */
import { useRoutes } from "@/components/navigation/routes";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { PAPER_COMPARISON, PAPER_TERMS } from "@/lib/page/state/display/glossary";

export function PaperTerms() {
  const hasManual = useRoutes() !== null;
  return (
    <div>
      <div className="flex flex-wrap items-baseline justify-between gap-3">
        <h2 className="font-semibold text-xl">The whitepaper's terms</h2>
        {hasManual && (
          <a
            href={PAPER_COMPARISON}
            target="_blank"
            rel="noreferrer"
            className="touchable inline-flex items-center text-muted underline underline-offset-2 hover:text-ink"
          >
            Comparison with the whitepaper
          </a>
        )}
      </div>
      <dl className="mt-3 flex flex-col divide-y divide-line">
        {PAPER_TERMS.map(({ word, here, meaning }) => (
          <div key={word} className="grid gap-x-6 gap-y-1 py-2.5 sm:grid-cols-[11rem_1fr]">
            <dt className="font-medium">{word}</dt>
            <dd className="max-w-prose text-muted">
              <span className="text-ink">{`${here}. `}</span>
              <RuleLinks text={meaning} />
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
