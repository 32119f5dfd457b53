"use client";
/** The layers of the ring that show the current round: its clock, and the tallies of its votes. */
import { failedRounds, isFailure, tallyOf } from "@/lib/page/selectors/rounds";
import { useView } from "@/lib/page/state/useTab";
import { currentRound } from "@/lib/trace/phase";
import { ClockSvg } from "./clockSvg";
import { GaugesSvg } from "./gaugesSvg";

export function Clock() {
  const round = useView(currentRound);
  const failed = useView((view) => failedRounds(view).filter(isFailure));
  return round === undefined ? null : <ClockSvg round={round} failed={failed} />;
}

export function Gauges() {
  const attested = useView((view) => tallyOf(view, currentRound(view)?.attested ?? []));
  const finality = useView((view) => tallyOf(view, currentRound(view)?.finality ?? []));
  return attested.of === 0 ? null : <GaugesSvg attested={attested} finality={finality} />;
}
