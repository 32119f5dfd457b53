import { afterEach, describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { votesIn } from "@/lib/protocol/chain/certificate";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { finalized } from "@/lib/protocol/consensus/testing/testMessages";
import { wireOf } from "@/lib/protocol/wire/codec";
import { LAG_MAX } from "@/lib/validator/machine/state/seatingState";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNetwork,
  finalHeight,
  type TestHost,
  type TestNetwork,
} from "@/lib/validator/runtime/testing/testNetwork";

let network: TestNetwork | null = null;
afterEach(() => network?.stop());

const hostAt = (of: TestNetwork, index: number): TestHost => present(of.hosts[index], "the host");
const keyOf = ({ keys }: TestHost): PublicKey => toHex(keys.signing.publicKey) as PublicKey;
const namesAt = ({ runner }: TestHost): string[] => runner.node.table.validators.map(({ name }) => name);
const isKnown = (at: TestHost, newcomer: TestHost): boolean =>
  [...at.runner.node.bySeat.asks.values()].some(
    ({ change }) => change.type !== "remove" && change.newcomer.signingKey === keyOf(newcomer),
  );

/** Makes each validator in `by` assign the seat to the newcomer, as the validator's user would in the UI. */
async function give(of: TestNetwork, seat: number, by: readonly TestHost[], newcomer: TestHost): Promise<void> {
  await of.until(() => by.every((host) => isKnown(host, newcomer)));
  for (const { runner } of by) runner.vouch(keyOf(newcomer), seat);
  await of.until(() => newcomer.runner.node.core.seat === seat);
}

/** Stops the validator in this seat, and gives the seat to the newcomer. */
async function succeed(of: TestNetwork, seat: number, newcomer: TestHost): Promise<void> {
  const leaver = hostAt(of, seat);
  const newest = Math.max(...of.hosts.map(({ runner }) => runner.node.table.from));
  await of.until(() => newcomer.runner.node.table.from === newest);
  const { table } = newcomer.runner.node;
  const others = of.hosts.filter((host) => host !== leaver && seatOf(table, keyOf(host)) !== null);
  leaver.runner.stop();
  for (const host of of.hosts) if (host !== leaver) of.cut(seat, host.seat);
  await give(of, seat, others, newcomer);
}

/** True if the transaction is final at all these hosts, at the same log position. */
const isOrdered = (hosts: readonly TestHost[], id: TxId): boolean =>
  hosts.every(({ tables }) => tables.places.has(id)) &&
  new Set(hosts.map(({ tables }) => tables.places.get(id)?.index)).size === 1;

test("P31: a newcomer that has followed many blocks without a failed round gets the seat that it has asked for", async () => {
  const table = await createTestNetwork(4, { awayMs: 0 }, 1);
  network = table;
  const eve = hostAt(table, 4);
  const founders = table.hosts.slice(0, 4);
  await table.until(() => finalHeight(eve) >= 4 * LAG_MAX);
  for (const { runner } of founders) {
    const known = [...runner.node.peers.values()].find(({ key }) => key === keyOf(eve));
    expect(known?.height, "the newcomer's height at a validator").toBeGreaterThan(3 * LAG_MAX);
    runner.vouch(keyOf(eve), 4);
  }
  const vouchedAt = finalHeight(eve);
  await table.until(() => eve.runner.node.core.seat === 4 || finalHeight(eve) > vouchedAt + LAG_MAX);
  expect(eve.runner.node.core.seat).toBe(4);
});

