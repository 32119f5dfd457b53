/** Test support: a table of four with real keys, its first block with five transactions, and the proof of each. */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import { type ChainConfig, type Genesis, networkIdOf, openChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { LogRoot, PublicKey } from "@/lib/protocol/chain/ids";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import type { Params } from "@/lib/protocol/chain/params";
import type { BlockDetail, InclusionBundle } from "@/lib/protocol/chain/proof";
import { nextSeed, vrfAlpha } from "@/lib/protocol/chain/seed";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { sampleTable, unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { genesisTip, type Tip } from "@/lib/protocol/chain/validity";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { type VrfKey, vrfKey, vrfKeygen, vrfProofToHash, vrfProve } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { append, EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import { referenceInclusion } from "@/lib/protocol/merkle/testing/reference";

export interface RealChain {
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly block: BlockDetail;
  readonly bundles: readonly InclusionBundle[];
}

/** The seats that sign every certificate. */
const SIGNERS = [0, 1, 3] as const;

/**
 * @param forged header fields that a dishonest quorum signs in place of the correct ones
 * @param texts the payloads of the block's transactions
 */
export async function realChain(forged: Partial<Header> = {}, texts = ["a", "b", "c", "d", "e"]): Promise<RealChain> {
  const four = await realTable();
  const { table, signedGenesis } = four;
  const body = texts.map((text) => txOf(text));
  const txIds = body.map((tx) => txIdOf(table.networkId, tx));
  const leaves = txIds.map((id) => leafHash(fromHex(id)));
  const root = toHex(rootOf(append(EMPTY_RANGE, leaves))) as LogRoot;
  const header = { ...headerAfter(genesisTip(table), four, { txIds, body, logRoot: root }), ...forged };
  const certificate = await certify(four, header);
  const block = { header, blockId: blockIdOf(header), txIds, body, certificate, parent: null, rangeBefore: [] };
  const bundles = body.map((tx, index) => ({
    sealed: signedGenesis,
    tx,
    txId: txIds[index] as (typeof txIds)[number],
    index,
    path: referenceInclusion(index, leaves),
    header,
    certificate,
  }));
  return { table, signedGenesis, block, bundles };
}

export const txOf = (text: string, namespace = 0): Transaction => unsaltedTx(new TextEncoder().encode(text), namespace);

/** A started table of four, and the keys of its seats. */
export interface RealTable extends Pick<RealChain, "table" | "signedGenesis"> {
  readonly keys: readonly SigningKey[];
  readonly draws: readonly VrfKey[];
  /** The secret keys of the VRF keys in `draws`. They also decrypt the seats' shares of envelopes. */
  readonly vrfSecrets: readonly Uint8Array<ArrayBuffer>[];
}

export async function realTable(params: Partial<Params> = {}, genesisTimeMs?: number): Promise<RealTable> {
  const keys = await Promise.all([0, 1, 2, 3].map(() => generateSigningKey(crypto.subtle)));
  const vrfSecrets = [0, 1, 2, 3].map(() => vrfKeygen());
  const draws = vrfSecrets.map((secret) => vrfKey(secret));
  const genesis: Genesis = {
    ...sampleTable(4, params).genesis,
    ...(genesisTimeMs !== undefined && { genesisTimeMs }),
    roomCode: "7QK4MZ2X",
    validators: keys.map(({ publicKey }, seat) => ({
      signingKey: toHex(publicKey) as PublicKey,
      vrfKey: toHex((draws[seat] as VrfKey).publicKey) as PublicKey,
      name: `seat ${seat}`,
    })),
  };
  const opened = openChainConfig(genesis);
  if (!opened.ok) throw new Error(opened.error.detail);
  const bytes = acknowledgementBytes(networkIdOf(genesis), 0);
  const acknowledgements = await Promise.all(keys.map((key) => key.sign(bytes)));
  return { table: opened.value, signedGenesis: { genesis, attempt: 0, acknowledgements }, keys, draws, vrfSecrets };
}

/** The header of a block of round 0, in which seat `(height − 1) mod 4` commits (P4). */
export function headerAfter(
  parent: Tip,
  { table, draws }: Pick<RealTable, "table" | "draws">,
  { txIds, body, logRoot }: Pick<BlockDetail, "txIds"> & { body: readonly Transaction[]; logRoot: LogRoot },
): Header {
  const height = parent.height + 1;
  const committer = draws[committerOf(table, height, 0)] as VrfKey;
  const commitmentProof = vrfProve(committer, vrfAlpha(table.networkId, height, 0, parent.seed));
  const beta = vrfProofToHash(commitmentProof);
  if (!beta.ok) throw new Error(beta.error);
  return {
    height,
    round: 0,
    parentId: parent.id,
    timestampMs: parent.timestampMs + 1,
    proposer: proposerOf(table, beta.value),
    commitmentProof,
    seedAfter: nextSeed(parent.seed, beta.value),
    txCount: body.length,
    logSize: parent.logSize + body.length,
    logRoot,
    ...extensionOf(table, txIds, body),
  };
}

/** The certificate of a block that became final in round 0. */
export async function certify(
  { table, keys }: Pick<RealTable, "table" | "keys">,
  header: Header,
): Promise<FinalityCertificate> {
  const slot = { type: "finality", height: header.height, round: 0, blockId: blockIdOf(header) } as const;
  const signatures: Bytes[] = [];
  for (const seat of SIGNERS) {
    const bytes = signedBytes(table.networkId, { ...slot, seat });
    signatures.push(await (keys[seat] as SigningKey).sign(bytes));
  }
  return { ...slot, signers: SIGNERS, signatures };
}
