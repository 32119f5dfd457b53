/** P17: the stored data and settings from which a validator's state is built, for a new chain or after a restart. */

import type { Fork } from "@/lib/protocol/chain/certificate";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { Accusation } from "@/lib/protocol/chain/evidence";
import { type ChainConfig, seatOf, withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { isReserved } from "@/lib/protocol/chain/reserved";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { Validator, ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { genesisTip, tipOf } from "@/lib/protocol/chain/validity";
import type { Effect } from "@/lib/protocol/consensus/effect";
import type { Instant } from "@/lib/protocol/consensus/input";
import { restore } from "@/lib/protocol/consensus/recovery/restore";
import { begin } from "@/lib/protocol/gossip/assembly";
import { confirm, submitToPool } from "@/lib/protocol/mempool/pool";
import { reportUnsendable } from "@/lib/validator/machine/mempool/submitters";
import { restoreExpired } from "@/lib/validator/machine/mempool/window";
import { pumpRequests, restoreRequests } from "@/lib/validator/machine/requests/requests";
import { reviewAsks } from "@/lib/validator/machine/requests/seating";
import { oweBelowAnchor, restoreAnswering } from "@/lib/validator/machine/sealing/answering";
import { type Context, trace } from "@/lib/validator/machine/state/context";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { KEEP_EVERYTHING, type Retention } from "@/lib/validator/machine/state/joinState";
import type { Log } from "@/lib/validator/machine/state/log";
import { createNodeState, type NodeState, proposable } from "@/lib/validator/machine/state/state";
import type { ChainImage } from "@/lib/validator/records/image";
import { drive, translate } from "./drive";
import { restoreEvidence, suspectsOf } from "./evidence";
import { FEATURES } from "./features";
import { forkWrite } from "./halt";

export interface Boot {
  /** The table's configuration, with the genesis validator set. */
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly image: ChainImage;
  readonly log: Log;
  /** The signing key of this validator or newcomer; null for an observer. */
  readonly signingKey: PublicKey | null;
  /** The name and public keys with which this node asks to become a validator. Omit to request no seat. */
  readonly newcomer?: Validator | null;
  /** P34: the trusted checkpoint block from the table's join URL, if the URL has one. */
  readonly checkpoint?: Checkpoint | null;
  /**
   * If true, sync downloads every block in order. By default, a node that is far behind skips old blocks and downloads
   * them later in the background (P22).
   */
  readonly inOrder?: boolean;
  /** P19: the proof that this observer owns a key that may submit transactions (its submitter key). */
  readonly submitter?: SubmitterProof | null;
  /** Which history the node may prune (P22). Applies only to genesis version 3. Default: the node prunes nothing. */
  readonly retention?: Retention;
  /** True if the node has run before. False only for the first start, directly after the genesis was signed. */
  readonly restarted: boolean;
  /** P36: true if the keys come from a key file. Such keys may have signed votes that this store has no record of. */
  readonly isOfKeyFile?: boolean;
  /**
   * P44: if true, the validator skips round 0 when that round's leader seems to be offline. The option matters only at
   * a table with a clearing phase (`clearingMs`). Such a table is meant for teaching, and by default lets the audience
   * watch the round time out.
   */
  readonly alwaysSkips?: boolean;
  /**
   * P18: the pieces of `image.evidence`, each with its verified signer. By default, the node takes the signer to be the
   * validator that held the accused seat at that height.
   */
  readonly evidence?: readonly Accusation[];
  /** P24: the fork that the node's previous run detected. That run may have failed to store the fork. */
  readonly fork?: Fork | undefined;
}

/** Returns the validator set that the genesis defines. */
export const foundingSet = ({ genesis }: Pick<ChainConfig, "genesis">): ValidatorSet => ({
  from: 1,
  seats: genesis.validators,
});

/** Returns the table's configuration, updated to the newest stored validator set. */
export const presentTable = (table: ChainConfig, { sets }: Pick<ChainImage, "sets">): ChainConfig =>
  withSet(table, sets.at(-1) ?? foundingSet(table));

export function bootNode(boot: Boot, now: Instant): { node: NodeState; effects: NodeEffect[] } {
  const { table: founded, signedGenesis, image, log, signingKey, restarted, retention = KEEP_EVERYTHING } = boot;
  const { newcomer = null, checkpoint = null, inOrder = false, isOfKeyFile = false, alwaysSkips = false } = boot;
  const { tip, candidates, pool } = image;
  const sets = [foundingSet(founded), ...image.sets];
  const table = presentTable(founded, image);
  const height = (tip?.header.height ?? 0) + 1;
  const current = candidates.filter(({ header }) => header.height === height);
  const restored = restore(
    {
      seat: signingKey === null ? null : seatOf(table, signingKey),
      voteFloor: image.voteFloor,
      tip: tip === null ? genesisTip(table) : tipOf(tip.header, tip.blockId),
      tipCertificate: tip?.certificate ?? null,
      slots: image.slots,
      certificates: image.certificates,
      blocks: current,
      // The mempool is not loaded yet. `resume` later tells the consensus core the real number of waiting transactions.
      poolWaiting: 0,
      restarted,
      alwaysSkips,
      revival: image.revival,
      mustHearOthers: isOfKeyFile && tip === null,
    },
    now,
    table,
  );
  const node = createNodeState(
    { table, sets, signedGenesis, signingKey, newcomer, checkpoint, kept: image.kept, retention },
    inOrder,
    restored.state,
    log,
    now.monotonicMs,
  );
  restoreEvidence(
    node,
    boot.evidence ?? image.evidence.map((it) => ({ ...it, signingKey: suspectsOf(node, it)[0] ?? null })),
  );
  node.mempool.submitter = boot.submitter ?? null;
  if (isOfKeyFile && !image.intact) node.seating.mayHaveVoted = true;
  // P19: the store returns pending transactions in the order in which they were accepted.
  const reserved: TxId[] = [];
  for (const { id, tx } of pool) {
    if (isReserved(table.params, tx)) {
      reserved.push(id);
      continue;
    }
    submitToPool(node.pool, id, tx);
    confirm(node.pool, id);
  }
  for (const { blockId, header, txIds, body } of current) {
    const bodies = new Map<TxId, (typeof body)[number]>(txIds.map((id, i) => [id, body[i] as (typeof body)[number]]));
    begin(node.blocks.assembly, blockId, { header, txIds }, (id) => bodies.get(id));
    node.blocks.durable.add(blockId);
  }
  if (tip !== null) node.finalized.recentIds.set(tip.header.height, tip.blockId);
  const fork = image.fork ?? boot.fork;
  return {
    node,
    effects: fork === undefined ? resume(node, image, restored.effects, reserved, now) : startHalted(node, fork, image),
  };
}

/** P24: a validator that has seen a fork never votes again. */
function startHalted(node: NodeState, fork: Fork, image: ChainImage): NodeEffect[] {
  node.core = { ...node.core, mode: { type: "stopped", fork } };
  return [image.fork === undefined ? forkWrite(fork) : { type: "halt", certificates: fork }];
}

/**
 * Resumes the work of the node's previous run, and returns the first effects.
 * @param reserved the IDs of stored client transactions in the namespace that is now reserved for validators (P38). The
 * node reports these transactions as expired.
 */
function resume(
  node: NodeState,
  image: ChainImage,
  effects: readonly Effect[],
  reserved: TxId[],
  now: Instant,
): NodeEffect[] {
  const context: Context = { node, now, out: [], queue: [], features: FEATURES };
  for (const effect of effects) translate(context, effect);
  if (node.catchUp.ancestry !== null) trace(context, { type: "behind", by: node.sync.goal - node.core.tip.height });
  restoreExpired(context, image.expired ?? [], reserved);
  reportUnsendable(context);
  restoreAnswering(context);
  if (image.anchor !== undefined) oweBelowAnchor(context, image.anchor, node.core.tip.height);
  if (!image.intact) context.queue.push({ type: "forgot" });
  context.queue.push({ type: "pool", waiting: proposable(node) });
  if (image.requests !== undefined) restoreRequests(node, image.requests);
  drive(context);
  if (image.requests !== undefined) reviewAsks(context);
  pumpRequests(context, true);
  drive(context);
  return context.out;
}
