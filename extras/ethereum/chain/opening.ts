/**
 * E10: holds table blocks back until their envelopes are resolved, and puts each opened payload in its envelope's place.
 * Nothing here is stored. The chain's height stays below a waiting envelope, so after a restart the host feeds the
 * envelope and its answers again.
 */
import { present } from "@/lib/base/assert";
import { createOpener, type Opening } from "@/lib/protocol/envelope/opener";
import { loadPrimitives } from "@/lib/protocol/envelope/primitives";
import type { FedBlock } from "./tableBlock";
import type { TableBlock } from "./types";

/** Takes the table's next block, and returns the blocks that the chain can now append, in order. */
export type OpenBlocks = (block: FedBlock) => readonly TableBlock[];

/** Each start of a chain calls the returned function. @param given replaces the real cryptography in the simulator */
export async function loadOpenings(given?: Parameters<typeof createOpener>[0]): Promise<() => OpenBlocks> {
  const primitives = given ?? (await loadPrimitives());
  // The opener gets only blocks whose own parameters allow sealing.
  return () => createOpening(createOpener(primitives, { sealedMax: 1 }));
}

/** For a chain that starts only once. */
export const loadOpening = async (): Promise<OpenBlocks> => (await loadOpenings())();

function createOpening(opener: ReturnType<typeof createOpener>): OpenBlocks {
  /** Begins with a block that has an unresolved envelope. P39 bounds its length. */
  const waiting: FedBlock[] = [];
  return (block) => {
    const { height, sealed, answers } = block;
    if (waiting.length === 0 && sealed === undefined) return [block];
    if (opener.wanted() === height) opener.addAnswers(height, answers?.txIds ?? [], answers?.body ?? []);
    if (sealed !== undefined) opener.addBlock(sealed.block, sealed.set);
    waiting.push(block);
    const resolved = new Map(opener.take().map((taken) => [taken.block.header.height, taken.openings]));
    const blocked = waiting.findIndex((it) => it.sealed !== undefined && !resolved.has(it.height));
    return waiting.splice(0, blocked < 0 ? waiting.length : blocked).map((it) => opened(it, resolved.get(it.height)));
  };
}

function opened(block: TableBlock, openings: readonly (Opening | null)[] | undefined): TableBlock {
  if (openings === undefined) return block;
  const transactions = openings.flatMap((opening, at) => {
    const transaction = present(block.transactions[at], "the transaction of each opening");
    if (opening === null) return [transaction];
    return opening.state === "opened"
      ? [{ id: transaction.id, payload: opening.payload, isOpened: true as const }]
      : [];
  });
  return { ...block, transactions };
}
