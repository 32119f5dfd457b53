/** B4: reads the portal's newest output, and looks for its block in the seat's own chain. */
import { decodeResult, encodeData, fromAbi } from "ox/AbiFunction";
import { fromNumber, type Hex } from "ox/Hex";
import { hashOfWords } from "@/lib/bridge/format/parts";
import { type NewestOutput, NO_OUTPUT } from "@/lib/bridge/format/view";
import { PASSER } from "@/lib/bridge/portal/passer";
import { PORTAL_ABI } from "@/lib/bridge/portal/portal";
import type { Call } from "./call";
import { callView, readStatus } from "./read";

const GET_OUTPUT = fromAbi(PORTAL_ABI, "getL2Output");

/**
 * Reads at the L1's newest block, whatever the seat's depth is, because the portal pays against an output at once.
 * @param last the previous result, which saves calls while the output stays the same
 */
export async function readNewestOutput(
  { l1, l2 }: { readonly l1: Call; readonly l2: Call },
  portal: Hex,
  last: NewestOutput | null,
): Promise<NewestOutput | null> {
  const status = await readStatus(l1, portal);
  if (status === null || status.outputNumber === 0) return NO_OUTPUT;
  const { outputNumber: number, l2BlockNumber } = status;
  if (last?.hasBlock && last.number === number && last.l2BlockNumber === l2BlockNumber) return last;
  const stored = await callView(l1, portal, encodeData(GET_OUTPUT, [BigInt(number)]), "latest");
  const outputRoot = stored === "0x" ? NO_OUTPUT.outputRoot : decodeResult(GET_OUTPUT, stored).outputRoot;
  // Behind a load balancer, a node that lacks the output may have answered the second call.
  if (BigInt(outputRoot) === 0n) return last;
  const hasBlock = await hasBlockOf(l2, l2BlockNumber, outputRoot);
  const known = last?.outputRoot === outputRoot ? last.hasBlock : null;
  return { number, l2BlockNumber, outputRoot, hasBlock: hasBlock ?? known };
}

async function hasBlockOf(l2: Call, blockNumber: number, outputRoot: Hex): Promise<boolean | null> {
  if (blockNumber > Number(await l2("eth_blockNumber"))) return false;
  const at = fromNumber(blockNumber);
  const [block, passer] = (await Promise.all([
    l2("eth_getBlockByNumber", [at, false]),
    l2("eth_getProof", [PASSER.address, [], at]),
  ]).catch(() => [])) as [{ stateRoot: Hex; hash: Hex }?, { storageHash: Hex }?];
  return block && passer ? hashOfWords(0, block.stateRoot, passer.storageHash, block.hash) === outputRoot : null;
}
