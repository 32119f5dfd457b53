/** Says what each validator is waiting for, in the words of the page. */

import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import type { Validator } from "@/lib/scenarios/driver/validator";
import { currentRound } from "@/lib/trace/phase";
import { explain, plain } from "@/lib/trace/selectors/explain";
import { describeFault } from "@/lib/trace/selectors/faultText";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { isSilent } from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";
import { inTime } from "./inTime";
import type { Tab } from "./tab";

export const firstLineOf = (fault: unknown): string => messageOf(fault).split("\n", 1)[0] ?? "";

/** Resolves to one line for each validator. @param id a transaction whose state each line includes */
export async function waitingOf(validators: readonly Validator[], id?: string): Promise<string> {
  const lines = validators.map(async (validator) => {
    const line = await inTime(lineOf(validator, id)).catch((error) => describeFailure(validator, error));
    return `${validator.name}: ${line}`;
  });
  return (await Promise.all(lines)).join("\n");
}

export const isTab = (validator: Validator): validator is Tab => "page" in validator;

/** Why a request has failed. The words follow the validator's name. */
export function describeFailure(validator: Validator, fault: unknown): string {
  if (isTab(validator) && validator.page.isClosed()) return "does not respond, because its tab is closed.";
  const cause = firstLineOf(fault).replace(/\.$/, "");
  // An error that comes from a page keeps only its text.
  const isRefusal = /NodeError:|^The devnet refused \((?!unreachable)/.test(cause);
  return `${isRefusal ? "refuses" : "does not respond"} (${cause}).`;
}

async function lineOf(validator: Validator, id: string | undefined): Promise<string> {
  if (isTab(validator) && validator.page.isClosed()) return "the tab is closed.";
  // At once, because the three share the time of one response.
  const [view, status, state] = await Promise.all([
    validator.view(),
    isTab(validator) ? validator.status() : null,
    id === undefined ? null : validator.transaction(id).catch(() => null),
  ]);
  return [
    ...describeView(view, Date.now()),
    status?.trouble && `${status.trouble.title}: ${status.trouble.detail}.`,
    state && `The transaction is ${state.type}${"code" in state ? ` (${state.code})` : ""} here.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function describeView(view: View, nowMs: number): readonly (string | false)[] {
  if (view.table === null) return ["has not received the table's genesis."];
  const { mode, seat: own } = view;
  const place = `${own === null ? "observer" : `seat ${own}`}, ${countOf(view.tip.height, "final block")}`;
  // A view also lists the faults of this browser's other tabs.
  const faults = view.faults.flatMap(({ seat, fault }) =>
    seat === own && fault.type !== "pause" ? describeFault(fault) : [],
  );
  const faulty = faults.length > 0 && `Its faults: ${faults.join("; ")}.`;
  if (mode.type === "paused") return [`${place}. It is paused.`, faulty];
  const silent = view.table.validators.flatMap((_, seat) => (isSilent(view, seat) ? seatName(view, seat) : []));
  return [
    `${place}, round ${currentRound(view)?.round ?? 0}.`,
    (mode.type === "listening" || mode.type === "amnesiac") && `It is ${mode.type}, and does not vote yet.`,
    describeRound(view, nowMs),
    silent.length > 0 && `It receives nothing from ${formatList(silent)}.`,
    faulty,
  ];
}

/** A devnet's validator is no tab, and a validator behind a cut or a delay still votes. */
const describeRound = (view: View, nowMs: number): string =>
  plain(explain(view, nowMs), nowMs)
    .replace(/\b([Tt]his) tab\b/g, "$1 validator")
    .replaceAll(" is not voting", " is not heard here in time");
