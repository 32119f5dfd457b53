/** P30: the client follows validators that change, and believes nobody who has gone. */
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { createClient } from "./client";
import { verifyReceipt } from "./receipt";
import { codeOf, textsOf } from "./testing/calls";
import { createTestGateway } from "./testing/gateway";

const server = (chain: typeof changed): void => void vi.stubGlobal("fetch", createTestGateway(chain).fetch);
const open = () => createClient({ url: "http://127.0.0.1:1", table: changed.table.networkId, timeoutMs: 1_000 });

const changed = await growingChain();
await changed.add([txOf("before", 7)]);
// All who sign: nobody of the first certificate is left.
for (const seat of [0, 1, 3]) await changed.replace(seat);
await changed.add([txOf("after", 7)]);
const after = present(changed.blocks[4]?.txIds[0], "a transaction after the changes");

beforeEach(() => server(changed));
afterAll(() => vi.unstubAllGlobals());

test("the client verifies blocks and receipts across validator set changes, each signed by the previous set", async () => {
  const client = open();
  expect((await client.getHead()).header.seatsAfter).toBe(changed.blocks[4]?.header.seatsAfter);
  expect((await client.getBlocks()).map(({ txIds }) => txIds)).toEqual(changed.blocks.map(({ txIds }) => txIds));
  expect((await client.getNamespaceBlocks({ namespace: 7, from: 3 })).map(textsOf)).toEqual([[], [], ["after"]]);
  const receipt = await client.getReceipt({ id: after });
  expect(await verifyReceipt(receipt.text, { networkId: changed.table.networkId })).toMatchObject({ height: 5 });
  const less = receipt.text.replace(/"steps":\[.*\],"tx"/, '"steps":[],"tx"');
  expect(await codeOf(verifyReceipt(less, { networkId: changed.table.networkId }))).toBe("not-proven");
});

test("the client rejects a longer chain that replaced validators have signed", async () => {
  const client = open();
  await client.getHead();
  const former = changed.fork(1);
  for (const text of ["a", "b", "c", "d", "e"]) await former.add([txOf(text)]);
  server(former);
  expect(await codeOf(client.getHead())).toBe("not-proven");
});

test("P34: a client whose URL pins a block accepts only a chain that contains that block", async () => {
  const { networkId } = changed.table;
  const linked = (blockId: string) =>
    createClient({
      url: "http://127.0.0.1:1",
      table: `http://h/r/7QK4MZ2X#${networkId}.3.${blockId}`,
      timeoutMs: 1_000,
    });
  expect((await linked(present(changed.blocks[2], "block 3").blockId).getTable()).networkId).toBe(networkId);
  expect(await codeOf(linked(hashOf("another")).getTable())).toBe("diverged");
});
