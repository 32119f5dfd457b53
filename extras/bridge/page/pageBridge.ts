/** The bridge of a tab: keeps a reading of both chains, sends the account's transactions, and relays to the practice L1. */
import type { Hex } from "ox/Hex";
import { randomPrivateKey } from "ox/Secp256k1";
import { createStore, type StoreApi } from "zustand/vanilla";
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import { lazyAgent } from "@/extras/bridge/host/lazyAgent";
import { type Call, checkL1, httpCall } from "@/extras/bridge/l1/call";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import type { BridgeOrder } from "@/extras/bridge/scenarios/bridgeSight";
import * as actions from "@/extras/bridge/user/actions";
import { quantity, type Request, transact } from "@/extras/bridge/user/sender";
import type { NodeAccount, NodeExtension } from "@/extras/ethereum/page/node";
import { formatEther, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { describeRefusal } from "@/extras/ethereum/page/wallet/payment";
import { present } from "@/lib/base/assert";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { createReader, type Reading } from "./reading";
import { trackWithdrawals } from "./withdrawals";

export interface PageBridge {
  /** Whether the table settles on the practice L1. The page only reads any other L1. */
  readonly isPractice: boolean;
  readonly store: StoreApi<BridgeState>;
  /** Keeps the store current until the returned function is called. */
  watch(): () => void;
  /** The newest reading. A call also keeps the store current for a moment, so a story goes on in another view. */
  sight(): Reading | undefined;
  /** Resolves when the L1 has executed the order, or the tab's node has accepted it. Rejects with the reason. */
  perform(order: BridgeOrder): Promise<void>;
  /** Of any account, in wei. */
  balanceOnL1(address: Hex): Promise<bigint>;
  close(): void;
}

export interface BridgeState {
  /** Null until the portal is deployed. */
  readonly reading: Reading | null;
  /** Why the last reading failed, and why the tab's relayer cannot work, as sentences. */
  readonly error: string | null;
  readonly relayerError: string | null;
}

interface BridgeDeps extends NodeAccount {
  readonly l1Url: string;
  readonly l1ChainId: number;
}

const PAUSE_MS = 400;
const WANTED_MS = 2_000;
/** The relayer asks the faucet below this balance. An output costs far less. */
const RELAYER_WEI_MIN = 10n ** 17n;

/** Gives a tab's node the agent of its seats, and opens a bridge for each of its accounts. */
export function extendNode(
  l1ChainId: number,
  onOpened: (bridge: PageBridge, account: NodeAccount) => void,
): NodeExtension {
  const l1Url = window.location.origin + PRACTICE_L1.path;
  // The practice L1 never reorganizes. On any other, only the finalized block is safe.
  const l1 = { url: l1Url, depth: l1ChainId === PRACTICE_L1.chainId ? 0 : null };
  return {
    openAgent: (chain) => lazyAgent({ l1 }, chain),
    openAccount(account) {
      const bridge = openBridge({ ...account, l1Url, l1ChainId });
      onOpened(bridge, account);
      return bridge.close;
    },
  };
}

function openBridge(deps: BridgeDeps): PageBridge {
  const { keyring, after } = deps;
  const isPractice = deps.l1ChainId === PRACTICE_L1.chainId;
  const l1 = l1At(deps.l1Url);
  const l2: Call = (method, params = []) => deps.provider.request({ method, params });
  const store = createStore<BridgeState>(() => ({ reading: null, error: null, relayerError: null }));
  const withdrawals = trackWithdrawals(l2, keyring, deps.firstBlock);
  const read = createReader({ l1, l2, account: keyring.own.address, withdrawals });
  const [readInTurn, sendInTurn] = [createSerialQueue(), createSerialQueue()];
  let [watchers, wantedUntilMs, isClosed] = [0, 0, false];

  const refresh = () =>
    readInTurn(async () => {
      try {
        if (store.getState().reading === null) await checkL1(l1, deps.l1ChainId);
        const reading = await read();
        store.setState({ reading, error: null });
        if (reading?.isFrozen) deps.onFrozen(reading.settled?.l2BlockNumber ?? 0);
      } catch (cause) {
        store.setState({ error: describeRefusal(cause) });
      }
    });
  async function poll(): Promise<void> {
    if (isClosed) return;
    const lacksEnd = deps.hasEnded() && !store.getState().reading?.isFrozen;
    if (lacksEnd || watchers > 0 || Date.now() < wantedUntilMs) await refresh();
    // A withdrawal from another view must be stored before the node prunes its block.
    else await readInTurn(() => withdrawals.upTo(deps.head() ?? 0)).catch(() => undefined);
    after(PAUSE_MS, () => void poll());
  }
  void poll();
  const relayer = isPractice
    ? runRelayer(l1, l2, deps.onFrozen, (relayerError) => store.setState({ relayerError }))
    : null;

  return {
    isPractice,
    store,
    watch() {
      watchers++;
      return () => void watchers--;
    },
    sight() {
      wantedUntilMs = Date.now() + WANTED_MS;
      return store.getState().reading ?? undefined;
    },
    perform: (order) =>
      sendInTurn(async () => {
        const reading = present(store.getState().reading, "a portal");
        await carryOut(deps, { l1, l2, portal: reading.portal }, reading, order).finally(refresh);
      }),
    balanceOnL1: (address) => quantity(l1, "eth_getBalance", address, "latest"),
    close() {
      isClosed = true;
      void relayer?.close();
    },
  };
}

/** The endpoint's host is the page's own, so an error that names it would not say which chain has failed. */
function l1At(url: string): Call {
  const call = httpCall(url);
  return (method, params) =>
    call(method, params).catch((error: Error) => {
      error.message = error.message.replace(new URL(url).host, "The L1");
      throw error;
    });
}

async function carryOut(
  { keyring, wallet }: BridgeDeps,
  chains: actions.Chains,
  reading: Reading,
  order: BridgeOrder,
): Promise<unknown> {
  const { address, privateKey } = keyring.own;
  const { l1, portal } = chains;
  const onL1 = async (request: Request | null) => request && transact(l1, privateKey, request);
  // An account that was only paid on the L2 has no ether for the L1's fee.
  if (reading.l1Balance === 0n && ["escape", "claim", "freeze"].includes(order.type)) await fund(l1, address);
  switch (order.type) {
    case "fund":
      return fund(l1, address);
    case "deposit":
      return onL1(actions.deposit(portal, { to: address, value: order.wei }));
    case "force":
      return onL1(actions.deposit(portal, { to: order.to, value: order.wei }, 0n));
    case "pay":
      return wallet.send(`Send ${formatEther(order.wei)} to ${shortHex(order.to)}`, { to: order.to, value: order.wei });
    case "withdraw":
      return wallet.send(
        `Withdraw ${formatEther(order.wei)} to ${shortHex(address)} on the L1`,
        actions.withdrawal({ to: address, value: order.wei }),
      );
    case "claim": {
      // A withdrawal whose target reverts must not hold up the others.
      const failures: unknown[] = [];
      for (const sent of reading.withdrawals.filter(({ stage }) => stage === "settled")) {
        await onL1(await actions.proof(chains, sent));
        await onL1(actions.finalization(portal, sent)).catch((cause: unknown) => failures.push(cause));
      }
      return failures.length > 0 ? Promise.reject(failures[0]) : undefined;
    }
    case "freeze":
      return onL1(actions.freezing(portal));
    case "escape":
      return onL1(await actions.escaping(chains, address));
    case "refund":
      for (const refund of await actions.refunds(chains, address)) await onL1(refund);
      return undefined;
  }
}

const fund = (l1: Call, address: Hex) => l1("roundtable_requestFunds", [address]);

/** Each tab relays with a key of its own, and a relayer stands by while another one is at work. */
function runRelayer(l1: Call, l2: Call, onFrozen: () => void, onError: (text: string | null) => void) {
  const relayer = startRelayer({
    l1,
    l2,
    privateKey: randomPrivateKey(),
    onStatus({ address, balance, error }) {
      if (error?.reason === "frozen") {
        void relayer.close();
        onFrozen();
      } else if (balance !== null && balance < RELAYER_WEI_MIN && error !== null)
        return void fund(l1, address).catch((cause: unknown) =>
          onError(`This tab cannot relay. ${describeRefusal(cause)}`),
        );
      // The view has its own words for a frozen portal, and for a node that is starting.
      const isNews = error !== null && error.reason !== "frozen" && error.reason !== "l2";
      onError(isNews ? `This tab cannot relay. ${error.detail}` : null);
    },
  });
  return relayer;
}
