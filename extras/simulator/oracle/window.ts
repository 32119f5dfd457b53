/**
 * Checks repeated IDs (P20), with the oracle's own copy of the whole log and its own arithmetic.
 *
 * S18: no final block repeats an ID of the window, and no correct validator refuses a block for an ID outside the window.
 * S8: an ID gets a further entry only if a client submitted it again after it had left the window, or if a liar proposed
 * the block or forged gossip about the ID (forgedGossip.ts).
 * S21: if no seat is faulty, no transaction of an observer that may not submit becomes final.
 */
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import type { NodeEffect, NodeInput, NodeNote } from "@/lib/validator/machine/state/effect";
import { spendForgedCopy } from "./forgedGossip";
import { keyAt } from "./setBooks";
import { fail, heightBook } from "./state";

/** Before version 3 the window is the whole log. */
export const windowOf = ({ table }: World): number => table.params.dedupWindow ?? Number.POSITIVE_INFINITY;

export const logSizeAt = ({ oracle }: World, height: Height): number => oracle.chain.get(height)?.logSize ?? 0;

/** The size of the log up to the host's newest final block. */
export const logSizeOf = (world: World, { node, disk }: Host): number =>
  logSizeAt(world, node?.core.tip.height ?? disk.blocks.length);

/** How many entries lie between the ID's newest entry and position `size`; 1 for the last entry. */
export function ageOf({ oracle }: World, id: TxId, size: number): number | null {
  const position = oracle.log.newest.get(id);
  return position === undefined ? null : size - position;
}

/** Checks the IDs of a new final block, and appends them to the oracle's log. */
export function judgeEntries(world: World, header: Header, txIds: readonly TxId[]): void {
  const { log } = world.oracle;
  const size = log.ids.length;
  if (txIds.length > windowOf(world)) mark(world, "a block was larger than the window");
  for (const id of txIds) {
    const age = ageOf(world, id, size);
    if (age !== null) judgeRepeat(world, header, id, age);
    if (log.unauthorised.has(id) && world.oracle.faulty === 0)
      fail("S21", `transaction ${id} of an observer that may not submit is final at ${header.height}`);
    log.newest.set(id, log.ids.length);
    log.ids.push(id);
    log.heights.push(header.height);
  }
  allowRepeats(world, log.submittedAhead.get(header.height) ?? []);
}

function judgeRepeat(world: World, { height, proposer }: Header, id: TxId, age: number): void {
  const { oracle, hosts } = world;
  const where = `transaction ${id} is final at ${oracle.log.heights[oracle.log.newest.get(id) ?? 0]} and at ${height}`;
  if (age <= windowOf(world)) fail(Number.isFinite(windowOf(world)) ? "S18" : "S8", `${where}, ${age} entries later`);
  if (age === windowOf(world) + 1) mark(world, "a final block repeated the first ID outside the window");
  if (oracle.log.renewed.delete(id)) oracle.waiting--;
  if (oracle.log.repeatable.delete(id)) return mark(world, "a resubmission after the window made a second entry");
  if (spendForgedCopy(world, id)) return;
  // A twin runs the correct code, so only the other liars are excused.
  const key = keyAt(world, height, proposer);
  const isTwin = world.config.weak.some(({ seat, kind }) => seat === key && kind === "twin");
  if (isTwin || !hosts.some((host) => host.key === key && host.liar))
    fail("S8", `${where}, although no client submitted it again after the window`);
}

/**
 * A host stores a client's submission. The oracle learns no final block from a liar, so a liar can be ahead of the
 * oracle's log. The age of the ID is then known only when that log has the liar's tip.
 */
export function noteSubmission(world: World, host: Host, { purpose }: Extract<NodeEffect, { type: "write" }>): void {
  if (purpose.type !== "submitted") return;
  const { chain, log } = world.oracle;
  const ids = purpose.taken.map(({ id }) => id);
  const height = host.node?.core.tip.height ?? 0;
  // The chain will never have the tip of a host on a lost branch.
  if (height <= chain.size || host.role === "returner") allowRepeats(world, ids);
  else log.submittedAhead.set(height, [...(log.submittedAhead.get(height) ?? []), ...ids]);
}

/** Each submitted ID that has left the window by now may get one more entry. */
function allowRepeats(world: World, submitted: readonly TxId[]): void {
  const { ids, repeatable } = world.oracle.log;
  for (const id of submitted) if ((ageOf(world, id, ids.length) ?? 0) > windowOf(world)) repeatable.add(id);
}

export function markStaleGossip(world: World, host: Host, input: NodeInput): void {
  if (input.type !== "message" || input.message.type !== "transactions" || world.config.window === undefined) return;
  const { txs, pendingAt } = input.message;
  const size = logSizeOf(world, host);
  const isOld = (id: TxId): boolean => (ageOf(world, id, size) ?? 0) > windowOf(world);
  if (pendingAt !== undefined && pendingAt < size - windowOf(world) && txIdsOf(world.table.networkId, txs).some(isOld))
    mark(world, "gossip arrived after its transaction had left the window");
}

/** S18: a correct validator has refused a proposed block. */
export function judgeRefusal(world: World, host: Host, note: Extract<NodeNote, { type: "refused" }>): void {
  const ids = heightBook(world.oracle, note.height).contents.get(note.blockId);
  if (note.code !== "duplicate-transaction" || ids === undefined || !isCorrect(host)) return;
  const size = logSizeAt(world, note.height - 1);
  const window = world.oracle.log.ids.slice(Math.max(0, size - windowOf(world)), size);
  const repeated = window.filter((id) => ids.includes(id));
  if (repeated.length === 0 && new Set(ids).size === ids.length)
    fail("S18", `host ${host.index} refuses a block of height ${note.height} that repeats no ID of the window`);
  if (size >= windowOf(world) && repeated.length === 1 && repeated[0] === window[0])
    mark(world, "a block that repeated the oldest ID of the window was refused");
}
