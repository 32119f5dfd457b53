/** What the page shows of its account: balances and the progress of its transactions, read again after each block. */

import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import * as z from "zod/mini";
import { createStore, type StoreApi } from "zustand/vanilla";
import type { WhyRefused } from "@/extras/ethereum/page/account";
import { type Account, createAccount, type TransactionRequest } from "@/extras/ethereum/page/account";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import { present } from "@/lib/base/assert";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import type { Kept, Keyring } from "./keyring";
import { ask, quantityField, type Requester } from "./responses";
import { type Sealer, type Sent, stageOf } from "./stages";
import { readToken, type Token, tokensReceived } from "./token";
import { awaitTurn } from "./turn";

export interface Wallet {
  readonly account: Account;
  /** False if the key is lost when the page closes. */
  readonly isKept: boolean;
  readonly store: StoreApi<WalletState>;
  /** Keeps the store current until the returned function is called. */
  watch(): () => void;
  /** Like `account.send`, and lists the transaction under this title. */
  send(title: string, request: TransactionRequest, isSealed?: boolean): Promise<Hex>;
  /** Resolves to the granted wei once they have arrived. */
  requestFunds(): Promise<bigint>;
}

export interface WalletState {
  /** In wei. Null until it has been read. */
  readonly balance: bigint | null;
  /** The most recently received first. */
  readonly tokens: readonly Token[];
  /** Newest first. */
  readonly sent: readonly Sent[];
  /** The other accounts that this browser stores for the table. */
  readonly others: readonly StoredAccount[];
  /** Whether another tab uses this account too. */
  readonly isShared: boolean;
}

export interface StoredAccount {
  readonly address: Hex;
  /** Of the tab that used the account last. */
  readonly name: string;
  /** In wei. Null if the node does not answer. */
  readonly balance: bigint | null;
  /** Whether another tab uses the account. */
  readonly isUsed: boolean;
}

