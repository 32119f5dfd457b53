/** What has become of a transaction of the page's account. Each stage is read from the node, so it survives a reload. */
import type { Hex } from "ox/Hex";
import * as z from "zod/mini";
import type { Opening, VoidReason } from "@/lib/protocol/envelope/opener";
import type { TxStatus } from "@/lib/trace/traceParts";
import { ask, quantityField, type Requester } from "./responses";

export interface Sent {
  readonly hash: Hex;
  readonly title: string;
  /** For a sealed transaction: the ID of its newest envelope. */
  readonly envelope?: string | undefined;
  /** The number of the newest block when the transaction was sent. */
  readonly after?: number | undefined;
  readonly stage: Stage;
}

export type Stage =
  /** `unread`: sent by an earlier page, and not looked up yet. `dropped`: neither in a block nor in the node's pool. */
  | { readonly type: "unread" | "pending" | "dropped" }
  /** Not found, but the node lacks blocks in which it may have been executed. */
  | { readonly type: "pruned" }
  /** The envelope is `sealed` until it is final, and then `opening`. It is `lost` if the validator does not know it. */
  | { readonly type: "sealed" | "opening" | "lost" }
  | { readonly type: "void"; readonly reason: VoidReason }
  /** Opened, but not executed (E5). Any reader can submit it again, so it may still be executed. */
  | { readonly type: "skipped" }
  | { readonly type: "executed" | "reverted"; readonly blockNumber: number };

export interface Sealer {
  /**
   * Resolves to the envelope's ID when the validator has stored it. If a change of the validator set makes the envelope void,
   * the transaction is sealed again. `onSealed` is called before the validator gets an envelope, and `onResealed` when the
   * validator has stored a replacement.
   */
  send(raw: Hex, events: { onSealed(id: string): void; onResealed(id: string): void }): Promise<string>;
  statusOf(id: string): Promise<TxStatus>;
  /** Resolves when the envelope is opened or void, to null if this page replaces the void envelope. */
  openingOf(id: string): Promise<Opening | null>;
}

/** @param firstBlock the number of the node's oldest block */
export async function stageOf(
  node: Requester,
  sealer: Sealer | null,
  sent: Sent,
  firstBlock: () => number,
): Promise<Stage> {
  const stage = await stageInKept(node, sealer, sent);
  const isMissing = stage.type === "dropped" || stage.type === "lost" || stage.type === "skipped";
  // A user who took an executed payment for a dropped one would pay twice.
  return isMissing && firstBlock() > (sent.after ?? 0) + 1 ? { type: "pruned" } : stage;
}

async function stageInKept(node: Requester, sealer: Sealer | null, sent: Sent): Promise<Stage> {
  const { hash, envelope, stage } = sent;
  if (envelope === undefined || sealer === null) {
    if ((await ask(node, z.unknown(), "eth_getTransactionByHash", hash)) === null) return { type: "dropped" };
    return (await outcomeOf(node, hash)) ?? { type: "pending" };
  }
  // Before the receipt, so that a transaction which is executed between the two reads is not taken for a skipped one.
  const settled = await ask(node, quantityField, "roundtable_settledHeight");
  const outcome = await outcomeOf(node, hash);
  if (outcome !== null) return outcome;
  if (stage.type === "void" || stage.type === "skipped") return stage;
  const status = await sealer.statusOf(envelope);
  if (status.type !== "final")
    return { type: status.type === "unknown" || status.type === "refused" ? "lost" : "sealed" };
  if (settled < status.height) return { type: "opening" };
  const opening = await sealer.openingOf(envelope);
  if (opening === null) return { type: "sealed" };
  return opening.state === "void" ? { type: "void", reason: opening.reason } : { type: "skipped" };
}

const receiptSchema = z.nullable(z.object({ status: quantityField, blockNumber: quantityField }));

/** Null if the transaction is in no block. */
async function outcomeOf(node: Requester, hash: Hex): Promise<Stage | null> {
  const receipt = await ask(node, receiptSchema, "eth_getTransactionReceipt", hash);
  return receipt && { type: receipt.status === 1n ? "executed" : "reverted", blockNumber: Number(receipt.blockNumber) };
}
