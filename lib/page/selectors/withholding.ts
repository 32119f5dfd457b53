/** What a tile says while its own validator has been told to withhold a message. */
import type { ActiveFault, Withheld } from "@/lib/trace/fault";
import type { View } from "@/lib/trace/view";

export interface Withholding {
  readonly title: string;
  readonly text: string;
}

const WORDS: Readonly<Record<Withheld, { readonly title: string; readonly what: string }>> = {
  commitment: { title: "Fails to commit", what: "VRF commitment" },
  proposal: { title: "Fails to propose", what: "block proposal" },
  attestation: { title: "Fails to sign", what: "attestation" },
  finality: { title: "Fails to vote", what: "finality vote" },
};

export function withholding({ seat, faults }: Pick<View, "seat" | "faults">): Withholding | null {
  const fault = faults.find((it) => it.seat === seat && it.fault.type === "withhold")?.fault;
  if (fault?.type !== "withhold") return null;
  const { title, what } = WORDS[fault.what];
  const which =
    fault.rounds === 1 ? `its next ${what}` : `its ${fault.rounds === null ? "" : `next ${fault.rounds} `}${what}s`;
  return { title, text: `Withholds ${which}${fault.from === undefined ? "" : `, from block #${fault.from} on`}.` };
}

/** Only a scenario funnels attestations, or names the height from which a message is withheld. It ends that fault itself. */
export const isStaged = ({ fault }: ActiveFault): boolean =>
  fault.type === "funnel" || (fault.type === "withhold" && fault.from !== undefined);
