/** A JSON-RPC server on the real chain, with a sequencer that the test controls in place of the table. */
import type { Hex } from "ox/Hex";
import { encodeErrorResult, parseAbi, toEventSelector } from "viem";
import { expect, onTestFinished } from "vitest";
import { createTestChain, tableBlock } from "@/extras/ethereum/chain/testing/testChain";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { createRpc, type RpcDeps } from "@/extras/ethereum/rpc/rpc";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";

type TestChain = Awaited<ReturnType<typeof createTestChain>>;

export const requestOf = (method: string, params: unknown = [], id: unknown = 1) => ({
  jsonrpc: "2.0",
  id,
  method,
  params,
});

export const createTestServer = async (params: Partial<EvmParams> = {}, more: Pick<RpcDeps, "extend"> = {}) =>
  serveChain(await createTestChain(params), more);

export function serveChain(
  { chain, storage }: Pick<TestChain, "chain" | "storage">,
  more: Pick<RpcDeps, "extend"> = {},
) {
  const seen = new Set<string>();
  const table = {
    mempool: [] as Bytes[],
    /** The number of transactions in each call of `submit`. */
    submissions: [] as number[],
    /** The client of the next request, and the client of each call of `submit`. */
    client: "",
    clients: [] as string[],
    refusal: null as string | null,
    /** Orders each submission at once, in a block of its own. */
    automatic: false,
    tip: 0,
  };

  /** Appends a table block. Default: the whole mempool, in order. */
  function order(payloads: readonly Bytes[] = table.mempool.splice(0)) {
    const derived = chain.append([tableBlock(chain.tableHeight() + 1, payloads)]);
    rpc.onDerived(derived);
    return derived;
  }

  const open = () =>
    createRpc({
      ...more,
      chain,
      storage,
      tableTip: () => table.tip,
      isCurrent: () => table.tip <= chain.tableHeight(),
      onDamage: (damage) => expect.soft(damage).toBeUndefined(),
      tableReceipt: async (id) => ({ id }),
      client: () => table.client,
      async submit(txs, client) {
        table.clients.push(client);
        table.submissions.push(txs.length);
        if (table.refusal !== null) return txs.map(() => table.refusal);
        for (const { payload, salt } of txs) {
          // Like a table, the sequencer orders the same bytes only once.
          const id = toHex(salt) + toHex(payload);
          if (!seen.has(id)) table.mempool.push(payload);
          seen.add(id);
        }
        if (table.automatic) setTimeout(order, 0);
        return txs.map(() => null);
      },
    });
  let rpc = open();
  onTestFinished(() => rpc.close());

  const post = async (body: unknown) => JSON.parse(await rpc.handle(JSON.stringify(body)));

  /** @throws an error with the response's `code`, `message` and `data` */
  async function call(method: string, ...args: unknown[]) {
    const { result, error } = await post(requestOf(method, args));
    if (error) throw Object.assign(new Error(error.message), error);
    return result;
  }

  return {
    chain,
    storage,
    table,
    order,
    post,
    call,
    rpc: () => rpc,
    send: (raw: Bytes) => call("eth_sendRawTransaction", hexOf(raw)),
    provider: {
      request: ({ method, params }: { method: string; params?: unknown }) =>
        call(method, ...(Array.isArray(params) ? params : [])),
    },
    /** Closing writes nothing, so the new server finds what it would find after a crash. */
    restart() {
      rpc.close();
      rpc = open();
    },
  };
}

export const STORE_ABI = parseAbi([
  "function get() view returns (uint256)",
  "function set(uint256)",
  "event Set(uint256 indexed value)",
]);
export const SET_TOPIC = toEventSelector("Set(uint256)");
export const ZERO_ERROR = encodeErrorResult({ abi: parseAbi(["error Error(string)"]), args: ["zero"] });

/** `set(0)` reverts with the reason "zero", and `set(1)` never ends. Assembled here because solc takes seconds to load. */
export const STORE_CODE: Hex = `0x${[
  "60f48060095f395ff3", // The constructor returns the code below.
  `36600414604057600435801560605780600114608057805f557f${SET_TOPIC.slice(2)}5f5fa200`.padEnd(128, "0"), // Dispatch, and set.
  "5b5f545f5260205ff3".padEnd(64, "0"), // 0x40: get.
  "5b606460905f3960645ffd".padEnd(64, "0"), // 0x60: revert with the data at 0x90.
  "5b608056".padEnd(32, "0"), // 0x80: loop.
  ZERO_ERROR.slice(2),
].join("")}`;
