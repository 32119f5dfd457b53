/** Receipts, verified: from a table's gateway or from a file. */

import { RoundtableError } from "@/lib/client/error";
import { malformed, notProven } from "@/lib/client/refusals";
import type { Receipt } from "@/lib/client/values";
import type { Header } from "@/lib/protocol/chain/header";
import type { Receipt as Proof } from "@/lib/protocol/chain/proof";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { checkpointResultOf } from "@/lib/protocol/lightClient/checkpoint";
import {
  anyReceiptFromText,
  isOpened,
  openedReceiptToText,
  verifyAnyReceipt,
} from "@/lib/protocol/lightClient/openedReceipt";
import { type KnownGenesis, receiptFromJson, receiptToText } from "@/lib/protocol/lightClient/receipt";
import { identityOf } from "./arguments";
import type { BlocksDeps } from "./blocks";
import type { Sender } from "./sealed/sender";
import { createCachingVerifier } from "./verifier";

/** Shared by all calls of `verifyReceipt`. */
let offline: Verifier | undefined;

/** Verifies the text of a receipt without any server. */
export async function verifyReceipt(text: string, wanted: { readonly networkId: string }): Promise<Receipt> {
  if (typeof text !== "string") throw malformed(`got a receipt of type ${typeof text}, want the JSON text as a string`);
  const { networkId, checkpoint } = identityOf(wanted?.networkId);
  const read = anyReceiptFromText(text);
  if (!read.ok) throw notProven(read.error);
  offline ??= createCachingVerifier();
  const receipt = await proven(read.value, networkId, offline);
  if (checkpoint === null) return receipt;
  const checkpointResult = checkpointResultOf(read.value, checkpoint);
  if (checkpointResult === "connected") return receipt;
  const block = `block ${checkpoint.height}, which the link names`;
  if (checkpointResult === "contradicted") throw new RoundtableError("diverged", `the receipt contradicts ${block}`);
  throw notProven(
    `the receipt does not contain ${block}; use getReceipt, which fetches the headers between the two blocks`,
  );
}

export type ReceiptDeps = BlocksDeps & { readonly genesis: KnownGenesis; readonly sender: Pick<Sender, "noteFinal"> };

/** Verifies a gateway's receipt: it must be that of transaction `id`, in the chain that the client trusts. */
export async function openReceipt(
  response: unknown,
  id: string,
  { table, genesis, lineage, sender }: ReceiptDeps,
  verifier: Verifier,
): Promise<Receipt> {
  const read = receiptFromJson(response, genesis);
  if (!read.ok) throw notProven(read.error);
  const receipt = await proven(read.value, table.networkId, verifier, genesis);
  if (receipt.txId !== id)
    throw notProven(`requested the receipt of transaction ${id}, but got the receipt of ${receipt.txId}`);
  await lineage.prove(read.value.headers.toReversed(), read.value.certificate);
  sender.noteFinal(id, read.value.headers.at(-1) as Header);
  return receipt;
}

async function proven(proof: Proof, networkId: string, verifier: Verifier, known?: KnownGenesis): Promise<Receipt> {
  if (proof.networkId !== networkId)
    throw new RoundtableError("wrong-network", `the receipt belongs to network ${proof.networkId}, want ${networkId}`);
  let found = "";
  const emit = (step: { readonly name: string; readonly found: string }): void => {
    found = `${step.name}: ${step.found}`;
  };
  if (!(await verifyAnyReceipt(proof, verifier, () => 0, emit, known))) throw notProven(found);
  const { txId, height, index, position, tx } = proof;
  const place = { networkId, txId, height, index, position, tx };
  if (isOpened(proof)) return { text: openedReceiptToText(proof), ...place, opened: proof.opening.payload };
  return { text: receiptToText(proof, known), ...place };
}
