/** The observers of a table with the parameter `submitters` (P19). The first has the listed key. In a run about amendments, the second has a reader's key. */
import { injectFault } from "@/extras/simulator/faults/draws";
import { peerOf, send } from "@/extras/simulator/network/network";
import { cryptoOf, signerOf } from "@/extras/simulator/world/keys";
import type { Host, World } from "@/extras/simulator/world/world";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { WireMessage } from "@/lib/protocol/wire/message";

/** The key indexes of the listed key, and of one that is not listed. No validator or newcomer has them. */
export const SUBMITTER_KEY = 24;
const UNLISTED_KEY = 25;
export const READER_KEY = 26;

/** A real link proves a session key of its own. Here any key that differs between hosts will do. */
export const sessionOf = ({ index }: Host): PublicKey => signerOf(index).publicKey;

const observersOf = ({ hosts, table, config }: World): Host[] =>
  table.params.submitters === undefined && config.amendments === undefined
    ? []
    : hosts.filter(({ role, joinsForProbe }) => role === "observer" && !joinsForProbe);

/** The index of the key that the host proves to its peers, if any. */
export function provenKeyOf(world: World, host: Host): number | null {
  const [submitter, reader] = observersOf(world);
  return host === submitter ? SUBMITTER_KEY : host === reader && world.config.amendments ? READER_KEY : null;
}

export function submitterProofOf(world: World, host: Host): SubmitterProof | null {
  const key = provenKeyOf(world, host);
  return key === null ? null : proofOf(world, key, host);
}

function proofOf({ config }: World, key: number, host: Host): SubmitterProof {
  const session = sessionOf(host);
  const signature = cryptoOf(config.tier).sign(signerOf(key), submitterBytes(session));
  return { type: "submitter", key: signerOf(key).publicKey, session, signature };
}

/**
 * An observer without the listed key sends a transaction to all its peers, including the observer that may submit. It
 * first shows a copy of that observer's proof, and a valid proof of an unlisted key.
 */
export function submitUnauthorised(world: World, number: number): void {
  const [submitter, outsider] = world.table.params.submitters === undefined ? [] : observersOf(world);
  if (submitter === undefined || !outsider?.node || !injectFault(world, "unauthorised submission", `${number}`)) return;
  const tx = { version: 1, namespace: 5, salt: Uint8Array.of(number >>> 8, number), payload: new Uint8Array(4) };
  const id = txIdOf(world.table.networkId, tx);
  world.oracle.log.unauthorised.add(id);
  const messages: readonly WireMessage[] = [
    proofOf(world, SUBMITTER_KEY, submitter),
    proofOf(world, provenKeyOf(world, outsider) ?? UNLISTED_KEY, outsider),
    { type: "transactions", txs: [tx], after: ["none"], pendingAt: world.oracle.log.ids.length },
  ];
  for (const [index, { epoch }] of outsider.links)
    for (const message of messages) send(world, outsider, peerOf(index, epoch), message);
}
