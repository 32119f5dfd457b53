/** An observer whose archive has lost the bodies that the observer's store has dropped. */
import { test } from "vitest";
import { present } from "@/lib/base/assert";
import { aged, blocks, type Past, TIMEOUT } from "@/lib/validator/runtime/testing/agedTable";
import { held, pruneIn } from "@/lib/validator/storage/tables";
import { createArchivedBodies } from "./archivedBodies";

const TIP = 40;

/** At the end, only one signer of the first blocks still has a seat. */
const ROTATED: Past = (chain, hosts) => [
  ...blocks(chain, 3),
  ...[1, 2].map((seat) => () => chain.replace(seat, present(hosts[4 + seat], "a host").keys)),
  ...Array.from({ length: TIP - 5 }, () => () => chain.add(1)),
];

test(
  "a non-validator node downloads missing block bodies, even those finalized by an earlier validator set",
  TIMEOUT,
  async (context) => {
    const { network, host, fill } = await aged(context, ROTATED);
    fill(7, TIP);
    pruneIn(host(7).tables, 20);
    host(7).options = { inOrder: true };
    network.restart(7, createArchivedBodies(() => null).wrap);
    const hasPeer = () => [...host(7).runner.node.peers.values()].some(({ network }) => network === "ours");
    await context.expect.poll(hasPeer, TIMEOUT).toBe(true);
    const read = [];
    while (read.length < TIP) {
      const next = await host(7).runner.whole.blocks(read.length + 1, TIP, 1e9);
      if (next.length === 0) break;
      read.push(...next);
    }
    context
      .expect(read.map(({ body }) => body?.length))
      .toEqual(held(host(0).tables.blocks).map(({ body }) => body?.length));
  },
);
