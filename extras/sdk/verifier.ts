/**
 * The SDK's verifier, which remembers its latest verdicts. Every receipt repeats the signatures of the genesis, and the
 * receipts of one block share a certificate. A verdict depends only on the key, the signature and the message, and is
 * remembered under all three. Every other check of a proof, such as whose keys count, runs each time.
 */
import { toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { createVerifier, type Verifier } from "@/lib/protocol/crypto/verifier";

/** The certificates of over 300 blocks of four validators, in less than a megabyte. */
export const VERDICTS_MAX = 1_024;

export function createCachingVerifier(fresh = createVerifier(globalThis.crypto?.subtle)): Verifier {
  const verdicts = new Map<string, Promise<boolean>>();
  return {
    verify(signature, message, publicKey) {
      const id = [signature, message, publicKey].map(toHex).join();
      const verdict = verdicts.get(id) ?? fresh.verify(signature, message, publicKey);
      remember(verdicts, id, verdict, VERDICTS_MAX);
      return verdict;
    },
  };
}
