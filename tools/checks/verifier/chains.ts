/** The chains behind the published test vectors. Every key follows from a name, so each run gives the same bytes. */
import { createHash } from "node:crypto";
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, numberToBytesLE } from "@noble/curves/utils.js";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { configOf, type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { acknowledgementBytes, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { type SigningKey, signWith } from "@/lib/protocol/crypto/signer";
import { type GrowingChain, grow } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

const SEATS = [0, 1, 2, 3];
const NEWCOMER = 4;
const secretOf = (owner: number): Bytes => fromHex(hashOf(`signing secret ${owner}`));
const vrfSecretOf = (owner: number): Bytes => fromHex(hashOf(`vrf secret ${owner}`));

/** Block 1 has four namespaces. In version 3, block 2 is empty, 3 replaces a validator, and 4 turns sealing on. */
export async function vectorChain(version: 1 | 2 | 3): Promise<GrowingChain> {
  const keys = SEATS.map(keyOf);
  const vrfSecrets = SEATS.map(vrfSecretOf);
  const draws = vrfSecrets.map((secret) => vrfKey(secret));
  const validators = draws.map(({ publicKey }, seat) => ({
    signingKey: toHex(keyOf(seat).publicKey) as PublicKey,
    vrfKey: toHex(publicKey) as PublicKey,
    name: `seat ${seat}`,
  }));
  const params = { 1: { awayMs: undefined }, 2: {}, 3: { dedupWindow: 1_024 } }[version];
  const sample = sampleTable(4, version === 1 ? {} : params).genesis;
  const genesis = { ...sample, version, validators, params: { ...sample.params, ...params } };
  const chain = grow({ table: configOf(genesis), signedGenesis: acknowledged(genesis), keys, draws, vrfSecrets }, []);
  await chain.add([7, 12, 3, 7, 9, 7].map((namespace, at) => txOf(`pay ada ${at}`, namespace)));
  if (version === 3) {
    await chain.add([]);
    await chain.replace(1, { key: keyOf(NEWCOMER), draw: vrfKey(vrfSecretOf(NEWCOMER)) });
    await chain.amend({ sealedMax: 8 });
  }
  await chain.add([
    { ...txOf("pay ben 5", 7), salt: fromHex("0102") },
    { ...txOf("", 9), payload: ENVELOPE_TAG },
  ]);
  return chain;
}

function keyOf(owner: number): SigningKey {
  const secretKey = secretOf(owner);
  const sign = async (message: Bytes) => signWith(secretKey, message);
  return { publicKey: publicKeyOf(secretKey), sign, stored: { type: "raw", secretKey } };
}

export const founderSignature = (seat: number, message: Bytes): Bytes => signWith(secretOf(seat), message);

export function acknowledged(genesis: Genesis): SignedGenesis {
  const attempt = 2 ** 30;
  const bytes = acknowledgementBytes(networkIdOf(genesis), attempt);
  return { genesis, attempt, acknowledgements: SEATS.map((seat) => founderSignature(seat, bytes)) };
}

const { ORDER } = ed25519.Point.Fn;

/** A signature of seat 0 whose R has small order, so that only the cofactored equation holds. */
export function cofactoredSignature(encodedR: string, message: Bytes): string {
  const { scalar, pointBytes } = ed25519.utils.getExtendedPublicKey(secretOf(0));
  const hash = createHash("sha512").update(concatBytes(fromHex(encodedR), pointBytes, message));
  return encodedR + toHex(numberToBytesLE((bytesToNumberLE(hash.digest()) * scalar) % ORDER, 32));
}

/** The same signature with the group order added to S. The equation still holds. */
export const unreduced = (signature: string): string =>
  signature.slice(0, 64) + toHex(numberToBytesLE(bytesToNumberLE(fromHex(signature.slice(64))) + ORDER, 32));
