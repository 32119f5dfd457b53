/** What a devnet prints when it is ready. */

import { BALANCE_ETHER, DEPOSIT_ETHER } from "@/extras/devnet/ethereum/ethereum";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { countOf } from "@/lib/base/format";
import { withControl } from "@/lib/base/pasted";
import { postJson } from "@/lib/cli/shellHints";
import { RPC_ALIAS } from "@/lib/server/http/gatewayLink";
import { type Interfaces, isEveryInterface, lanAddresses, originOfAddress } from "@/lib/server/http/reach";
import type { KeptTable } from "./keptTable";

/** The output of `--json`. */
export interface Announcement {
  /** The origin of the web server. */
  readonly url: string;
  /** The table's link, with the secret that controls the validators. */
  readonly link: string;
  /** The table's address in the HTTP API. */
  readonly api: string;
  readonly networkId: string;
  readonly code: string;
  /** The URL of the JSON-RPC endpoint. This field and the next two are present only with `--evm`. */
  readonly rpc?: string;
  readonly chainId?: number;
  readonly accounts?: readonly { readonly address: `0x${string}`; readonly privateKey: `0x${string}` }[];
  /** Present only if the chain settles on a Layer 1. */
  readonly l1?: { readonly rpc: string; readonly chainId: number; readonly portal: `0x${string}` };
}

export const announcementOf = (url: string, { code, networkId, secret, evm, chainId }: KeptTable): Announcement => ({
  url,
  link: `${url}/r/${code}#${withControl(networkId, secret)}`,
  api: `${url}/api/v1/tables/${code}`,
  networkId,
  code,
  ...(evm && {
    rpc: url + RPC_ALIAS,
    chainId: chainId ?? chainIdOf(networkId, {}),
    accounts: DEVELOPMENT_ACCOUNTS,
  }),
});

const publicLinkOf = (url: string, { code, networkId }: KeptTable): string => `${url}/r/${code}#${networkId}`;

/** @param folder null if the table is not kept */
export const announcementText = (
  { url, link, api, ...ethereum }: Announcement,
  table: KeptTable,
  folder: string | null,
): string =>
  [
    `The devnet is ready: ${countOf(table.seats, "validator")} and a gateway, preset ${table.preset}.`,
    "",
    `  Table  ${link}`,
    `  API    ${api}`,
    ...ethereumLines(ethereum),
    "",
    "Open the table's link to watch the validators and to pause them. Submit a transaction:",
    "",
    postJson(`${api}/transactions?wait=final`, { text: "hello" }),
    "",
    "Give your app the link without the secret that controls the validators. In a .env file, it needs the quotes:",
    "",
    `  TABLE_URL="${publicLinkOf(url, table)}"`,
    "",
    `Ctrl+C stops the devnet. ${folder === null ? "The table is then deleted; --data keeps it." : `The table is kept in ${folder}.`}`,
  ].join("\n");

/** For an Ethereum devnet that listens beyond loopback. */
export function exposureWarning(
  { hostname, port }: { hostname: string; port: number },
  interfaces: Interfaces,
): string {
  const addresses = isEveryInterface(hostname) ? lanAddresses(interfaces) : [hostname];
  const urls = addresses.map((address) => originOfAddress(address, port) + RPC_ALIAS);
  return (
    `Other machines and containers can reach this devnet${urls.length === 0 ? "" : `, at ${urls.join(" and ")}`}. ` +
    "The keys of its accounts are public, so every client can spend their ether, set balances and move the time. " +
    "Use it only on a network that you trust."
  );
}

const ethereumLines = ({
  rpc,
  chainId,
  accounts,
  l1,
}: Pick<Announcement, "rpc" | "chainId" | "accounts" | "l1">): string[] =>
  accounts === undefined
    ? []
    : [
        `  RPC    ${rpc}`,
        "",
        `Chain ID: ${chainId}`,
        "",
        ...(l1 === undefined ? [] : l1Lines(l1)),
        l1 === undefined ? "Accounts:" : "Accounts, which also have ether on the Layer 1:",
        ...accounts.map(({ address }, at) => `  (${at}) ${address} (${l1 ? DEPOSIT_ETHER : BALANCE_ETHER} ETH)`),
        "",
        "Private keys (publicly known, so never use them on another network):",
        ...accounts.map(({ privateKey }, at) => `  (${at}) ${privateKey}`),
      ];

const l1Lines = ({ rpc, chainId, portal }: NonNullable<Announcement["l1"]>): string[] => [
  `The chain settles on chain ${chainId}, through a committee bridge for test networks.`,
  "",
  `  L1 RPC  ${rpc}`,
  `  Portal  ${portal}`,
  "",
];
