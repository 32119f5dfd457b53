"use client";

/** The details of the selected object. */

import { Glyph } from "@/components/glyphs/glyph";
import { Hash } from "@/components/glyphs/hash";
import { REASON_TEXTS } from "@/lib/page/selectors/eventText";
import type { Selection } from "@/lib/page/state/display/selection";
import { useWholeView } from "@/lib/page/state/useTab";
import { failureOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { describeMissingVote, failedRound, isFailure, seatName, tallyOf } from "@/lib/trace/selectors/rounds";
import type { RoundView, View } from "@/lib/trace/view";
import { BlockDetails } from "./blockDetails";
import { DrawText } from "./drawText";
import { EventDetails } from "./eventDetails";
import { Missing } from "./missing";
import { Row, Rows, Section } from "./rows";
import { TransactionDetails } from "./transactionDetails";
import { ValidatorDetails } from "./validatorDetails";

export function Details({ selection }: { readonly selection: Selection }) {
  switch (selection.type) {
    case "validator":
      return <ValidatorDetails seat={selection.seat} />;
    case "message":
      return <EventDetails seq={selection.seq} />;
    case "block":
      return <BlockDetails height={selection.height} />;
    case "round":
      return <RoundDetails height={selection.height} round={selection.round} />;
    case "transaction":
      return <TransactionDetails id={selection.id} />;
  }
}

interface RoundDetailsProps {
  readonly height: number;
  readonly round: number;
}

/** The details of a round: committer, draw, proposal, votes, and how it ended. */
function RoundDetails({ height, round: number }: RoundDetailsProps) {
  const view = asOf(useWholeView(), height);
  const failed = failedRound(view, height, number);
  if (height < view.height && failed === undefined) return <BlockDetails height={height} />;
  const round = failed ?? (height === view.height ? view.rounds.find((it) => it.round === number) : undefined);
  if (round === undefined) return <Missing>This round has not begun.</Missing>;
  return (
    <>
      {failed !== undefined && (
        <p className="flex items-center gap-2 font-medium text-fail">
          <Glyph kind="failed" /> {isFailure(round) && "Failed: "}
          {failureOf(view, round).words}
        </p>
      )}
      <Section title="The draw">
        {view.table !== null && (
          <DrawText table={view.table} draw={{ height, round: number, beta: round.drawn?.beta ?? null }} />
        )}
        <DrawRows view={view} round={round} />
      </Section>
      <Section title="Votes this tab verified">
        <Rows>
          <VoteRow view={view} name="Attested" kind="attest" round={round} isOver={failed !== undefined} />
          <VoteRow view={view} name="Voted final" kind="finality" round={round} isOver={failed !== undefined} />
          {round.nullified.map(({ seat, reason }) => (
            <Row key={seat} name="Voted to give up" from="verified">
              {`${seatName(view, seat)}: ${REASON_TEXTS[reason]}`}
            </Row>
          ))}
        </Rows>
      </Section>
      {round.refused !== null && (
        <Section title="Rejected here">
          <p className="text-sm">
            {round.proposal !== null &&
              round.refused.code !== "wrong-proposer" &&
              `The proposal of ${seatName(view, round.proposal.proposer)}: `}
            {round.refused.detail}
          </p>
        </Section>
      )}
    </>
  );
}

function DrawRows({ view, round }: { readonly view: View; readonly round: RoundView }) {
  const { committer, drawn, proposal } = round;
  const n = view.table?.n ?? 0;
  const modulus = view.table?.params.delegation === "whitepaper" ? n - 1 : n;
  return (
    <Rows>
      <Row name="Committer">{seatName(view, committer)}</Row>
      <Row name="Random value" from={drawn === null ? "unknown" : "verified"}>
        {drawn === null ? "not received" : <span className="break-all font-mono text-xs">{drawn.beta}</span>}
      </Row>
      {drawn !== null && (
        <Row name="Drawn">{`mod ${modulus} = ${drawn.proposer}: ${seatName(view, drawn.proposer)}`}</Row>
      )}
      <Row name="Proposal" from={proposal === null ? "unknown" : "verified"}>
        {proposal === null ? (
          "not received"
        ) : (
          <span className="flex items-center gap-2">
            <Hash hash={proposal.blockId} />
            {`${proposal.txCount} tx`}
            {proposal.carriedFrom !== null && ` · carried from round ${proposal.carriedFrom}`}
          </span>
        )}
      </Row>
    </Rows>
  );
}

interface VoteRowProps {
  readonly view: View;
  readonly name: string;
  readonly kind: "attest" | "finality";
  readonly round: RoundView;
  readonly isOver: boolean;
}

function VoteRow({ view, name, kind, round, isOver }: VoteRowProps) {
  const { count, of } = tallyOf(view, kind === "attest" ? round.attested : round.finality);
  return (
    <Row name={name} from={count === 0 ? "unknown" : "verified"}>
      {`${count} of ${of}`}
      <span className="text-muted">{`, ${describeMissingVote(view, round, kind, isOver)}`}</span>
    </Row>
  );
}
