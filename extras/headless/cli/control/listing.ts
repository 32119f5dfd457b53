/** A validator's responses as the lines that `seats`, `amend` and `revive` print. */
import { countOf } from "@/lib/base/format";
import type { Seat } from "@/lib/protocol/chain/ids";
import { namesOf, shortId } from "@/lib/trace/texts/requestText";
import { describeScope } from "@/lib/trace/texts/seatChoices";
import { heldUpLines } from "./heldUp";
import type { SeatsState } from "./seats";

const names = ({ seats }: SeatsState, some: readonly Seat[]): string => namesOf({ validators: seats }, some);

export function seatsLines(state: SeatsState): readonly string[] {
  const { from, seats, standIns, vouchersNeeded, self, link, notReady, requests } = state;
  return [
    `Validators from height ${from}:`,
    ...seats.map(({ seat, name, signingKey }) => `  ${seat}  ${signingKey}  ${name}${notesOf(state, seat)}`),
    standIns.length === 0 ? "No newcomers." : `Newcomers (${vouchersNeeded} validators must vouch):`,
    ...standIns.map((standIn) => newcomerLine(state, standIn)),
    ...heldUpLines(state),
    ...(state.motions.length ? motionsLines(state) : []),
    ...revivalLines(state),
    ...(requests.length ? ["Requests of this validator:"] : []),
    ...requests.map(({ id, text, expiresAt }) => `  ${shortId(id)}  ${text}  (expires ${expiresAt.slice(0, 16)}Z)`),
    `Link: ${link}`,
    `This process: ${self.mode}`,
    ...notReady.map(({ detail }) => `Not ready: ${detail}`),
  ];
}

function notesOf({ self, away, missing, releases }: SeatsState, seat: Seat): string {
  const release = releases[seat];
  return [
    ...(seat === self.seat ? ["this process"] : []),
    ...(away.some((it) => it.seat === seat) ? ["absent"] : []),
    ...missing.filter((it) => it.seat === seat).map(({ why }) => why.replace("-", " ")),
    ...(release ? [`release ${release}`] : []),
  ]
    .map((note) => `  (${note})`)
    .join("");
}

function newcomerLine(state: SeatsState, standIn: SeatsState["standIns"][number]): string {
  const { signingKey, name, seat, approvals, isVouched, vouchedFor, isSuccessor } = standIn;
  const approvers = names(
    state,
    approvals.map((approval) => approval.seat),
  );
  const scope = vouchedFor === undefined ? "" : `: ${describeScope(state.seats, vouchedFor)}`;
  const notes = [
    `asks for seat ${seat}`,
    `${countOf(approvals.length, "approval")}${approvers && ` by ${approvers}`}`,
    ...(isVouched ? [`vouched for here${scope}`] : []),
    ...(isSuccessor ? ["successor of this process"] : []),
  ];
  return `     ${signingKey}  ${name}  (${notes.join(", ")})`;
}

export const paramsLines = ({ params, submitters, readers }: SeatsState): readonly string[] => [
  "Values in effect:",
  ...Object.entries(params).map(([name, value]) => `  ${name}=${value}`),
  ...(submitters ?? []).map((key) => `  submitter ${key}`),
  ...(readers ?? []).map((key) => `  reader ${key}`),
];

export function motionsLines(state: SeatsState): readonly string[] {
  const { motions } = state;
  if (motions.length === 0) return ["No amendment or removal is pending."];
  return motions.flatMap(({ id, type, lines }) => [
    `Pending ${type === "amend" ? "amendment" : "removal"} ${shortId(id)}:`,
    ...[...lines, ...approvalLines(state, id)].map((line) => `  ${line}`),
  ]);
}

export function approvalLines(state: SeatsState, id: string): readonly string[] {
  const { approvedBy = [], obstacle } = state.motions.find((motion) => motion.id === id) ?? {};
  if (approvedBy.length === 0) return [];
  return [
    `Approved by ${names(state, approvedBy)}: ${approvedBy.length} of the ${state.quorum} needed.`,
    ...(obstacle ? [`Held up: ${obstacle}.`] : []),
  ];
}

export function revivalLines(state: SeatsState): readonly string[] {
  const { revivers, revivalWaitsFor: waiting, seats, missing } = state;
  const asked = revivers.map(({ seat, without }) => {
    const absent = seats.filter(({ signingKey }) => without.includes(signingKey)).map(({ name }) => name);
    return `${names(state, [seat])}${absent.length === 0 ? "" : ` (without ${absent.join(" and ")})`}`;
  });
  const unlinked = missing.filter(({ seat, why }) => why === "not-connected" && waiting?.includes(seat));
  return [
    ...(asked.length === 0 ? [] : [`Asked for a revival: ${asked.join(", ")}.`]),
    ...(waiting?.length ? [`Waiting for ${names(state, waiting)} to ask for the same revival.`] : []),
    ...unlinked.map(
      ({ name }) => `${name} is not connected. If it cannot return, every operator must name it in --without.`,
    ),
  ];
}
