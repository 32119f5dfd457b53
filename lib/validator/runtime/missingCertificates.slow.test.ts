/** P22: a peer cannot make blocks unprovable by leaving out or forging the inner certificates of a range. */
import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { wireOf } from "@/lib/protocol/wire/codec";
import { PROOF_BLOCKS_MAX } from "@/lib/validator/machine/sync/proof";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { blockDetail } from "./proofs";
import { receiptOf } from "./receipt";
import { createTestNetwork, finalHeight, type TestHost, type TestNetwork } from "./testing/testNetwork";

let network: TestNetwork;
afterEach(() => network.stop());

type Spoil = (certificate: FinalityCertificate | null) => FinalityCertificate | null;
const SPOILS: readonly (readonly [string, Spoil])[] = [
  ["left out", () => null],
  ["forged", (real) => real && { ...real, signatures: real.signatures.map(() => new Uint8Array(64)) }],
];
const GAP = PROOF_BLOCKS_MAX + 4;

/** One validator, and an observer of it. */
async function start(): Promise<readonly [TestHost, TestHost]> {
  network = await createTestNetwork(1, { idleMs: 10 }, 1);
  return [present(network.hosts[0], "the validator"), present(network.hosts[1], "the observer")];
}

test("if synced blocks arrive without certificates, the node fetches certificates in the background", async () => {
  const [validator, observer] = await start();
  network.cut(0, 1);
  await network.until(() => finalHeight(validator) >= GAP);
  const wire = wireOf(network.table);
  const { packet } = observer.runner;
  observer.runner.packet = (peer, priority, bytes) => {
    const decoded = wire.decode(bytes);
    if (!decoded.ok || decoded.value.type !== "range") return packet(peer, priority, bytes);
    const { blocks } = decoded.value;
    const bare = blocks.map((block) => (block === blocks.at(-1) ? block : { ...block, certificate: null }));
    packet(peer, priority, wire.encode({ ...decoded.value, blocks: bare }));
  };
  network.link(0, 1);
  await network.until(() => observer.tables.blocks.length >= GAP);
  const isProvable = (): boolean =>
    observer.tables.blocks.slice(0, PROOF_BLOCKS_MAX).some(({ certified }) => certified);
  expect(isProvable()).toBe(false);
  await network.until(isProvable);
  expect([observer.stops, observer.blamed]).toEqual([[], []]);
});

test.each(SPOILS)(
  "to prove a transaction, a node fetches a valid certificate from a peer if the certificates in its store were %s",
  async (_how, spoil) => {
    const [validator, observer] = await start();
    const id = present((await validator.runner.submit(txOf("pay ada"))).id, "the id of the transaction");
    await network.until(() => observer.tables.places.has(id));
    const { height } = present(observer.tables.places.get(id), "its place");
    await network.until(() => observer.tables.blocks.length > height + GAP);
    const { blocks } = observer.tables;
    for (const [at, block] of blocks.slice(0, height + GAP).entries())
      blocks[at] = { ...block, certificate: spoil(block.certificate), certified: false };
    network.restart(1);
    const { whole, messageVerifier, node } = observer.runner;
    await network.until(() => [...node.peers.values()].some((peer) => peer.network === "ours"));
    const receipt = present(await receiptOf(whole, messageVerifier, node, id), "a receipt");
    expect(receipt.certificate).toEqual(validator.tables.blocks[receipt.certificate.height - 1]?.certificate);
    expect((await blockDetail(whole, height))?.certificate).toBeNull();
  },
);
