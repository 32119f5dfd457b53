/** The text of an event of the trace: one line, the same in every list. */

import { countOf } from "@/lib/base/format";
import { REASON } from "@/lib/protocol/chain/votes";
import { changesBetween } from "@/lib/trace/paramChanges";
import { describeFault, HEALED_TEXTS } from "@/lib/trace/selectors/faultText";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import { calledIn } from "@/lib/trace/selectors/names";
import type { TraceEvent, TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { changeLine } from "./amendmentText";
import { isExpired } from "./txText";

export type EventSign =
  | "commit"
  | "propose"
  | "attest"
  | "finality"
  | "failed"
  | "block"
  | "final"
  | "carried"
  | "fault";

export interface EventLine {
  readonly sign: EventSign | null;
  readonly text: string;
  /** `#128 round 1`, where it belongs to one. */
  readonly place: string | null;
  readonly seat: number | null;
}

/** P10. */
export const REASON_TEXTS: Readonly<Record<number, string>> = {
  [REASON.noCommitment]: "no commitment",
  [REASON.noProposal]: "no proposal",
  [REASON.invalidProposal]: "proposal refused",
  [REASON.bodyMissing]: "transactions missing",
  [REASON.noQuorum]: "no quorum",
  [REASON.followed]: "followed the others",
};

const ENTERED = {
  start: "the table begins",
  restart: "after a restart",
  decided: "the previous block is final",
  nullified: "the previous round was given up",
  attested: "a later round is attested",
  grace: "attested, but not finalized in time",
  roused: "the table leaves idle mode",
} as const;

const STATUS_TEXTS: Readonly<Record<TxStatus["type"], string>> = {
  unknown: "not known here",
  pooled: "waiting",
  proposed: "proposed",
  attested: "attested",
  final: "final",
  refused: "refused",
};

type Of<T extends TraceEvent["type"]> = Extract<TraceEvent, { type: T }>;

/** The seat may have changed hands since the event. */
function accusedLine(event: Of<"accused">, table: View["table"]): EventLine {
  const { signingKey = table?.validators[event.seat]?.signingKey } = event;
  const seat = table?.validators.findIndex((it) => it.signingKey === signingKey) ?? event.seat;
  const who = seat < 0 ? "A former validator" : calledIn(table?.validators, seat);
  return line("fault", `${who} signed two conflicting messages`, event, seat < 0 ? null : seat);
}

export function eventLine(event: TraceEvent, table: View["table"]): EventLine {
  const name = (seat: number | null) => (seat === null ? "an observer" : calledIn(table?.validators, seat));
  switch (event.type) {
    case "entered":
      return line(null, `Round ${event.round} begins: ${ENTERED[event.cause]}`, event, event.committer);
    case "drawn":
      return line(
        "commit",
        `${name(event.committer)} committed, ${name(event.proposer)} is drawn`,
        event,
        event.proposer,
      );
    case "proposed":
      return event.carriedFrom === null
        ? line(
            "propose",
            `${name(event.proposer)} proposes ${shortHash(event.blockId)}, ${txs(event.txCount)}`,
            event,
            event.proposer,
          )
        : line("carried", `${name(event.proposer)} carries over ${shortHash(event.blockId)}`, event, event.proposer);
    case "counted":
      return countedLine(event, name(event.seat));
    case "certified":
      return certifiedLine(event);
    case "refused":
      return line("failed", `Refused ${shortHash(event.blockId)}: ${event.detail}`, event, null);
    case "message":
      return messageLine(event, name);
    case "final":
      return line(
        "final",
        `Block ${event.block.height} is final, ${txs(event.block.txCount)}`,
        event.block,
        event.block.proposer,
      );
    case "fault":
      return line(
        "fault",
        `${name(event.seat)} has an injected fault: ${describeFault(event.fault)}`,
        null,
        event.seat,
      );
    case "healed":
      return line("fault", `A fault of ${name(event.seat)} ${HEALED_TEXTS[event.why]}`, null, event.seat);
    case "accused":
      return accusedLine(event, table);
    default:
      return line(null, describeOther(event, name), null, "seat" in event ? event.seat : null);
  }
}

function countedLine({ kind, seat, reason, ...slot }: Of<"counted">, name: string): EventLine {
  if (kind === "attest") return line("attest", `${name} attests`, slot, seat);
  if (kind === "finality") return line("finality", `${name} votes for finality`, slot, seat);
  return line("failed", `${name} votes to give up the round: ${REASON_TEXTS[reason ?? 0] ?? "no reason"}`, slot, seat);
}

function certifiedLine({ certificate }: Of<"certified">): EventLine {
  const signers = countOf(certificate.signers.length, "signature");
  if (certificate.type === "attest") return line("block", `Attestation certificate, ${signers}`, certificate, null);
  if (certificate.type === "finality") return line("final", `Finality certificate, ${signers}`, certificate, null);
  return line("failed", `Nullification certificate, ${signers}`, certificate, null);
}

function messageLine(event: Of<"message">, name: (seat: number | null) => string): EventLine {
  const { kind, of, direction, from, to, bytes } = event;
  const what = of === "" || of === kind ? kind : `${kind} ${of}`;
  const way = direction === "in" ? `from ${name(from)}` : `to ${name(to)}`;
  const place = event.height === null ? null : { height: event.height, round: event.round };
  const refused = event.verified === false ? ", refused" : "";
  return line(null, `${what} ${way}, ${bytes} B${refused}`, place, direction === "in" ? from : to);
}

type Other = Exclude<
  TraceEvent,
  Of<
    | "entered"
    | "drawn"
    | "proposed"
    | "counted"
    | "certified"
    | "refused"
    | "message"
    | "final"
    | "accused"
    | "fault"
    | "healed"
  >
>;

function describeOther(event: Other, name: (seat: number | null) => string): string {
  switch (event.type) {
    case "silent":
      return `${name(event.seat)} now counts as silent, because its vote in round ${event.height}/${event.round} has not arrived`;
    case "skipped":
      return `Round ${event.height}/${event.round} is skipped, because no vote from ${name(event.seat)} has arrived in time`;
    case "heardAgain":
      return `${name(event.seat)} takes part again, and gets its turns`;
    case "began":
      return `The validator starts at height ${event.tip.height}`;
    case "sets":
      return `The current validator set applies from height ${event.from}`;
    case "seated":
      return event.paramsBefore && event.params
        ? `Amendment from height ${event.from}: ${changesBetween(event.paramsBefore, event.params).map(changeLine).join(", ")}`
        : `Validator set from height ${event.from}: ${event.validators.map((each) => each.name).join(", ")}`;
    case "standIns":
      return event.standIns.length === 0
        ? "No candidate is waiting for a seat"
        : `Waiting for a seat: ${event.standIns.map((each) => each.name).join(", ")}`;
    case "agenda":
      return event.agenda.stuck === null
        ? `Requests and releases: ${countOf(event.agenda.motions.length, "amendment or removal", "amendments or removals")} pending`
        : `The table is stuck: ${countOf(event.agenda.revivers.length, "operator has", "operators have")} asked to revive it`;
    case "mode":
      return `Mode: ${event.mode.type}`;
    case "storage":
      return event.full ? "The disk is almost full" : "The disk has space again";
    case "halted":
      return `Halted: ${isOnLostBranch(event) ? lostBranchText(event.height) : `two final blocks at height ${event.height}`}`;
    case "disputed":
      return `Ignored a conflicting block ${event.height} signed by former validators`;
    case "behind":
      return `${countOf(event.by, "block")} behind`;
    case "newest":
      return `The newest block is ${event.blocks.at(-1)?.height ?? 0}; older blocks are being backfilled`;
    case "missing":
      if (event.pruned)
        return `This tab lacks ${countOf(event.blocks, "older block")}, which its peers have pruned or never had`;
      return event.blocks === 0
        ? "All blocks are downloaded"
        : `${countOf(event.blocks, "older block")} left to download`;
    case "kept":
      return `The blocks before #${event.height} are not stored here`;
    case "checkpoint":
      return `Links now name block #${event.height} as their checkpoint`;
    case "pruned":
      return `Every peer has pruned the blocks before #${event.firstKept}`;
    case "unserved":
      return `No peer serves the ${countOf(event.by, "block that is", "blocks that are")} missing here`;
    case "pooled":
      return `${txs(event.count)} ${event.own ? "submitted here" : "received from peers"}, added to the mempool`;
    case "pool":
      return `${countOf(event.waiting, "transaction")} in the mempool`;
    case "unsendable":
      return `${txs(event.ids.length)} cannot be sent: this tab may no longer submit`;
    case "expired":
      return `${txs(event.ids.length)} expired while this tab was away`;
    case "tx":
      return `Transaction ${shortHash(event.id)}: ${isExpired(event.status) ? "expired" : STATUS_TEXTS[event.status.type]}`;
    case "links":
      return `${countOf(event.links.length, "link")} measured`;
    case "peerUp":
      return `Link to ${name(event.seat)} is up`;
    case "peerDown":
      return `Link to ${name(event.seat)} is down: ${event.detail}`;
    case "blamed":
      return `${name(event.seat)} violated the protocol: ${event.detail}`;
    case "limited":
      return `${name(event.seat)} exceeds the rate limit: its extra messages are delayed`;
  }
}

const txs = (count: number): string => countOf(count, "transaction");

function line(
  sign: EventSign | null,
  text: string,
  at: { readonly height: number; readonly round?: number | null } | null,
  seat: number | null,
): EventLine {
  const round = at?.round === null || at?.round === undefined ? "" : ` round ${at.round}`;
  return { sign, text, place: at === null ? null : `#${at.height}${round}`, seat };
}

/** Whether the event belongs in a short list; the Events view has all of them. */
export const isMainEvent = ({ type }: TraceEvent): boolean =>
  type !== "message" && type !== "links" && type !== "pool" && type !== "counted" && type !== "tx";
