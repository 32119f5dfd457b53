"use client";
/** Own transactions, newest first, with their progress. */
import { Section } from "@/components/inspect/rows";
import { useSelection } from "@/components/navigation/address";
import { Steps } from "@/components/submit/tracker";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { draftRefusal } from "@/lib/page/state/transactions/draft";
import { ownTransactions } from "@/lib/page/state/transactions/ownTransactions";
import { useDisplayed, useSubmissions, useTabState } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";

/** Transactions that are listed; typed ones come before those of programs. */
const LISTED_MAX = 12;

export function OwnList() {
  const view = useThrottledView();
  const [, select] = useSelection();
  const held = useDisplayed((displayed) => displayed.held);
  const maySubmit = useTabState(draftRefusal) === null;
  const all = ownTransactions({ view, held }, useSubmissions());
  const listed = all.toSorted((a, b) => Number(b.text !== null) - Number(a.text !== null)).slice(0, LISTED_MAX);
  return (
    <Section title="Submitted in this tab">
      {listed.length === 0 && (
        <p className="text-muted text-sm">
          Nothing yet.
          {maySubmit && " Submit a transaction and follow it: stored, sent to peers, proposed, attested, final."}
        </p>
      )}
      <ul className="flex flex-col divide-y divide-line">
        {listed.map((submission) => (
          <li key={submission.id} className="flex flex-col gap-1.5 py-2.5">
            <button
              type="button"
              onClick={() => select({ type: "transaction", id: submission.id })}
              className="touchable flex min-w-0 items-center py-0.5 gap-2 text-left text-sm hover:underline"
            >
              <span className="font-mono text-xs">{shortHash(submission.id)}</span>
              <bdi className="truncate font-medium">{submission.text ?? "submitted by a program"}</bdi>
            </button>
            <Steps submission={submission} />
          </li>
        ))}
      </ul>
      {all.length > listed.length && <p className="text-faint text-xs">{`and ${all.length - listed.length} more`}</p>}
    </Section>
  );
}
