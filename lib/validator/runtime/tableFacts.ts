/** What a node tells the executor of its Ethereum chain about the table. The simulator uses it too. */
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import { mayRead } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { TableFacts } from "@/lib/validator/port/execution";

export function tableFactsOf(node: NodeState): TableFacts {
  const { height, logSize, timestampMs } = node.core.tip;
  return {
    seats: node.execution?.hasCaughtUp ? node.table.validators.map(({ signingKey }) => signingKey) : null,
    signingKey: node.core.seat === null ? null : node.signingKey,
    tip: { height, logSize, timestampMs },
    first: firstObtainable(node),
    peers: [...peersBySession(node).keys()],
  };
}

/** The peers of this network that may read (P42). If the host has named no session, the peer's ID stands for it. */
export function peersBySession(node: NodeState): ReadonlyMap<string, PeerId> {
  const readers = [...node.peers].filter(([, peer]) => peer.network === "ours" && mayRead(node, peer));
  return new Map(readers.map(([id, { session }]) => [session ?? id, id]));
}

/** P22: a block that sync skipped counts as lost once every linked validator, or more than f of them, has pruned it. */
function firstObtainable(node: NodeState): Height {
  const { kept, history, joining, peers, table } = node;
  const { missing } = history.backfill;
  if (missing === null) return kept.height;
  const all = [...peersBySession(node).values()];
  const seated = all.filter((id) => peers.get(id)?.seat !== null);
  const reports = (seated.length > 0 ? seated : all)
    .map((id) => joining.prunedBelow.get(id) ?? 0)
    .sort((a, b) => b - a);
  const prunedBelow = (seated.length > table.f ? reports[table.f] : reports.at(-1)) ?? 0;
  return Math.max(kept.height, prunedBelow > missing.from ? Math.min(prunedBelow, missing.until) : 0);
}