describe("P31: a seat whose owner has left", () => {
  test("goes to a waiting newcomer when a quorum approves, and the chain continues", async () => {
    network = await createTestNetwork(4, { awayMs: 0 }, 1);
    const eve = hostAt(network, 4);
    await network.until(() => finalHeight(eve) >= 2);
    expect(eve.runner.node.core.seat).toBeNull();
    await succeed(network, 1, eve);
    const from = eve.runner.node.table.from;
    const here = network.hosts.filter(({ seat }) => seat !== 1);
    await network.until(() => here.every((host) => finalHeight(host) >= from + 3));
    for (const host of here) {
      expect(namesAt(host)).toEqual(["seat 0", "host 4", "seat 2", "seat 3"]);
      expect([host.stops, host.blamed]).toEqual([[], []]);
    }
    const submitted = await eve.runner.submit(txOf("from the new owner"));
    expect(submitted.ok).toBe(true);
    await network.until(() => submitted.id !== null && isOrdered(here, submitted.id));
  });

  test("can be handed over until no original validator is left, and returning nodes sync the whole chain", {
    tags: "long",
    timeout: 300_000,
  }, async () => {
    network = await createTestNetwork(4, { awayMs: 0 }, 4);
    const founder = hostAt(network, 0);
    const ids: TxId[] = [];
    const submit = async (host: TestHost, text: string): Promise<void> => {
      const { id } = await host.runner.submit(txOf(text));
      ids.push(present(id, "the id of what was submitted"));
    };
    await network.until(() => finalHeight(founder) >= 1);
    for (const seat of [0, 1, 2, 3]) {
      await submit(hostAt(network, seat), `the last of founder ${seat}`);
      await succeed(network, seat, hostAt(network, 4 + seat));
      await submit(hostAt(network, 4 + seat), `the first of newcomer ${seat}`);
    }
    const [founders, newcomers] = [network.hosts.slice(0, 4), network.hosts.slice(4)];
    const last = hostAt(network, 7).runner.node.table.from;
    await network.until(() => newcomers.every((host) => finalHeight(host) >= last));
    // P32, P33: restart the original validators, which have lost their seats. They must still forward their pending
    // transactions, so that the new validators can finalize those transactions.
    for (const { seat } of founders) network.restart(seat);
    await network.until(() => ids.every((id) => isOrdered(network?.hosts ?? [], id)));
    for (const host of network.hosts) {
      expect(namesAt(host)).toEqual(["host 4", "host 5", "host 6", "host 7"]);
      expect([host.stops, host.blamed]).toEqual([[], []]);
    }
    expect(founders.map(({ runner }) => runner.node.core.seat)).toEqual([null, null, null, null]);

    // P34: sign a conflicting first block with the original validators' keys. The current validators must report the
    // conflict and keep their chain.
    const other = finalized(hashOf("elsewhere"), [0, 1, 2], { round: 0 });
    const signatures = await Promise.all(
      votesIn(other).map((vote, i) =>
        hostAt(network as TestNetwork, i).keys.signing.sign(signedBytes(founder.runner.node.table.networkId, vote)),
      ),
    );
    const { runner, notes, stops } = hostAt(network, 4);
    const certificate = { ...other, signatures };
    const [neighbour] = runner.node.peers.keys();
    runner.packet(
      present(neighbour, "a neighbour"),
      "votes",
      wireOf(runner.node.table).encode({ type: "certificate", certificate }),
    );
    await network.until(() => notes.some(({ type }) => type === "disputed"));
    const ours = present(hostAt(network, 4).tables.blocks[0], "the first block").blockId;
    expect(notes).toContainEqual({ type: "disputed", height: 1, blockIds: [ours, other.blockId] });
    expect(stops).toEqual([]);
  });
});

describe("P32: a validator with pending transactions", () => {
  const ways = {
    "hands its seat over": (leaver: TestHost, newcomer: TestHost) => leaver.runner.handOver(keyOf(newcomer)),
    "gives its seat to a newcomer": (leaver: TestHost, newcomer: TestHost) => leaver.runner.vouch(keyOf(newcomer), 0),
  };

  test.each(Object.entries(ways))("%s only after those transactions are final", async (_, leave) => {
    // Allow only one transaction per block, so that the mempool drains slowly. The test can then detect a validator
    // that hands over its seat before its pending transactions are final.
    network = await createTestNetwork(4, { awayMs: 0, maxBlockTxs: 1 }, 1);
    const [leaver, stayer, eve] = [hostAt(network, 0), hostAt(network, 1), hostAt(network, 4)];
    await network.until(() => network?.hosts.slice(0, 4).every((host) => isKnown(host, eve)) === true);
    for (const { runner } of network.hosts.slice(1, 4)) runner.vouch(keyOf(eve), "handover");
    const accepted = await Promise.all(Array.from({ length: 12 }, (_, i) => leaver.runner.submit(txOf(`last ${i}`))));
    leave(leaver, eve);
    await network.until(() => stayer.runner.node.table.from > 1);
    const { from } = stayer.runner.node.table;
    const heights = accepted.map(({ id }) => stayer.tables.places.get(present(id, "an id"))?.height ?? from);
    expect(heights.filter((height) => height >= from)).toEqual([]);
  });
});
