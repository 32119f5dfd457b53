"use client";
/** The layers of the ring that show a round: its clock, and the tallies of its votes. */

import { useShown } from "@/lib/page/state/hooks/useShown";
import { isFailure, tallyOf } from "@/lib/trace/selectors/rounds";
import { roundsBefore } from "@/lib/trace/selectors/shownRound";
import { ClockSvg } from "./clockSvg";
import { GaugesSvg } from "./gaugesSvg";

export function Clock({ hasPins }: { readonly hasPins: boolean }) {
  const round = useShown((it) => it);
  const failed = useShown((it, view) => (it === undefined ? [] : roundsBefore(view, it).filter(isFailure)));
  return round === undefined ? null : <ClockSvg round={round} failed={failed} hasPins={hasPins} />;
}

export function Gauges() {
  const attested = useShown((round, view) => tallyOf(view, round?.attested ?? []));
  const finality = useShown((round, view) => tallyOf(view, round?.finality ?? []));
  return attested.of === 0 ? null : <GaugesSvg attested={attested} finality={finality} />;
}
