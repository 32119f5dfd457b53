/** The methods for developers' tools: traces, access lists, simulations, the pool's content, and raw encodings. */
import { checksum } from "ox/Address";
import { encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { accessListMethods } from "./accessLists";
import { encodeBlock, encodeReceipts } from "./encodings";
import { CODES, RpcError } from "./errors";
import { formatTransaction } from "./format";
import { LISTED_POOL_BYTES_MAX } from "./limits";
import { hexOf, type Methods, parseAddress, parseBlock, parseHash, quantity } from "./params";
import type { Pool } from "./pool";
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
