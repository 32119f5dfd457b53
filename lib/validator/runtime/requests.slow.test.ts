import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";
import { agendaOf } from "@/lib/validator/machine/membership/agenda";
import { emptyTables } from "@/lib/validator/storage/tables";
import { createTestNetwork, finalHeight, type TestHost, type TestNetwork } from "./testing/testNetwork";

const PARAMS = unboundedParams({ ...PRESETS.fast, roundMs: 250, idleMs: 20 });
const SMALLER: Motion = { type: "amend", amendment: { values: [{ name: "maxBlockTxs", value: 77 }], keys: [] } };

let network: TestNetwork;
afterEach(() => network.stop());

async function start(seats: number): Promise<readonly TestHost[]> {
  network = await createTestNetwork(seats, PARAMS);
  await advance(network.hosts);
  return network.hosts;
}

function advance(hosts: readonly TestHost[]): Promise<void> {
  const goal = Math.max(...hosts.map(finalHeight)) + 4;
  return network.until(() => hosts.every((host) => finalHeight(host) >= goal));
}

const host = (seat: number): TestHost => present(network.hosts[seat], "a host");
const keyOf = (seat: number) => toHex(host(seat).keys.signing.publicKey) as PublicKey;
const agenda = (seat: number) => agendaOf(host(seat).runner.node);

test("P40, P41: an amendment needs q standing requests, which survive a restart and can be withdrawn", async () => {
  const hosts = await start(4);
  for (const seat of [0, 1]) expect(host(seat).runner.wish(SMALLER)).toBeUndefined();
  await network.until(() => agenda(0).isStored && agenda(3).motions[0]?.seats.length === 2);
  host(1).runner.retract(motionIdOf(SMALLER));
  network.restart(0);
  await advance(hosts);
  host(2).runner.wish(SMALLER);
  await advance(hosts);
  expect([agenda(3).motions[0]?.seats, host(3).runner.node.sets.length]).toEqual([[0, 2], 1]);
  host(3).runner.wish(SMALLER);
  await network.until(() => hosts.every(({ runner }) => runner.node.table.params.maxBlockTxs === 77));
  network.restart(1);
  await advance(hosts);
  expect([host(1).runner.node.table.params.maxBlockTxs, agenda(0).requests]).toEqual([77, []]);
  expect(hosts.flatMap(({ blamed, stops }) => [...blamed, ...stops])).toEqual([]);
});

test("P41: a quorum removes a dead member, and the table keeps its amended parameters", async () => {
  const living = (await start(5)).slice(0, 4);
  host(4).runner.stop();
  for (const { runner } of living)
    for (const motion of [SMALLER, { type: "remove", key: keyOf(4) } as const]) runner.wish(motion);
  await network.until(() => living.every(({ runner }) => runner.node.sets.length === 3));
  await advance(living);
  expect(host(0).runner.node.table).toMatchObject({ n: 4, params: { maxBlockTxs: 77 } });
});

test.each([
  [4, [2, 3], []],
  [3, [1], []],
  [4, [2], [3]],
])(
  "P43: %i validators of which %j have lost their stores continue without %j",
  async (seats, lost, absent: number[]) => {
    const hosts = await start(seats);
    const present = hosts.filter(({ seat }) => !absent.includes(seat));
    for (const seat of [...lost, ...absent]) host(seat).runner.stop();
    for (const seat of lost) {
      const { identity, signedGenesis } = host(seat).tables;
      host(seat).tables = { ...emptyTables(identity), signedGenesis, forgot: true };
      network.restart(seat);
    }
    for (const seat of absent) for (const other of present) network.cut(seat, other.seat);
    const tip = () => host(0).runner.node.core.tip;
    const isStuck = ({ seat, runner }: TestHost) => agenda(seat).stuck !== null && runner.node.core.tip.id === tip().id;
    await expect.poll(() => present.every(isStuck)).toBe(true);
    expect(agenda(0).stuck).toEqual({ lost, apart: [], absent, isCertain: absent.length === 0 });
    const wish = { type: "revive", tipId: tip().id, without: absent.map(keyOf) } as const;
    for (const { runner } of present) expect(runner.wish(wish)).toBeUndefined();
    await advance(present);
    expect(present.flatMap(({ blamed, stops, runner }) => [...blamed, ...stops, ...runner.node.core.accused])).toEqual(
      [],
    );
    expect([agenda(0).stuck, agenda(0).requests]).toEqual([null, []]);
  },
);
