/**
 * Responses about final blocks, from the archive. Each contains what proves it or leads there: the certificate of the last
 * block given, or up to 15 later headers (`descent`) that end at a block with a certificate.
 */

import type { FailureKind } from "@/extras/postgres/client/health";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { configOf } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import { genesisBlockId, type Height, type TxId } from "@/lib/protocol/chain/ids";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { toJson } from "@/lib/protocol/lightClient/json";
import { stepsJson } from "@/lib/protocol/lightClient/receipt";
import { planConsistency, planInclusion } from "@/lib/protocol/merkle/proof";
import { coverage } from "@/lib/protocol/merkle/range";
import { tableViewOf } from "@/lib/validator/recording/describe";
import { prove, readNodes } from "@/lib/validator/runtime/proofs";
import type { TableArchive } from "./archive/archive";
import type { ArchivedBlock } from "./archive/reads";
import { type ApiRefusal, refuse } from "./problems";

type Reply<T> = Promise<Result<T, ApiRefusal>>;

/** Headers after the one that is asked for, until a certificate proves them all. */
export const DESCENT_MAX = 15;

/** The fault's own message can name hosts, so a client is told only the state. */
export const databaseRefusal = (kind: FailureKind): ApiRefusal =>
  refuse("not-ready", `the database is in the state "${kind}"; try again later`, { retryAfterMs: 1_000 });

/** The newest block with its certificate. */
export const head = async (archive: TableArchive) =>
  archive.tip.height === 0 && !archive.isRefilling
    ? err(NOTHING_FINAL)
    : headAt(archive, Math.max(1, archive.tip.height));

const NOTHING_FINAL = refuse("not-final", "the table has no final block yet; try again later");

async function headAt(archive: TableArchive, height: Height) {
  const heads = await provenHeads(archive, height);
  if (!heads.ok) return heads;
  const { header, blockId, descent, certificate } = heads.value;
  return ok({
    header: toJson(header),
    blockId,
    certificate: toJson(certificate),
    descent: descent.map(toJson),
  });
}

interface ProvenHead {
  readonly header: Header;
  readonly blockId: string;
  readonly descent: readonly Header[];
  readonly certificate: FinalityCertificate;
}

/** The block of a height and what proves it. */
export async function provenHeads(archive: TableArchive, height: Height): Reply<ProvenHead> {
  const error = validateHeight(archive, height);
  if (error !== undefined) return err(error);
  const heads = await archive.heads(height, 1 + DESCENT_MAX);
  const at = heads.findIndex(({ certificate }) => certificate !== null);
  const [first, last] = [heads[0], heads[at]];
  if (!first || !last?.certificate)
    return err(refuse("not-certified", `no certificate is known yet for heights ${height} to ${height + DESCENT_MAX}`));
  const descent = heads.slice(1, at + 1).map(({ header }) => header);
  return ok({ header: first.header, blockId: first.blockId, descent, certificate: last.certificate });
}

function validateHeight(archive: TableArchive, height: Height): ApiRefusal | undefined {
  const { tip, isRefilling } = archive;
  if (height > tip.height && isRefilling) return databaseRefusal("behind");
  if (height < 1) return refuse("unknown-height", `got height ${height}, want at least 1`);
  if (height > tip.height)
    return refuse("not-final", `block ${height} is not final yet; the latest final height is ${tip.height}`);
  return prunedRefusal(archive, height);
}

/** Refuses a read that starts below an archive's anchor. Lists and streams read height 0 as 1. */
export function prunedRefusal({ first }: TableArchive, height: Height): ApiRefusal | undefined {
  if (Math.max(1, height) >= first) return undefined;
  return refuse("pruned", `block ${height} is pruned; the gateway's archive starts at height ${first}`, { first });
}

export interface Span {
  readonly from: Height;
  readonly count: number;
}

/** The part of a span up to the tip. Another gateway may have written further, and this one could not prove those blocks. */
export const untilTip = ({ tip }: TableArchive, { from, count }: Span): Span => ({
  from,
  count: Math.max(0, Math.min(count, tip.height + 1 - from)),
});

/** What a list ends with: the proof of its last block, and where the next one begins. */
export async function ending(archive: TableArchive, from: Height, last: Pick<Header, "height"> | undefined) {
  if (last === undefined && archive.isRefilling) return err(databaseRefusal("behind"));
  if (last === undefined) return ok({ descent: [], certificate: null, next: from });
  const proven = await provenHeads(archive, last.height);
  if (!proven.ok) return proven;
  const { descent, certificate } = proven.value;
  return ok({ descent: descent.map(toJson), certificate: toJson(certificate), next: last.height + 1 });
}

export async function headers(archive: TableArchive, span: Span) {
  const pruned = prunedRefusal(archive, span.from);
  if (pruned !== undefined) return err(pruned);
  const { from, count } = untilTip(archive, span);
  const found = (await archive.heads(from, count)).map(({ header }) => header);
  const end = await ending(archive, from, found.at(-1));
  return end.ok ? ok({ headers: found.map(toJson), ...end.value }) : end;
}

