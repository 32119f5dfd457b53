/** Test support: writes the past of a table of genesis version 3, with real signatures and validator set changes. */
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import {
  approvalBytes,
  changedSet,
  changeIdOf,
  changeTransaction,
  consentBytes,
} from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { setHashOf, type ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { openTiles, tileKey } from "@/lib/protocol/merkle/tiles";
import { EMPTY_LOG, openLog } from "@/lib/validator/machine/state/log";
import { nextBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import type { TileWrite, WriteBatch } from "@/lib/validator/records/writes";
import type { SeatKeys } from "@/lib/validator/runtime/messageVerifier";

/** Each method returns the write that stores one more block. */
export interface AgedChain {
  /** @param body the transactions, or how many new ones to make */
  add(body: number | readonly Transaction[]): Promise<WriteBatch>;
  replace(seat: number, newcomer: SeatKeys): Promise<WriteBatch>;
  /** An anchor after `height` blocks and `logSize` entries that never existed. The Merkle edge is arbitrary bytes. */
  startAt(height: number, logSize: number): Promise<WriteBatch>;
}

/** @param keys the keys of all present and future validators */
export function createAgedChain(founded: ChainConfig, keys: readonly SeatKeys[]): AgedChain {
  let table = founded;
  let last = { tip: genesisTip(table), log: EMPTY_LOG };
  const signerOf = (seat: number) =>
    present(
      keys.find(({ signing }) => toHex(signing.publicKey) === table.validators[seat]?.signingKey),
      "the keys of a seat",
    ).signing;
  const byQuorum = <T>(sign: (seat: number) => Promise<T>) =>
    Promise.all(Array.from({ length: table.q }, (_, seat) => sign(seat)));

  async function write(body: readonly Transaction[], set?: ValidatorSet, edge?: TileWrite[]): Promise<WriteBatch> {
    const change = set && { seatsAfter: setHashOf(table.networkId, set) };
    const { grown, tip, ...block } = nextBlock(table, last, body, { proposer: 0, ...change });
    const votes = await byQuorum(async (seat) => {
      const vote = { type: "finality", height: tip.height, round: 0, seat, blockId: tip.id } as const;
      return { ...vote, signature: await signerOf(seat).sign(signedBytes(table.networkId, vote)) };
    });
    last = { tip, log: grown.log };
    if (set !== undefined) table = withSet(table, set);
    const blocks = [{ ...block, certificate: certificateFrom(votes) as FinalityCertificate }];
    const tiles = [...new Map([...(edge ?? []), ...grown.tiles].map((tile) => [tileKey(tile), tile])).values()];
    return { final: { blocks, tiles, ...(set && { set }), ...(edge && { anchor: true }) }, voteFloor: tip.height + 1 };
  }

  return {
    add: (body) =>
      write(
        typeof body === "number" ? Array.from({ length: body }, (_, i) => txOf(`${last.tip.height + 1} ${i}`)) : body,
      ),
    async replace(seat, { signing, vrf }) {
      const height = last.tip.height + 1;
      const [signingKey, vrfKey] = [toHex(signing.publicKey) as PublicKey, toHex(vrf.publicKey) as PublicKey];
      const newcomer = { signingKey, vrfKey, name: `joined at ${height}` };
      const before = present(table.setHash, "the hash of a set that can change");
      const change = { type: "replace", before, until: height, seat, newcomer } as const;
      const id = changeIdOf(table.networkId, change);
      const approvals = await byQuorum(async (by) => {
        const approval = { seat: by, vouched: true };
        return { ...approval, signature: await signerOf(by).sign(approvalBytes(id, approval)) };
      });
      const tx = changeTransaction({ change, consent: await signing.sign(consentBytes(id)), approvals });
      return write([tx], changedSet(table, change, height));
    },
    startAt(height, logSize) {
      const edge = openTiles(logSize).map(({ tile, bytes }) => ({ ...tile, bytes: new Uint8Array(bytes).fill(7) }));
      const log = present(openLog(logSize, new Map(edge.map((tile) => [tileKey(tile), tile.bytes]))), "the log");
      last = { tip: { ...last.tip, height, logSize }, log };
      return write([txOf("the anchor")], undefined, edge);
    },
  };
}
