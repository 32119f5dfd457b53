/** P28 – P30: finds the validator set for a given height, and applies finalized validator set changes. */

import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { remember } from "@/lib/base/recent";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, isChanging, seatOf, withSet } from "@/lib/protocol/chain/genesis";
import type { Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import { type PendingChange, pendingChange } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { Seating } from "@/lib/protocol/consensus/input";
import { canRecover } from "@/lib/protocol/consensus/recovery/memory";
import type { Assembled } from "@/lib/protocol/gossip/assembly";
import { createBySeat } from "./bySeat";
import type { Context } from "./context";
import type { NodeState } from "./state";

/**
 * Returns the configuration with the validator set that decides a height. Use this function for every height that a
 * peer names. Returns the string `"unknown"` if this node has not yet finalized the block before that height, because
 * any block can change the set. Also returns `"unknown"` for height 0, which no set decides.
 */
export function tableAt(node: NodeState, height: Height): ChainConfig | "unknown" {
  if (height < 1) return "unknown";
  const isKnown = height <= node.core.current.height || !isChanging(node.table);
  return isKnown ? finalTableAt(node, height) : "unknown";
}

/**
 * Like {@link tableAt}, but for a height whose set is certain to be known, because the caller knows that the block at
 * that height, or its parent, is final.
 */
export function finalTableAt({ table, sets }: Pick<NodeState, "table" | "sets">, height: Height): ChainConfig {
  if (height >= table.from) return table;
  const set = present(
    sets.findLast(({ from }) => from <= height),
    "the set of a height above 0",
  );
  const config = configs.get(set) ?? withSet(table, set);
  configs.set(set, config);
  return config;
}

const configs = new WeakMap<ValidatorSet, ChainConfig>();

/**
 * Returns the new validator set if this finalized block changes the set, otherwise null. The caller must already have
 * verified the approvals in the block's first transaction, which carries the change.
 */
export function setAfter({ table }: Pick<NodeState, "table">, { header, body }: Pick<Assembled, "header" | "body">) {
  if (header.seatsAfter === table.setHash) return null;
  return present(pendingChange(table, header.height, body[0]), "the change that a header speaks of").set;
}

/**
 * The maximum number of validator set changes whose verification results are cached (P23). Honest nodes submit far
 * fewer changes at one time.
 */
const CHANGES_MAX = 256;

/**
 * Returns the validator set change in this transaction, with a verdict on the change's signatures. If the signatures
 * have not been verified yet, asks the runtime to verify them, and the verdict is the string `"checking"`. Returns null
 * if the transaction cannot change the validator set at this height.
 */
export function judgeChange(
  { node, out }: Context,
  id: TxId,
  tx: Transaction | undefined,
  height: Height,
): { readonly change: PendingChange; readonly verdict: "checking" | "valid" | "invalid" } | null {
  const change = pendingChange(node.table, height, tx);
  if (change === null) return null;
  const known = node.blocks.changes.get(id);
  if (known !== undefined) return { change, verdict: known };
  remember(node.blocks.changes, id, "checking", CHANGES_MAX);
  out.push({ type: "verifyChange", id, checks: change.checks });
  return { change, verdict: "checking" };
}

/** The seat of this key in the set that decides a height; null if it has none there. */
export const seatAt = (node: NodeState, key: PublicKey | null, height: Height): Seat | null =>
  key === null ? null : seatOf(finalTableAt(node, height), key);

export const hasKey = (seats: ValidatorSet["seats"], key: PublicKey | null): boolean =>
  seats.some(({ signingKey }) => signingKey === key);

/**
 * P17: true if this node is a validator, and the validator set is large enough for a validator to recover after it has
 * lost its stored votes.
 */
export const hasRecoverableSeat = ({ table, signingKey }: NodeState): boolean =>
  canRecover(table.n) && hasKey(table.validators, signingKey);

/** Switches to a new validator set, and updates the seat numbers of this node and of its peers. */
export function enterSet(node: NodeState, set: ValidatorSet, tipHeight: Height = set.from - 1): Seating {
  // A validator stops voting (stands down) if it detects data loss or a second process using its key (P16, P17). The
  // validator must not resume voting when the validator set changes, because the change removes neither risk.
  const hasStoodDown = hasKey(node.table.validators, node.signingKey) && node.core.seat === null;
  node.table = withSet(node.table, set);
  node.sets.push(set);
  node.bySeat = createBySeat();
  node.blocks.changes.clear();
  const peers = new Map<PeerId, Seat | null>();
  for (const [id, peer] of node.peers) {
    peer.seat = seatAt(node, peer.key, set.from);
    peers.set(id, peer.seat);
  }
  const seat = hasStoodDown ? null : seatAt(node, node.signingKey, set.from);
  return { seat, seatAtTip: seatAt(node, node.signingKey, tipHeight), peers, mayHaveVoted: node.seating.mayHaveVoted };
}

/**
 * P34: true if this node should ignore a conflicting certificate instead of halting on a fork. Former validators can
 * still sign a block at an old height, which is a long-range attack.
 *
 * `settledHeight` is the height at which this node was last fully synced. The node ignores a certificate in two cases:
 * 1. The certificate is at or below the trusted checkpoint.
 * 2. The certificate is at or below `settledHeight`, and at most f of its signers are current validators.
 */
export function isByFormerOwners(node: NodeState, certificate: FinalityCertificate): boolean {
  if (certificate.height <= (node.checkpoint?.height ?? 0)) return true;
  return certificate.height <= node.finalized.settledHeight && !hasHonestSigner(node, certificate);
}

/** P34: true if more than f signers of the certificate are current validators, so that at least one signer is honest. */
export function hasHonestSigner(node: NodeState, { height, signers }: FinalityCertificate): boolean {
  const { validators } = finalTableAt(node, height);
  const sitting = signers.filter((seat) =>
    hasKey(node.table.validators, present(validators[seat], "a signer").signingKey),
  );
  return sitting.length > node.table.f;
}
