/** Signed states (E16), and the votes and certificates for them (E17): their encodings, and what a signer signs. */
import { keccak256 } from "ox/Hash";
import { concat, fromString, type Hex } from "ox/Hex";
import type { Bytes } from "@/lib/base/bytes";
import { codec, fixedBytes, hexOf, listUpTo, prefixedHexOf, struct, u64 } from "@/lib/protocol/chain/codec";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";

/** All that the derivation has after one table block. */
export interface SignedState {
  readonly tableHeight: number;
  readonly tableBlockId: Hex;
  /** Of the table block. A client judges a certificate's age by it, because a devnet can move the chain's time. */
  readonly timestampMs: number;
  readonly blockNumber: number;
  readonly blockHash: Hex;
  readonly stateRoot: Hex;
  /** Commits to what the derivation keeps outside the trie (extras/ethereum/snapshot/remainder.ts). */
  readonly remainderHash: Hex;
}

export interface Vote extends StateBinding {
  /** `r ‖ s ‖ v` of the bound key, with v 27 or 28. */
  readonly signature: Bytes;
}

/** A state with any number of votes, unchecked. With the valid votes of a quorum, it is a certificate. */
export interface Certificate {
  readonly state: SignedState;
  readonly votes: readonly Vote[];
}

/** A state is due at the first table block of each such period of the chain's clock. */
export const STATE_PERIOD_MS = 2_000;

const hash = prefixedHexOf(32);

const STATE_FIELDS = {
  tableHeight: u64,
  tableBlockId: hash,
  timestampMs: u64,
  blockNumber: u64,
  blockHash: hash,
  stateRoot: hash,
  remainderHash: hash,
};

export const certificatePart = struct<Certificate>({
  state: struct<SignedState>(STATE_FIELDS),
  votes: listUpTo(
    SEATS_MAX,
    struct<Vote>({ signingKey: hexOf<string>(32), binding: fixedBytes(64), signature: fixedBytes(65) }),
  ),
});

export const certificateCodec = codec("state certificate", certificatePart);

const DOMAIN_TYPE = "EIP712Domain(string name,string version,bytes32 salt)";
const STATE_TYPE =
  "State(uint64 tableHeight,bytes32 tableBlockId,uint64 timestampMs,uint64 blockNumber,bytes32 blockHash,bytes32 stateRoot,bytes32 remainderHash)";

/** The hash of EIP-712, so that a contract can check a vote. The domain's salt is the network ID. */
export function stateDigest(networkId: string, state: SignedState): Hex {
  const domain = hashOf(...[DOMAIN_TYPE, "Roundtable", "1"].map(hashOfText), `0x${networkId}`);
  const fields = Object.keys(STATE_FIELDS).map((name) => word(state[name as keyof SignedState]));
  return hashOf("0x1901", domain, hashOf(hashOfText(STATE_TYPE), ...fields));
}

const hashOf = (...parts: readonly Hex[]): Hex => keccak256(concat(...parts));
const hashOfText = (text: string): Hex => keccak256(fromString(text));
const word = (value: number | Hex): Hex =>
  typeof value === "number" ? `0x${value.toString(16).padStart(64, "0")}` : value;
