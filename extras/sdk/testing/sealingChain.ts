/** Test support: a made chain that takes sealed transactions, with the answers of its first validators. */
import { present } from "@/lib/base/assert";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import { PARAMS } from "@/lib/protocol/chain/params";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { answerBytes, answerTo, answerTransaction } from "@/lib/protocol/envelope/answer";
import { seal } from "@/lib/protocol/envelope/envelope";
import { NOBLE_PRIMITIVES } from "@/lib/protocol/envelope/primitives";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

export const sealingChain = (genesisTimeMs = Date.now()): Promise<GrowingChain> =>
  growingChain({ dedupWindow: PARAMS.dedupWindow.min, sealedMax: 256 }, genesisTimeMs);

function setAt({ table, steps }: GrowingChain, height: number): ChainConfig {
  const step = steps.findLast(({ header }) => header.height < height);
  return step === undefined ? table : withSet(table, setOfStep(step));
}

/** An envelope for the set that decides the next block. */
export const envelopeOf = (chain: GrowingChain, text: string, namespace: number): Transaction =>
  seal(
    NOBLE_PRIMITIVES,
    setAt(chain, chain.blocks.length + 1),
    txOf(text, namespace),
    crypto.getRandomValues(new Uint8Array(32)),
  );

/** The answers of these seats to a block; none if it has no envelope that they can answer. */
export async function answersOf(chain: GrowingChain, height: number, seats = [0, 1]): Promise<Transaction[]> {
  const { blockId, txIds, body } = present(chain.blocks[height - 1], "the block");
  const table = setAt(chain, height);
  const answers: Transaction[] = [];
  for (const seat of seats) {
    const [secret, key] = [present(chain.vrfSecrets[seat], "a VRF key"), present(chain.keys[seat], "a key")];
    const entries = txIds.flatMap((txId, at) => {
      const tx = present(body[at], "a transaction");
      return (isEnvelope(table.params, tx) && answerTo(NOBLE_PRIMITIVES, table, seat, secret, txId, tx)) || [];
    });
    const unsigned = { height, blockId, seat, entries };
    if (entries.length > 0)
      answers.push(answerTransaction(unsigned, await key.sign(answerBytes(table.networkId, unsigned))));
  }
  return answers;
}

/** Adds a block, and then a block with the answers to it. */
export async function addAnswered(chain: GrowingChain, body: readonly Transaction[]): Promise<void> {
  const { header } = await chain.add(body);
  await chain.add(await answersOf(chain, header.height));
}
