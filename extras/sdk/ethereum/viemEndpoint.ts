/** Where a table's Ethereum chain is: its JSON-RPC endpoint, and its namespace. */
import { http, type Transport } from "viem";
import type { ClientOptions } from "@/extras/sdk/api";
import { tableOf } from "@/extras/sdk/arguments";
import { serverOf } from "@/extras/sdk/server";
import { noEthereum } from "@/lib/client/refusals";
import type { Table } from "@/lib/client/values";

/** @throws RoundtableError `malformed` */
export function endpointOf(options: ClientOptions, networkId?: string): { url: string; transport: Transport } {
  const server = serverOf(options.url, options.key);
  const url = `${server.url}/api/v1/tables/${encodeURIComponent(networkId ?? tableOf(options).table)}/rpc`;
  return { url, transport: http(url, { fetchOptions: { headers: server.credentials } }) };
}

/** @throws RoundtableError `no-ethereum` */
export function evmOf({ evm }: Table): NonNullable<Table["evm"]> {
  if (evm === undefined) throw noEthereum();
  return evm;
}
