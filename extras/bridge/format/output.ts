/** B4: an output, and what its committee signs. */

import { keccak256 } from "ox/Hash";
import { concat, fromString, type Hex } from "ox/Hex";
import type { Output } from "@/extras/ethereum/settlement/view";
import { struct, u64 } from "@/lib/protocol/chain/codec";
import { hash, hashOfWords } from "./parts";

export type { Output };

const FIELDS = {
  number: u64,
  l2BlockNumber: u64,
  outputRoot: hash,
  deposits: u64,
  inboxHash: hash,
  committee: hash,
  nextCommittee: hash,
};

export const outputPart = struct<Output>(FIELDS);

const DOMAIN_TYPE = "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)";
const OUTPUT_TYPE =
  "Output(uint64 number,uint64 l2BlockNumber,bytes32 outputRoot,uint64 deposits,bytes32 inboxHash,bytes32 committee,bytes32 nextCommittee)";

/** The hash of EIP-712. `chainId` is the L1's. */
export function outputDigest({ chainId, portal }: { chainId: number; portal: Hex }, output: Output): Hex {
  const domain = hashOfWords(...[DOMAIN_TYPE, "Roundtable Bridge", "1"].map(hashOfText), chainId, portal);
  const fields = Object.keys(FIELDS).map((name) => output[name as keyof Output]);
  return keccak256(concat("0x1901", domain, hashOfWords(hashOfText(OUTPUT_TYPE), ...fields)));
}

/** B2. The zero address stands for a seat without a binding. */
export const committeeHash = (members: readonly Hex[]): Hex => hashOfWords(...members);

export const isHandover = ({ committee, nextCommittee }: Output): boolean => committee !== nextCommittee;

const hashOfText = (text: string): Hex => keccak256(fromString(text));
