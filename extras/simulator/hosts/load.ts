/** The load of a run: single transactions of a host's own user, and crowds of clients as a gateway has them (P19). */

import { capacityOf } from "@/extras/simulator/oracle/admission";
import { put } from "@/extras/simulator/world/heap";
import { chance, integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, World } from "@/extras/simulator/world/world";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf, txIdsOf } from "@/lib/protocol/chain/transaction";
import { dispatch } from "./host";

const ableIn = ({ hosts }: World): Host[] =>
  hosts.filter(({ node, paused, role }) => node !== null && paused === null && role !== "faultyObserver");

/** Submits a transaction to a random running host. One in ten may repeat the bytes of an earlier transaction. */
export function submit(world: World, number: number): void {
  const random = streamOf(world, "load");
  const able = ableIn(world);
  if (able.length === 0) return;
  const host = pick(random, able);
  const repeats = chance(random, 0.1);
  const size = integer(random, 4, world.config.load.sizeMax);
  // Repeated transactions all have the same size, so that their bytes are equal.
  const payload = new Uint8Array(repeats ? 12 : size);
  new DataView(payload.buffer).setUint32(0, repeats ? number - (number % 4) : number);
  const tx = { version: 1, namespace: repeats ? 1 : 0, salt: new Uint8Array(0), payload };
  const { shared, retried } = world.config.load;
  const second = shared !== undefined && chance(random, shared) ? pick(random, able) : host;
  const isRetried = retried !== undefined && chance(random, retried);
  for (const each of new Set([host, second]))
    if (each.node !== null) submitTo(world, each, tx, !repeats && second === host && !isRetried);
  if (isRetried && host.node !== null) retry(world, host, tx, integer(random, 1, RETRY_MS_MAX));
}

const RETRY_MS_MAX = 200;

/** The request also has a new transaction, because a request of duplicates alone never reaches the mempool. */
function retry(world: World, host: Host, tx: Transaction, afterMs: number): void {
  const input = { type: "submit", request: host.nextRequest++, txs: [tx, { ...tx, namespace: 5 }] } as const;
  put(world.heap, world.nowMs + afterMs, { type: "input", host: host.index, incarnation: host.incarnation, input });
}

const CROWD = { clients: 3, requests: 6, txsMax: 12, blocksOver: 3, namespace: 2 };

/**
 * Several clients submit to one host at once. Some withdraw their requests. In a healed network, the clients go on until
 * they have submitted more than the mempool takes, so that blocks must make room for the rest (L12).
 */
export function crowd(world: World, number: number): void {
  const random = streamOf(world, "crowds");
  const able = ableIn(world);
  if (able.length === 0) return;
  const host = pick(random, able);
  const { maxBlockTxs, roundMs } = world.table.params;
  let missing = world.healed && host.node !== null ? capacityOf(host.node) + CROWD.blocksOver * maxBlockTxs : 0;
  for (let asked = 0; (asked < CROWD.requests || missing > 0) && host.node !== null; asked++) {
    const txs = Array.from({ length: integer(random, 1, Math.min(CROWD.txsMax, 4 * maxBlockTxs)) }, (_, at) => ({
      version: 1,
      namespace: CROWD.namespace,
      salt: new Uint8Array(0),
      payload: Uint8Array.of(number, asked, at),
    }));
    missing -= txs.length;
    const client = integer(random, 1, CROWD.clients);
    const { index, incarnation, nextRequest: request } = host;
    noteOrder(world, host, client, txIdsOf(world.table.networkId, txs));
    dispatch(world, host, { type: "submit", request: host.nextRequest++, client, txs });
    if (!chance(random, 0.25)) continue;
    const event = { type: "input", host: index, incarnation, input: { type: "withdraw", request } } as const;
    put(world.heap, world.nowMs + integer(random, 0, roundMs), event);
  }
}

/** @param isUnique whether no other submission has the same bytes, so that the transaction has a place in the order (S16) */
export function submitTo(world: World, host: Host, tx: Transaction, isUnique: boolean): void {
  const id = txIdOf(world.table.networkId, tx);
  const mayBeRenewed = world.config.window !== undefined && world.oracle.final.has(id);
  if (isUnique || mayBeRenewed) noteOrder(world, host, null, [isUnique ? id : null]);
  dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
}

function noteOrder({ oracle }: World, host: Host, client: number | null, ids: readonly (TxId | null)[]): void {
  const key = `${host.index}/${client}`;
  const submitted = oracle.submitted.get(key) ?? [];
  submitted.push(...ids);
  oracle.submitted.set(key, submitted);
}
