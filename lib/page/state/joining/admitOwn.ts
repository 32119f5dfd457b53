/** At a table by invitation, the creator's page admits its own validator and its practice validators by itself. */
import { applicantsOf } from "@/lib/network/signaling/applicants";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Session } from "@/lib/validator/session/session";

/** Returns a function that stops. @param starter the creator's secret */
export function admitOwn(host: Session, practice: () => readonly Session[], starter: string): () => void {
  /** The server remembers them. Admitting a key again would seat a validator that has refused the genesis (P25). */
  const admitted = new Set<PublicKey>();

  async function admit(seatKey: PublicKey): Promise<void> {
    admitted.add(seatKey);
    if ((await host.admit?.(starter, seatKey))?.ok !== true) admitted.delete(seatKey);
  }

  return host.store.subscribe(({ room, members, lobbySeats }, before) => {
    if (members === before.members && lobbySeats === before.lobbySeats) return;
    const own = [host, ...practice()].map(({ store }) => store.getState().self?.signingKey);
    for (const { seatKey } of applicantsOf(room, members, lobbySeats))
      if (own.includes(seatKey) && !admitted.has(seatKey)) void admit(seatKey);
  });
}
