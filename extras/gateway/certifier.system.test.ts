/** P22: an archive that lacks certificates gets them later, so that its blocks can be proven. */
import { expect, onTestFinished, test } from "vitest";
import { newDatabase, POSTGRES_FOLDER, startPostgres, urlAt } from "@/extras/postgres/testing/postgres";
import { present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { wireOf } from "@/lib/protocol/wire/codec";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { finalHeight, type TestHost } from "@/lib/validator/runtime/testing/testNetwork";
import { openArchive } from "./archive/archive";
import { createCertifier } from "./certifier";
import { provenHeads } from "./responses";
import { startTestGateway } from "./testing/testGateway";

const SOON = { timeout: 60_000, interval: 20 };

test.for(["SQLite", "Postgres"])(
  "an archive in %s that lacks finality certificates fetches them until every block can be proven",
  async (kind, { skip }) => {
    skip(kind === "Postgres" && POSTGRES_FOLDER === undefined);
    const folder = testFolder();
    const postgres = kind === "Postgres" ? await startPostgres({ fsync: "off" }) : undefined;
    onTestFinished(() => postgres?.remove());
    const archives = await openArchive(folder, postgres && urlAt(postgres.port, await newDatabase(postgres)));
    onTestFinished(() => archives.close());
    const chain = await growingChain();
    const archive = await archives.open(chain.signedGenesis);
    // 15 blocks without a certificate can be proven, 16 and more cannot.
    const certified = [1, 17, 34, 70];
    for (let height = 1; height <= 70; height++) {
      const block = await chain.add([]);
      await archive.append(certified.includes(height) ? block : { ...block, certificate: null });
    }
    const unprovable = async (): Promise<number[]> => {
      const heights = chain.blocks.map(({ header }) => header.height);
      const proofs = await Promise.all(heights.map((height) => provenHeads(archive, height)));
      return heights.filter((_, at) => !proofs[at]?.ok);
    };
    let servedFrom = 35;
    const reported: number[] = [];
    const certifier = createCertifier({
      archive,
      certificateAt: async (height) => (height >= servedFrom && chain.blocks[height - 1]?.certificate) || null,
      onUnproven: (height) => reported.push(height),
      isActive: () => true,
      after(_delayMs, run) {
        const timer = setTimeout(run, 10);
        return () => clearTimeout(timer);
      },
    });
    onTestFinished(certifier.close);
    await expect.poll(unprovable, SOON).toEqual([18]);
    await expect.poll(() => reported, SOON).toEqual([18]);
    servedFrom = 1;
    await expect.poll(unprovable, SOON).toEqual([]);
    expect(reported).toEqual([18]);
  },
);

test("a gateway that has synced from a peer that omits finality certificates still serves receipts", async () => {
  const gateway = await startTestGateway({}, { roundMs: 250, idleMs: 10 });
  onTestFinished(gateway.close);
  const { network } = gateway;
  const [observer, liar] = network.hosts as [TestHost, TestHost];
  const wire = wireOf(network.table);
  const { packet } = observer.runner;
  observer.runner.packet = (peer, priority, bytes) => {
    const decoded = wire.decode(bytes);
    if (!decoded.ok || decoded.value.type !== "range" || !peer.startsWith("1/")) return packet(peer, priority, bytes);
    const blocks = decoded.value.blocks.map((block, at, all) =>
      at === all.length - 1 ? block : { ...block, certificate: null },
    );
    packet(peer, priority, wire.encode({ ...decoded.value, blocks }));
  };
  for (const other of [1, 2, 3]) network.cut(0, other);
  const id = present((await liar.runner.submit(txOf("pay ada"))).id, "the id of the transaction");
  await network.until(() => liar.tables.places.has(id));
  const { height } = present(liar.tables.places.get(id), "its place");
  await network.until(() => finalHeight(liar) > height + 17);
  network.link(0, 1);
  await gateway.archived(id);
  for (const honest of [2, 3]) network.link(0, honest);
  const receipt = async () =>
    (await gateway.ask(`/tables/${network.table.networkId}/transactions/${id}/receipt`)).status;
  // The test gateway never refills its rate limit, so the whole wait must take fewer requests than the burst.
  await expect.poll(receipt, { ...SOON, interval: 200 }).toBe(200);
});
