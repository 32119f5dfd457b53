/** Test support: a chain of as many blocks as a test wants, signed by the real keys of a table of four. */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { type Amendable, type Amendment, sortedAmendment } from "@/lib/protocol/chain/amendment";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { LogRoot, PublicKey } from "@/lib/protocol/chain/ids";
import { PARAMS, type Params } from "@/lib/protocol/chain/params";
import type { BlockDetail, SeatStep } from "@/lib/protocol/chain/proof";
import {
  approvalBytes,
  changedSet,
  changeIdOf,
  changeTransaction,
  consentBytes,
  NO_CONSENT,
  type TableChange,
} from "@/lib/protocol/chain/seatChange";
import { stepOf } from "@/lib/protocol/chain/seatStep";
import { stamped } from "@/lib/protocol/chain/stamp";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { genesisTip, tipOf } from "@/lib/protocol/chain/validity";
import { type VrfKey, vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { append, rootOf } from "@/lib/protocol/merkle/range";
import { wideLog } from "@/lib/protocol/merkle/testing/wideLog";
import { certify, headerAfter, type RealTable, realTable } from "./realChain";

type MadeBlock = BlockDetail & { readonly body: readonly Transaction[] };

export interface GrowingChain extends RealTable {
  /** Oldest first. */
  readonly blocks: readonly MadeBlock[];
  /** Adds a final block. */
  add(body: readonly Transaction[]): Promise<MadeBlock>;
  /** The changes of the set of validators so far. */
  readonly steps: readonly SeatStep[];
  /** Adds a block that gives this seat to a new validator. */
  replace(seat: number, keys?: { readonly key: SigningKey; readonly draw: VrfKey }): Promise<MadeBlock>;
  /** Adds a block after which the table has these values (P40). */
  amend(values: Partial<Record<Amendable, number>>, keys?: Amendment["keys"]): Promise<MadeBlock>;
  /** The configuration of the next block. */
  current(): ChainConfig;
  /**
   * A copy of the chain up to `height`, on which a quorum of the genesis validators can sign different later blocks.
   */
  fork(height: number): GrowingChain;
}

export const growingChain = async (params: Partial<Params> = {}, genesisTimeMs?: number): Promise<GrowingChain> =>
  grow(await realTable(params, genesisTimeMs), []);

/**
 * A chain of genesis version 3 that starts as if it already had `height` blocks with `logSize` log entries in total.
 * Those older blocks are never built. {@link wideLog} supplies placeholder entries for their part of the log.
 */
export async function lateChain(height: number, logSize: number): Promise<GrowingChain> {
  const four = await realTable({ dedupWindow: PARAMS.dedupWindow.min });
  return grow(four, [], { ...genesisTip(four.table), height, logSize });
}

export function grow(first: RealTable, begun: readonly MadeBlock[], start = genesisTip(first.table)): GrowingChain {
  const blocks = [...begun];
  const steps: SeatStep[] = [];
  let four = first;
  let range = append(wideLog(start.logSize, []).range(start.logSize), leavesOf(blocks));

  async function add(body: readonly Transaction[], set?: ValidatorSet): Promise<MadeBlock> {
    const parent = blocks.at(-1)?.header ?? null;
    const txIds = body.map((tx) => txIdOf(four.table.networkId, tx));
    const rangeBefore = range.hashes;
    range = append(range, leavesOf([{ txIds }]));
    const tip = parent === null ? start : tipOf(parent, blockIdOf(parent));
    const logRoot = toHex(rootOf(range)) as LogRoot;
    const plain = headerAfter(tip, four, { txIds, body, logRoot });
    const table = set === undefined ? four.table : withSet(four.table, set);
    const header = { ...plain, seatsAfter: table.setHash, seedAfter: stamped(plain.seedAfter, set?.params) };
    const certificate = await certify(four, header);
    const block = { header, blockId: blockIdOf(header), txIds, body, certificate, parent, rangeBefore };
    blocks.push(block);
    if (set !== undefined) steps.push(stepOf(header, certificate, set));
    four = { ...four, table };
    return block;
  }

  const next = () => ({
    before: present(four.table.setHash, "a set that can change"),
    until: start.height + blocks.length + 1,
  });
  const apply = async (change: TableChange, newcomer?: SigningKey) =>
    add([await approved(four, change, newcomer)], changedSet(four.table, change, change.until));

  return {
    ...first,
    blocks,
    steps,
    add: (body) => add(body),
    async replace(seat, keys) {
      const { key, draw } = keys ?? { key: await generateSigningKey(crypto.subtle), draw: vrfKey(vrfKeygen()) };
      const newcomer = {
        signingKey: toHex(key.publicKey) as PublicKey,
        vrfKey: toHex(draw.publicKey) as PublicKey,
        name: `newcomer ${blocks.length}`,
      };
      const block = await apply({ type: "replace", ...next(), seat, newcomer }, key);
      four = { ...four, keys: four.keys.with(seat, key), draws: four.draws.with(seat, draw) };
      return block;
    },
    amend(named, keys = []) {
      const values = Object.entries(named).map(([name, value]) => ({ name, value }));
      return apply({ type: "amend", ...next(), amendment: sortedAmendment({ values, keys }) });
    },
    current: () => four.table,
    fork: (height) => grow(first, blocks.slice(0, height - start.height), start),
  };
}

/** P29: the transaction that carries a change, approved by three of the four validators. */
async function approved({ table, keys }: RealTable, change: TableChange, newcomer?: SigningKey): Promise<Transaction> {
  const id = changeIdOf(table.networkId, change);
  const approvals = [0, 1, 2].map(async (seat) => {
    const vote = { seat, vouched: true };
    return { ...vote, signature: await present(keys[seat], "a key of each seat").sign(approvalBytes(id, vote)) };
  });
  return changeTransaction({
    change,
    consent: (await newcomer?.sign(consentBytes(id))) ?? NO_CONSENT,
    approvals: await Promise.all(approvals),
  });
}

/** The leaves that blocks add to the log. */
export const leavesOf = (blocks: readonly Pick<BlockDetail, "txIds">[]): readonly Bytes[] =>
  blocks.flatMap(({ txIds }) => txIds.map((id) => leafHash(fromHex(id))));
