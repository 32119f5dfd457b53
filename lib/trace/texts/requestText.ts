/** P41, P43: requests, a stuck table and its revival in sentences. The page and the commands share them. */
import { countOf } from "@/lib/base/format";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { faultyMax } from "@/lib/protocol/chain/quorum";
import type { Motion } from "@/lib/protocol/chain/standing";
import { type Decision, replaces } from "@/lib/protocol/chain/subjects";
import { changesOf, describeChange } from "@/lib/trace/amendments";
import type { RequestView, StuckView, TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { describeScope, describeSize, withKey } from "./seatChoices";

export const namesOf = ({ validators }: Pick<TableView, "validators">, seats: readonly Seat[]): string =>
  seats.map((seat) => validators[seat]?.name ?? `seat ${seat}`).join(", ");

/** True if the table tolerates fewer faulty validators after it has lost a seat. */
const lowersTolerance = ({ n }: Pick<TableView, "n">): boolean => n > 1 && faultyMax(n - 1) < faultyMax(n);

/** All that the removal of this seat does, in sentences. */
export function removalEffect(table: TableView, seat: Seat): string {
  const { n, q, f, validators } = table;
  const [owner, last] = [validators[seat], validators[n - 1]];
  const moves = last === undefined || last === owner ? "" : ` ${last.name} moves to seat ${seat}.`;
  const tolerance = lowersTolerance(table) ? `Warning: f falls from ${f} to ${f - 1}.` : `f stays ${f}.`;
  return `When ${q} of ${countOf(n, "operator")} have asked for it, ${owner ? withKey(owner) : "the validator"} loses seat ${seat} permanently. Then ${describeSize(n - 1)}. ${tolerance}${moves}`;
}

/** One line for each change. */
export function motionLines(table: TableView, motion: Motion): readonly string[] {
  if (motion.type === "remove") return [`remove ${describeKey(table, motion.key)}`];
  const changes = changesOf(table, motion.amendment);
  if (!changes.ok) return [`an invalid amendment: ${changes.error}`];
  return changes.value.length === 0 ? ["an amendment that changes nothing"] : changes.value.map(describeChange);
}

export function describeRequest(table: TableView, request: RequestView): string {
  switch (request.type) {
    case "vouch":
      return `vouch for ${describeKey(table, request.key)}: ${describeScope(table.validators, request.scope)}`;
    case "leave":
      return request.successor === null ? "give up this seat" : `hand over to ${describeKey(table, request.successor)}`;
    case "motion":
      return motionLines(table, request.motion).join(", ");
    case "revive":
      return `revive the table${describeWithout(table, request.without)}`;
  }
}

/** This operator's requests that the given one would end. */
export const replacedIn = (
  { table, agenda }: Pick<View, "table" | "agenda">,
  later: Decision,
): View["agenda"]["requests"] =>
  agenda.requests.filter(({ request }) => replaces(later, request, table?.validators ?? []));

/** One sentence for each request that the given one ends, at once or when it takes effect. */
export function endingLines(view: Pick<View, "table" | "agenda">, later: Decision): readonly string[] {
  const { table, agenda } = view;
  if (table === null) return [];
  const own = replacedIn(view, later);
  const others = agenda.motions.filter(
    ({ motion, seats }) =>
      motion.type === "amend" &&
      seats.some((seat) => seat !== agenda.seat) &&
      replaces(later, { type: "motion", motion }, []),
  );
  return [
    ...own.map(
      ({ id, request }) => `It replaces your earlier request ${shortId(id)} (${describeRequest(table, request)}).`,
    ),
    ...others.map(({ id }) => `If it takes effect, it ends the other operators' requests for ${shortId(id)}.`),
  ];
}

/** Enough to tell requests apart, also after the prefix `vouch-`. */
export const shortId = (id: string): string => id.slice(0, 14);

function describeKey({ validators }: TableView, key: PublicKey): string {
  const validator = validators.find(({ signingKey }) => signingKey === key);
  return validator === undefined ? `key ${key.slice(0, 8)}` : withKey(validator);
}

export const describeWithout = (table: TableView, without: readonly PublicKey[]): string =>
  without.length === 0 ? "" : ` without ${without.map((key) => describeKey(table, key)).join(", ")}`;

/** Why the table is stuck, without a full stop. */
export function describeStuck(
  table: Pick<TableView, "validators">,
  { lost, apart, absent, isCertain }: StuckView,
): string {
  const loss = [
    lost.length > 0 && `${namesOf(table, lost)} ${lost.length === 1 ? "has lost its store" : "have lost their stores"}`,
    apart.length > 0 && `${namesOf(table, apart)} ${apart.length === 1 ? "has" : "have"} not finished a revival`,
  ]
    .filter(Boolean)
    .join(", and ");
  if (absent.length === 0) return loss;
  const away = `${namesOf(table, absent)} ${absent.length === 1 ? "is" : "are"} not connected`;
  return `${loss}, and ${away}${isCertain ? "" : ". The table continues by itself if every absent validator returns with its store"}`;
}

/** What an operator must know before a revival. */
export interface RevivalOutlook {
  /** The participants that have told this node that they have their stores. */
  readonly survivors: readonly Seat[];
  /** With this many survivors, no final block is lost: n − q + 1. */
  readonly survivorsNeeded: number;
  /** The participants that have not asked for the same revival yet. */
  readonly waitingFor: readonly Seat[];
  /** All that the revival does, in sentences. */
  readonly effect: string;
  /** Null if enough stores survive. */
  readonly warning: string | null;
}

const BRIDGE_ENDS = " If the portal has an output of a lost block, the bridge ends permanently.";

export function revivalOutlook(
  table: TableView,
  { tip, agenda }: Pick<View, "tip" | "agenda">,
  without: readonly PublicKey[],
): RevivalOutlook {
  const { lost = [], absent = [] } = agenda.stuck ?? agenda.weakened ?? {};
  const participants = table.validators.flatMap(({ signingKey }, seat) => (without.includes(signingKey) ? [] : [seat]));
  // A validator's standing names its release, and says whether its store is lost.
  const hasReported = (seat: Seat): boolean => !absent.includes(seat) && (agenda.releases[seat] ?? null) !== null;
  const survivors = participants.filter((seat) => hasReported(seat) && !lost.includes(seat));
  const survivorsNeeded = table.n - table.q + 1;
  const same = agenda.revivers.filter((it) => it.without.join() === without.toSorted().join());
  return {
    survivors,
    survivorsNeeded,
    waitingFor: participants.filter((seat) => !same.some((it) => it.seat === seat)),
    effect: `The table continues${describeWithout(table, without)} from block ${tip.height} (${tip.id}). If a surviving store has a finality vote for the next block, that block is kept too. Lost stores: ${namesOf(table, lost) || "none"}. Surviving stores: ${namesOf(table, survivors) || "none"}.`,
    warning:
      survivors.length >= survivorsNeeded
        ? null
        : `Warning: only ${survivors.length} of the ${survivorsNeeded} stores that guarantee every final block ${survivors.length === 1 ? "takes" : "take"} part. Final blocks after block ${tip.height} may be lost. First connect every gateway and observer that has newer blocks.${table.params.evm?.l1 ? BRIDGE_ENDS : ""}`,
  };
}

/** Why the operator must accept a loss before this revival, as the parts of an error. Null if enough stores survive. */
export function lossOf({ survivors, survivorsNeeded }: RevivalOutlook, tip: View["tip"]) {
  if (survivors.length >= survivorsNeeded) return null;
  return {
    code: "too-few-stores",
    detail: `too few stores survive (${survivors.length}, need ${survivorsNeeded}), so the revival would undo any final transactions after block ${tip.height} (${tip.id})`,
    remedy: "First start every validator that has its store, and every gateway or observer that may have newer blocks",
  };
}
