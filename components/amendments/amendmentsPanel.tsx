"use client";
/** P40, P41: the pending amendments and removals, this operator's other requests, and the table's present parameters. */
import { useState } from "react";
import { Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { Dialog } from "@/components/ui/dialog";
import { countOf } from "@/lib/base/format";
import {
  practiceBesides,
  requestAt,
  useAsking,
  useIsOperator,
  useMayChange,
  withdraw,
} from "@/lib/page/state/actions/requests";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { LINK_TEXTS, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { removalEffect } from "@/lib/trace/texts/requestText";
import { canChange } from "@/lib/trace/texts/seatChoices";
import type { TableView } from "@/lib/trace/trace";
import { AmendDialog } from "./amendDialog";
import { paramRows } from "./amendForm";
import type { MotionCard } from "./motions";
import { amendRefusal, motionCards, otherRequests, removalRefusal } from "./motions";
import { Changes, Choice, Confirm, Expiry, Notes, Refusal } from "./parts";

export function AmendmentsPanel() {
  const table = useLiveView((view) => view.table);
  const cards = useLiveView(motionCards);
  const isOperator = useIsOperator();
  const mayChange = useMayChange();
  const hasLeft = useTabState(({ left }) => left);
  const [dialog, open] = useState<"amend" | "remove" | null>(null);
  if (table === null) return null;
  const refusal = amendRefusal(table);
  const noRemoval = removalRefusal(table);
  return (
    <div className="flex max-w-3xl flex-col gap-7 p-4 [&>section]:mt-0">
      <div className="flex flex-col gap-3">
        <p className="max-w-prose text-muted text-sm">
          {refusal ?? `A change takes effect with the approval of ${table.q} of ${countOf(table.n, "validator")}.`}
          {refusal === null && !isOperator && " Only a validator of a live table can propose or approve one."}
          {refusal === null && !mayChange && !hasLeft && " The table has no quorum now."}
          {isOperator && canChange(table) && noRemoval !== null && ` ${noRemoval}`}
        </p>
        {isOperator && mayChange && canChange(table) && (
          <div className="flex flex-wrap gap-2">
            {refusal === null && <Button onClick={() => open("amend")}>Propose an amendment</Button>}
            {noRemoval === null && <Button onClick={() => open("remove")}>Remove a validator</Button>}
          </div>
        )}
      </div>
      <Section title="Pending">
        {cards.length === 0 && <p className="text-sm">No amendment or removal is pending.</p>}
        <div className="flex flex-col gap-3">
          {cards.map((card) => (
            <PendingMotion key={card.id} card={card} />
          ))}
        </div>
      </Section>
      <OtherRequests />
      <Parameters table={table} />
      {dialog === "amend" && <AmendDialog table={table} onClose={() => open(null)} />}
      {dialog === "remove" && <RemoveDialog table={table} onClose={() => open(null)} />}
    </div>
  );
}

function OtherRequests() {
  const tab = useTab();
  const requests = useLiveView(otherRequests);
  const isOperator = useIsOperator();
  const { refusal, ask } = useAsking();
  if (requests.length === 0 || !isOperator) return null;
  return (
    <Section title="Your other requests">
      <ul className="divide-y divide-line border-line border-y text-sm">
        {requests.map(({ id, words, expiresAtMs }) => (
          <li key={id} className="flex items-center justify-between gap-4 py-2">
            <p className="min-w-0 [overflow-wrap:anywhere]">
              {words}
              <span className="block text-muted text-xs">
                Expires <Expiry atMs={expiresAtMs} />
              </span>
            </p>
            <Button size="sm" aria-label={`Withdraw: ${words}`} onClick={() => void ask(() => withdraw(tab, id))}>
              Withdraw
            </Button>
          </li>
        ))}
      </ul>
      <Refusal title="Not withdrawn" cause={refusal} />
    </Section>
  );
}

const Parameters = ({ table: { params } }: { readonly table: TableView }) => (
  <Section title="Present parameters">
    <dl className="divide-y divide-line border-line border-y text-sm">
      {paramRows(params).map(({ name, value, text, list }) => (
        <div key={name} className="grid grid-cols-[1fr_auto] items-baseline gap-x-4 py-2 sm:grid-cols-[10rem_6rem_1fr]">
          <dt className="font-mono">{name}</dt>
          <dd className="text-right font-mono font-semibold">{value}</dd>
          <dd className="text-muted text-xs max-sm:col-span-2">
            {text}
            {list !== null &&
              params[list]?.map((key) => (
                <span key={key} className="mt-1 block break-all font-mono text-ink">
                  {key}
                </span>
              ))}
          </dd>
        </div>
      ))}
    </dl>
  </Section>
);

/** One pending amendment or removal: what it changes, who has approved it, and what this operator can do. */
function PendingMotion({ card }: { readonly card: MotionCard }) {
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

/** P41: asks which validator to remove without its consent, and says what that does to the table. */
function RemoveDialog({ table, onClose }: { readonly table: TableView; readonly onClose: () => void }) {
  const { session } = useTab();
  const others = useTabState((state) =>
    seatSummaries(state.view, state).flatMap(({ name, signingKey, link }) =>
      link === "self" ? [] : [{ name, signingKey, link }],
    ),
  );
  // Seat numbers may change while the dialog is open.
  const [key, choose] = useState<string | null>(null);
  const { refusal, ask } = useAsking();
  const seat = table.validators.findIndex(({ signingKey }) => signingKey === key);
  async function propose(): Promise<void> {
    const leaver = table.validators[seat];
    if (leaver === undefined) return;
    const motion = { type: "remove", key: leaver.signingKey } as const;
    if (await ask(() => session.seats.request({ type: "motion", motion }))) onClose();
  }
  return (
    <Dialog open onOpenChange={onClose} title="Remove a validator" description="The validator does not have to agree.">
      <div className="flex flex-col gap-4">
        <fieldset className="min-w-0">
          <legend className="sr-only">Validator</legend>
          {others.map(({ name, signingKey, link }) => (
            <Choice key={signingKey} type="radio" isChosen={signingKey === key} onChange={() => choose(signingKey)}>
              <span className="truncate font-medium">{name}</span>
              <span className="font-mono text-muted text-xs">{signingKey.slice(0, 8)}</span>
              <span className="ml-auto text-muted">{LINK_TEXTS[link]}</span>
            </Choice>
          ))}
        </fieldset>
        <div aria-live="polite">{seat >= 0 && <Notes notes={[removalEffect(table, seat)]} />}</div>
        <Refusal title="Refused" cause={refusal} />
        <Confirm variant="danger" disabled={seat < 0} onClick={() => void propose()} onCancel={onClose}>
          Propose the removal
        </Confirm>
      </div>
    </Dialog>
  );
}
