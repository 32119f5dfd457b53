/** A table of four seats with real keys, which seals payloads and answers for them. All of it is deterministic. */

import { openChain } from "@/extras/ethereum/chain/chain";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { loadOpening } from "@/extras/ethereum/chain/opening";
import { type FedBlock, tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import type { TableBlock } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { toHex } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { BlockId, PublicKey, Seed } from "@/lib/protocol/chain/ids";
import { sampleHeader, sampleTable, seededDraw, unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { ascii, taggedHash } from "@/lib/protocol/crypto/hash";
import { answerBytes, answerTo, answerTransaction } from "@/lib/protocol/envelope/answer";
import { seal } from "@/lib/protocol/envelope/envelope";
import { loadPrimitives } from "@/lib/protocol/envelope/primitives";
import { testGenesis } from "./testChain";

const secretOf = (name: string): Bytes => taggedHash("test", ascii(name));
const SAMPLE = sampleTable(4);
const HEADER = sampleHeader(seededDraw(1));

export async function createSealedTable(params: Partial<EvmParams> = {}) {
  const primitives = await loadPrimitives();
  const genesis = testGenesis(params);
  const keyOf = (name: string) => toHex(primitives.publicKeyOf(secretOf(name))) as PublicKey;
  const setFrom = (from: number) =>
    withSet(SAMPLE, {
      from,
      params: { ...SAMPLE.params, sealedMax: 256 },
      seats: SAMPLE.validators.map(({ name }, seat) => ({
        name,
        signingKey: keyOf(`signing ${from} ${seat}`),
        vrfKey: keyOf(`vrf ${from} ${seat}`),
      })),
    });
  let set = setFrom(1);
  let secrets = 0;
  const blocks: FedBlock[] = [];
  const plain = (payload: Bytes, namespace = genesis.params.namespace): Transaction => unsaltedTx(payload, namespace);

  /** Adds a block with the height, ID, time and seed of `source`. Returns a function that gives a seat's answer to it. */
  function add({ height, blockId: id, timestampMs, seed, isEmpty }: TableBlock, body: readonly Transaction[]) {
    const [deciding, blockId] = [set, id as BlockId];
    const header = {
      ...HEADER,
      height,
      timestampMs,
      seedAfter: seed as Seed,
      seatsAfter: set.setHash,
      txCount: isEmpty ? 0 : 1,
    };
    const txIds = body.map((tx) => txIdOf(set.networkId, tx));
    blocks.push(tableBlockOf({ header, blockId, txIds, body }, genesis.params, () => deciding));
    return (seat: number): Transaction[] => {
      const [signing, vrf] = [secretOf(`signing ${deciding.from} ${seat}`), secretOf(`vrf ${deciding.from} ${seat}`)];
      const entries = body.flatMap(
        (tx, at) => answerTo(primitives, deciding, seat, vrf, present(txIds[at], "an ID"), tx) ?? [],
      );
      if (entries.length === 0) return [];
      const unsigned = { height, blockId, seat, entries };
      return [answerTransaction(unsigned, primitives.sign(signing, answerBytes(deciding.networkId, unsigned)))];
    };
  }

  return {
    plain,
    seal: (payload: Bytes, namespace?: number) =>
      seal(primitives, set, plain(payload, namespace), secretOf(`secret ${++secrets}`)),
    add,
    /** Another set decides the next block. */
    changeSet(): void {
      set = setFrom(blocks.length + 1);
    },
    /** Starts a node, as a host does. `feed` gives the node the table's next blocks, by default all of them. */
    async start(storage = createMemoryStorage()) {
      const chain = openChain(await loadEngine(), storage, genesis);
      const openBlocks = await loadOpening();
      let fedHeight = chain.tableHeight();
      function feed(count = blocks.length): void {
        for (const block of blocks.slice(fedHeight, fedHeight + count)) {
          chain.append(openBlocks(block));
          fedHeight = block.height;
        }
      }
      return { chain, storage, feed };
    },
  };
}
