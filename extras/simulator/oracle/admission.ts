/**
 * Checks a host's admission queue (P19) against the requests that the host was given.
 * S25: a client's transactions are stored in the order of submission, and no client has two turns while another one waits.
 * L12: no transaction waits while the mempool has room, except for the disk, a timer or the hold after a start.
 */
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { poolSize } from "@/lib/protocol/mempool/pool";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { type AdmissionBook, fail, hostBook } from "./state";

/** The mempool takes this many blocks of transactions for each second of the round timeout, and at least this many. */
const BLOCKS_AHEAD = 6;

/** The number of pending transactions from which a node admits only its own share of them. */
export const capacityOf = (node: NodeState): number =>
  BLOCKS_AHEAD * node.blocks.txsMax * Math.max(1, node.table.params.roundMs / 1_000);

const bookOf = ({ oracle }: World, { index }: Host): AdmissionBook => hostBook(oracle, index).admission;

/** Call before the host handles the input. */
export function noteAdmission(world: World, host: Host, input: NodeInput): void {
  const book = bookOf(world, host);
  if (input.type === "submit") {
    const { request, client = null, txs } = input;
    book.requests.set(request, { client, serial: book.serial, count: txs.length, left: txs.length, isReady: false });
    book.serial += txs.length;
  }
  const request = input.type === "withdraw" ? book.requests.get(input.request) : undefined;
  if (request !== undefined) request.isWithdrawn = true;
  if (input.type !== "lookedUp" || input.purpose.type !== "submit") return;
  const found = book.requests.get(input.purpose.request);
  // A lookup is repeated if the node skipped blocks meanwhile.
  if (found !== undefined) found.isReady = input.purpose.tip >= (host.node?.admission.skippedTo ?? 0);
}

export function judgeAdmission(world: World, host: Host, effect: NodeEffect): void {
  const book = bookOf(world, host);
  if (effect.type === "respond") {
    const request = book.requests.get(effect.request);
    book.requests.delete(effect.request);
    if (request === undefined) return;
    book.passedBy.delete(request.client);
    if (effect.responses.length !== request.count) fail("S25", `host ${host.index} answers a part of a request`);
    const refused = effect.responses.findIndex((each) => !each.ok && each.rejection.code === "pool-full");
    if (refused < 0) return;
    if (request.isWithdrawn) mark(world, "a withdrawn request was refused");
    if (effect.responses.slice(refused).some(({ ok }) => ok))
      fail("S25", `host ${host.index} accepts a transaction after it has refused an earlier one of the request`);
  }
  if (effect.type !== "write" || effect.purpose.type !== "submitted") return;
  if (book.fullAtHeight !== null && (host.node?.core.tip.height ?? 0) > book.fullAtHeight)
    mark(world, "a block made room for a waiting submission");
  for (const { request: id, at } of effect.purpose.taken) {
    const request = book.requests.get(id);
    if (request === undefined) continue;
    const { client, serial } = request;
    if (serial + at < (book.newest.get(client) ?? 0))
      fail("S25", `host ${host.index} stores a transaction of client ${client} after a later one`);
    book.newest.set(client, serial + at);
    request.left--;
    book.passedBy.delete(client);
    for (const other of readyClients(book)) {
      if (other === client) continue;
      const passedBy = book.passedBy.get(other) ?? new Set();
      if (passedBy.has(client)) fail("S25", `host ${host.index} serves client ${client} twice while ${other} waits`);
      book.passedBy.set(other, passedBy.add(client));
      mark(world, "clients took turns");
    }
  }
}

/** Call after the host has handled an input. */
export function judgeAwake(world: World, host: Host): void {
  const book = bookOf(world, host);
  const { node } = host;
  book.fullAtHeight = null;
  if (node === null || book.requests.size === 0) return;
  const [client] = readyClients(book);
  if (client === undefined) return;
  if (poolSize(node.pool) >= capacityOf(node)) {
    book.fullAtHeight = node.core.tip.height;
    return mark(world, "a submission waited for room");
  }
  const isAtWork =
    node.mempool.holdUntilMs !== null ||
    node.admission.wakeMs !== null ||
    host.writes.some(({ purpose }) => purpose.type === "submitted") ||
    [...book.requests.values()].some(({ isReady }) => !isReady) ||
    node.admission.lookUps > 0;
  if (!isAtWork) fail("L12", `host ${host.index} lets client ${client} wait, although its mempool has room`);
}

/** The gateway's clients whose next transaction only needs its turn. The own user's may be duplicates, which take no write. */
function readyClients({ requests }: AdmissionBook): number[] {
  const isReady = new Map<number, boolean>();
  for (const request of requests.values())
    if (request.client !== null && request.left > 0 && !isReady.has(request.client))
      isReady.set(request.client, request.isReady && !request.isWithdrawn);
  return [...isReady.keys()].filter((client) => isReady.get(client));
}
