/** The steps of a failed round for the Timeline, which has events and no view of that round. */

import { eventsOf } from "@/lib/page/selectors/roundEvents";
import { beginning, failing, type Told } from "@/lib/page/selectors/roundSteps";
import { BEFORE_ALL, emptyView, reduceAll } from "@/lib/trace/reduce";
import { type Failure, failureOf } from "@/lib/trace/selectors/failure";
import { describeFault } from "@/lib/trace/selectors/faultText";
import { atStart } from "@/lib/trace/selectors/names";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { createSeatFaults } from "./seatFaults";

export interface Why extends Pick<Failure, "reason" | "seat" | "words"> {
  /** From the start of the round to its end. */
  readonly steps: readonly WhyStep[];
}

export interface WhyStep {
  readonly text: string;
  /** The event that shows it; null if something did not happen. */
  readonly seq: number | null;
}

/** Null if this trace does not show that the round failed. @param events of one session, oldest first */
export function whyFailed(
  events: readonly TraceEvent[],
  height: number,
  number: number,
  table: View["table"],
): Why | null {
  const seen = eventsOf(events, height, number);
  // P44: a skipped round names the round since which its leader is silent.
  const silences = events.filter(({ type, seq }) => type === "silent" && seq < (seen.fault?.seq ?? 0));
  // P5: the parent tells whether an early commitment may have been made for another block.
  const parent = events.filter((event) => event.type === "final" && event.block.height === height - 1);
  const view = reduceAll({ ...emptyView(table, null, BEFORE_ALL.tip), height }, [...parent, ...silences, ...seen.all]);
  const round = view.rounds.find((it) => it.round === number);
  const next = events.find((event) => event.type === "entered" && event.height === height && event.round > number);
  // P11: the next round began because the block was attested and not final in time.
  const isCarried = next?.type === "entered" && next.cause === "grace" && next.round === number + 1;
  const isGivenUp = seen.nullified.length > 0 && (round?.certificates.nullify || next !== undefined);
  if (round === undefined || !(isCarried || isGivenUp)) return null;
  const ended = { ...round, certificates: { ...round.certificates, attest: round.certificates.attest || isCarried } };
  const { reason, seat, words } = failureOf(view, ended);
  const steps = [...beginning(view, ended, seen), ...failing(view, ended, seen, true, [])].map(stepOf);
  return { reason, seat, words, steps: steps.toSpliced(-1, 0, ...absence(view, events, seat, seen.entered)) };
}

const stepOf = ({ text, event }: Told): WhyStep => ({ text: atStart(text), seq: event?.seq ?? null });

/** What this tab knows about the seat's silence: injected faults, or no link to it. */
function absence(view: View, events: readonly TraceEvent[], seat: number | null, entered?: TraceEvent): WhyStep[] {
  if (seat === null || entered === undefined) return [];
  const seatFaults = createSeatFaults();
  for (const event of events) if (event.seq <= entered.seq) seatFaults.take(event);
  const [faults, lost, name] = [seatFaults.faults(seat), seatFaults.lost(seat), seatName(view, seat)];
  const steps: WhyStep[] = [];
  if (faults.length > 0) {
    const kinds = formatList([...new Set(faults.map(({ fault }) => describeFault(fault)))]);
    steps.push({ text: `${atStart(name)} had injected faults: ${kinds}.`, seq: faults.at(-1)?.seq ?? null });
  }
  if (lost !== undefined) steps.push({ text: `The link to ${name} was down.`, seq: lost.seq });
  return steps;
}
