/**
 * Runs in a page, beside a validator or without one: fetches what has to be checked from `window.roundtable` and checks
 * it by lib/protocol/lightClient, which believes nobody.
 */
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "@/lib/protocol/lightClient/block";
import { bundleFromText } from "@/lib/protocol/lightClient/bundle";
import { openRecord } from "@/lib/protocol/lightClient/certificate";
import { proofFromText, verifyProof } from "@/lib/protocol/lightClient/proofFile";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import type { RoundtableApi } from "@/lib/validator/session/api";

export interface Checker {
  /** The proof file of a final transaction. */
  proofOf(id: string): Promise<string>;
  /** The steps that checking a proof file took; the last one failed if it does not prove. */
  checkProof(file: string): Promise<readonly CheckStep[]>;
  /** Checks every final block up to a height against its parent and the genesis in that proof file. */
  checkChain(height: number, file: string): Promise<readonly CheckStep[]>;
}

declare global {
  interface Window {
    checker: Checker;
  }
}

const verifier = createVerifier(window.crypto.subtle);
const nowMs = () => performance.now();
const api = () => window.roundtable as RoundtableApi;

window.checker = {
  async proofOf(id) {
    return (await api().proof(id)) ?? "";
  },
  async checkProof(file) {
    const proof = proofFromText(file);
    if (!proof.ok) return [{ name: "acknowledgements", ok: false, found: proof.error, tookMs: 0 }];
    const steps: CheckStep[] = [];
    await verifyProof(proof.value, verifier, nowMs, (step) => steps.push(step));
    return steps;
  },
  async checkChain(height, file) {
    const bundle = bundleFromText(file);
    const table = bundle.ok ? await openRecord(bundle.value.sealed, verifier) : bundle;
    if (!table.ok) return [{ name: "acknowledgements", ok: false, found: table.error, tookMs: 0 }];
    const steps: CheckStep[] = [];
    for (let at = 1; at <= height; at++) {
      const block = (await api().block(at)) as BlockDetail;
      await verifyBlock(block, table.value, verifier, nowMs, (step) => steps.push(step));
    }
    return steps;
  },
};
