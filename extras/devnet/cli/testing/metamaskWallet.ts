/**
 * A wallet made of MetaMask's own controllers, as a child process of metamask.system.test.ts. Only the extension's keyring and
 * its list of accounts are replaced. Every MetaMask service is switched off, and `fetch` reaches only the chain's RPC URL.
 */
import Module from "node:module";
import { join } from "node:path";
import { present } from "@/lib/base/assert";

export interface WalletSetup {
  /** Where the packages are installed. */
  readonly folder: string;
  /** The parameter of `wallet_addEthereumChain`. */
  readonly chain: {
    readonly chainId: string;
    readonly chainName: string;
    readonly nativeCurrency: { readonly symbol: string };
    readonly rpcUrls: readonly [string];
  };
  readonly address: string;
  readonly privateKey: string;
}

export interface WalletRequest {
  readonly method: string;
  readonly params: readonly unknown[];
}

export type FromWallet =
  | { readonly type: "response"; readonly result?: unknown; readonly error?: unknown }
  | { readonly type: "sent"; readonly request: WalletRequest }
  | { readonly type: "refused"; readonly url: string };

const { folder, chain, address, privateKey }: WalletSetup = JSON.parse(present(process.argv.at(-1), "the setup"));
const [rpcUrl] = chain.rpcUrls;
const say = (message: FromWallet): unknown => process.send?.(message);

const realFetch = fetch;
globalThis.fetch = async (url, init) => {
  if (String(url) !== rpcUrl) {
    say({ type: "refused", url: String(url) });
    throw new Error(`the wallet may not fetch ${url}`);
  }
  say({ type: "sent", request: JSON.parse(String(init?.body)) });
  const headers = new Headers(init?.headers);
  headers.set("origin", "chrome-extension://wallet");
  return realFetch(url, { ...init, headers, redirect: "error" });
};

const load = Module.createRequire(join(folder, "package.json"));
const { Messenger } = load("@metamask/messenger");
const { NetworkController } = load("@metamask/network-controller");
const { GasFeeController } = load("@metamask/gas-fee-controller");
const { TransactionController } = load("@metamask/transaction-controller");
// This class asks MetaMask's gas API whether a chain is an Optimism rollup, and has no option against that.
load(
  "./node_modules/@metamask/transaction-controller/dist/gas-flows/OptimismLayer1GasFeeFlow.cjs",
).OptimismLayer1GasFeeFlow.fetchOptimismSupportedChains = async () => null;

const root = new Messenger({ namespace: "Root" });
function messengerOf(namespace: string, actions: readonly string[] = [], events: readonly string[] = []) {
  const messenger = new Messenger({ namespace, parent: root });
  root.delegate({ messenger, actions, events });
  return messenger;
}
function provide(namespace: string, state: unknown): void {
  messengerOf(namespace).registerActionHandler(`${namespace}:getState`, () => state);
}
provide("AccountsController", { internalAccounts: { accounts: { only: { type: "eip155:eoa", address } } } });
provide("RemoteFeatureFlagController", { remoteFeatureFlags: {} });

const configurationOf = (chainId: string, endpoint: object) => ({
  chainId,
  name: chain.chainName,
  nativeCurrency: chain.nativeCurrency.symbol,
  blockExplorerUrls: [],
  defaultRpcEndpointIndex: 0,
  rpcEndpoints: [{ type: "custom", ...endpoint }],
});
const network = new NetworkController({
  messenger: messengerOf("NetworkController"),
  infuraProjectId: "unused",
  getRpcServiceOptions: () => ({ fetch, btoa }),
  // The controller needs a first network, and its defaults are Infura's. This one is never asked.
  state: {
    selectedNetworkClientId: "unused",
    networkConfigurationsByChainId: {
      "0x539": configurationOf("0x539", { networkClientId: "unused", url: `${rpcUrl}/unused` }),
    },
  },
});
const [{ networkClientId }] = network.addNetwork(configurationOf(chain.chainId, { url: rpcUrl })).rpcEndpoints;
await network.setActiveNetwork(networkClientId);
const { provider, blockTracker } = network.getNetworkClientById(networkClientId);

const NETWORK_ACTIONS = [
  "getState",
  "getNetworkClientById",
  "getEIP1559Compatibility",
  "findNetworkClientIdByChainId",
].map((name) => `NetworkController:${name}`);
const gas = new GasFeeController({
  messenger: messengerOf("GasFeeController", NETWORK_ACTIONS, ["NetworkController:networkDidChange"]),
  // The controller then asks the chain, as it does for every chain that the gas API does not know.
  state: { nonRPCGasFeeApisDisabled: true },
  EIP1559APIEndpoint: `${rpcUrl}/unused`,
  legacyAPIEndpoint: `${rpcUrl}/unused`,
  getProvider: () => provider,
  getCurrentNetworkEIP1559Compatibility: () => network.getEIP1559Compatibility(),
  getCurrentNetworkLegacyGasAPICompatibility: () => false,
});
const transactions = new TransactionController({
  messenger: messengerOf(
    "TransactionController",
    [...NETWORK_ACTIONS, "AccountsController:getState", "RemoteFeatureFlagController:getState"],
    ["NetworkController:stateChange"],
  ),
  disableSwaps: true,
  incomingTransactions: { isEnabled: () => false },
  isFirstTimeInteractionEnabled: () => false,
  isSimulationEnabled: () => false,
  getCurrentNetworkEIP1559Compatibility: (id: string) => network.getEIP1559Compatibility(id),
  getGasFeeEstimates: (options: unknown) => gas.fetchGasFeeEstimates(options),
  getNetworkClientRegistry: () => network.getNetworkClientRegistry(),
  getNetworkState: () => network.state,
  sign: async (unsigned: { sign(key: Uint8Array): unknown }) => unsigned.sign(Buffer.from(privateKey.slice(2), "hex")),
});

/** Resolves to the controller's record of the transaction, once the controller has seen the outcome. */
async function send(params: unknown): Promise<unknown> {
  const { result, transactionMeta } = await transactions.addTransaction(params, {
    networkClientId,
    requireApproval: false,
  });
  await result;
  return new Promise((resolve) =>
    root.subscribe("TransactionController:stateChange", (state: { transactions: { id: string; status: string }[] }) => {
      const record = state.transactions.find(({ id }) => id === transactionMeta.id);
      if (record?.status !== "submitted") resolve(record);
    }),
  );
}

function respond({ method, params }: WalletRequest): Promise<unknown> {
  if (method === "send") return send(params[0]);
  // The block tracker does this every 20 seconds.
  if (method === "pollBlock") return blockTracker.checkForLatestBlock();
  if (method === "networkStatus") return Promise.resolve(network.state.networksMetadata[networkClientId]);
  return provider.request({ method, params });
}

process.on("message", (request: WalletRequest) =>
  respond(request).then(
    (result) => say({ type: "response", result }),
    (error) => say({ type: "response", error: { ...error, message: error.message } }),
  ),
);
process.on("disconnect", () => process.exit(0));
say({ type: "response" });
