/** Says what each validator is waiting for, in the words of the page. */
import { messageOf } from "@/lib/base/messageOf";
import { countOf } from "@/lib/base/words";
import type { Validator } from "@/lib/devnet/validator";
import { explain, plain } from "@/lib/page/selectors/explain";
import { faultWords } from "@/lib/page/selectors/faultWords";
import { listWords, seatName } from "@/lib/page/selectors/rounds";
import { isSilent } from "@/lib/page/selectors/seatSummary";
import { currentRound } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import { inTime } from "./inTime";
import type { Tab } from "./tab";

export const firstLineOf = (fault: unknown): string => messageOf(fault).split("\n", 1)[0] ?? "";

/** Resolves to one line for each validator. @param id a transaction whose state each line includes */
export async function waitingOf(validators: readonly Validator[], id?: string): Promise<string> {
  const lines = validators.map(async (validator) => {
    const line = await inTime(lineOf(validator, id)).catch((fault) => `does not respond (${firstLineOf(fault)}).`);
    return `${validator.name}: ${line}`;
  });
  return (await Promise.all(lines)).join("\n");
}

export const isTab = (validator: Validator): validator is Tab => "page" in validator;

async function lineOf(validator: Validator, id: string | undefined): Promise<string> {
  if (isTab(validator) && validator.page.isClosed()) return "the tab is closed.";
  const trouble = isTab(validator) ? (await validator.status()).trouble : null;
  const state = id === undefined ? null : await validator.transaction(id).catch(() => null);
  return [
    viewWords(await validator.view(), Date.now()),
    trouble && `${trouble.title}: ${trouble.detail}.`,
    state && `The transaction is ${state.type}${"code" in state ? ` (${state.code})` : ""} here.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function viewWords(view: View, nowMs: number): string {
  if (view.table === null) return "waits for the table to start.";
  const place = `${view.seat === null ? "observer" : `seat ${view.seat}`}, ${countOf(view.tip.height, "final block")}`;
  if (view.mode.type === "paused") return `${place}. It is paused.`;
  const silent = view.table.validators.flatMap((_, seat) => (isSilent(view, seat) ? seatName(view, seat) : []));
  const faults = view.faults.map(({ fault }) => faultWords(fault));
  return [
    `${place}, round ${currentRound(view)?.round ?? 0}.`,
    plain(explain(view, nowMs), nowMs),
    ...(silent.length > 0 ? [`It receives nothing from ${listWords(silent)}.`] : []),
    ...(faults.length > 0 ? [`Its faults: ${faults.join("; ")}.`] : []),
  ].join(" ");
}
