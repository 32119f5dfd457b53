/** Connects the Ethereum node to the real page: its worker, its storage, its account, other tabs, and wallet discovery. */

import type { EvmGenesis } from "@/lib/evm/chain/types";
import { localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { recentTables } from "@/lib/page/state/joining/recentTables";
import type { Session } from "@/lib/validator/session/session";
import { announceProvider } from "./announce";
import { openFullNode } from "./fullNode";
import type { EthereumNode } from "./node";
import { exchangeRoots } from "./peerRoots";
import { removeUnlistedStores } from "./unlistedStores";
import { openKeyring } from "./wallet/keyring";
import { createSealer } from "./wallet/sealer";
import { signerOf } from "./wallet/signer";
import { createWallet } from "./wallet/wallet";

export async function openPageNode(
  page: Window & typeof globalThis,
  session: Session,
  practice: () => readonly Session[],
  genesis: EvmGenesis,
): Promise<EthereumNode & { close(): void }> {
  const { after } = pageTimers;
  const name = () => session.store.getState().name;
  // First, so that the provider has its account from the first request on.
  const keyring = await openKeyring(
    { local: localMemory(), session: sessionMemory(), locks: page.navigator.locks },
    genesis.networkId,
    name(),
  );
  const validators = () => [session, ...practice()];
  const memories = { memory: sessionMemory(), lasting: localMemory() };
  const node = openFullNode({ session, validators, genesis, spawn, after, ...memories });
  const firstBlock = () => node.store.getState().firstBlock;
  const head = () => node.store.getState().head?.number;
  const sealer = createSealer(session, genesis.networkId, genesis.params.namespace);
  const wallet = createWallet({ provider: node.provider, head, firstBlock, keyring, sealer, name, after });
  node.setSigner(signerOf(wallet.account, node.store.getState().chainId));
  const stops = [
    exchangeRoots({ session, store: node.store, headsAt: node.headsAt, after }),
    announceProvider(page, node.provider),
    node.close,
    keyring.close,
  ];
  void removeUnlistedStores(page.navigator, [genesis, ...recentTables(localMemory())]);
  return {
    ...node,
    wallet,
    close() {
      for (const stop of stops) stop();
    },
  };
}

const spawn = (): Worker =>
  new Worker(new URL("../../../evm/browser/worker.ts", import.meta.url), { type: "module", name: "ethereum" });
