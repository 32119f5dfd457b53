/**
 * What a liar's altered gossip exempts from S8 and S16. Neither `pendingAt` nor a predecessor is signed, so a receiver cannot
 * detect a false one. A true message exempts nothing, on whichever link a liar replays it.
 */
import type { Host, World } from "@/extras/simulator/world/world";
import type { TxId } from "@/lib/protocol/chain/ids";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import type { TransactionsMessage, WireMessage } from "@/lib/protocol/wire/message";

/** @param real the message that the liar has altered; null if the liar has invented the message */
export function noteForgedGossip(world: World, real: WireMessage | null, forged: WireMessage): void {
  if (forged.type !== "transactions") return;
  const { log, final } = world.oracle;
  const originals = new Map(real?.type === "transactions" ? claimsOf(world, real).map((each) => [each.id, each]) : []);
  for (const claim of claimsOf(world, forged)) {
    const original = originals.get(claim.id);
    // An overheard message may itself be forged.
    const isTrue = original !== undefined && !log.forgedClaims.has(keyOf(original));
    if (!isTrue || claim.pendingAt > original.pendingAt || callsFinalPending(world, original, claim))
      log.forgedClaims.add(keyOf(claim));
    if (claim.after !== original?.after && claim.after !== "unknown" && !final.has(claim.id))
      log.reordered.add(claim.id);
  }
}

/** S8: each forged claim that a host reads from a liar counts as one submission. */
export function countForgedGossip(world: World, sender: Host, message: WireMessage): void {
  const { forgedClaims, forgedCopies } = world.oracle.log;
  if (!sender.liar || message.type !== "transactions" || forgedClaims.size === 0) return;
  const forged = claimsOf(world, message).filter((claim) => isPending(claim) && forgedClaims.has(keyOf(claim)));
  for (const id of new Set(forged.map(({ id }) => id))) forgedCopies.set(id, (forgedCopies.get(id) ?? 0) + 1);
}

/** Uses up one forged copy for a further entry of the ID. Returns false if none is left. */
export function spendForgedCopy({ oracle }: World, id: TxId): boolean {
  const copies = oracle.log.forgedCopies.get(id) ?? 0;
  if (copies > 0) oracle.log.forgedCopies.set(id, copies - 1);
  return copies > 0;
}

/** What a message says about one of its transactions. */
interface Claim {
  readonly id: TxId;
  readonly pendingAt: number;
  readonly after: TxId | "none" | "unknown" | "unnamed";
}

function claimsOf({ table }: World, { txs, after, pendingAt = 0 }: TransactionsMessage): Claim[] {
  return txIdsOf(table.networkId, txs).map((id, at, ids) => {
    const named = after?.[at] ?? "unnamed";
    return { id, pendingAt, after: named === "previous" ? (ids[at - 1] ?? "none") : named };
  });
}

/** An entry at or above `pendingAt` does not count, because the receiver must find that entry or ignore the message. */
function callsFinalPending({ oracle }: World, original: Claim, claim: Claim): boolean {
  const index = oracle.log.newest.get(claim.id);
  return !isPending(original) && isPending(claim) && index !== undefined && index < claim.pendingAt;
}

/** With `unknown`, the sender does not say that the transaction is pending, and the receiver must not pool it. */
const isPending = ({ after }: Claim): boolean => after !== "unknown";

const keyOf = (claim: Claim): string => `${claim.id}/${claim.pendingAt}/${isPending(claim)}`;
