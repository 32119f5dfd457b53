/** One devnet at a time, and what an app does at its bare address. */
import { createWalletClient, type Hex, http, publicActions } from "viem";
import { foundry } from "viem/chains";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { type EvmDevnet, startEvmDevnet } from "./devnet";

export const PATIENCE = { timeout: 60_000 };
export const [{ address: USER }, { address: SHOP }, { address: OTHER }] = DEVELOPMENT_ACCOUNTS;
export const HOUR_MS = 3_600_000;

let running: EvmDevnet | undefined;
let announced: Announcement | undefined;

export const net = (): Announcement => present(announced, "a started devnet");

export const stop = () => running?.stop();

export async function start(...args: string[]): Promise<void> {
  await stop();
  running = startEvmDevnet(["--no-webrtc", ...args], { LOG_LEVEL: "warn" });
  announced = await running.ready;
}

export const requestOf = (method: string, ...params: unknown[]) => ({ jsonrpc: "2.0", id: 1, method, params });
export const post = (url: string, body: unknown, headers = {}) =>
  fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify(body),
  });

export async function call(method: string, ...params: unknown[]): Promise<unknown> {
  const { result, error } = await (await post(net().url, requestOf(method, ...params))).json();
  if (error !== undefined) throw new Error(error.message);
  return result;
}

export const client = () =>
  createWalletClient({ chain: foundry, transport: http(net().url), cacheTime: 0 }).extend(publicActions);
export const pay = (account: Hex, to: Hex) => client().sendTransaction({ account, to, value: 1n });
export const isPaid = async (hash: Hex) => (await call("eth_getTransactionReceipt", hash)) !== null;
export const submit = async (text: string) => (await (await post(`${net().api}/transactions`, { text })).json()).id;
export const stateOf = async (id: string) => (await (await fetch(`${net().api}/transactions/${id}`)).json()).type;
