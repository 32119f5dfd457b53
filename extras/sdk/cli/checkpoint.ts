/** P34 for `verify`: checks that a proof belongs to the chain that contains the checkpoint in a table's link. */

import { createClient } from "@/extras/sdk/client";
import { RoundtableError } from "@/lib/client/error";
import { type Checkpoint, identityText } from "@/lib/protocol/chain/checkpoint";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { checkpointResultOf } from "@/lib/protocol/lightClient/checkpoint";
import { entryOf, type ProofFile } from "@/lib/protocol/lightClient/proofFile";
import { createWaitNotice } from "./waitNotice";

const TIMEOUT_MS = 10_000;

/**
 * Returns why the proof is not accepted, or undefined if it is. The gateway is queried only if the file alone cannot
 * decide. The gateway is untrusted: the client verifies its headers against the checkpoint.
 * @param proof an already verified proof
 */
export async function validateCheckpoint(
  proof: ProofFile,
  checkpoint: Checkpoint,
  url: string | undefined,
  key: string | undefined,
): Promise<string | undefined> {
  const named = `block ${checkpoint.height}, the checkpoint in the link`;
  const checkpointResult = checkpointResultOf(proof, checkpoint);
  if (checkpointResult === "connected") return undefined;
  if (checkpointResult === "contradicted") return `the proof belongs to a chain that does not contain ${named}`;
  const networkId = networkIdOf(proof.sealed.genesis);
  const undecided = (why: string): string =>
    [
      `the file does not contain ${named}. Former validators could have signed the proof, and ${why}.`,
      `Specify a gateway of the table with --server, or trust all former validators with --network ${networkId}.`,
    ].join("\n");
  if (url === undefined) return undecided("no gateway is known that could link it to the checkpoint");
  const { header } = entryOf(proof);
  const waitNotice = createWaitNotice(console.error);
  try {
    const table = identityText({ networkId, checkpoint });
    const client = createClient({ url, table, timeoutMs: TIMEOUT_MS, onRetry: waitNotice.wait, ...(key && { key }) });
    const asked = client.getHeaders({ from: header.height, count: 1 });
    const [found] = await waitNotice.during(`the headers that lead to ${named}`, asked);
    if (found === undefined) return undecided(`the gateway has no block ${header.height}`);
    return found.blockId === blockIdOf(header)
      ? undefined
      : `the proof belongs to a chain that does not contain ${named}`;
  } catch (error) {
    if (error instanceof RoundtableError)
      return undecided(`the gateway did not link it to the checkpoint (${error.message})`);
    throw error;
  }
}
