"use client";
/** P41: asks which validator to remove without its consent, and says what that does to the table. */
import { useState } from "react";
import { Dialog } from "@/components/ui/dialog";
import { useAsking } from "@/lib/page/state/actions/requests";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { LINK_TEXTS, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import type { TableView } from "@/lib/trace/trace";
import { removalEffect } from "@/lib/validator/session/requestText";
import { Choice, Confirm, Notes, Refusal } from "./parts";

export function RemoveDialog({ table, onClose }: { readonly table: TableView; readonly onClose: () => void }) {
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
