/**
 * Verifies blocks and proofs in this page, on the bytes that the validator or a file provides, without trusting either.
 * It starts from the signed genesis, whose n signatures it verifies first (P25).
 */

import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { NodeError } from "@/lib/client/nodeError";
import type { Tab } from "@/lib/page/state/tab";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockDetail, InclusionBundle, Receipt } from "@/lib/protocol/chain/proof";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createVerifier, type Verifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "@/lib/protocol/lightClient/block";
import { openRecord } from "@/lib/protocol/lightClient/certificate";
import { type Growth, tamperedGrowth, verifyGrowth } from "@/lib/protocol/lightClient/growth";
import { isOpened, openedReceiptToText } from "@/lib/protocol/lightClient/openedReceipt";
import {
  entryOf,
  openedPayloadOf,
  PROOF_FILE_BYTES_MAX,
  type ProofFile,
  proofFromText,
  provesEnvelope,
  verifyProof,
} from "@/lib/protocol/lightClient/proofFile";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { afterStep, decidingSet, firstSet, type KnownSets, lastSet } from "@/lib/protocol/lightClient/sets";
import { type CheckStep, type Finding, fails, holds, runChecks } from "@/lib/protocol/lightClient/steps";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";

/** Re-exported for components, which only pass these values to a check. */
export type { InclusionBundle, ProofFile, Receipt };
export { entryOf, openedPayloadOf, PROOF_FILE_BYTES_MAX, provesEnvelope, tamperedGrowth };

/** A step that is unknown has not failed: this page lacks what it needs for the check. */
export type PageStep = CheckStep & { readonly isUnknown?: boolean };

type Emit = (step: PageStep) => void;

const unknown = (why: string) => ({ ok: false, isUnknown: true, found: why });

const nowMs = () => performance.now();
/** One verifier for the page, because it caches imported keys. It also works without WebCrypto. */
let shared: Verifier | null = null;
function verifier(): Verifier {
  shared ??= createVerifier(globalThis.crypto?.subtle);
  return shared;
}

/** Reports each step; true if the block is valid. */
export async function checkBlock(tab: Tab, detail: BlockDetail, record: SignedGenesis, emit: Emit): Promise<boolean> {
  const sets = await opened(tab, record, emit);
  if (sets === null) return false;
  return verifyBlock(detail, decidingSet(sets, detail.header) ?? lastSet(sets), verifier(), nowMs, emit);
}

/** Reports each step; true if the newer log extends the older one. */
export async function checkGrowth(tab: Tab, growth: Growth, record: SignedGenesis, emit: Emit): Promise<boolean> {
  const sets = await opened(tab, record, emit);
  return sets !== null && verifyGrowth(growth, sets, verifier(), nowMs, emit);
}

/** Derives the validator sets, starting from the genesis. Each change is verified against the previous set (P30). */
async function opened({ session }: Tab, record: SignedGenesis, emit: Emit): Promise<KnownSets | null> {
  const fromMs = nowMs();
  const table = await openRecord(record, verifier());
  const found = table.ok
    ? `all ${countOf(table.value.n, "seat")} signed the genesis of network ${table.value.networkId}`
    : table.error;
  emit({ name: "acknowledgements", ok: table.ok, found, tookMs: nowMs() - fromMs });
  if (!table.ok) return null;
  let sets = firstSet(table.value);
  if (session.store.getState().view.past.length === 0) return sets;
  const steps = await inspect(session).seatSteps(1).catch(messageOf);
  if (typeof steps === "string") {
    emit({ name: "validators", ...unknown(`got no changes to verify: ${steps}`), tookMs: nowMs() - fromMs });
    return null;
  }
  for (const step of steps) {
    const next = await afterStep(sets, step, verifier());
    if (next.ok) sets = next.value;
    else {
      emit({ name: "validators", ok: false, found: next.error, tookMs: nowMs() - fromMs });
      return null;
    }
  }
  const changes = `after ${countOf(steps.length, "change")}`;
  emit({ name: "validators", ok: true, found: changes, tookMs: nowMs() - fromMs });
  return sets;
}

/**
 * Reports each step; true if the proof is valid. P34: after this table's validator set has changed, former validators
 * could sign a proof that is valid in isolation. The proof's block must therefore also match the block that this tab's
 * validator has.
 * @param allowsUnknown true to accept a proof of another table, which an attacker can create
 */
export async function checkProof(
  { session }: Pick<Tab, "session">,
  proof: ProofFile,
  emit: Emit,
  allowsUnknown = false,
): Promise<boolean> {
  if (!(await verifyProof(proof, verifier(), nowMs, emit))) return false;
  const { record, view } = session.store.getState();
  const networkId = networkIdOf(proof.sealed.genesis);
  if (record === null && !allowsUnknown)
    return runChecks(
      [["network", () => unknown(`got network ${networkId}, and this page has no table to compare it with`)]],
      nowMs,
      emit,
    );
  if (record === null || networkIdOf(record.genesis) !== networkId) {
    const found = `got network ${networkId}, which is not this tab's table: check the proof in a tab of the table that you expect`;
    return allowsUnknown || runChecks([["network", async () => fails(found)]], nowMs, emit);
  }
  if (view.seatedFrom <= 1) return true;
  return runChecks([["own chain", () => compareWithOwn(session, entryOf(proof).header)]], nowMs, emit);
}

async function compareWithOwn(session: Tab["session"], header: InclusionBundle["header"]): Promise<Finding> {
  const { height } = header;
  try {
    const block = await inspect(session).block(height);
    if (block === null)
      return unknown(`got block ${height}, which this tab does not have yet: check the proof again later`);
    const blockId = blockIdOf(header);
    return blockId === block.blockId
      ? holds(`block ${height} matches this tab's chain`)
      : fails(`got block ${blockId} of height ${height}, want ${block.blockId}: former validators may have signed it`);
  } catch (error) {
    return unknown(`got no block ${height} to compare with: ${messageOf(error)}`);
  }
}

/** Parses a proof file; an error says what is wrong with it. */
export const readProof = proofFromText;
export const writeReceipt = (receipt: Receipt): string =>
  isOpened(receipt) ? openedReceiptToText(receipt) : receiptToText(receipt);

/** Requests the receipt of a final transaction from this tab's validator. */
export async function askReceipt({ session }: Tab, txId: string): Promise<Result<Receipt, string>> {
  try {
    const receipt = await sealedAt(session).receipt(txId as Receipt["txId"]);
    return receipt === null
      ? err("This transaction is not final in this tab, or its block's bodies were pruned.")
      : ok(receipt);
  } catch (error) {
    if (error instanceof NodeError && error.code === "pruned")
      return err("This tab has pruned the transaction's block. A gateway with a full archive can create the proof.");
    return err(messageOf(error));
  }
}

/** Requests a newer block, with the proof that its log extends this block's. */
export async function askGrowth({ session }: Tab, older: BlockDetail, second: number): Promise<Result<Growth, string>> {
  try {
    const validator = inspect(session);
    const newer = await validator.block(second);
    const proof = await validator.consistency(older.header.height, second);
    return newer === null ? err(`Your validator does not have block ${second}.`) : ok({ older, newer, proof });
  } catch (error) {
    return err(`The logs cannot be compared now: ${messageOf(error)}.`);
  }
}
