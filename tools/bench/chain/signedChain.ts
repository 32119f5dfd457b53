/** Generates a valid chain of any length: linked blocks, their Merkle log, and certificates signed by a quorum. */
import { assert } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, FIXED_SET_VERSION, openChainConfig } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { AWAY_MS, type Params, PRESETS } from "@/lib/protocol/chain/params";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { type FinalityVote, signedBytes } from "@/lib/protocol/chain/votes";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { nextBlock, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import type { WriteBatch } from "@/lib/validator/records/writes";

const TXS_PER_BLOCK = 10;

export interface World {
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly keys: readonly SigningKey[];
  /** The VRF secret key of each seat. */
  readonly vrfSecrets: readonly Bytes[];
}

export interface WorldShape {
  /** The genesis version, which determines whether the validator set can change. */
  readonly version: number;
  readonly seats: number;
  readonly roomCode: string;
  readonly genesisTimeMs: number;
  readonly params?: Partial<Params>;
}

const FOUR_SEATS: WorldShape = { version: FIXED_SET_VERSION, seats: 4, roomCode: "BENCH000", genesisTimeMs: 0 };

export async function foundWorld(shape: WorldShape = FOUR_SEATS): Promise<World> {
  const { version, seats, roomCode, genesisTimeMs, params } = shape;
  const keys = await Promise.all(Array.from({ length: seats }, () => generateSigningKey(globalThis.crypto.subtle)));
  const vrfSecrets = keys.map(() => vrfKeygen());
  const genesis = {
    version,
    roomCode,
    name: "a long chain",
    params: { ...PRESETS.live, ...(version !== FIXED_SET_VERSION && { awayMs: AWAY_MS }), ...params },
    genesisTimeMs,
    validators: keys.map(({ publicKey }, seat) => ({
      signingKey: toHex(publicKey) as PublicKey,
      vrfKey: toHex(vrfKey(vrfSecrets[seat] as Bytes).publicKey) as PublicKey,
      name: `seat ${seat}`,
    })),
  } as const;
  const opened = openChainConfig(genesis);
  assert(opened.ok, "a genesis of fresh keys is good");
  const bytes = acknowledgementBytes(opened.value.networkId, 0);
  const acknowledgements = await Promise.all(keys.map((key) => key.sign(bytes)));
  return { table: opened.value, signedGenesis: { genesis, attempt: 0, acknowledgements }, keys, vrfSecrets };
}

type Last = Pick<TestBlock, "tip"> & { readonly log: TestBlock["grown"]["log"] };

export interface ChainWriter {
  /** Adds blocks to the store until the chain has this height. */
  growTo(store: { write(batch: WriteBatch): Promise<unknown> }, height: number): Promise<void>;
}

export interface ChainShape {
  readonly txBytes: number;
  /** Every n-th block gets a certificate, which also proves the blocks before it (P22). */
  readonly certifiedEvery: number;
  /** The number of blocks per write. */
  readonly atOnce: number;
  /** The difference between the timestamps of consecutive blocks. Default: 1. */
  readonly everyMs?: number;
  /** The number of transactions in a block. Default: 10. */
  readonly txsAt?: (height: number) => number;
}

export function createChainWriter(
  world: World,
  { txBytes, certifiedEvery, atOnce, everyMs = 1, txsAt = () => TXS_PER_BLOCK }: ChainShape,
): ChainWriter {
  let last: Last = { tip: genesisTip(world.table), log: EMPTY_LOG };

  async function next(isCertified: boolean): Promise<TestBlock> {
    const height = last.tip.height + 1;
    const body = Array.from({ length: txsAt(height) }, (_, i) => txOf(`${height} ${i}`, txBytes));
    const made = nextBlock(world.table, last, body, {
      proposer: height % world.table.n,
      timestampMs: last.tip.timestampMs + everyMs,
    });
    last = { tip: made.tip, log: made.grown.log };
    return isCertified ? { ...made, certificate: await certify(world, made) } : made;
  }

  return {
    async growTo(store, height) {
      while (last.tip.height < height) {
        const until = Math.min(height, last.tip.height + atOnce);
        const blocks = [];
        const tiles = new Map<string, TestBlock["grown"]["tiles"][number]>();
        while (last.tip.height < until) {
          const certified = (last.tip.height + 1) % certifiedEvery === 0 || last.tip.height + 1 === height;
          const { grown, tip: _, certificate, ...block } = await next(certified);
          blocks.push({ ...block, certified, certificate: certified ? certificate : null });
          for (const tile of grown.tiles) tiles.set(`${tile.tier}/${tile.column}`, tile);
        }
        await store.write({ final: { blocks, tiles: [...tiles.values()] }, voteFloor: until + 1 });
      }
    },
  };
}

async function certify(
  { table, keys }: World,
  { header, blockId }: Pick<TestBlock, "header" | "blockId">,
): Promise<FinalityCertificate> {
  const { height, round } = header;
  const votes = await Promise.all(
    keys.slice(0, table.q).map(async (key, seat): Promise<FinalityVote> => {
      const vote = { type: "finality", height, round, seat, blockId } as const;
      return { ...vote, signature: await key.sign(signedBytes(table.networkId, vote)) };
    }),
  );
  return certificateFrom(votes) as FinalityCertificate;
}
