/**
 * The keys of executors (E17). Bindings and the check of a vote are real, and only secp256k1 is symbolic. The oracle
 * verifies no signature: it looks up what was signed.
 */
import type { Hex } from "ox/Hex";
import type { Vote } from "@/extras/ethereum/certificates/format";
import { type CheckVote, createVoteCheck, type StateSigner } from "@/extras/ethereum/certificates/signatures";
import { cryptoOf, expand, signerOf } from "@/extras/simulator/world/keys";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { bindingBytes, type StateBinding } from "@/lib/protocol/chain/stateBinding";

export type Keys = ReturnType<typeof createKeys>;

const ADDRESS_BYTES = 20;

export function createKeys(networkId: string) {
  const check = createVoteCheck(networkId, recover);
  /** All executors of a run share the results, because Ed25519 is slow. */
  const verdicts = new Map<string, boolean>();
  const bindings = new Map<string, Bytes>();
  let signers = 0;

  const checkVote: CheckVote = (digest, vote) => {
    const id = digest + vote.signingKey + toHex(vote.binding) + toHex(vote.signature);
    const isValid = verdicts.get(id) ?? check(digest, vote);
    verdicts.set(id, isValid);
    return isValid;
  };

  function newSigner(): StateSigner {
    const address = expand(++signers, ADDRESS_BYTES);
    const sign = (digest: Hex) => Uint8Array.of(...masked(address, digest), ...new Uint8Array(44), 27);
    return { address: `0x${toHex(address)}`, sign };
  }

  return {
    checkVote,
    newSigner,
    forger: newSigner(),
    bind(key: number, address: Hex, network = networkId): StateBinding {
      const seat = signerOf(key);
      const id = network + seat.publicKey + address;
      const binding = bindings.get(id) ?? cryptoOf("real").sign(seat, bindingBytes(network, address));
      bindings.set(id, binding);
      return { signingKey: seat.publicKey, binding };
    },
    isGenuine: (digest: Hex, { signingKey, binding, signature }: Vote): boolean =>
      bindings.get(networkId + signingKey + recover(digest, signature))?.join() === binding.join(),
  };
}

/** As with secp256k1, another digest gives another address. */
const recover = (digest: Hex, signature: Bytes): Hex => `0x${toHex(masked(signature, digest))}`;

const masked = (bytes: Bytes, digest: Hex): Bytes =>
  fromHex(digest.slice(-2 * ADDRESS_BYTES)).map((byte, i) => byte ^ (bytes[i] ?? 0));
