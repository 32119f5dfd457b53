import { expect, test } from "vitest";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { createLogSearch, LOGS_MAX } from "./events";

/** A node with one log in each of these blocks, which refuses a range of more than `blocksMax` blocks. */
function nodeWith(blocks: readonly number[], head: number, blocksMax = Number.POSITIVE_INFINITY) {
  const node = { first: 0, head, ranges: [] as (readonly [number, number])[] };
  const provider: Provider = {
    async request({ method, params }) {
      if (method === "eth_blockNumber") return `0x${node.head.toString(16)}`;
      if (method === "eth_getBlockByNumber") return { number: node.first };
      const [{ fromBlock, toBlock }] = Object(params);
      const [from, to] = [Number(fromBlock), Number(toBlock)];
      if (to - from >= blocksMax) throw Object.assign(new Error("query timeout exceeded"), { code: -32005 });
      node.ranges.push([from, to]);
      return blocks.filter((block) => block >= from && block <= to).map((blockNumber) => ({ blockNumber }));
    },
  };
  const search = createLogSearch("0x01");
  async function read() {
    const { logs, isAll } = await search(provider);
    return { blocks: logs.map(({ blockNumber }) => blockNumber), isAll };
  }
  return { node, read };
}

test("lists logs newest first, and reads each block once", async () => {
  const { node, read } = nodeWith([1, 100, 101, 600, 601], 600);
  expect(await read()).toEqual({ blocks: [600, 101, 100, 1], isAll: true });
  await read();
  node.head = 602;
  expect(await read()).toEqual({ blocks: [601, 600, 101, 100, 1], isAll: true });
  expect(node.ranges).toEqual([
    [101, 600],
    [1, 100],
    [601, 602],
  ]);
});

test("keeps the newest logs, and asks for fewer blocks if the node refuses a range", async () => {
  const blocks = Array.from({ length: 900 }, (_, at) => at + 1);
  const { node, read } = nodeWith(blocks, 900, 40);
  expect(await read()).toEqual({ blocks: blocks.toReversed().slice(0, LOGS_MAX), isAll: false });
  expect(node.ranges).toHaveLength(2);
});

test("searches only the blocks that the node has, and again when it has loaded older ones", async () => {
  const { node, read } = nodeWith([5, 40], 50);
  node.first = 30;
  expect(await read()).toEqual({ blocks: [40], isAll: false });
  node.first = 0;
  expect(await read()).toEqual({ blocks: [40, 5], isAll: true });
});

test("after the chain jumps far ahead, only the logs of a bounded range of recent blocks are listed, marked as incomplete", async () => {
  const { node, read } = nodeWith([5, 40_000, 45_000], 10);
  await read();
  node.head = 50_000;
  expect(await read()).toEqual({ blocks: [45_000], isAll: false });
});
