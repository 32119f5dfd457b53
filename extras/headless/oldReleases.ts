/** Finds the validators whose standing (P41) names a release that is too old. Their links stay, but nothing tests them. */
import { isTooOld, OLDEST_PEER } from "@/lib/base/version";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { AgendaView } from "@/lib/trace/trace";
import { describeSeat } from "./attendance";
import type { Known } from "./failedRounds";

/** The returned function gives the texts of the warnings. It warns once about each validator, whatever releases it names. */
export function createReleaseWarnings(): (agenda: AgendaView, validators: Known["validators"]) => string[] {
  const warned = new Set<PublicKey>();
  return ({ releases }, validators) =>
    validators.flatMap(({ name, signingKey }, seat) => {
      const release = releases[seat] ?? "";
      if (!isTooOld(release) || warned.has(signingKey)) return [];
      warned.add(signingKey);
      return [
        `${describeSeat(seat, name)} runs release ${release}, want ${OLDEST_PEER} or later; upgrade Roundtable there`,
      ];
    });
}
