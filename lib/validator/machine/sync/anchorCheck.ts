/**
 * P22: checks a peer's response to `wantAnchor`. An anchor is a recent final block from which a node continues without
 * downloading the earlier blocks. The functions here do not verify signatures, but return the signature checks for the
 * runtime to perform.
 *
 * A response contains either validator set changes ("steps") or the anchor. The anchor comes in three parts:
 * - The block itself.
 * - The right edge of the transaction log's Merkle tree before the block. The node needs these hashes to extend the
 *   log.
 * - A later header with its certificate. It proves that the anchor is at least one deduplication window old.
 */
import { validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf, headerVersionOf } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { changeIn } from "@/lib/protocol/chain/seatChange";
import { namesSet, setOfStep } from "@/lib/protocol/chain/seatStep";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import { validateSeats } from "@/lib/protocol/chain/validatorSet";
import { validateBody, validateIds } from "@/lib/protocol/chain/validity";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { openTiles, tileKey } from "@/lib/protocol/merkle/tiles";
import { ancestorAt, validateAncestry } from "@/lib/protocol/sync/ancestry";
import type { AnchorStart, CertifiedHeader } from "@/lib/protocol/wire/message";
import { isBelowCheckpoint, type OpenedAnchor } from "@/lib/validator/machine/state/joinState";
import { growLog, openLog } from "@/lib/validator/machine/state/log";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";

export interface Checked {
  readonly checks: readonly SignatureCheck[];
  readonly opened: OpenedAnchor | null;
}

/**
 * Returns the chain configuration with the validator set that decides `height`. `steps` are the set changes that the
 * peer has sent, and the last one below `height` gives the set. If none is below `height`, uses the set that the node
 * already knows for that height.
 */
function tableWith(node: NodeState, steps: readonly SeatStep[], height: Height): ChainConfig {
  const step = steps.findLast(({ header }) => header.height < height);
  return step === undefined ? finalTableAt(node, height) : withSet(node.table, setOfStep(step));
}

/**
 * P30: checks that each change is certified by the validator set before it.
 * @param known the changes that the peer sent earlier
 * @param from the lowest height that a change in `steps` may have
 */
export function checkSteps(
  node: NodeState,
  known: readonly SeatStep[],
  from: Height,
  steps: readonly SeatStep[],
): Checked | Rejection {
  const checks: SignatureCheck[] = [];
  let table = tableWith(node, known, from);
  for (const step of steps) {
    const { height } = step.header;
    if (height < Math.max(from, table.from))
      return reject("wrong-set", `got a change at height ${height}, want one from ${Math.max(from, table.from)}`);
    const error = validateCertified(step, table);
    if (error !== undefined) return error;
    if (!namesSet(table.networkId, step.header, setOfStep(step)) || validateSeats(step.seats) !== undefined)
      return reject("wrong-set", `got validators or parameters that block ${height} does not name`);
    checks.push(...signatureChecks(votesIn(step.certificate), table));
    table = withSet(table, setOfStep(step));
  }
  return { checks, opened: null };
}

/**
 * Checks the anchor and its certificates, using the validator sets that result from the set changes in `steps`. Also
 * rebuilds the log's Merkle tree as it is after the anchor block.
 */
export function checkAnchor(
  node: NodeState,
  steps: readonly SeatStep[],
  { head, block: { header, body, certificate }, edge }: AnchorStart,
): Checked | Rejection {
  if (certificate === null) return reject("bad-certificate", "got an anchor without a certificate");
  if (header.height < 1 || head.header.height <= header.height)
    return reject("malformed", `got block ${header.height} as an anchor for block ${head.header.height}`);
  const [table, headTable] = [tableWith(node, steps, header.height), tableWith(node, steps, head.header.height)];
  const txIds = txIdsOf(table.networkId, body);
  const error =
    validateCertified({ header, certificate }, table) ??
    validateCertified(head, headTable) ??
    validateIds(header, txIds) ??
    validateBody(table, header, txIds, body);
  if (error !== undefined) return error;
  if (header.seatsAfter !== tableWith(node, steps, header.height + 1).setHash)
    return reject("wrong-set", `got block ${header.height} as an anchor, without the change that it makes`);
  // If the anchor changes the validator set, check that `steps` omit no earlier change. The anchor's first transaction
  // names the set that it replaces, and `steps` must lead to that set.
  //
  // The other checks can miss an omitted change. The anchor's header names only the new set. The anchor's certificate
  // still verifies if the omitted change replaced none of the signers.
  if (header.seatsAfter !== table.setHash && changeIn(body[0])?.change.before !== table.setHash)
    return reject("wrong-set", `got block ${header.height} as an anchor, without the change before it`);
  // The anchor must be at least one deduplication window older than the peer's tip. The node gets no transaction IDs
  // from before the anchor, and it needs a whole window of IDs to check new proposals for duplicates before it votes.
  const [age, window] = [head.header.logSize - header.logSize, table.params.dedupWindow ?? Number.POSITIVE_INFINITY];
  if (age < window) return reject("bad-log", `got an anchor that is ${age} entries old, want at least ${window}`);
  const size = header.logSize - header.txCount;
  const open = size < 0 ? [] : openTiles(size);
  const isEdge = size >= 0 && edge.length === open.length && open.every(({ bytes }, i) => edge[i]?.length === bytes);
  const tiles = open.map(({ tile }, i) => ({ ...tile, bytes: edge[i] ?? new Uint8Array(0) }));
  const before = isEdge ? openLog(size, new Map(tiles.map((tile) => [tileKey(tile), tile.bytes]))) : undefined;
  const grown = before && growLog(before, txIds);
  if (grown?.root !== header.logRoot)
    return reject("bad-log", `got tiles that do not lead to the log root of block ${header.height}`);
  const changed = new Set(grown.tiles.map(tileKey));
  return {
    checks: [...signatureChecks(votesIn(certificate), table), ...signatureChecks(votesIn(head.certificate), headTable)],
    opened: {
      block: { blockId: certificate.blockId, header, txIds, body },
      certificate,
      head: head.certificate,
      grown: { ...grown, tiles: [...tiles.filter((tile) => !changed.has(tileKey(tile))), ...grown.tiles] },
    },
  };
}

