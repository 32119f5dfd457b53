/** Waits until an envelope is opened or void, and builds the receipt that proves the opened payload. */
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { Receipt as Proof } from "@/lib/protocol/chain/proof";
import { checkOpening, openedReceiptToText } from "@/lib/protocol/lightClient/openedReceipt";
import { receiptFromText } from "@/lib/protocol/lightClient/receipt";
import type { Client } from "@/lib/sdk/api";
import type { BlocksDeps } from "@/lib/sdk/blocks";
import { RoundtableError } from "@/lib/sdk/error";
import { malformed, notProven } from "@/lib/sdk/refusals";
import { hasCode } from "@/lib/sdk/retry";
import type { Opening, Receipt } from "@/lib/sdk/values";
import { hasEnvelope, openingsOf, pagedAnswers } from "./opening";
import type { Sender } from "./sender";

export interface WaitDeps extends Pick<Client, "waitForReceipt"> {
  readonly reading: <T>(task: (table: BlocksDeps & { readonly sender: Sender }) => Promise<T>) => Promise<T>;
}

export async function waitForOpening(deps: WaitDeps, id: string, untilMs: number): Promise<Opening> {
  const receiptOf = (of: string) => deps.waitForReceipt({ id: of, timeoutMs: Math.max(0, untilMs - Date.now()) });
  const receipt = await receiptOf(id).catch((fault: unknown) => {
    if (!hasCode(fault, "timeout")) throw fault;
    // `waitForReceipt` advises submitting an unknown transaction again, but the gateway may be holding the envelope back.
    const advice = "it may still become final, so a second envelope could make the payload count twice";
    throw new RoundtableError("timeout", `envelope ${id} is not final in time; ${advice}`, true);
  });
  const proof = proofOf(receipt);
  const header = proof.headers.at(-1) as Header;
  const block = { header, blockId: blockIdOf(header), txIds: [id], body: [proof.tx] };
  const [opening] = await deps.reading(async (table) => {
    if (!hasEnvelope(table, block)) return [];
    const answersAt = pagedAnswers(table, () => untilMs);
    return openingsOf(table, block, answersAt);
  });
  if (!opening) throw malformed(`got id ${id}, want the ID of a sealed transaction`);
  if (opening.state === "void") {
    const { reason } = opening;
    const successor = reason === "former-set" ? await deps.reading(({ sender }) => sender.successorOf(id)) : null;
    return successor === null ? { type: "void", id, reason, receipt } : waitForOpening(deps, successor, untilMs);
  }
  const { payload } = opening;
  const answers = (await Promise.all(opening.answers.map(receiptOf))).map(proofOf);
  const opened = { ...proof, opening: { payload, answers } };
  // An answer can be in the log twice, and the gateway could have given the receipt of a place that is too late.
  const found = await checkOpening(opened);
  if (!found.ok) throw notProven(found.found);
  return { type: "opened", id, payload, receipt: { ...receipt, text: openedReceiptToText(opened), opened: payload } };
}

function proofOf({ text }: Receipt): Proof {
  const read = receiptFromText(text);
  if (!read.ok) throw notProven(read.error);
  return read.value;
}
