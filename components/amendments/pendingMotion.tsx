"use client";
/** One pending amendment or removal: what it changes, who has approved it, and what this operator can do. */
import { Button } from "@/components/ui/button";
import { countOf } from "@/lib/base/format";
import {
  practiceBesides,
  requestAt,
  useAsking,
  useIsOperator,
  useMayChange,
  withdraw,
} from "@/lib/page/state/actions/requests";
import { useTab } from "@/lib/page/state/useTab";
import type { MotionCard } from "./motions";
import { Changes, Expiry, Notes, Refusal } from "./parts";

export function PendingMotion({ card }: { readonly card: MotionCard }) {
  const { id, motion, title, changes, notes, seats, tally, obstacle, expiresAtMs } = card;
  const tab = useTab();
  const isOperator = useIsOperator();
  const mayChange = useMayChange();
  const { refusal, ask } = useAsking();
  const practice = practiceBesides(tab, seats);
  const request = { type: "motion", motion } as const;
  const hasApproved = expiresAtMs !== null;
  const toggle = () => (hasApproved ? withdraw(tab, id) : tab.session.seats.request(request));
  return (
    <article
      aria-label={`${title} ${id.slice(0, 8)}`}
      className="flex flex-col gap-3 rounded-lg border border-line bg-panel p-4"
    >
      <h4 className="flex flex-wrap items-baseline justify-between gap-x-3 font-semibold [overflow-wrap:anywhere]">
        {title}
        <span className="font-mono font-normal text-muted text-xs">{id.slice(0, 8)}</span>
      </h4>
      <Changes changes={changes} />
      <Notes notes={notes} />
      {refusal === null && <Refusal title="This validator cannot sign it now" cause={obstacle} />}
      <Refusal title="Refused" cause={refusal} />
      <div className="flex flex-wrap items-center justify-between gap-x-4 gap-y-3">
        <p className="min-w-0 text-sm [overflow-wrap:anywhere]">
          {tally}
          {hasApproved && (
            <span className="block text-muted text-xs">
              Your approval expires <Expiry atMs={expiresAtMs} />
            </span>
          )}
        </p>
        {isOperator && (mayChange || hasApproved) && (
          <div className="flex flex-wrap gap-2">
            <Button
              size="sm"
              variant={hasApproved ? "secondary" : "primary"}
              disabled={!hasApproved && !card.mayApprove}
              onClick={() => void ask(toggle)}
            >
              {hasApproved ? "Withdraw" : "Approve"}
            </Button>
            {hasApproved && practice.length > 0 && (
              <Button size="sm" variant="primary" onClick={() => void ask(() => requestAt(practice, request))}>
                {`Approve as ${countOf(practice.length, "practice validator")}`}
              </Button>
            )}
          </div>
        )}
      </div>
    </article>
  );
}
