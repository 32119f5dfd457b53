/** Opens a table: its signed genesis is verified before anything else is believed. */
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { RoundtableError } from "@/lib/client/error";
import { notProven, stale } from "@/lib/client/refusals";
import type { Checkpoint, Table } from "@/lib/client/values";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { openRecord } from "@/lib/protocol/lightClient/certificate";
import { genesisHexOf, type KnownGenesis } from "@/lib/protocol/lightClient/receipt";
import { lastSet } from "@/lib/protocol/lightClient/sets";
import type { CheckpointStore } from "./api";
import { checkpointOf, type WantedTable } from "./arguments";
import type { BlocksDeps } from "./blocks";
import { createHeads, type Heads, pointOf } from "./heads";
import { createLineage, type Lineage, type TrustedBlock } from "./lineage";
import { createProver, type Prover } from "./prover";
import { headersForm, read, seatsForm, tableForm } from "./responses";
import type { Transport } from "./transport";

export interface OpenTable extends BlocksDeps {
  readonly heads: Heads;
  readonly genesis: KnownGenesis;
  /** The first height in the gateway's archive, as the gateway reported it. */
  readonly first: number;
}

export interface OpenDeps {
  readonly transport: Transport;
  readonly verifier: Verifier;
  readonly store: CheckpointStore | undefined;
  readonly wanted: WantedTable;
}

/**
 * Resolves only once the server's chain is known to have the link's block, and to go on from the stored checkpoint.
 * @throws RoundtableError `stale` while the server is behind either
 */
export async function openTable({ transport, verifier, store, wanted }: OpenDeps): Promise<OpenTable> {
  const known = checkpointOf(await store?.load());
  const { signedGenesis, first } = read(tableForm, await transport.get(""));
  const opened = await openRecord(signedGenesis, verifier);
  if (!opened.ok) throw notProven(opened.error);
  const table = opened.value;
  const got = `the server's table has network ID ${table.networkId}`;
  if (wanted.networkId !== undefined && wanted.networkId !== table.networkId)
    throw new RoundtableError("wrong-network", `${got}, want ${wanted.networkId}`);
  if (known && known.networkId !== table.networkId)
    throw new RoundtableError(
      "wrong-network",
      `${got}, want ${known.networkId}: the stored checkpoint, and any state that was derived with it, belongs to another table`,
    );
  if (wanted.networkId === undefined && table.genesis.roomCode !== wanted.table)
    throw new RoundtableError(
      "wrong-network",
      `requested table ${wanted.table}, but got table ${table.genesis.roomCode}`,
    );
  const prover = createProver({ transport, verifier, table });
  const lineage = createLineage(transport, prover);
  const { block } = wanted;
  const change = block !== undefined && block.height < first ? await linkedChange(transport, block) : null;
  const linked = block === undefined || change !== null ? null : await linkedBlock(transport, prover, table, block);
  const pinned = change ?? linked;
  if (pinned !== null) await lineage.pin(pinned);
  const heads = createHeads({ transport, prover, lineage, table, linked, known, store });
  if (known !== null) await heads.advance();
  // Every read, receipt and stream proves its headers with this function, so none can leave the checkpoint behind.
  const prove: Lineage["prove"] = async (headers, certificate) => {
    const ids = await lineage.prove(headers, certificate);
    await heads.keep(headers, certificate);
    return ids;
  };
  const genesis = { sealed: signedGenesis, hex: genesisHexOf(signedGenesis), table };
  return { transport, lineage: { ...lineage, prove }, table, genesis, heads, first };
}

/**
 * An archive that starts late still has each block that changed the validator set, and links name such a block. The set in its
 * header signs all that the archive has, so no consistency proof is needed.
 */
async function linkedChange(
  transport: Transport,
  block: NonNullable<WantedTable["block"]>,
): Promise<TrustedBlock | null> {
  const header = read(seatsForm, await transport.get("seats", { from: block.height })).steps[0]?.header;
  const isLinked = header?.height === block.height && blockIdOf(header) === block.blockId;
  return isLinked ? { ...block, seats: header.seatsAfter } : null;
}

/** P34: former validators could sign another chain, which their genesis alone does not tell from the right one. */
async function linkedBlock(
  transport: Transport,
  prover: Prover,
  table: ChainConfig,
  { height, blockId }: NonNullable<WantedTable["block"]>,
): Promise<Checkpoint> {
  const response = read(headersForm, await transport.get("headers", { from: height, count: 1 }));
  const [header] = response.headers;
  if (header === undefined) throw stale(`the gateway lacks block ${height}, which the link names`);
  if (header.height !== height || response.certificate === null)
    throw notProven(`got block ${header.height}, want block ${height} with a certificate`);
  const headers = [header, ...response.descent] as const;
  await prover.certify(headers, response.certificate);
  const found = pointOf(table, headers, response.certificate);
  if (found.blockId === blockId) return found;
  const detail = `the gateway has final block ${found.blockId} at height ${height}, but the link names ${blockId}`;
  throw new RoundtableError("diverged", detail);
}

export function tableView({ lineage, first }: OpenTable): Table {
  const sets = lineage.sets();
  const { networkId, genesis, params } = lastSet(sets);
  const sealedFrom = sets.tables.find((set) => set.params.sealedMax)?.from ?? 1;
  const { roomCode, name, genesisTimeMs, validators } = genesis;
  const { maxTxBytes, sealedMax, evm } = params;
  // E20: a chain keeps its ID when its rules change.
  const chainId = chainIdOf(networkId, genesis.params.evm ?? {});
  return {
    networkId,
    roomCode,
    name,
    genesisTimeMs,
    validators,
    maxTxBytes,
    first,
    ...(sealedMax ? { sealedMax } : {}),
    ...(sealedFrom > 1 && { sealedFrom }),
    ...(evm && { evm: { namespace: evm.namespace, rules: evm.rules ? 2 : 1, chainId, ...(evm.l1 && { l1: evm.l1 }) } }),
  };
}
