import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import { type SignatureCheck, signed, signedBytes } from "@/lib/protocol/chain/votes";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyStoredEvidence } from "./storedEvidence";

const table = sampleTable(4, { awayMs: 0 });
const verifier = createVerifier();
const SEAT = 1;
const secretOf = (owner: number) => new Uint8Array(32).fill(owner);
const keyOf = (owner: number) => toHex(publicKeyOf(secretOf(owner))) as PublicKey;

function signedTwice(owner: number, height: number) {
  function vote(name: string) {
    const unsigned = { type: "attest", height, round: 0, seat: SEAT, blockId: hashOf<BlockId>(name) } as const;
    return signed(unsigned, signWith(secretOf(owner), signedBytes(table.networkId, unsigned)));
  }
  return { first: vote("one"), second: vote("other") };
}

test("P18: stored evidence of double signing is attributed to the key that signed, even if that validator has since been replaced", async () => {
  const founder = present(table.validators[SEAT], "a founder");
  const sets = [1, 2].map((owner) => ({
    from: 10 * owner,
    seats: table.validators.with(SEAT, { ...founder, signingKey: keyOf(owner) }),
  }));
  const evidence = [signedTwice(1, 15), signedTwice(2, 25), signedTwice(1, 26), signedTwice(3, 27)];
  const verifyAll = async (checks: readonly SignatureCheck[]) =>
    (await Promise.all(checks.map(({ signature, bytes, key }) => verifier.verify(signature, bytes, key)))).every(
      Boolean,
    );
  const accusations = await verifyStoredEvidence(table, { sets, evidence }, { verifyAll });
  expect(accusations.map(({ signingKey }) => signingKey)).toEqual([keyOf(1), keyOf(2), keyOf(1), null]);
});
