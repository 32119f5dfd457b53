/** Connects the Ethereum node to the real page: its worker, its storage, its account, other tabs, and wallet discovery. */

import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { watched } from "@/lib/page/state/browser/outdated";
import { localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { OpeningTab } from "@/lib/page/state/extension";
import { announceProvider } from "./announce";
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
