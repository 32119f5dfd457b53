/**
 * Builds the receipt of a final transaction (P21): an inclusion proof against its block's log root, and the headers
 * from that block up to the next block with a valid certificate.
 */
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Receipt } from "@/lib/protocol/chain/proof";
import { planInclusion } from "@/lib/protocol/merkle/proof";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import type { MessageVerifier } from "./messageVerifier";
import { placeOf, prove, seatSteps } from "./proofs";
import { isProven } from "./serve";

/** The maximum number of headers in a receipt. */
const HEADERS_MAX = 16;

/**
 * Returns null if the transaction is not final here, its block's body was pruned, or no certificate follows soon
 * enough.
 */
export async function receiptOf(
  store: Store,
  messageVerifier: MessageVerifier,
  node: NodeState,
  txId: TxId,
): Promise<Receipt | null> {
  const place = await placeOf(store, txId);
  const own = place && (await store.block(place.height));
  if (!place || !own?.body) return null;
  const { height, index } = place;
  const { header } = own;
  const position = index - (header.logSize - header.txCount);
  const tx = own.body[position];
  const path = await prove(store, planInclusion(index, header.logSize));
  const proven = await provenFrom(store, height, (block) => isProven(block, messageVerifier, node));
  const certificate = proven?.at(-1)?.certificate;
  if (tx === undefined || !path.ok || !proven || !certificate) return null;
  // A certified block that changes the validator set names the new set, so the verifier needs that change too.
  const steps = (await seatSteps(store, node.sets, 1)).filter((step) => step.header.height <= certificate.height);
  const headers = proven.map((block) => block.header).toReversed();
  const { networkId } = node.table;
  return {
    sealed: node.signedGenesis,
    networkId,
    txId,
    height,
    index,
    position,
    steps,
    tx,
    path: path.value,
    headers,
    certificate,
  };
}

/** The blocks from this height up to the first block with a valid certificate. */
async function provenFrom(
  store: Store,
  height: Height,
  holds: (block: FinalBlock) => Promise<boolean>,
): Promise<readonly FinalBlock[] | null> {
  const blocks: FinalBlock[] = [];
  while (blocks.length < HEADERS_MAX) {
    const block = await store.block(height + blocks.length);
    if (block === null) return null;
    blocks.push(block);
    if (await holds(block)) return blocks;
  }
  return null;
}
