/** The text of a fault. */
import { countOf } from "@/lib/base/format";
import type { Fault, HealedWhy } from "@/lib/trace/fault";

export function describeFault(fault: Fault): string {
  switch (fault.type) {
    case "pause":
      return "paused";
    case "withhold":
      return `no ${fault.what}${fault.from === undefined ? "" : ` from height ${fault.from}`}${fault.rounds === null ? "" : fault.rounds === 1 ? ", once" : `, ${countOf(fault.rounds, "time")}`}`;
    case "delay":
      return `${fault.delayMs} ms late`;
    case "loss":
      return `${fault.percent} % lost`;
    case "cut":
      return `cut off from seat${fault.seats.length === 1 ? "" : "s"} ${fault.seats.join(", ")}${fault.observers ? " and from observers" : ""}`;
    case "funnel":
      return `attestations reach only seat ${fault.to}`;
    case "lie":
      if (fault.address !== undefined) return `censors ${fault.address.slice(0, 6)}…${fault.address.slice(-4)}`;
      return fault.namespace === undefined ? LIE_TEXTS[fault.how] : `censors namespace ${fault.namespace}`;
  }
}

const LIE_TEXTS = {
  "equivocate proposal": "proposes two blocks",
  "equivocate attestation": "attests two blocks",
  "forged VRF": "forges its draw",
  timestamps: "dates blocks ahead",
  "front-run": "front-runs swaps",
  censor: "censors transactions",
  "propose late": "proposes late",
} as const;

export const HEALED_TEXTS: Readonly<Record<HealedWhy, string>> = {
  asked: "healed",
  expired: "expired",
  done: "completed",
};
