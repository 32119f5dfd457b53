/**
 * The receipt of a transaction: one JSON value that proves its exact place offline. The path leads to the log root of
 * the transaction's own block; the headers lead from there to a block with a certificate.
 */
import { toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { type Json, toJson } from "@/lib/protocol/lightClient/json";
import { receiptFormatOf, receiptStepsJson } from "@/lib/protocol/lightClient/receipt";
import { planInclusion } from "@/lib/protocol/merkle/proof";
import { prove } from "@/lib/validator/runtime/proofs";
import type { TableArchive } from "./archive/archive";
import { type ApiRefusal, refuse } from "./problems";
import { notArchived, provenHeads } from "./responses";
import type { ReceiptJson } from "./schemas";

export async function receiptOf(archive: TableArchive, id: TxId): Promise<Result<Json<ReceiptJson>, ApiRefusal>> {
  const place = await archive.find(id);
  if (place === null) return err(refuse("not-final", notArchived(archive, id)));
  const proven = await provenHeads(archive, place.height);
  if (!proven.ok) return proven;
  const { header, descent, certificate } = proven.value;
  const position = place.index - (header.logSize - header.txCount);
  const tx = await archive.transactionAt(place);
  const path = await prove(archive, planInclusion(place.index, header.logSize));
  if (!path.ok) throw new Error(`the archive is damaged at height ${place.height}`);
  const steps = archive.sets.steps.filter((step) => step.header.height <= certificate.height);
  return ok({
    format: receiptFormatOf(archive.signedGenesis),
    networkId: archive.config.networkId,
    txId: id,
    height: place.height,
    index: place.index,
    position,
    sealed: toHex(signedGenesisCodec.encode(archive.signedGenesis)),
    steps: receiptStepsJson({ sealed: archive.signedGenesis, steps, height: place.height, tx }),
    tx: toJson(tx),
    path: path.value.map(toHex),
    headers: [header, ...descent].toReversed().map(toJson),
    certificate: toJson(certificate),
  });
}