export async function blocks(archive: TableArchive, { bodies, ...span }: Span & { readonly bodies: boolean }) {
  const pruned = prunedRefusal(archive, span.from);
  if (pruned !== undefined) return err(pruned);
  const { from, count } = untilTip(archive, span);
  const found = await archive.blocks(from, count, bodies);
  const end = await ending(archive, from, found.at(-1)?.header);
  return end.ok ? ok({ blocks: found.map(blockJson), ...end.value }) : end;
}

export const blockJson = ({ header, blockId, txIds, body }: Omit<ArchivedBlock, "certificate">) => ({
  header: toJson(header),
  blockId: blockId as string,
  txIds: txIds as readonly string[],
  body: body?.map(transactionJson) ?? null,
});

/** The same as `toJson`, but several times faster. */
export const transactionJson = ({ version, namespace, salt, payload }: Transaction) => ({
  version,
  namespace,
  salt: salt.length === 0 ? "" : hexOf(salt),
  payload: hexOf(payload),
});

const hexOf = ({ buffer, byteOffset, length }: Bytes): string =>
  Buffer.from(buffer, byteOffset, length).toString("hex");

/** A block with all that is needed to check it against the block before. */
export async function block(archive: TableArchive, height: Height) {
  const proven = await provenHeads(archive, height);
  if (!proven.ok) return proven;
  const [parent, whole] = [(await archive.heads(height - 1, 1))[0], (await archive.blocks(height, 1, true))[0]];
  if (whole === undefined)
    return err(refuse("not-ready", `block ${height} is missing from the archive; try again later`));
  return ok({
    ...blockJson(whole),
    certificate: toJson(proven.value.certificate),
    parent: height === 1 || parent === undefined ? null : toJson(parent.header),
    rangeBefore: await rangeBefore(archive, whole.header),
    descent: proven.value.descent.map(toJson),
  });
}

/** The log before a block, from which its root can be computed (lib/protocol/merkle/range.ts). */
export const rangeBefore = async (archive: TableArchive, { logSize, txCount }: Header): Promise<string[]> =>
  (await readNodes(archive, coverage(0, logSize - txCount))).map(toHex);

/** That a transaction is in the log of a height (P21). */
export async function inclusion(archive: TableArchive, id: TxId, height: Height | undefined) {
  const place = await archive.find(id);
  if (place === null) return err(refuse("unknown-transaction", notArchived(archive, id)));
  const at = height ?? archive.tip.height;
  const found = await headAt(archive, at);
  if (!found.ok) return found;
  const { logSize } = found.value.header;
  if (place.index >= logSize)
    return err(
      refuse(
        "unknown-transaction",
        `got height ${at}, want at least ${place.height}, the height at which the transaction became final`,
      ),
    );
  const path = await prove(archive, planInclusion(place.index, logSize));
  if (!path.ok) throw new Error(path.error.detail);
  return ok({ txId: id as string, index: place.index, path: path.value.map(toHex), ...found.value });
}

/** That the log of a height has only grown until another (P21). */
export async function consistency(archive: TableArchive, first: Height, second: Height) {
  if (first > second)
    return err(refuse("malformed", `got first ${first} and second ${second}, want first to be at most second`));
  const [older, newer] = [await headAt(archive, first), await headAt(archive, second)];
  if (!older.ok) return older;
  if (!newer.ok) return newer;
  const proof = await prove(archive, planConsistency(older.value.header.logSize, newer.value.header.logSize));
  if (!proof.ok) throw new Error(proof.error.detail);
  return ok({ older: older.value, newer: newer.value, proof: proof.value.map(toHex) });
}

/** The changes of the set of validators, each with what proves it by the set before. */
export const seats = async ({ sets, tip }: TableArchive, from: Height) =>
  ok({
    steps: stepsJson(sets.steps.filter(({ header }) => header.height >= from)),
    next: Math.max(from, tip.height + 1),
  });

/** What a table is, and how far it has come. */
export async function table({ config, signedGenesis, first, tip, ...archive }: TableArchive) {
  const [last] = tip.height === 0 ? [] : await archive.heads(tip.height, 1);
  const encoded = toHex(signedGenesisCodec.encode(signedGenesis));
  return ok({
    ...tableViewOf(configOf(config.genesis)),
    params: config.params,
    signedGenesis: encoded,
    first,
    tip: { height: tip.height, id: last?.blockId ?? genesisBlockId(config.networkId) },
    final: tip.logSize,
  });
}

/** The detail for a transaction that the archive lacks. Only a complete archive can tell that it is not final. */
export const notArchived = ({ first }: TableArchive, id: TxId): string =>
  `${id} is not the ID of a final transaction${first > 1 ? ` from height ${first} on; the archive lacks the older blocks` : ""}`;
