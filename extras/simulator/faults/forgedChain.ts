/** P34: builds the disk of a chain that leaves the real chain at an old height, and that former validators have signed. */

import { genesisDisk } from "@/extras/simulator/hosts/disk";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import type { SetBook } from "@/extras/simulator/oracle/state";
import { cryptoOf, identityOf, keyIndexOf, signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random } from "@/extras/simulator/world/random";
import type { World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { changeTransaction, pendingChange } from "@/lib/protocol/chain/seatChange";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { EMPTY_LOG, growLog, type Log } from "@/lib/validator/machine/state/log";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { type MemoryTables, writeTo } from "@/lib/validator/storage/tables";

/** Keys from this index on belong to no host, so the forger may use them. */
const OWN_KEYS_FROM = 32;

interface Chain {
  readonly disk: MemoryTables;
  table: ChainConfig;
  log: Log;
}

const isFormer = ({ oracle }: World, key: number): boolean => !latestSet(oracle).keys.includes(key);

/** The earlier validator sets in which the validators that have left are a quorum. */
export const forgeableSets = (world: World): SetBook[] =>
  world.oracle.sets.filter(({ keys }) => keys.filter((key) => isFormer(world, key)).length >= quorumOf(keys.length));

/** A disk with the real blocks up to this height. */
export const realDisk = (world: World, height: Height): MemoryTables => realChain(world, height).disk;

function realChain(world: World, height: Height): Chain {
  const chain = { disk: genesisDisk(world), table: world.table, log: EMPTY_LOG };
  for (const block of world.oracle.archive.slice(0, height)) append(chain, block);
  return chain;
}

function append(chain: Chain, block: FinalBlock): void {
  const { header, txIds, body } = block;
  const isChange = header.seatsAfter !== chain.table.setHash;
  const set = isChange ? present(pendingChange(chain.table, header.height, body?.[0]), "a change").set : undefined;
  const { log, tiles } = growLog(chain.log, txIds);
  writeTo(chain.disk, { final: { blocks: [block], tiles, ...(set && { set }) } });
  chain.log = log;
  if (set !== undefined) chain.table = withSet(chain.table, set);
}

/**
 * The forged blocks start at height `from`. In many chains they have the real transactions, and differ only in their
 * timestamps, so that the log root does not tell them from the real blocks.
 */
export function forgedDisk(world: World, random: Random, from: Height): MemoryTables {
  const { archive } = world.oracle;
  const chain = realChain(world, from - 1);
  const tactic = world.config.forgery?.tactic;
  const isForAnchor = tactic === "late anchor";
  const isCopy = tactic === "true outline" || (!isForAnchor && chance(random, 0.5));
  const longest = archive.length + 80;
  const until = isForAnchor
    ? longest
    : pick(random, [integer(random, from, archive.length), archive.length + 3, longest]);
  const changes = isForAnchor ? 0.1 : pick(random, [0, 0, 0.1]);
  for (let height = from; height <= until; height++) {
    const body = isCopy ? archive[height - 1]?.body : null;
    if (body && pendingChange(chain.table, height, body[0]) === null) forge(world, chain, body);
    else if (chance(random, changes)) forge(world, chain, [ownChange(world, chain.table, height)]);
    else forge(world, chain, ownTransactions(height, Math.min(4, world.table.params.maxBlockTxs)));
  }
  return chain.disk;
}

/** Another block that makes the change of the real block at this height. */
export function forgedChange(world: World, height: Height): FinalBlock {
  const chain = realChain(world, height - 1);
  forge(world, chain, present(world.oracle.archive[height - 1]?.body, "the body of a change"));
  return present(chain.disk.blocks.at(-1), "the forged change");
}

function forge(world: World, chain: Chain, body: readonly Transaction[]): void {
  const { table, disk } = chain;
  const height = disk.blocks.length + 1;
  const { archive } = world.oracle;
  const model = present(archive[height - 1] ?? archive.at(-1), "a real block").header;
  const parent = disk.blocks.at(-1);
  const txIds = txIdsOf(table.networkId, body);
  const grown = growLog(chain.log, txIds);
  const set = pendingChange(table, height, body[0])?.set;
  const header: Header = {
    ...model,
    height,
    parentId: parent?.blockId ?? present(archive[0], "the first block").header.parentId,
    timestampMs: Math.max(model.timestampMs, parent?.header.timestampMs ?? 0) + 1,
    proposer: model.proposer % table.n,
    txCount: body.length,
    logSize: grown.log.range.size,
    logRoot: grown.root,
    ...extensionOf(table, txIds, body),
    ...(set && { seatsAfter: setHashOf(table.networkId, set) }),
  };
  const vote = { type: "finality", height, round: header.round, blockId: blockIdOf(header) } as const;
  const signers = heldSeats(world, table);
  const { sign } = cryptoOf(world.config.tier);
  const signatures = signers.map(([seat, key]) => sign(signerOf(key), signedBytes(table.networkId, { ...vote, seat })));
  const certificate = { ...vote, signers: signers.map(([seat]) => seat), signatures };
  append(chain, { blockId: vote.blockId, header, txIds, body, certificate, certified: true });
}

/** A quorum of seats whose keys the forger has, each with its key. */
const heldSeats = (world: World, { validators, q }: ChainConfig) =>
  [...validators.map(({ signingKey }) => keyIndexOf(signingKey)).entries()]
    .filter(([, key]) => isFormer(world, key))
    .slice(0, q);

/** Sync trusts the certificate of a change, and does not verify the approvals. */
function ownChange(world: World, table: ChainConfig, height: Height): Transaction {
  const [seat, key] = present(heldSeats(world, table)[0], "a seat of the forger");
  const newcomer = identityOf(key === OWN_KEYS_FROM ? key + 1 : OWN_KEYS_FROM, "forger");
  const signature = new Uint8Array(64);
  return changeTransaction({
    change: { type: "replace", before: present(table.setHash, "a set hash"), until: height, seat, newcomer },
    consent: signature,
    approvals: Array.from({ length: table.q }, (_, by) => ({ seat: by, vouched: true, signature })),
  });
}

const ownTransactions = (height: Height, count: number): Transaction[] =>
  Array.from({ length: count }, (_, i) => ({
    version: 1,
    namespace: 5,
    salt: Uint8Array.of(i),
    payload: Uint8Array.of(height >> 8, height),
  }));