export interface WalletDeps {
  readonly provider: Requester;
  /** The number of the node's newest block. */
  readonly head: () => number | undefined;
  /** The number of the node's oldest block. */
  readonly firstBlock: () => number;
  /** True once the chain executes no further transaction. */
  readonly hasEnded?: () => boolean;
  readonly whyRefused?: WhyRefused | undefined;
  readonly keyring: Keyring;
  /** Null for a wallet that never seals. */
  readonly sealer: Sealer | null;
  /** The tab's current name. */
  readonly name: () => string;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

const TOKENS_MAX = 4;
/** Of one `eth_getLogs`, which has a time limit. */
const SEARCH_BLOCKS_MAX = 500;
/** Under load, the node makes many blocks a second. */
const PAUSE_MS = 200;
/** No block announces a dropped transaction or the account of a new tab. */
const POLL_MS = 2_000;

export function createWallet(deps: WalletDeps): Wallet {
  const { provider, head, firstBlock, keyring, sealer, name, after } = deps;
  const readStage = (sent: Sent) => stageOf(provider, sealer, sent, firstBlock);
  const lastSealed = () => list.read().find((it) => it.envelope !== undefined);
  const account: Account = createAccount(
    provider,
    keyring.own,
    async (isSealed) => {
      // The node refuses only when the table has reported the freeze, and it never sees a sealed transaction.
      if (deps.hasEnded?.()) throw new ProviderError(PROVIDER_CODES.refused, CHAIN_ENDED.detail);
      await awaitTurn({ provider, address: account.address, lastSealed, readStage, after }, isSealed);
    },
    deps.whyRefused,
  );
  const store: StoreApi<WalletState> = createStore<WalletState>(() => ({
    balance: null,
    tokens: [],
    sent: keyring.own.sent.map((sent) => ({ ...sent, stage: { type: "unread" } })),
    others: keyring
      .others()
      .map(({ address, name: theirs }) => ({ address, name: theirs, balance: null, isUsed: false })),
    isShared: false,
  }));
  const list: SentList = createSentList(keyring, name, store);
  const readTokens = tokenReader(provider, keyring, firstBlock);
  const readBalance = async () => store.setState({ balance: await readAndKeepBalance(provider, keyring) });

  async function refresh(): Promise<void> {
    store.setState(await readOthers(provider, keyring));
    const open = list.read().filter(({ stage }) => !("blockNumber" in stage));
    const stages = new Map(
      await Promise.all(open.map(async (it) => [it.envelope ?? it.hash, await readStage(it)] as const)),
    );
    // After the stages, so that an executed payment is never shown beside the balance from before it.
    await readBalance();
    store.setState(({ sent }) => ({
      sent: sent.map((it) => ({ ...it, stage: stages.get(it.envelope ?? it.hash) ?? it.stage })),
    }));
    store.setState({ tokens: await readTokens() });
  }

  async function sendSealed(title: string, raw: Hex): Promise<Hex> {
    const sent = { hash: keccak256(raw), title, after: head() };
    const sentIn = (envelope: string): Sent => ({ ...sent, envelope, stage: { type: "sealed" } });
    const sending = present(sealer ?? undefined, "a sealer").send(raw, {
      // Before the submission, so that a page which is reloaded meanwhile does not use the nonce again.
      onSealed: (id) => list.reserve(sentIn(id)),
      onResealed: (id) => list.add(sentIn(id)),
    });
    try {
      return list.add(sentIn(await sending));
    } catch (error) {
      list.cancel(sent.hash);
      throw error;
    }
  }

  return {
    account,
    isKept: keyring.isKept,
    store,
    watch: () => repeatOnBlocks(head, after, refresh),
    async send(title, request, isSealed = false) {
      if (isSealed) return account.send(request, (raw) => sendSealed(title, raw));
      return list.add({ after: head(), hash: await account.send(request), title, stage: { type: "pending" } });
    },
    async requestFunds() {
      const grant = z.object({ amount: quantityField });
      const { amount } = await ask(provider, grant, "roundtable_requestFunds", account.address);
      await readBalance();
      return amount;
    },
  };
}

async function readAndKeepBalance(node: Requester, keyring: Keyring): Promise<bigint> {
  const balance = await ask(node, quantityField, "eth_getBalance", keyring.own.address, "latest");
  if (keyring.stored().balance !== String(balance)) keyring.keep({ balance: String(balance) });
  return balance;
}

async function readOthers(node: Requester, keyring: Keyring): Promise<Pick<WalletState, "others" | "isShared">> {
  const used = await keyring.usedElsewhere();
  const others = keyring.others().map(async ({ address, name }) => {
    const balance = await ask(node, quantityField, "eth_getBalance", address, "latest").catch(() => null);
    return { address, name, balance, isUsed: used.includes(address) };
  });
  return { others: await Promise.all(others), isShared: used.includes(keyring.own.address) };
}

/** Runs `refresh` now, after each new block, and every `POLL_MS`; never twice at once. */
function repeatOnBlocks(
  head: WalletDeps["head"],
  after: WalletDeps["after"],
  refresh: () => Promise<void>,
): () => void {
  let isStopped = false;
  let quietMs = POLL_MS;
  let seen = head();
  let cancel = (): void => undefined;
  async function poll(): Promise<void> {
    const number = head();
    quietMs += PAUSE_MS;
    if (number !== seen || quietMs >= POLL_MS) {
      [seen, quietMs] = [number, 0];
      // The node's status says why it does not answer, and the next turn asks again.
      await refresh().catch(() => undefined);
    }
    if (!isStopped) cancel = after(PAUSE_MS, () => void poll());
  }
  void poll();
  return () => {
    isStopped = true;
    cancel();
  };
}

/** Each call searches only the blocks that are new since the previous call. */
function tokenReader(node: Requester, keyring: Keyring, firstBlock: () => number): () => Promise<readonly Token[]> {
  let searched = 0;
  const owner = keyring.own.address;
  const addresses = () => keyring.stored().tokens ?? [];
  return async () => {
    const head = Number(await ask(node, quantityField, "eth_blockNumber"));
    searched = Math.max(searched, firstBlock() - 1);
    while (searched < head) {
      const to = Math.min(head, searched + SEARCH_BLOCKS_MAX);
      const found = await tokensReceived(node, owner, searched + 1, to);
      if (found.length > 0)
        keyring.keep({ tokens: [...new Set([...found.toReversed(), ...addresses()])].slice(0, TOKENS_MAX) });
      searched = to;
    }
    const tokens = await Promise.all(addresses().map((address) => readToken(node, address, owner)));
    return tokens.filter((token) => token !== null);
  };
}

interface SentList {
  /** Shows the stored list, and returns it. */
  read(): readonly Sent[];
  add(sent: Sent): Hex;
  /** Stores an envelope that the validator does not have yet. This tab shows it only after `add`. */
  reserve(sent: Sent): void;
  /** Undoes `reserve`. */
  cancel(hash: Hex): void;
}

interface Shown {
  getState(): { readonly sent: readonly Sent[] };
  setState(state: { readonly sent: readonly Sent[] }): void;
}

const SENT_MAX = 8;

/**
 * The account's latest transactions, newest first. All tabs that use the account share the stored list, so each change starts
 * from that list. A tab adds only the stages that it has read.
 */
function createSentList(keyring: Keyring, name: () => string, shown: Shown): SentList {
  const reserved = new Set<Hex>();
  const keep = (sent: Kept["sent"]) => keyring.keep({ name: name(), sent: sent.slice(0, SENT_MAX) });
  const put = ({ stage, ...added }: Sent) =>
    keep([added, ...keyring.stored().sent.filter(({ hash }) => hash !== added.hash)]);

  function read(known = shown.getState().sent): readonly Sent[] {
    const sent = keyring.stored().sent.flatMap((kept): Sent | [] => {
      const before = known.find(({ hash }) => hash === kept.hash);
      if (reserved.has(kept.hash)) return before ?? [];
      return before !== undefined && before.envelope === kept.envelope
        ? before
        : { ...kept, stage: { type: "unread" } };
    });
    shown.setState({ sent });
    return sent;
  }

  return {
    read,
    add(sent) {
      reserved.delete(sent.hash);
      put(sent);
      read([sent, ...shown.getState().sent]);
      return sent.hash;
    },
    reserve(sent) {
      reserved.add(sent.hash);
      put(sent);
    },
    cancel(hash) {
      keep(read().map(({ stage, ...kept }) => kept));
      reserved.delete(hash);
    },
  };
}
