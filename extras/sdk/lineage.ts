/**
 * P34: former validators keep their keys, and can sign another past. So a certificate alone proves a block only if it is
 * of the newest validator set that this client has seen at work, and the block is not below the one that the table's link
 * names. Any other block must be an ancestor of a trusted block, which is shown by the chain of parent ids.
 */

import { RoundtableError } from "@/lib/client/error";
import type { Checkpoint } from "@/lib/client/values";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { seatedFrom } from "@/lib/protocol/lightClient/sets";
import { type BlockIds, headersAt, walkDown } from "./ancestors";
import type { Prover } from "./prover";
import type { Transport } from "./transport";
import { createTurns } from "./turns";

export type TrustedBlock = Pick<Checkpoint, "height" | "blockId" | "seats">;

export interface Lineage extends Pick<Prover, "setAfter" | "sets" | "amended"> {
  /**
   * The ids of consecutive headers of the table's chain; the certificate is of the last.
   * @throws RoundtableError `not-proven`, `stale`; `diverged` if they are certified, but of another chain
   */
  prove(headers: readonly Header[], certificate: FinalityCertificate | null): Promise<readonly BlockId[]>;
  /** Takes a verified head or a stored checkpoint as part of the chain. */
  trust(block: TrustedBlock): Promise<void>;
  /** Takes the block that the link names as part of the chain, and accepts only its ancestors below it. */
  pin(block: TrustedBlock): Promise<void>;
  /** The greatest height that is known to be final; 0 if there is none. */
  height(): number;
}

export function createLineage(transport: Transport, prover: Prover): Lineage {
  /** Blocks below this height need their ancestry shown. */
  let floor = 1;
  let newest: TrustedBlock | null = null;
  /** Trusted blocks, from which a walk to their ancestors can start. */
  const marks: BlockIds = new Map();
  /** The ids of the page that was walked last, since most readers ask for the next height next. */
  let page: BlockIds = new Map();
  const queue = createTurns();

  async function trust(block: TrustedBlock): Promise<void> {
    const set = await prover.setAfter(block);
    // P40: former validators could sign another block that leads to the same set, with other parameters.
    expectId({ ...block, blockId: prover.sets().changedBy.get(block.height) ?? block.blockId }, block.blockId);
    const from = seatedFrom(prover.sets(), set);
    if (from > floor) marks.set(block.height, block.blockId);
    floor = Math.max(floor, from);
    if (newest === null || block.height > newest.height) newest = block;
  }

  async function ancestorAt(height: number): Promise<string> {
    const known = page.get(height) ?? marks.get(height);
    if (known !== undefined) return known;
    let top = [...marks.keys()].reduce((low, at) => (at > height && at < low ? at : low), Number.POSITIVE_INFINITY);
    // The set's first block may be much nearer than the block by which the client learned of the set.
    if (top > floor) {
      top = floor;
      const { headers, descent, certificate } = await headersAt(transport, top, 1);
      const [blockId] = await prover.certify([...headers, ...descent], certificate);
      marks.set(top, blockId as BlockId);
    }
    page = await walkDown(transport, marks, top, height);
    return page.get(height) as string;
  }

  return {
    async prove(headers, certificate) {
      const ids = await prover.certify(headers, certificate);
      const blocks = headers.map(({ height, seatsAfter }, i) => ({ height, blockId: `${ids[i]}`, seats: seatsAfter }));
      const last = blocks.at(-1);
      if (last === undefined) return ids;
      for (const block of blocks)
        expectId(block, block.height === newest?.height ? newest.blockId : marks.get(block.height));
      // The others are the ancestors of the last one.
      if (last.height < floor) expectId(last, await queue(() => ancestorAt(last.height)));
      else await trust(last);
      return ids;
    },
    trust,
    setAfter: prover.setAfter,
    sets: prover.sets,
    amended: prover.amended,
    async pin(block) {
      await trust(block);
      marks.set(block.height, block.blockId);
      floor = Math.max(floor, block.height);
    },
    height: () => newest?.height ?? 0,
  };
}

function expectId({ height, blockId }: TrustedBlock, want: string | undefined): void {
  if (want !== undefined && want !== blockId)
    throw new RoundtableError(
      "diverged",
      `a quorum signed block ${blockId} at height ${height}, but the trusted chain has ${want}`,
    );
}
