import { expect, test, vi } from "vitest";
import { createSetFinder } from "@/extras/ethereum/host/sessionBlocks";
import { createTestValidator } from "@/lib/page/state/testing/testValidator";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { PARAMS } from "@/lib/protocol/chain/params";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

test("finds the validator set in force after each block, with one request per set", async () => {
  const chain = await growingChain({ dedupWindow: PARAMS.dedupWindow.min, sealedMax: 1 });
  const addEnvelope = () =>
    chain.add([{ ...txOf(""), salt: Uint8Array.of(chain.blocks.length), payload: ENVELOPE_TAG }]);
  for (const seat of [1, 2]) {
    await addEnvelope();
    await addEnvelope();
    await chain.replace(seat);
  }
  const { session } = createTestValidator();
  session.store.setState({ record: chain.signedGenesis });
  const ask = vi.spyOn(session.node(), "ask").mockResolvedValue({ type: "seatSteps", steps: chain.steps });
  const setOf = createSetFinder(session);
  const hashes = [];
  for (const block of chain.blocks) hashes.push((await setOf(block.header)).setHash);
  expect(hashes).toEqual(chain.blocks.map(({ header }) => header.seatsAfter));
  expect(ask).toHaveBeenCalledTimes(3);
});
