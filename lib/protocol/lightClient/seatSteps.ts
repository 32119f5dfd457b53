/**
 * Verifies a chain's validator set changes (P30). Each set takes effect at a height (`from`), and may certify only
 * blocks at or above that height. Each header names the set for the next height by its hash (`seatsAfter`). A change is
 * therefore proven by a header that names the new set, and a certificate of the old set for that header.
 */
import { err, ok, type Result } from "@/lib/base/result";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import { provesParams } from "@/lib/protocol/chain/stamp";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { checkForm, checkSignatures } from "./certificate";

/**
 * P40: whether each validator set change must include the table's amended parameters. This has no effect if the
 * parameters were never amended.
 * - "required": a change that omits the amended parameters is invalid.
 * - "optional": a change may omit the parameters, as the changes in a receipt usually do. The resulting `ChainConfig`
 *   then has the correct validators, but its `params` may be wrong.
 */
export type StepParams = "required" | "optional";

/**
 * Verifies a sequence of validator set changes, each against the set before it. Returns the configuration after the
 * last change, or the error of the first change that is invalid.
 */
export async function followSeats(
  table: ChainConfig,
  steps: readonly SeatStep[],
  verifier: Verifier,
  params: StepParams = "required",
): Promise<Result<ChainConfig, string>> {
  let config = table;
  for (const step of steps) {
    if ((params === "required" || step.params !== undefined) && !provesParams(step.header.seedAfter, step.params))
      return err(`got parameters that block ${step.header.height} does not name, want those of the table's amendments`);
    const next = await stepTo(config, step, verifier);
    if (!next.ok) return next;
    config = next.value;
  }
  return ok(config);
}

async function stepTo(table: ChainConfig, step: SeatStep, verifier: Verifier): Promise<Result<ChainConfig, string>> {
  if (table.setHash === null) return err("got a validator set change, but this table has a fixed validator set");
  const { header, certificate } = step;
  const next = withSet(table, setOfStep(step));
  if (header.seatsAfter !== next.setHash)
    return err(`got validator set ${next.setHash}, want ${header.seatsAfter} after height ${header.height}`);
  if (next.setHash === table.setHash)
    return err(`got an unchanged validator set at height ${header.height}, want a change`);
  const error = await validateCertified(table, header, certificate, verifier);
  return error === undefined ? ok(next) : err(error);
}

async function validateCertified(
  table: ChainConfig,
  header: Header,
  certificate: FinalityCertificate,
  verifier: Verifier,
): Promise<string | undefined> {
  if (header.height < table.from)
    return `got a validator set change at height ${header.height}, want at least ${table.from}`;
  const form = checkForm(certificate, table, header.height, blockIdOf(header));
  if (!form.ok) return form.found;
  const signed = await checkSignatures(certificate, table, verifier);
  return signed.ok ? undefined : signed.found;
}
