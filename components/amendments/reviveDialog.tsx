"use client";
/** P43: shows from which block a stuck table would continue, and asks for confirmation, as `roundtable revive` does. */
import { useEffect, useState } from "react";
import { Dialog } from "@/components/ui/dialog";
import { countOf } from "@/lib/base/format";
import { practiceBesides, requestAt, useAsking } from "@/lib/page/state/actions/requests";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import { seatName } from "@/lib/trace/selectors/rounds";
import { revivalOutlook } from "@/lib/trace/texts/requestText";
import { Choice, Confirm, Notes, Refusal, toggled } from "./parts";

export function ReviveDialog({ onClose }: { readonly onClose: () => void }) {
  const tab = useTab();
  const view = useLiveView((live) => live);
  const { table, tip, agenda } = view;
  const [leftOut, leaveOut] = useState<readonly string[]>([]);
  const [acceptsLoss, setAcceptsLoss] = useState(false);
  const { refusal, ask } = useAsking();
  const lack = agenda.stuck ?? agenda.weakened;
  const isOver = lack === undefined;
  useEffect(() => (isOver ? onClose() : undefined), [isOver, onClose]);
  if (table === null || isOver) return null;
  // A connected validator can be left out too, because it may withhold its votes or its promise.
  const others = table.validators.flatMap(({ signingKey }, seat) => {
    const name = `${seatName(view, seat)}${lack.absent.includes(seat) ? " (not connected)" : ""}`;
    return seat !== agenda.seat && table.n > table.q ? [{ signingKey, name }] : [];
  });
  const without = others.flatMap(({ signingKey }) => (leftOut.includes(signingKey) ? [signingKey] : [])).toSorted();
  const { effect, warning } = revivalOutlook(table, view, without);
  const practice = practiceBesides(tab, []);
  async function revive(): Promise<void> {
    const request = { type: "revive", tipId: tip.id, without } as const;
    if (await ask(() => requestAt([tab.session, ...practice], request))) onClose();
  }
  return (
    <Dialog
      open
      onOpenChange={onClose}
      title="Revive the table?"
      description="The table keeps its network ID. Every operator must ask for the same revival."
    >
      <div className="flex flex-col gap-4">
        {others.length > 0 && (
          <fieldset className="min-w-0">
            <legend className="mb-1 font-medium text-sm">{`Leave out at most ${countOf(table.n - table.q, "absent or faulty validator")}`}</legend>
            {others.map(({ signingKey, name }) => (
              <Choice
                key={signingKey}
                type="checkbox"
                isChosen={without.includes(signingKey)}
                onChange={() => leaveOut(toggled(without, signingKey))}
              >
                {`Continue without ${name}`}
              </Choice>
            ))}
          </fieldset>
        )}
        <div className="flex flex-col gap-2">
          <Notes
            notes={[...effect.split(/(?<=\.) (?=If a |Lost |Surviving )/), ...(warning === null ? [] : [warning])]}
          />
        </div>
        {practice.length > 0 && <Notes notes={["The practice validators of this page ask for it too."]} />}
        {warning !== null && (
          <Choice type="checkbox" isChosen={acceptsLoss} onChange={() => setAcceptsLoss(!acceptsLoss)}>
            {`I accept that final transactions after block ${tip.height} may be undone`}
          </Choice>
        )}
        <Refusal title="Refused" cause={refusal} />
        <Confirm
          variant={warning === null ? "primary" : "danger"}
          disabled={without.length > table.n - table.q || (warning !== null && !acceptsLoss)}
          onClick={() => void revive()}
          onCancel={onClose}
        >
          {`Revive from block ${tip.height}`}
        </Confirm>
      </div>
    </Dialog>
  );
}
