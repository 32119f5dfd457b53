/** Verifies finality certificates and the signed genesis (P25, P26). */

import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { type Certificate, validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height } from "@/lib/protocol/chain/ids";
import { openSignedGenesis, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { type Finding, fails, holds } from "./steps";

/**
 * Checks everything but the signatures: the certificate must be a finality certificate for this height and block, and
 * its signers must be a quorum of distinct seats in ascending order.
 */
export function checkForm(certificate: Certificate, table: ChainConfig, height: Height, blockId: BlockId): Finding {
  if (certificate.type !== "finality") return fails(`got a ${certificate.type} certificate, want finality`);
  if (certificate.height !== height) return fails(`got a certificate of height ${certificate.height}, want ${height}`);
  if (certificate.blockId !== blockId)
    return fails(`got a certificate of block ${certificate.blockId}, want ${blockId}`);
  const error = validateCertificate(certificate, table);
  return error === undefined
    ? holds(`${certificate.signers.length} of ${countOf(table.n, "seat")}, quorum is ${table.q}`)
    : fails(error);
}

/** Checks all signatures of a certificate. */
export async function checkSignatures(
  certificate: Certificate,
  table: ChainConfig,
  verifier: Verifier,
): Promise<Finding> {
  const checks = signatureChecks(votesIn(certificate), table);
  const verdicts = await Promise.all(checks.map(({ signature, bytes, key }) => verifier.verify(signature, bytes, key)));
  const wrong = certificate.signers.filter((_, i) => !verdicts[i]);
  return wrong.length === 0
    ? holds(`seats ${certificate.signers.join(", ")} signed`)
    : fails(`got signatures of seats ${wrong.join(", ")} that do not verify`);
}

/** Verifies that all n validators of a genesis have signed it (P25), and returns the chain's configuration. */
export async function openRecord(record: SignedGenesis, verifier: Verifier): Promise<Result<ChainConfig, string>> {
  const opened = openSignedGenesis(record);
  if (!opened.ok) return err(opened.error.detail);
  for (const [seat, { key, bytes, signature }] of opened.value.toVerify.entries())
    if (!(await verifier.verify(signature, bytes, key)))
      return err(`got an acknowledgement that seat ${seat} did not sign`);
  return ok(opened.value.table);
}
