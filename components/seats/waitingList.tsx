"use client";
/** Who waits for a seat, with what a validator can do for them; and, for those without a seat, the way to wait for one. */
import { Section } from "@/components/inspect/rows";
import { seatChoices } from "@/components/seats/selectors/seatNews";
import { Button } from "@/components/ui/button";
import { errorToast } from "@/components/ui/toaster";
import { useMayChange } from "@/lib/page/state/actions/requests";
import { useLiveView, useParts, useTab, useTabState } from "@/lib/page/state/useTab";
import { nameParts } from "@/lib/trace/selectors/names";
import { seatName } from "@/lib/trace/selectors/rounds";
import { isHere, linkOf } from "@/lib/trace/selectors/seatSummary";
import { canChange, describeScope } from "@/lib/trace/texts/seatChoices";
import type { View } from "@/lib/trace/view";
import { ChoiceButton } from "./choiceButton";

export function WaitingList() {
  const { session, isSandbox } = useTab();
  const canStandIn = useLiveView(
    ({ seat, mode }) => seat === null && mode.type === "observing" && mode.why !== "standing-in",
  );
  const hasQuorum = useMayChange();
  const isChanging = useLiveView(({ table }) => canChange(table));
  const standIns = useLiveView((view) => view.standIns);
  const hasReaders = useLiveView(({ table }) => table?.params.readers !== undefined);
  const parts = useParts();
  // A validator sees its own reasons above the list (validators/validatorsView.tsx).
  const obstacles = useLiveView(({ seat, seatedFrom }) =>
    seat === null ? parts.flatMap((it) => it.seatObstacle?.(seatedFrom) ?? []) : [],
  );
  // A recording, or a tab that has left, cannot act and does not know who waits now.
  const hasLeft = useTabState(({ left }) => left);
  if (!isChanging || isSandbox || hasLeft) return null;
  return (
    <div className="px-4">
      <Section title="Waiting for a seat">
        {obstacles.length > 0 && <p className="mb-2 max-w-prose text-sm">{obstacles.join(" ")}</p>}
        {standIns.length === 0 && (
          <p className="max-w-prose text-muted text-sm">
            {hasReaders
              ? "A newcomer appears here once it may read the table."
              : "No one is waiting. Anyone with the table's link can stand in, and get a new seat or that of a validator that leaves."}
          </p>
        )}
        <ul className="flex flex-col gap-3">
          {standIns.map((standIn) => (
            <StandIn key={standIn.signingKey} standIn={standIn} />
          ))}
        </ul>
        {!hasQuorum && <p className="mt-2 text-muted text-sm">No seat can change while the table has no quorum.</p>}
        {canStandIn && hasQuorum && (
          <Button className="mt-3" onClick={() => void session.seats.standIn()}>
            Stand in
          </Button>
        )}
      </Section>
    </div>
  );
}

const report = ({ message }: Error) => errorToast(message);

function StandIn({ standIn }: { readonly standIn: View["standIns"][number] }) {
  const { session, faults } = useTab();
  const mayChange = useMayChange();
  const isSeated = useLiveView(({ seat }) => seat !== null) && mayChange;
  const presence = useTabState(({ members, online }) => ({ members, online }));
  const free = useLiveView((view) =>
    (view.table?.validators ?? []).flatMap((_, seat) =>
      isHere(linkOf(view, seat, presence)) ? [] : [{ seat, owner: seatName(view, seat) }],
    ),
  );
  const { signingKey, vouchedFor } = standIn;
  const choices = useLiveView((view) => seatChoices(view, presence, standIn, faults.practiceSeats()));
  const hasTakeovers = useLiveView(({ table }) => !!table?.params.awayMs);
  const scope = useLiveView(({ table }) =>
    table && vouchedFor !== undefined ? describeScope(table.validators, vouchedFor) : null,
  );
  const name = nameParts(standIn.name).short;
  const vouchers = standIn.approvals.filter(({ vouched }) => vouched).length;
  return (
    <li className="flex flex-wrap items-center gap-x-3 gap-y-2 text-sm">
      <span className="font-medium">{name}</span>
      <span className="font-mono text-muted text-xs">{signingKey.slice(0, 8)}</span>
      <span className="text-muted">
        {scope === null ? `${vouchers} vouched for this change` : `you vouched for ${scope}`}
        {standIn.isSuccessor && ", takes over your seat"}
      </span>
      {isSeated &&
        choices.map((choice) => choice.scope !== vouchedFor && <ChoiceButton key={choice.label} choice={choice} />)}
      {isSeated && vouchedFor !== "handover" && (
        <Button
          size="sm"
          aria-label={`Vouch for a handover: ${name}`}
          onClick={() => session.seats.vouch(signingKey, "handover").catch(report)}
        >
          Vouch for a handover
        </Button>
      )}
      {isSeated && hasTakeovers && vouchedFor !== "any" && (
        <Button
          size="sm"
          aria-label={`Vouch for any free seat: ${name}`}
          onClick={() => session.seats.vouch(signingKey, "any").catch(report)}
        >
          Vouch for any free seat
        </Button>
      )}
      {isSeated &&
        free.map(({ seat, owner }) => (
          <ChoiceButton
            key={seat}
            choice={{ label: `Give ${name} seat ${seat} (${owner})`, signingKey, scope: seat }}
          />
        ))}
    </li>
  );
}
