/** The links of a gateway's executor (E17): that of the observer, and in a devnet one for each validator. */
import type { TableArchive } from "@/extras/gateway/archive/archive";
import type { SessionLink } from "@/extras/gateway/observerSession";
import type { TableFacts, TableLink } from "@/lib/validator/port/execution";
import type { HostedTable } from "./hostedTable";

/** The facts of a node that is not running. */
export const NO_FACTS: TableFacts = {
  seats: null,
  signingKey: null,
  tip: { height: 0, logSize: 0, timestampMs: 0 },
  first: 1,
  peers: [],
};

/** The observer's link comes first. The nodes are linked with each other, but the executor must not be its own peer. */
export function linksOf(table: HostedTable, archive: TableArchive, validators: readonly SessionLink[]): TableLink[] {
  const all = [observerLink(table, archive), ...validators];
  const isOther = (peer: string): boolean => all.every((link) => link.session() !== peer);
  return all.map((link) => ({
    ...link,
    onFacts: (handler) => link.onFacts((facts) => handler({ ...facts, peers: facts.peers.filter(isOther) })),
    onMessage: (handler) => link.onMessage((peer, bytes) => isOther(peer) && handler(peer, bytes)),
  }));
}

/** The executor gets its blocks from the archive, which may start at another height than the observer's store. */
const observerLink = ({ observer: { link }, grown }: HostedTable, archive: TableArchive): SessionLink => ({
  ...link,
  onFacts(handler) {
    let told: TableFacts;
    function emit(facts: TableFacts): void {
      const tip =
        facts.tip.height < archive.tip.height ? { ...archive.tip, timestampMs: archive.tipTimeMs } : facts.tip;
      told = { ...facts, tip, first: archive.first };
      handler(told);
    }
    emit(NO_FACTS);
    const stops = [link.onFacts(emit), grown.add(() => archive.first !== told.first && emit(told))];
    return () => {
      for (const stop of stops) stop();
    };
  },
  // An observer never signs, prunes or asks for a seat.
  bind: async () => null,
  bridgeKey: async () => null,
  submit: () => undefined,
  report: () => undefined,
});
