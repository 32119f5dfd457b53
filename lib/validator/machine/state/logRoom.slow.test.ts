/** Tests how a network of validators behaves when the log is nearly full (P19). */
import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { proposalLimit } from "@/lib/protocol/chain/logCapacity";
import { wireOf } from "@/lib/protocol/wire/codec";
import { logWarningOf } from "@/lib/trace/logWarning";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNetwork, type TestHost, type TestNetwork } from "@/lib/validator/runtime/testing/testNetwork";
import { isStranded, STRANDED } from "./logRoom";

let network: TestNetwork | null = null;
afterEach(() => network?.stop());

const keyOf = ({ keys }: TestHost): PublicKey => toHex(keys.signing.publicKey) as PublicKey;
const submitMany = ({ runner, seat }: TestHost, count: number) =>
  Array.from({ length: count }, (_, i) => runner.submit(txOf(`${seat} ${i}`)));

function warningAt({ tracer }: TestHost): string | undefined {
  tracer.settle();
  return logWarningOf(tracer.view)?.code;
}

test("when submissions exceed the chain's transaction limit (`maxLogSize`), each is either finalized or refused as `log-full`", async () => {
  network = await createTestNetwork(4, { awayMs: 0, maxLogSize: 100 });
  const { hosts, until } = network;
  const responses = await Promise.all(hosts.flatMap((host) => submitMany(host, 100)));
  const accepted = responses.flatMap((response) => (response.ok ? [response.id] : []));
  await until(() => hosts.every(({ tables }) => accepted.every((id) => tables.places.has(id))));
  expect(accepted.length).toBeGreaterThan(80);
  expect(new Set(responses.flatMap((response) => (response.ok ? [] : [response.rejection.code])))).toEqual(
    new Set(["log-full"]),
  );
  expect(hosts.map(warningAt)).toEqual(Array(4).fill("log-full"));
});

test("when a flood fills the chain to `maxLogSize`, a validator reports its pending transaction as stuck, and can still hand over its seat", {
  tags: "long",
}, async () => {
  network = await createTestNetwork(4, { awayMs: 0, maxLogSize: 10 }, 1);
  const { hosts, until, table } = network;
  const [leaver, stayer, eve] = [0, 1, 4].map((i) => present(hosts[i], "a host")) as [TestHost, TestHost, TestHost];
  for (const other of [1, 2, 3, 4]) network.cut(0, other);
  const id = present((await leaver.runner.submit(txOf("accepted while offline"))).id, "the id");
  const flood = "99/0" as PeerId;
  stayer.runner.linkUp(flood, null, network.signedGenesis, null);
  const txs = Array.from({ length: 20 }, (_, i) => txOf(`flood ${i}`));
  stayer.runner.packet(
    flood,
    "blocks",
    wireOf(table).encode({ type: "transactions", txs, after: txs.map(() => "none") }),
  );
  await until(() => stayer.tables.ids.length === proposalLimit(table));
  for (const other of [1, 2, 3, 4]) network.link(0, other);
  await until(() => isStranded(leaver.runner.node, id));
  expect(leaver.tracer.view.transactions).toMatchObject([{ id, status: STRANDED }]);
  expect(warningAt(leaver)).toBe("log-stranded");

  await until(() => hosts.every(({ runner }) => runner.node.bySeat.asks.size > 0));
  for (const { runner } of hosts.slice(1, 4)) runner.vouch(keyOf(eve), "handover");
  leaver.runner.handOver(keyOf(eve));
  await until(() => eve.runner.node.core.seat === 0);
  expect(eve.runner.node.log.range.size).toBe(10);
});
