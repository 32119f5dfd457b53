/** The lines that `follow` prints for a block: one for each transaction in log order, or one for the whole block. */

import { toHex } from "@/lib/base/bytes";
import type { Block, Transaction, VoidEntry } from "@/lib/client/values";
import { ANSWER_TAG, ANSWERS_NAMESPACE, hasTag } from "@/lib/protocol/chain/envelopeTags";
import { payloadLine, payloadText } from "@/lib/trace/selectors/payload";

type Entry = (Transaction & { readonly id: string }) | VoidEntry;

/** @param hidesAnswers whether to omit the validators' answers to sealed transactions */
export function blockLines(block: Block, json: boolean, hidesAnswers: boolean): string[] {
  const { height, timestampMs } = block.header;
  return entriesOf(block, hidesAnswers).map((entry) =>
    json ? JSON.stringify({ height, timestampMs, ...fieldsOf(entry) }) : [height, ...columnsOf(entry)].join("\t"),
  );
}

/** The line of `--blocks`. */
export function wholeBlockLine(block: Block, hidesAnswers: boolean): string {
  const { height, parentId, timestampMs } = block.header;
  const transactions = entriesOf(block, hidesAnswers).map(fieldsOf);
  return JSON.stringify({ height, blockId: block.blockId, parentId, timestampMs, transactions });
}

function entriesOf({ txIds, body, voided = [] }: Block, hidesAnswers: boolean): Entry[] {
  const voidsBefore = (at: number): Entry[] => voided.filter(({ before }) => before === at);
  const isHidden = (tx: Transaction): boolean =>
    hidesAnswers && tx.namespace === ANSWERS_NAMESPACE && hasTag(tx.payload, ANSWER_TAG);
  return [
    ...body.flatMap((tx, at) => [...voidsBefore(at), ...(isHidden(tx) ? [] : [{ ...tx, id: txIds[at] as string }])]),
    ...voidsBefore(body.length),
  ];
}

function fieldsOf(entry: Entry): object {
  const { namespace, id } = entry;
  if ("reason" in entry) return { namespace, id, text: null, payload: "", sealed: true, void: entry.reason };
  return { namespace, id, text: payloadText(entry.payload), payload: toHex(entry.payload), sealed: entry.sealed };
}

function columnsOf(entry: Entry): (string | number)[] {
  const { namespace, id } = entry;
  // No payload is empty, so a script that reads the fourth column cannot take the mark for a payload.
  if ("reason" in entry) return [namespace, id, "", `void: ${entry.reason}`];
  return [namespace, id, payloadLine(entry.payload, Number.POSITIVE_INFINITY).text];
}
