/** The text of docs/vectors/verifier.json. Results come from the chains that were built, and not from a verifier. */

import type { TestResponse } from "@/extras/sdk/testing/responses";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { headerCodec } from "@/lib/protocol/chain/header";
import { entryHash, namespaceEntries } from "@/lib/protocol/chain/namespaces";
import { acknowledgementBytes, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { transactionCodec } from "@/lib/protocol/chain/transaction";
import { validatorSetCodec } from "@/lib/protocol/chain/validatorSet";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { toJson } from "@/lib/protocol/lightClient/json";
import { stepsJson } from "@/lib/protocol/lightClient/receipt";
import type { GrowingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { casesOf, type Input, nameOf } from "./cases";
import { vectorChain } from "./chains";

export async function generateVectors(): Promise<string> {
  const chains = await Promise.all([vectorChain(1), vectorChain(2), vectorChain(3)]);
  const byName = new Map(chains.map((chain) => [nameOf(chain), chain]));
  const tables = chains.map((chain) => `"${nameOf(chain)}":${JSON.stringify(tableOf(chain))}`);
  const cases = (await casesOf(...chains)).map((each) => {
    const result = each.fails === null ? resultOf(each, present(byName.get(each.table), "a chain")) : undefined;
    return JSON.stringify({ ...each, result });
  });
  return `{"tables":{\n${tables.join(",\n")}\n},"cases":[\n${cases.join(",\n")}\n]}\n`;
}

function tableOf({ table: { networkId, validators }, signedGenesis, steps, blocks }: GrowingChain) {
  const { header, blockId, txIds, body } = present(blocks[0], "a block");
  return {
    networkId,
    signedGenesis: toHex(signedGenesisCodec.encode(signedGenesis)),
    steps: stepsJson(steps),
    intermediate: toJson({
      acknowledgementBytes: acknowledgementBytes(networkId, signedGenesis.attempt),
      setBytes: validatorSetCodec.encode({ from: 1, seats: validators }),
      headerBytes: headerCodec.encode(header),
      voteBytes: signedBytes(networkId, { type: "finality", height: 1, round: 0, seat: 0, blockId }),
      txBytes: body.map((tx) => transactionCodec.encode(tx)),
      txIds,
      namespaces: namespaceEntries(txIds, body).map((entry) => ({ ...entry, leafHash: entryHash(entry) })),
    }),
  };
}

function resultOf({ type, response }: Input, { table, steps, blocks }: GrowingChain): unknown {
  switch (type) {
    case "genesis":
      return { signingKeys: table.validators.map(({ signingKey }) => signingKey), setHash: table.setHash };
    case "seats":
      return steps.map(({ header }) => ({ from: header.height + 1, setHash: header.seatsAfter }));
    case "headers":
      return response.headers.map(({ height }: TestResponse) => blocks[height - 1]?.blockId);
    case "namespace":
      return response.blocks.map(({ blockId, txIds }: TestResponse) => ({ blockId, txIds }));
    case "receipt":
      return { txId: response.txId, height: response.height, index: response.index, position: response.position };
  }
}
