/**
 * The blocks of one namespace, every height among them, with a proof that none of its transactions is missing. Headers of
 * version 2 commit to the namespaces of their block (P27). Those of version 1 commit to the log alone, so there the proof
 * is the whole block: an id does not show its namespace.
 */
import { err, ok } from "@/lib/base/result";
import { proveNamespace } from "@/lib/protocol/chain/namespaceProof";
import { toJson } from "@/lib/protocol/lightClient/json";
import type { TableArchive } from "./archive/archive";
import type { ArchivedBlock, NamespaceBlock } from "./archive/reads";
import { blockJson, ending, prunedRefusal, rangeBefore, type Span, transactionJson, untilTip } from "./responses";

export async function namespaceBlocks(archive: TableArchive, namespace: number, span: Span) {
  const pruned = prunedRefusal(archive, span.from);
  if (pruned !== undefined) return err(pruned);
  const blocks = await ofNamespace(archive, namespace, untilTip(archive, span));
  const end = await ending(archive, span.from, blocks.at(-1)?.header);
  return end.ok ? ok({ blocks, ...end.value }) : end;
}

/** Each block with what is in the namespace, and the proof. */
export async function ofNamespace(archive: TableArchive, namespace: number, { from, count }: Span) {
  if (archive.config.setHash === null) {
    const whole = await archive.blocks(from, count, true);
    return Promise.all(whole.map((block) => ofWhole(archive, namespace, block)));
  }
  const blocks = await archive.namespaceBlocks(namespace, from, count);
  return blocks.map((block) => namespaceJson(namespace, block));
}

export const namespaceJson = (namespace: number, block: Omit<NamespaceBlock, "certificate">) => ({
  ...blockJson(block),
  proof: toJson(proveNamespace(namespace, block.entries)),
});

/** @param block with its transactions, of a header of version 1 */
async function ofWhole(archive: TableArchive, namespace: number, block: ArchivedBlock) {
  const body = block.body ?? [];
  const own = body.flatMap((tx, at) => (tx.namespace === namespace ? [{ id: block.txIds[at] ?? "", tx }] : []));
  return {
    ...blockJson(block),
    txIds: own.map(({ id }) => id),
    body: own.map(({ tx }) => transactionJson(tx)),
    proof: {
      type: "whole",
      body: body.map(transactionJson),
      rangeBefore: await rangeBefore(archive, block.header),
    } as const,
  };
}
