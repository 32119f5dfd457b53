/** P18: stored evidence names only a seat and a height, so its signatures decide which validator it counts against. */
import { fromHex } from "@/lib/base/bytes";
import type { Accusation, Evidence } from "@/lib/protocol/chain/evidence";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { foundingSet } from "@/lib/validator/machine/boot";
import { suspectsOf } from "@/lib/validator/machine/evidence";
import type { ChainImage } from "@/lib/validator/records/image";
import type { MessageVerifier } from "./messageVerifier";

export function verifyStoredEvidence(
  table: ChainConfig,
  image: Pick<ChainImage, "sets" | "evidence">,
  verifier: Pick<MessageVerifier, "verifyAll">,
): Promise<Accusation[]> {
  const sets = [foundingSet(table), ...image.sets];
  async function signerOf(evidence: Evidence): Promise<PublicKey | null> {
    for (const suspect of suspectsOf({ sets }, evidence)) {
      const checks = [evidence.first, evidence.second].map((message) => ({
        key: fromHex(suspect),
        bytes: signedBytes(table.networkId, message),
        signature: message.signature,
      }));
      if (await verifier.verifyAll(checks)) return suspect;
    }
    return null;
  }
  return Promise.all(image.evidence.map(async (evidence) => ({ ...evidence, signingKey: await signerOf(evidence) })));
}
