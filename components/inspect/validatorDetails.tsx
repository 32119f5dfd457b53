"use client";

/** The details of a validator: its key, this tab's link to it, and its record. */

import { Download, Eye, Footprints } from "lucide-react";
import { Face } from "@/components/glyphs/face";
import { Hash } from "@/components/glyphs/hash";
import { usePerspective } from "@/components/navigation/perspective";
import { useShell } from "@/components/navigation/shellState";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { toHex } from "@/lib/base/bytes";
import { formatBytes } from "@/lib/base/format";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { peopleOf } from "@/lib/page/state/history/sharedView";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useTabState, useView, useWholeView } from "@/lib/page/state/useTab";
import { type SlotMessage, signedBytes, slotOf } from "@/lib/protocol/chain/votes";
import { currentRound } from "@/lib/trace/phase";
import { seatSummaries, THROUGH_SERVER_TEXT } from "@/lib/trace/selectors/seatSummary";
import type { SeatView } from "@/lib/trace/view";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { FaultMenu } from "./faultMenu";
import { Missing } from "./missing";
import { Row, Rows, Section } from "./rows";

export function ValidatorDetails({ seat }: { readonly seat: number }) {
  const view = useWholeView();
  const serverPresence = useTabState(({ members, online, relayUse }) => ({ members, online, relayUse }));
  const summary = seatSummaries(view, serverPresence)[seat];
  const linkText = useLinkText();
  const isPaused = usePausedSeats().includes(seat);
  const counted = view.seats[seat];
  const peer = view.peers.find((it) => it.seat === seat);
  if (summary === undefined || counted === undefined)
    return <Missing>{`This table has no seat ${seat}. It has ${view.table?.n ?? 0}, numbered from 0.`}</Missing>;
  const { link, signingKey, head, isPractice, evidence } = summary;
  return (
    <>
      <div className="flex items-center gap-3">
        <Face signingKey={signingKey} head={head} className="size-11" />
        <div className="flex flex-wrap gap-1.5">
          {isPractice && <Badge tone="wait">practice</Badge>}
          {isPaused ? (
            <Badge>paused</Badge>
          ) : (
            <Badge tone={link === "linked" || link === "self" ? "final" : link === "present" ? "plain" : "warn"}>
              {linkText[link]}
            </Badge>
          )}
          {evidence > 0 && <Badge tone="fail">signed twice</Badge>}
          {counted.blamed !== null && <Badge tone="fail">protocol violation</Badge>}
        </div>
      </div>
      <Section title="This validator">
        <Rows>
          <Row name="Key" from="verified">
            <span className="flex items-center gap-1">
              <span className="truncate font-mono text-xs">{`${signingKey.slice(0, 12)}…${signingKey.slice(-6)}`}</span>
              <CopyButton variant="ghost" size="icon" text={signingKey} label="Copy the key" />
            </span>
          </Row>
          <Row name="Last voted for" from={head === null ? "unknown" : "verified"}>
            {head === null ? "no vote received" : <Hash hash={head} />}
          </Row>
          {summary.isThroughServer && <Row name="Link">{THROUGH_SERVER_TEXT}</Row>}
          <Row name="Round trip">{summary.rttMs === null ? "–" : `${summary.rttMs.toFixed(1)} ms`}</Row>
          {peer !== undefined && (
            <Row name="In, out">{`${formatBytes(peer.bytesIn)}, ${formatBytes(peer.bytesOut)}`}</Row>
          )}
          {counted.blamed !== null && <Row name="Protocol violation">{counted.blamed.detail}</Row>}
        </Rows>
      </Section>
      <Section title="Since this tab joined">
        <Rows>
          <Row name="Committed">{`${counted.committed}, missed ${counted.missedCommits}`}</Row>
          <Row name="Proposed">{`${counted.proposed}, missed ${counted.missedProposals}`}</Row>
        </Rows>
      </Section>
      <Section title="Votes in the last certificates">
        <RecentVotes recent={counted.recent} />
      </Section>
      <div className="mt-4 flex flex-wrap gap-2 empty:hidden">
        <PersonButtons signingKey={signingKey} />
        <LookButton seat={seat} />
      </div>
      <EvidencePanel seat={seat} />
      <FaultMenu seat={seat} />
    </>
  );
}

/** Offered for people who are at the table with a page of their own: where they are, and what arrived there. */
function PersonButtons({ signingKey }: { readonly signingKey: string }) {
  const { follow, look } = useShell();
  const { displayed } = useTab();
  const person = useTabState(peopleOf).find(({ seatKey }) => seatKey === signingKey);
  if (person === undefined) return null;
  const ask = () => {
    const { view, held } = displayed.store.getState();
    look({ person, round: held ? { height: view.height, round: currentRound(view)?.round ?? 0 } : null });
  };
  return (
    <>
      <Button onClick={() => follow(person)}>
        <Footprints /> {`Follow ${person.name}`}
      </Button>
      <Button onClick={ask}>
        <Eye /> Ask for this seat's view
      </Button>
    </>
  );
}

