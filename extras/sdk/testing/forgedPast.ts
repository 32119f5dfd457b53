/** Test support: a table whose founders have all left, and another chain that the founders' keys have signed (P34). */
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

/** The real chain changes seats at heights 2 to 5 and has 8 blocks; its link names block 6. The forged one has 9. */
export async function forgedPast() {
  const chain = await growingChain();
  await chain.add([txOf("pay ada 5", 7)]);
  for (const seat of [0, 1, 2, 3]) await chain.replace(seat);
  const linked = await chain.add([txOf("pay ben 1", 7)]);
  await chain.add([]);
  await chain.add([txOf("pay ben 2", 7)]);
  const forged = chain.fork(0);
  await forged.add([txOf("pay mallory 1", 7)]);
  while (forged.blocks.length < 8) await forged.add([]);
  await forged.add([txOf("pay mallory 2", 7)]);
  return { chain, forged, identity: `${chain.table.networkId}.6.${linked.blockId}` };
}