/**
 * P34: decides whether an anchor is on the node's chain. Valid signatures do not prove this, because former validators
 * can sign a chain of their own. The node therefore compares the anchor with the ancestors of its trusted checkpoint
 * (checkpoint.ts).
 * @returns a rejection, or one of these strings:
 * - `"ours"`: the anchor is on the chain.
 * - `"unconfirmed"`: the anchor is on the chain, but the last validator set change before the checkpoint may be forged.
 *   The node has not yet downloaded the headers that link that change to the checkpoint.
 * - `"unknown"`: the node cannot decide until it has downloaded more headers.
 */
export function judgeAnchor(
  node: NodeState,
  steps: readonly SeatStep[],
  { certificate, head }: OpenedAnchor,
): "ours" | "unconfirmed" | "unknown" | Rejection {
  const { core } = node;
  const { ancestry } = node.catchUp;
  // Reject a set change at or below this node's tip. The node already knows all the changes up to its tip, and has
  // asked the peer only for later ones.
  const first = steps[0]?.header.height ?? Number.POSITIVE_INFINITY;
  if (first <= core.tip.height) return reject("wrong-chain", `got a set change at height ${first}, which has none`);
  if (ancestry === null || !isBelowCheckpoint(node)) return "ours";
  for (const { height, blockId } of [...steps.map((step) => step.certificate), certificate, head]) {
    const error = validateAncestry(ancestry, height, blockId);
    if (error !== undefined) return error;
  }
  const { height } = ancestry.checkpoint;
  if (certificate.height <= height && ancestorAt(ancestry, certificate.height) === null) return "unknown";
  if (steps.some(({ header }) => header.height === height)) return "ours";
  // The checkpoint's header names the validator set for the next height (`seatsAfter`). If the peer's response goes
  // beyond the checkpoint, its set changes must result in that same set.
  if (ancestry.seatsAfter === null) return "unknown";
  if (ancestry.seatsAfter !== tableWith(node, steps, height + 1).setHash)
    return head.height <= height
      ? "ours"
      : reject("wrong-chain", `got validators that do not follow the checkpoint at height ${height}`);
  const seating = steps.findLast(({ header }) => header.height < height);
  return seating === undefined || isConfirmed(node, seating) ? "ours" : "unconfirmed";
}

/**
 * P34: true if this validator set change is known to be on the node's chain. Call this only for a change that came
 * with an anchor, and only after finding that anchor to be on the chain.
 * - A change at or above the trusted checkpoint needs no further proof.
 * - A change below the checkpoint must be in a known ancestor of the checkpoint. Comparing the resulting set is not
 *   enough, because former validators can forge a different block with the same result.
 */
export const isConfirmed = ({ checkpoint, catchUp }: NodeState, { certificate }: SeatStep): boolean =>
  certificate.height >= (checkpoint?.height ?? 0) ||
  ancestorAt(catchUp.ancestry, certificate.height) === certificate.blockId;

function validateCertified({ header, certificate }: CertifiedHeader, table: ChainConfig): Rejection | undefined {
  if (headerVersionOf(header) !== table.genesis.version)
    return reject("malformed", `got a header of version ${headerVersionOf(header)}, want ${table.genesis.version}`);
  const error = validateCertificate(certificate, table);
  if (error !== undefined) return reject("bad-certificate", error);
  if (certificate.height !== header.height || certificate.blockId !== blockIdOf(header))
    return reject("bad-certificate", `got a certificate that is not that of block ${header.height}`);
  return undefined;
}
