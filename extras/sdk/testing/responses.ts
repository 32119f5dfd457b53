/** Test support: what a gateway answers about final blocks, made of the blocks of a test's chain. */
import { toHex } from "@/lib/base/bytes";
import { proveNamespace } from "@/lib/protocol/chain/namespaceProof";
import { namespaceEntries } from "@/lib/protocol/chain/namespaces";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { toJson } from "@/lib/protocol/lightClient/json";
import { receiptToText, stepsJson } from "@/lib/protocol/lightClient/receipt";
import { type GrowingChain, leavesOf } from "@/lib/protocol/lightClient/testing/growingChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import { referenceConsistency } from "@/lib/protocol/merkle/testing/reference";

/** JSON, of which a test may change any part. */
// biome-ignore lint/suspicious/noExplicitAny: Its form is what the client has to check.
export type TestResponse = any;

export interface Known {
  readonly chain: GrowingChain;
  /** The heights that the server has; all if null. */
  readonly head: number | null;
  /** Heights without a certificate of their own. */
  readonly uncertified: ReadonlySet<number>;
}

export const problem = (status: number, code: string, retryable = false): Response =>
  Response.json({ status, code, detail: `got ${code}`, retryable }, { status });

export const blocksOf = ({ chain, head }: Known): readonly BlockDetail[] => chain.blocks.slice(0, head ?? undefined);

export function answerTo(known: Known, path: string, query: URLSearchParams): TestResponse {
  const [what = "", which = "", more] = path.split("/");
  const number = (name: string): number => Number(query.get(name));
  const [from, count] = [number("from"), number("count")];
  const listed = blocksOf(known).slice(from - 1, from - 1 + count);
  const ending = { ...provenBy(known, listed.at(-1)?.header.height), next: from + listed.length };
  switch (what) {
    case "":
      return { signedGenesis: toHex(signedGenesisCodec.encode(known.chain.signedGenesis)), first: 1, newField: 1 };
    case "ready":
      return { ready: true };
    case "head":
      return headOf(known, blocksOf(known).length);
    case "headers":
      return { headers: listed.map(({ header }) => toJson(header)), ...ending };
    case "blocks":
      return which === "" ? { blocks: listed.map(blockJson), ...ending } : wholeBlock(known, Number(which));
    case "namespaces":
      return { blocks: listed.map((block) => inNamespace(block, Number(which))), ...ending };
    case "seats":
      return { steps: stepsJson(known.chain.steps.filter(({ header }) => header.height >= from)) };
    case "consistency":
      return consistency(known, number("first"), number("second"));
    case "transactions":
      return transaction(known, which, more === "receipt");
    default:
      return problem(404, "unknown-endpoint");
  }
}

/** The headers and the certificate that prove a height. */
export function provenBy(known: Known, height: number | undefined): TestResponse {
  if (height === undefined) return { descent: [], certificate: null };
  const later = blocksOf(known).slice(height - 1);
  const at = later.findIndex(({ header }) => !known.uncertified.has(header.height));
  const descent = later.slice(1, at + 1).map(({ header }) => toJson(header));
  return { descent, certificate: toJson(later[at]?.certificate) };
}

function headOf(known: Known, height: number): TestResponse {
  const block = blocksOf(known)[height - 1];
  if (block === undefined) return problem(409, "not-final", true);
  return { header: toJson(block.header), blockId: block.blockId, ...provenBy(known, height) };
}

export const blockJson = ({ header, blockId, txIds, body }: BlockDetail): TestResponse => ({
  header: toJson(header),
  blockId,
  txIds,
  body: toJson(body),
});

function wholeBlock(known: Known, height: number): TestResponse {
  const block = blocksOf(known)[height - 1];
  if (block === undefined) return problem(409, "not-final", true);
  return { ...blockJson(block), ...provenBy(known, height), rangeBefore: toJson(block.rangeBefore) };
}

/** @param isWhole as for tables of the first version */
export function inNamespace(block: BlockDetail, namespace: number, isWhole = false): TestResponse {
  const body = block.body ?? [];
  const isIn = (_: unknown, at: number): boolean => body[at]?.namespace === namespace;
  return {
    ...blockJson({ ...block, body: body.filter(isIn), txIds: block.txIds.filter(isIn) }),
    proof: isWhole
      ? { type: "whole", body: toJson(body), rangeBefore: toJson(block.rangeBefore) }
      : toJson(proveNamespace(namespace, namespaceEntries(block.txIds, body))),
  };
}

function consistency(known: Known, first: number, second: number): TestResponse {
  const size = blocksOf(known)[first - 1]?.header.logSize ?? 0;
  const proof = size === 0 ? [] : referenceConsistency(size, leavesOf(blocksOf(known).slice(0, second)));
  return { older: headOf(known, first), newer: headOf(known, second), proof: toJson(proof) };
}

function transaction(known: Known, id: string, isReceipt: boolean): TestResponse {
  const block = blocksOf(known).find(({ txIds }) => txIds.some((txId) => txId === id));
  if (block === undefined) return { id, type: "pooled", own: true };
  const { height, logSize, txCount } = block.header;
  const position = block.txIds.map(String).indexOf(id);
  const receipt = JSON.parse(receiptToText(receiptOf(known.chain, height, position)));
  return isReceipt ? receipt : { id, type: "final", height, index: logSize - txCount + position, receipt };
}
