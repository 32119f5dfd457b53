/** The methods for developers' tools: traces, access lists, simulations, the pool's content, and raw encodings. */
import { checksum } from "ox/Address";
import { fromCreate } from "ox/ContractAddress";
import type { Hex } from "ox/Hex";
import { encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Call, Trace } from "@/extras/ethereum/engine/types";
import { callIn, parseCall } from "./callFields";
import { reasonText } from "./calls";
import { encodeBlock, encodeReceipts } from "./encodings";
import { CODES, RpcError, refused } from "./errors";
import { formatTransaction } from "./format";
import { LISTED_POOL_BYTES_MAX } from "./limits";
import { nextBlock } from "./nextBlock";
import { isPrecompile } from "./overrides";
import { hexOf, type Methods, parseAddress, parseBlock, parseHash, parseState, quantity } from "./params";
import type { Pool } from "./pool";
import { onlyTrace, startRehearsals } from "./rehearsing";
import { simulationMethods } from "./simulation";
import { traceMethods } from "./traces";

export const toolMethods = (chain: EvmChain, pool: Pool): Methods => ({
  ...traceMethods(chain),
  ...accessListMethods(chain, pool),
  ...simulationMethods(chain),
  ...poolMethods(pool),
  ...rawMethods(chain, pool),
});

type Content = ReturnType<Pool["content"]>;

function poolMethods(pool: Pool): Methods {
  const split = <T>(content: Content, format: (part: Content) => T) => ({
    pending: format(content.filter(({ isPending }) => isPending)),
    queued: format(content.filter(({ isPending }) => !isPending)),
  });
  return {
    txpool_status: () => split(pool.content(), ({ length }) => quantity(length)),
    txpool_content: () => split(listable(pool.content()), bySender),
    txpool_contentFrom([value]) {
      const address = parseAddress(value);
      return split(listable(pool.content().filter(({ transaction }) => transaction.from === address)), byNonce);
    },
  };
}

function listable(content: Content): Content {
  if (content.reduce((sum, { transaction }) => sum + transaction.raw.length, 0) <= LISTED_POOL_BYTES_MAX)
    return content;
  throw new RpcError(CODES.responseTooLarge, "response too large: the pool has too many transactions to list");
}

const byNonce = (content: Content) =>
  Object.fromEntries(content.map(({ nonce, transaction }) => [nonce, formatTransaction(transaction, null)]));

function bySender(content: Content) {
  const senders = new Map<string, Content[number][]>();
  for (const entry of content) {
    const own = senders.get(entry.transaction.from) ?? [];
    own.push(entry);
    senders.set(entry.transaction.from, own);
  }
  return Object.fromEntries([...senders].map(([address, own]) => [checksum(address), byNonce(own)]));
}

function rawMethods(chain: EvmChain, pool: Pool): Methods {
  return {
    debug_getRawHeader([id]) {
      const header = chain.header(parseBlock(chain, id));
      return header ? encodeHeader(header, FIXED_HEADER) : "0x";
    },
    debug_getRawBlock([id]) {
      const block = chain.block(parseBlock(chain, id));
      return block ? encodeBlock(block, block.transactions, block.withdrawals) : "0x";
    },
    debug_getRawReceipts([id]) {
      const block = chain.block(parseBlock(chain, id));
      return block && encodeReceipts(block.transactions);
    },
    debug_getRawTransaction([value]) {
      const hash = parseHash(value);
      const place = chain.locate(hash);
      const transaction = place ? chain.block(place.number)?.transactions[place.index] : pool.get(hash);
      return transaction ? hexOf(transaction.raw) : "0x";
    },
  };
}

type AccessList = NonNullable<Call["accessList"]>;

/** `eth_createAccessList`. A list changes the gas and so perhaps the call's path, so the call repeats until the list is stable. */
function accessListMethods(chain: EvmChain, pool: Pool): Methods {
  return {
    eth_createAccessList([transaction, block, stateOverrides]) {
      const rehearse = startRehearsals(chain.engine);
      const request = parseCall(chain, transaction, stateOverrides);
      const { from, to } = request.call;
      const named = parseState(chain, block);
      const { state, context } =
        block === "pending"
          ? nextBlock(chain, named.state, pool.pendingOf(from, Number(request.nonce ?? Number.POSITIVE_INFINITY)))
          : { state: named.state, context: named.header };
      const call = callIn(chain, request, state, context);
      const nonce = request.nonce ?? BigInt(chain.engine.account(state, from).nonce);
      const parties = [from, to ?? fromCreate({ from, nonce }).toLowerCase()];
      const isWarm = (address: Hex) => parties.includes(address) || isPrecompile(address);
      let accessList = merged(call.accessList?.filter(({ address }) => !isWarm(address)) ?? []);
      for (;;) {
        const actions = [{ type: "call", call: { ...call, accessList } }] as const;
        const rehearsed = rehearse(state, context, { actions, recording: { accesses: true } });
        const trace = onlyTrace(rehearsed, (reason) => refused(`failed to apply transaction: ${reasonText(reason)}`));
        const longer = merged([...accessList, ...accessesOf(trace, isWarm)]);
        const { error } = trace.frame;
        if (sizeOf(longer) === sizeOf(accessList))
          return { accessList, gasUsed: quantity(trace.gasUsed), ...(error !== "" && { error }) };
        accessList = longer;
      }
    },
  };
}

/** An account that is warm anyway is listed only for its slots. */
const accessesOf = ({ touched, authorities }: Trace, isWarm: (address: Hex) => boolean): AccessList =>
  touched
    .filter(({ address, slots }) => slots.length > 0 || !(isWarm(address) || authorities.includes(address)))
    .map(({ address, slots }) => ({ address, storageKeys: slots }));

/** Sorted, and without duplicates. */
function merged(list: AccessList): AccessList {
  const slots = new Map<Hex, Set<Hex>>();
  for (const { address, storageKeys } of list) {
    const known = slots.get(address) ?? new Set();
    for (const key of storageKeys) known.add(key);
    slots.set(address, known);
  }
  return [...slots.keys()].sort().map((address) => ({ address, storageKeys: [...(slots.get(address) ?? [])].sort() }));
}

const sizeOf = (list: AccessList): number => list.reduce((sum, { storageKeys }) => sum + 1 + storageKeys.length, 0);