/** Offered for practice validators of this page, as in a sandbox for every seat. */
function LookButton({ seat }: { readonly seat: number }) {
  const perspective = usePerspective();
  if (perspective === null || perspective.seat === seat || !perspective.canLook(seat)) return null;
  return (
    <Button onClick={() => perspective.look(seat)}>
      <Eye /> As this seat sees it
    </Button>
  );
}

const MARKS = {
  signed: ["●", "text-attest"],
  missed: ["○", "text-muted"],
  unknown: ["?", "text-faint"],
} as const;

/** A seat's part in the last blocks: its vote is in the certificate, is not in it, or was not checked here. */
function RecentVotes({ recent }: { readonly recent: SeatView["recent"] }) {
  if (recent.length === 0) return <p className="text-muted text-sm">No block yet.</p>;
  const of = (wanted: keyof typeof MARKS) => recent.filter((mark) => mark === wanted).length;
  return (
    <div
      role="img"
      aria-label={`${of("signed")} signed, ${of("missed")} not in the certificate, ${of("unknown")} not checked here`}
    >
      <span className="flex flex-wrap gap-x-[3px] font-mono text-xs leading-4">
        {recent.map((mark, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: A mark is its place.
          <span key={at} aria-hidden className={cn("w-2 text-center", MARKS[mark][1])}>
            {MARKS[mark][0]}
          </span>
        ))}
      </span>
    </div>
  );
}

/** Two signatures of a seat in one slot, and a file with them that anybody can verify (P18). */
function EvidencePanel({ seat }: { readonly seat: number }) {
  const { session } = useTab();
  const count = useView(({ seats }) => seats[seat]?.evidence ?? 0);
  const networkId = useView(({ table }) => table?.networkId ?? "");
  const sheets = useAsync<readonly EvidenceSheet[] | undefined>(
    async () => (count === 0 ? undefined : evidenceSheets(session, seat).catch(() => [])),
    [session, seat, count],
  );
  if (count === 0 || sheets === undefined || sheets.length === 0) return null;
  return (
    <Section title="Signed twice">
      {sheets.map((sheet) => (
        <div key={`${sheet.height}/${sheet.round}/${sheet.kind}`} className="mb-3 flex flex-col gap-1 text-xs">
          <p className="text-sm">{`${sheet.kind} at #${sheet.height} round ${sheet.round}`}</p>
          {sheet.signed.map(({ value, signature }) => (
            <dl key={signature} className="grid grid-cols-[auto_1fr] gap-x-2 font-mono">
              <dt className="text-muted">value</dt>
              <dd className="truncate">{value}</dd>
              <dt className="text-muted">signature</dt>
              <dd className="truncate">{signature}</dd>
            </dl>
          ))}
        </div>
      ))}
      <Button size="sm" asChild>
        <a
          download={`evidence-seat-${seat}.json`}
          href={`data:application/json,${encodeURIComponent(evidenceFile(networkId, sheets))}`}
        >
          <Download /> Export the evidence
        </a>
      </Button>
    </Section>
  );
}

// Evidence for display and export: both signed messages, in hexadecimal (P18).

export interface EvidenceSheet {
  /** The signer's number at that height. */
  readonly seat: number;
  readonly signingKey: string;
  readonly height: number;
  readonly round: number;
  /** Kind of the slot: propose, attest or resolve (P16). */
  readonly kind: string;
  readonly signed: readonly Signed[];
}

interface Signed {
  readonly type: SlotMessage["type"];
  readonly value: string;
  /** The signed bytes (P26); empty if the network is unknown. */
  readonly bytes: string;
  readonly signature: string;
}

/**
 * @param seat in the present set
 * @throws NodeError if there is no table
 */
export async function evidenceSheets(session: Session, seat: number): Promise<readonly EvidenceSheet[]> {
  const evidence = await inspect(session).evidence();
  const { networkId, validators } = session.store.getState().view.table ?? {};
  const signingKey = validators?.[seat]?.signingKey ?? "";
  return evidence
    .filter((accusation) => accusation.signingKey === signingKey)
    .map(({ first, second }) => {
      const { height, round, kind } = slotOf(first);
      const signed = [first, second].map((message) => ({
        type: message.type,
        value: message.type === "nullify" ? `reason ${message.reason}` : message.blockId,
        bytes: networkId === undefined ? "" : toHex(signedBytes(networkId, message)),
        signature: toHex(message.signature),
      }));
      return { seat: first.seat, signingKey, height, round, kind, signed };
    });
}

/** An evidence file: both Ed25519 signatures can be verified over their bytes with `signingKey`. */
export const evidenceFile = (networkId: string, sheets: readonly EvidenceSheet[]): string =>
  JSON.stringify({ format: "roundtable evidence", version: 1, networkId, evidence: sheets }, null, 1);
