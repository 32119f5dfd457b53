/** Tabs as Ethereum nodes: payments through a tab's provider, and what its chain says. */
import { expect } from "@playwright/test";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { ACCOUNTS, secondRules, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { type Actor, JOIN_MS } from "./actors";

/** The parameters of a table whose genesis funds `ACCOUNTS`. It makes no idle blocks, so that two heads can be compared. */
export const EVM = { evm: testGenesis(secondRules({ idleSeconds: 0 })).params };

export type Rpc = (method: string, params?: readonly unknown[]) => Promise<unknown>;

export const rpcOf =
  ({ page }: Actor): Rpc =>
  (method, params = []) =>
    page.evaluate(async (request) => (await (window.roundtable as RoundtableApi).ethereum()).request(request), {
      method,
      params,
    });

const PAYEE = `0x${"77".repeat(20)}` as const;

export interface Payments {
  /** Sends the account's next payment. Resolves to its hash when the node has accepted it. */
  send(through: Rpc, account: 0 | 1 | 2): Promise<unknown>;
  /** Sends the account's payment after the next, which the node must hold. The returned function sends the next one. */
  sendEarly(through: Rpc, account: 0 | 1 | 2): Promise<() => Promise<unknown>>;
  /** Every payment has been executed exactly once on all of these nodes, and their newest blocks are equal. */
  expectExecuted(nodes: readonly Rpc[]): Promise<void>;
}

export async function paymentsOn(actor: Actor, { evm } = EVM): Promise<Payments> {
  const chainId = chainIdOf((await actor.status()).networkId ?? "", evm);
  const nonces: [number, number, number] = [0, 0, 0];
  let paid = 0n;
  function signNext(account: 0 | 1 | 2) {
    // Each payment has a bit of its own in the payee's balance.
    const value = paid + 1n;
    paid += value;
    const fees = { gas: 21_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 0n };
    return ACCOUNTS[account].signer.signTransaction({ chainId, to: PAYEE, nonce: nonces[account]++, value, ...fees });
  }
  return {
    send: async (through, account) => through("eth_sendRawTransaction", [await signNext(account)]),
    async sendEarly(through, account) {
      const [next, early] = [await signNext(account), await signNext(account)];
      await through("eth_sendRawTransaction", [early]);
      return () => through("eth_sendRawTransaction", [next]);
    },
    async expectExecuted(nodes) {
      for (const node of nodes)
        await expect.poll(() => ledgerOf(node).catch(String), { timeout: JOIN_MS }).toEqual({ paid, nonces });
      const heads = await Promise.all(nodes.map(headOf));
      expect(heads).toEqual(nodes.map(() => heads[0]));
    },
  };
}

async function ledgerOf(node: Rpc) {
  const nonces = ACCOUNTS.map(async ({ address }) =>
    Number(await node("eth_getTransactionCount", [address, "latest"])),
  );
  return { nonces: await Promise.all(nonces), paid: BigInt(String(await node("eth_getBalance", [PAYEE, "latest"]))) };
}

export async function headOf(node: Rpc) {
  const block = await node("eth_getBlockByNumber", ["latest", false]);
  const { number, hash, stateRoot } = block as Readonly<Record<"number" | "hash" | "stateRoot", string>>;
  return { number: Number(number), hash, stateRoot };
}

/** JSON-RPC at a URL. A failure carries the fields of the error in the response. */
export const overHttp =
  (url: string): Rpc =>
  async (method, params = []) => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const response = await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body });
    const { result, error } = await response.json();
    if (result === undefined) throw Object.assign(new Error(`${method}: ${url} answered ${response.status}`), error);
    return result;
  };
