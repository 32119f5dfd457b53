/** Connects the Ethereum node to the real page: its worker, its storage, its account, other tabs, and wallet discovery. */

import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { watched } from "@/lib/page/state/browser/outdated";
import { localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { OpeningTab } from "@/lib/page/state/extension";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";
import { openFullNode } from "./fullNode";
import type { EthereumNode, NodeExtension, NodeHost } from "./node";
import { exchangeRoots } from "./peerRoots";
import { type AccountChoice, type Keyring, openKeyring } from "./wallet/keyring";
import { createSealer } from "./wallet/sealer";
import { signerOf } from "./wallet/signer";
import { createWallet } from "./wallet/wallet";

/** @param publish takes the node again whenever the user has chosen another account */
export async function openPageNode(
  { page, session, practice }: OpeningTab,
  host: NodeHost,
  genesis: EvmGenesis,
  { view, openAgent, whyRefused, ...extension }: NodeExtension,
  publish: (node: EthereumNode) => void,
): Promise<EthereumNode & { close(): void }> {
  const { after } = pageTimers;
  const name = () => session.store.getState().name;
  const platform = { local: localMemory(), session: sessionMemory(), locks: page.navigator.locks };
  const openKeys = (choice?: AccountChoice) => openKeyring(platform, genesis.networkId, name(), choice);
  // First, so that the provider has its account from the first request on.
  const firstKeys = await openKeys();
  const validators = () => [session, ...practice()];
  const memories = { memory: sessionMemory(), lasting: localMemory() };
  const spawn = () => watched(host.spawn());
  const node = openFullNode({ session, validators, genesis, openAgent, spawn, after, ...memories });
  const firstBlock = () => node.store.getState().firstBlock;
  const head = () => node.store.getState().head?.number;
  const sealer = createSealer(session, genesis.networkId, genesis.params.namespace);
  const hasEnded = () => node.store.getState().hasEnded;
  const onFrozen = (endedAt?: number) =>
    node.store.setState({ hasEnded: true, ...(endedAt !== undefined && { endedAt }) });
  const chain = { provider: node.provider, firstBlock, head, hasEnded, after };

  function openAccount(keyring: Keyring) {
    const wallet = createWallet({ ...chain, keyring, sealer, name, whyRefused });
    node.setSigner(signerOf(wallet.account, node.store.getState().chainId));
    const closeExtension = extension.openAccount?.({ ...chain, store: node.store, onFrozen, wallet, keyring });
    function close(): void {
      closeExtension?.();
      keyring.close();
    }
    return { wallet, close };
  }
  let [account, isClosed] = [openAccount(firstKeys), false];
  async function chooseAccount(choice: AccountChoice): Promise<void> {
    const keyring = await openKeys(choice);
    if (isClosed) return keyring.close();
    account.close();
    account = openAccount(keyring);
    publish(current());
  }

  const stops = [
    () => account.close(),
    exchangeRoots({ session, store: node.store, headsAt: node.headsAt, after }),
    announceProvider(page, node.provider),
    node.close,
  ];
  const current = () => ({
    ...node,
    wallet: account.wallet,
    bridgeView: view,
    chooseAccount,
    close() {
      isClosed = true;
      for (const stop of stops) stop();
    },
  });
  return current();
}

// Announces the page's provider to libraries that discover wallets (EIP-6963).

const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" width="96" height="96"><circle cx="48" cy="48" r="36" fill="none" stroke="#888" stroke-width="14"/></svg>';

/** Returns a function that stops answering requests for providers. */
function announceProvider(page: Window & typeof globalThis, provider: EthereumProvider): () => void {
  const info = Object.freeze({
    uuid: randomUuid(page.crypto),
    name: "Roundtable",
    icon: `data:image/svg+xml,${encodeURIComponent(ICON)}`,
    // The project has no domain, and `localhost` is reserved.
    rdns: "localhost.roundtable",
  });
  const detail = Object.freeze({ info, provider });
  const announce = (): void => void page.dispatchEvent(new page.CustomEvent("eip6963:announceProvider", { detail }));
  page.addEventListener("eip6963:requestProvider", announce);
  announce();
  return () => page.removeEventListener("eip6963:requestProvider", announce);
}

/** Version 4. Pages on plain http lack `crypto.randomUUID`. */
const randomUuid = (crypto: Crypto): string =>
  "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, (place) => {
    const [byte = 0] = crypto.getRandomValues(new Uint8Array(1));
    return (place === "x" ? byte % 16 : 8 + (byte % 4)).toString(16);
  });
