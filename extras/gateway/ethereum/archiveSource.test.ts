import { expect, onTestFinished, test } from "vitest";
import { type FedBlock, tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import { createFeed } from "@/extras/ethereum/host/feed";
import type { ArchivableBlock } from "@/extras/gateway/archive/archive";
import { startLateGateway } from "@/extras/gateway/testing/lateGateway";
import { present } from "@/lib/base/assert";
import { createListeners } from "@/lib/base/listeners";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { PARAMS } from "@/lib/protocol/chain/params";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { archiveSource } from "./tableServices";

test("the EVM worker is fed each block's decryption shares and validator set, even if the shares need several archive reads", async () => {
  const chain = await growingChain({ dedupWindow: PARAMS.dedupWindow.min, sealedMax: 1 });
  const envelope = (salt: number) => ({ ...txOf(""), salt: Uint8Array.of(salt), payload: ENVELOPE_TAG });
  // Two blocks of these do not fit one list of the archive.
  const answers = (name: string) =>
    Array.from({ length: 15 }, (_, at) => txOf(`${name} ${at}`.padEnd(60_000), ANSWERS_NAMESPACE));
  const made = [
    await chain.add([envelope(1)]),
    await chain.add(answers("a")),
    await chain.replace(1),
    await chain.add([...answers("b"), envelope(2)]),
  ];
  const gateway = await startLateGateway(chain, 1);
  onTestFinished(gateway.close);
  const lists: (readonly FedBlock[])[] = [];
  const source = archiveSource({
    grown: createListeners<ArchivableBlock>((error) => expect.fail(String(error))),
    archive: present(gateway.table.archive, "an archive"),
    genesis: { params: { ...defaultEvm(), namespace: 0 } },
    tip: () => 4,
    onError: (error) => expect.fail(String(error)),
  });
  const feed = createFeed(source, (blocks) => {
    lists.push(blocks);
    feed.appended(lists.flat().length);
  });
  onTestFinished(feed.close);
  feed.appended(0);
  await expect.poll(() => lists.map(({ length }) => length)).toEqual([3, 1]);
  expect(lists.flat().map(({ sealed, answers: part }) => [sealed?.set.setHash, part?.txIds])).toEqual([
    [chain.table.setHash, undefined],
    [undefined, made[1]?.txIds],
    [undefined, undefined],
    [made[2]?.header.seatsAfter, made[3]?.txIds.slice(0, -1)],
  ]);
});

test("E10, E20: blocks fed to the EVM worker carry amendments, and have sealed transactions only after the block that enables sealing", async () => {
  const { rules, ...evm } = { ...defaultEvm(), namespace: 0 };
  const table = await growingChain({ dedupWindow: PARAMS.dedupWindow.min, maxTxBytes: EVM_MAX_TX_BYTES, evm });
  const tagged = (salt: number) => ({ ...txOf(""), salt: Uint8Array.of(salt), payload: ENVELOPE_TAG });
  const fed = (block: (typeof table.blocks)[number]) => tableBlockOf(block, { namespace: 0 }, table.current);
  expect(fed(await table.add([tagged(1)]))).not.toHaveProperty("sealed");

  const block = await table.amend({ sealedMax: 1, "evm.rules": 2 });
  const amending = fed({ ...block, body: [...block.body, tagged(2)], txIds: [...block.txIds, ...block.txIds] });
  expect(amending.amended).toEqual({ ...evm, rules });
  expect(amending).not.toHaveProperty("sealed");
  expect(() => tableBlockOf(block, { namespace: 0 }, () => table.table)).toThrow("not known yet");
  expect(fed(await table.add([tagged(3)]))).toMatchObject({ sealed: { set: { setHash: block.header.seatsAfter } } });
});
