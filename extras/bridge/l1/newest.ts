import { fromNumber, type Hex } from "ox/Hex";
import { hashOfWords } from "@/extras/bridge/format/parts";
import { type NewestOutput, NO_OUTPUT } from "@/extras/bridge/format/view";
import { PASSER } from "@/extras/bridge/portal/passer";
import type { Call } from "./call";
import { type PortalStatus, readOutput } from "./read";

/**
 * @param status at the L1's newest block, whatever the seat's depth is, because the portal pays against an output at once
 * @param last the previous result, which saves calls while the output stays the same
 */
export async function readNewestOutput(
  { l1, l2 }: { readonly l1: Call; readonly l2: Call },
  portal: Hex,
  status: PortalStatus | null,
  last: NewestOutput | null,
): Promise<NewestOutput | null> {
  const newest = (await readLater(l1, portal, status, last)) ?? last;
  if (newest === null || newest.hasBlock) return newest;
  const { number, l2BlockNumber, outputRoot } = newest;
  const output = { number, l2BlockNumber, outputRoot };
  if (l2BlockNumber > Number(await l2("eth_blockNumber"))) return { ...output, hasBlock: false, wasAhead: true };
  const hasBlock = await hasBlockOf(l2, l2BlockNumber, outputRoot);
  return hasBlock === null && last?.outputRoot === outputRoot ? { ...last, ...output } : { ...output, hasBlock };
}

/** Null if the endpoint knows no more than `last`. An answer with an older output must not end a conflict. */
async function readLater(
  l1: Call,
  portal: Hex,
  status: PortalStatus | null,
  last: NewestOutput | null,
): Promise<NewestOutput | null> {
  const { outputNumber: number = 0, l2BlockNumber = 0 } = status ?? {};
  if (last !== null && number < last.number) return null;
  if (number === 0) return NO_OUTPUT;
  if (last?.number === number && last.l2BlockNumber === l2BlockNumber && last.hasBlock !== false) return null;
  // Behind a load balancer, a node that lacks the output may answer this second call.
  const stored = await readOutput(l1, portal, number);
  return stored && { number, l2BlockNumber, outputRoot: stored.outputRoot, hasBlock: null };
}

async function hasBlockOf(l2: Call, blockNumber: number, outputRoot: Hex): Promise<boolean | null> {
  const at = fromNumber(blockNumber);
  const [block, passer] = (await Promise.all([
    l2("eth_getBlockByNumber", [at, false]),
    l2("eth_getProof", [PASSER.address, [], at]),
  ]).catch(() => [])) as [{ stateRoot: Hex; hash: Hex }?, { storageHash: Hex }?];
  return block && passer ? hashOfWords(0, block.stateRoot, passer.storageHash, block.hash) === outputRoot : null;
}
