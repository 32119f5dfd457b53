/** Fuzz targets for signed proof files and VRF proofs. A mutated proof must be rejected. */
import { assert } from "@/lib/base/assert";
import { type Bytes, equalBytes, fromHex, toHex } from "@/lib/base/bytes";
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, networkIdOf, openChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { LogRoot, PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { InclusionBundle } from "@/lib/protocol/chain/proof";
import { acknowledgementBytes } from "@/lib/protocol/chain/signedGenesis";
import { type Draw, sampleBytes, sampleHeader, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { type FinalityVote, signedBytes } from "@/lib/protocol/chain/votes";
import { type VrfKey, vrfKey, vrfProofToHash, vrfProve, vrfVerify } from "@/lib/protocol/crypto/ecvrf";
import { openSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { bundleFromText, bundleToText, verifyBundle } from "@/lib/protocol/lightClient/bundle";
import { receiptFromText, receiptToText, verifyReceipt } from "@/lib/protocol/lightClient/receipt";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { mutate, pick } from "./mutate";
import type { Target } from "./targets";

const SEATS = 4;
const verifier = createVerifier(globalThis.crypto.subtle);

/** The same keys for every seed, so that a case can be repeated. */
async function makeBundle(): Promise<InclusionBundle> {
  const keys = await Promise.all(Array.from({ length: SEATS }, (_, seat) => keyOf(seat + 1)));
  const validators = keys.map(({ publicKey }, seat) => ({
    signingKey: toHex(publicKey) as PublicKey,
    vrfKey: toHex(vrfOf(seat + 101).publicKey) as PublicKey,
    name: `seat ${seat}`,
  }));
  const fixed = { version: 1, roomCode: "FVZZ0000", name: "a table", params: PRESETS.live, genesisTimeMs: 0 } as const;
  const opened = openChainConfig({ ...fixed, validators });
  assert(opened.ok, "a genesis of fresh keys is good");
  const { networkId, genesis } = opened.value;
  const bytes = acknowledgementBytes(networkId, 0);
  const acknowledgements = await Promise.all(keys.map((key) => key.sign(bytes)));
  const tx = { version: 1, namespace: 7, salt: new Uint8Array(16), payload: new Uint8Array(40).fill(1) };
  const txId = txIdOf(networkId, tx);
  const logRoot = toHex(leafHash(fromHex(txId))) as LogRoot;
  const header: Header = { ...sampleHeader(seededDraw(1)), height: 1, round: 0, txCount: 1, logSize: 1, logRoot };
  const certificate = await certify(opened.value, keys, header);
  return { sealed: { genesis, attempt: 0, acknowledgements }, tx, txId, index: 0, path: [], header, certificate };
}

async function certify(table: ChainConfig, keys: readonly SigningKey[], header: Header): Promise<FinalityCertificate> {
  const slot = { type: "finality", height: header.height, round: header.round, blockId: blockIdOf(header) } as const;
  const votes = keys.slice(0, table.q).map(async (key, seat): Promise<FinalityVote> => {
    const vote = { ...slot, seat };
    return { ...vote, signature: await key.sign(signedBytes(table.networkId, vote)) };
  });
  return certificateFrom(await Promise.all(votes)) as FinalityCertificate;
}

async function keyOf(byte: number): Promise<SigningKey> {
  const key = await openSigningKey({ type: "raw", secretKey: new Uint8Array(32).fill(byte) });
  assert(key.ok, "32 bytes are a key");
  return key.value;
}

const vrfOf = (byte: number): VrfKey => vrfKey(new Uint8Array(32).fill(byte));

let bundle: Promise<string> | undefined;

/**
 * Every part of a proof file is authenticated: the certificate, the genesis signatures, the Merkle path and the
 * transaction.
 */
const proofFile: Target = {
  name: "verify a proof file",
  every: 40,
  async attack(draw) {
    bundle ??= makeBundle().then(bundleToText);
    const text = await bundle;
    const { bytes, ...rest } = JSON.parse(text) as { bytes: string };
    const changed = toHex(mutate(fromHex(bytes), draw));
    const read = bundleFromText(JSON.stringify({ ...rest, bytes: changed }));
    if (!read.ok || changed === bytes) return undefined;
    const isTaken = await verifyBundle(
      read.value,
      verifier,
      () => 0,
      () => undefined,
    );
    return isTaken ? "accepted a mutated proof file" : undefined;
  },
};

let receipt: Promise<string> | undefined;

async function makeReceipt(): Promise<string> {
  const { header, ...proof } = await makeBundle();
  const place = { networkId: networkIdOf(proof.sealed.genesis), height: header.height, position: 0 };
  return receiptToText({ ...proof, ...place, steps: [], headers: [header] });
}

/** A receipt is readable JSON. It must fail verification after any mutation that changes its meaning. */
const receiptFile: Target = {
  name: "verify a receipt",
  every: 40,
  async attack(draw) {
    receipt ??= makeReceipt();
    const text = await receipt;
    const read = receiptFromText(new TextDecoder().decode(mutate(new TextEncoder().encode(text), draw)));
    // Whitespace and alternative spellings of the same value do not change the meaning.
    if (!read.ok || receiptToText(read.value) === text) return undefined;
    const isTaken = await verifyReceipt(
      read.value,
      verifier,
      () => 0,
      () => undefined,
    );
    return isTaken ? "accepted a mutated receipt" : undefined;
  },
};

/** RFC 9381 guarantees one output per key and input, however the proof is modified. */
const draws: Target = {
  name: "verify a VRF proof",
  every: 60,
  attack(draw) {
    const key = vrfOf(1 + draw(3));
    const alpha = sampleBytes(draw, 8);
    const parts = { publicKey: key.publicKey, alpha, proof: vrfProve(key, alpha) };
    const beta = vrfProofToHash(parts.proof);
    const which = pick(["publicKey", "alpha", "proof", "proof", "proof"] as const, draw);
    const changed: typeof parts = { ...parts, [which]: mutate(parts[which], draw) };
    const verified = vrfVerify(changed.publicKey, changed.alpha, changed.proof);
    if (!verified.ok || equalBytes(changed[which], parts[which])) return undefined;
    const isSame = which === "proof" && beta.ok && equalBytes(verified.value, beta.value);
    return isSame ? undefined : `accepted a mutated ${which}`;
  },
};

/** Random bytes instead of a proof. */
const noise: Target = {
  name: "verify noise as a VRF proof",
  every: 60,
  attack(draw: Draw) {
    const bytes = (length: number): Bytes => sampleBytes(draw, length);
    const verified = vrfVerify(vrfOf(1).publicKey, bytes(8), bytes(pick([0, 79, 80, 80, 80, 81], draw)));
    return verified.ok ? "accepted random bytes as a proof" : undefined;
  },
};

export const SIGNED: readonly Target[] = [proofFile, receiptFile, draws, noise];
