/** Connects the Ethereum node to the real page: its worker, its storage, its account, other tabs, and wallet discovery. */

import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { watched } from "@/lib/page/state/browser/outdated";
import { localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { Session } from "@/lib/validator/session/session";
import { announceProvider } from "./announce";
import { openFullNode } from "./fullNode";
import type { EthereumNode } from "./node";
import { exchangeRoots } from "./peerRoots";
import { type AccountChoice, type Keyring, openKeyring } from "./wallet/keyring";
import { createSealer } from "./wallet/sealer";
import { signerOf } from "./wallet/signer";
import { createWallet } from "./wallet/wallet";

/** @param publish takes the node again whenever the user has chosen another account */
export async function openPageNode(
  page: Window & typeof globalThis,
  session: Session,
  practice: () => readonly Session[],
  genesis: EvmGenesis,
  openBridge: typeof import("@/extras/bridge/page/pageBridge").openBridge | undefined,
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
  // The practice L1 never reorganizes. On any other, only the finalized block is safe.
  const isPractice = genesis.params.l1?.chainId === PRACTICE_L1.chainId;
  const l1 = { url: page.location.origin + PRACTICE_L1.path, depth: isPractice ? 0 : null };
  const node = openFullNode({ session, validators, genesis, l1, spawn, after, ...memories });
  const firstBlock = () => node.store.getState().firstBlock;
  const head = () => node.store.getState().head?.number;
  const sealer = createSealer(session, genesis.networkId, genesis.params.namespace);
  const hasEnded = () => node.store.getState().hasEnded;
  const onFrozen = (endedAt?: number) =>
    node.store.setState({ hasEnded: true, ...(endedAt !== undefined && { endedAt }) });
  const chain = { provider: node.provider, firstBlock, head, hasEnded, after };

  function openAccount(keyring: Keyring) {
    const wallet = createWallet({ ...chain, keyring, sealer, name });
    node.setSigner(signerOf(wallet.account, node.store.getState().chainId));
    const l1ChainId = genesis.params.l1?.chainId ?? 0;
    const bridge = openBridge?.({ ...chain, onFrozen, l1Url: l1.url, l1ChainId, wallet, keyring });
    function close(): void {
      bridge?.close();
      keyring.close();
    }
    return { wallet, bridge, close };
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
    bridge: account.bridge,
    chooseAccount,
    close() {
      isClosed = true;
      for (const stop of stops) stop();
    },
  });
  return current();
}

const spawn = (): Worker =>
  watched(new Worker(new URL("../browser/worker.ts", import.meta.url), { type: "module", name: "ethereum" }));
