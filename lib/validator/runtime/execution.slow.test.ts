/** E19: whole validators prune and join on a table with state certificates. The tests report in place of executors. */
import { test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { blockIn } from "@/lib/validator/storage/tables";
import { tableFactsOf } from "./tableFacts";
import { ANCHOR, aged, blocks, CHANGING, PARAMS, prolongHold, TIMEOUT, TIP } from "./testing/agedTable";
import { finalHeight } from "./testing/testNetwork";

const params = { ...PARAMS, evm: defaultEvm() };

test(
  "E19: nodes neither skip nor prune blocks that the EVM executor still needs, and a validator syncs from block 1",
  TIMEOUT,
  async (context) => {
    const { expect } = context;
    const { network, host } = await aged(context, CHANGING, null, params);
    const keepFrom = ANCHOR - 10;
    for (const at of [0, 1]) host(at).runner.executor.report({ keepFrom, isReady: true });
    for (const [at, first] of [
      [7, keepFrom],
      [2, 1],
    ] as const) {
      prolongHold(host(at));
      network.restart(at);
      await network.until(() => finalHeight(host(at)) >= TIP);
      const seats = host(0).runner.node.table.validators.map(({ signingKey }) => signingKey);
      await expect.poll(() => tableFactsOf(host(at).runner.node)).toMatchObject({ seats, first });
      host(at).runner.stop();
    }
    const { runner, tables } = host(0);
    runner.storageFull(false, true);
    await network.until(() => tables.kept.height > 1);
    expect(tables.kept.height).toBe(keepFrom);
    runner.executor.report({ keepFrom: TIP, isReady: true });
    await network.until(() => tables.kept.height > keepFrom);
  },
);

test(
  "P22: a new node on a long chain skips block bodies during sync, fetches them on demand, and backfills later",
  TIMEOUT,
  async (context) => {
    const { expect } = context;
    const { network, host } = await aged(context, (chain) => blocks(chain, 60), null, params);
    // As if the blocks were so large that 20 of them fill a range.
    for (const at of [0, 1])
      host(at).alter = (sent) => (sent.type === "range" ? { ...sent, blocks: sent.blocks.slice(0, 20) } : sent);
    host(7).options = {};
    network.restart(7);
    await network.until(() => finalHeight(host(7)) === 60);
    const { runner, tables } = host(7);
    expect([tables.missing, blockIn(tables, 50)]).toEqual([{ from: 21, until: 60 }, null]);
    for (const from of [50, 21])
      expect((await runner.whole.blocks(from, 256, 1e6))[0]?.body).toEqual(blockIn(host(0).tables, from)?.body);
    runner.executor.report({ keepFrom: 50, isReady: true });
    await network.until(() => tables.missing === null);
  },
);
