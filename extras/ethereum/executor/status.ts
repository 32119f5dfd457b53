/** What an executor reports to its host, for the validator, the page, the log and the metrics. */
import { unreachable } from "@/lib/base/assert";
import { countOf, formatMib } from "@/lib/base/format";
import { certificateOf } from "./certifier";
import { wholeStates } from "./ownStates";
import type { Node } from "./phases";
import type { ExecutorStatus } from "./types";

/** A table whose chain is lost must still be able to seat a newcomer. */
const HOPELESS_MS = 120_000;

export function statusOf(node: Node): ExecutorStatus {
  const { phase, nowMs } = node;
  const certifier = phase.type === "running" ? phase.certifier : null;
  const joining = phase.type === "joining" ? phase.joining : null;
  const [certified, download] = [certificateOf(certifier), joining?.download ?? null];
  const oldest = certifier?.certified && wholeStates(certifier.states)[0];
  const hasGivenUp = phase.type === "too-large";
  const bridge = certifier?.chain.bridge();
  return {
    // E19: a peer that loads any of the kept states needs the table blocks after it.
    keepFrom: oldest ? oldest.state.tableHeight + 1 : 0,
    isReady: node.hasCaughtUp || (joining?.best === null && nowMs - joining.progress.atMs >= HOPELESS_MS),
    waiting: waitingOf(node),
    hasGivenUp,
    snapshot: download && { blockNumber: download.certificate.state.blockNumber, ...download.traversal.progress },
    firstBlock: certifier?.chain.firstBlock() ?? 0,
    certified: certified && { ...certified.state, signers: certified.votes.map(({ signingKey }) => signingKey) },
    differing: [...(certifier?.verdicts ?? [])].flatMap(([signingKey, { isEqual, tableHeight }]) =>
      isEqual ? [] : [{ signingKey, tableHeight }],
    ),
    divergedAt: node.divergedAt,
    ...(node.hasCaughtUp && bridge && { bridge, settledFrom: bridge.settledFrom }),
    ...(bridge?.isFrozen && { hasEnded: true }),
  };
}

function waitingOf({ phase, deps, facts }: Node): string | null {
  switch (phase.type) {
    case "running":
      return null;
    case "starting":
      return "the Ethereum chain starts when this node has caught up with the table";
    case "searching":
      return `the Ethereum chain lacks ${countOf(phase.missing, "piece")} of its first accounts, which a validator with the genesis file submits`;
    case "joining": {
      const { download, from } = phase.joining;
      if (from === 0 && facts.first <= 1 && !download?.traversal.progress.pieces)
        return "the Ethereum chain needs the state that the genesis names, which a validator with --from SNAPSHOT gives to its peers";
      if (download === null)
        return `the Ethereum chain needs a snapshot of table block ${Math.max(from, facts.first - 1)} or later, and no peer has offered one yet`;
      return `the Ethereum chain is loading the snapshot of block ${download.certificate.state.blockNumber} (${formatMib(download.traversal.progress.bytes)} so far)`;
    }
    case "too-large":
      return `the state of the Ethereum chain is larger than this node's limit of ${formatMib(deps.policy.snapshotBytesMax ?? 0)}`;
    default:
      return unreachable(phase);
  }
}
