"use client";
/** P40, P41: the pending amendments and removals, this operator's other requests, and the table's present parameters. */
import { useState } from "react";
import { Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { countOf } from "@/lib/base/format";
import { useAsking, useIsOperator, useMayChange, withdraw } from "@/lib/page/state/actions/requests";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import type { TableView } from "@/lib/trace/trace";
import { canChange } from "@/lib/validator/session/seatsApi";
import { AmendDialog } from "./amendDialog";
import { paramRows } from "./amendForm";
import { amendRefusal, motionCards, otherRequests, removalRefusal } from "./motions";
import { Expiry, Refusal } from "./parts";
import { PendingMotion } from "./pendingMotion";
import { RemoveDialog } from "./removeDialog";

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
