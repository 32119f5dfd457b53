/** Test support: protocol values from the gateway's JSON, for the checks of lib/protocol/lightClient. */

import type { CertificateJson, HeaderJson, TransactionJson } from "@/extras/gateway/schemas";
import { fromHex } from "@/lib/base/bytes";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export const headerIn = (json: HeaderJson): Header => ({
  ...json,
  parentId: json.parentId as Header["parentId"],
  commitmentProof: fromHex(json.commitmentProof),
  seedAfter: json.seedAfter as Header["seedAfter"],
  logRoot: json.logRoot as Header["logRoot"],
  namespaceRoot: json.namespaceRoot as Header["namespaceRoot"],
  seatsAfter: json.seatsAfter as Header["seatsAfter"],
});

export const certificateIn = (json: CertificateJson): FinalityCertificate => ({
  ...json,
  blockId: json.blockId as FinalityCertificate["blockId"],
  signatures: json.signatures.map(fromHex),
});

export const transactionIn = ({ salt, payload, ...json }: TransactionJson): Transaction => ({
  ...json,
  salt: fromHex(salt),
  payload: fromHex(payload),
});
