"use client";
/** The content of the ring as a table. */

import { type DataColumn, DataGrid } from "@/components/dataGrid/dataGrid";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { REASON_TEXTS } from "@/lib/page/selectors/eventText";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useShown, useShownSeats } from "@/lib/page/state/hooks/useShown";
import { type SeatSummary, THROUGH_SERVER_TEXT } from "@/lib/trace/selectors/seatSummary";

export function SeatTable() {
  const summaries = useShownSeats();
  const height = useShown((it, view) => it?.height ?? view.height);
  const round = useShown((it) => it?.round ?? 0);
  return (
    <DataGrid
      name="seats"
      caption={`Validators in round ${round} of block ${height}`}
      columns={COLUMNS}
      rows={summaries}
      idOf={seatId}
    />
  );
}

const seatId = ({ seat }: SeatSummary): string => `${seat}`;

const COLUMNS: readonly DataColumn<SeatSummary>[] = [
  { id: "seat", name: "Seat", className: "font-mono", cell: ({ seat }) => seat },
  { id: "name", name: "Name", isName: true, cell: (summary) => <Name summary={summary} /> },
  {
    id: "link",
    name: "Link",
    className: "text-muted max-sm:whitespace-normal",
    cell: (summary) => <Link summary={summary} />,
  },
  { id: "role", name: "Role", className: "max-sm:whitespace-normal", cell: describeRole },
  {
    id: "attestation",
    name: "Attestation",
    cell: ({ attested }) => attested && <Glyph kind="attest" label="attested" />,
  },
  { id: "finality", name: "Finality", cell: (summary) => <Resolution summary={summary} /> },
];

function Name({ summary: { seat, name, isPractice } }: { readonly summary: SeatSummary }) {
  const [, select] = useSelection();
  return (
    <button
      type="button"
      className="touchable text-left font-medium hover:underline"
      onClick={() => select({ type: "validator", seat })}
    >
      {name}
      {/* A phone has no room for it, as on the ring. */}
      {isPractice && <span className="max-sm:sr-only"> (practice)</span>}
    </button>
  );
}

function Link({ summary: { seat, link, rttMs, isThroughServer } }: { readonly summary: SeatSummary }) {
  const linkText = useLinkText();
  if (usePausedSeats().includes(seat)) return "paused";
  const words = link === "linked" && isThroughServer ? THROUGH_SERVER_TEXT : linkText[link];
  return rttMs === null ? words : `${words}, ${Math.round(rttMs)} ms`;
}

function describeRole({ isCommitter, hasCommitted, isProposer, hasProposed }: SeatSummary): string {
  return [
    isCommitter && (hasCommitted ? "committed" : "must commit"),
    isProposer && (hasProposed ? "proposed" : "must propose"),
  ]
    .filter(Boolean)
    .join(", ");
}

function Resolution({ summary: { votedFinal, nullified } }: { readonly summary: SeatSummary }) {
  if (votedFinal) return <Glyph kind="finality" label="voted final" />;
  if (nullified === null) return null;
  return (
    <span className="flex items-center gap-1.5 text-fail">
      <Glyph kind="failed" label="voted to give up the round" /> {REASON_TEXTS[nullified]}
    </span>
  );
}
