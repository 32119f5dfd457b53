import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { MOTIONS_MAX, type Motion, motionIdOf, type RevivalReport } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { wireOf } from "@/lib/protocol/wire/codec";
import { agendaViewOf } from "@/lib/validator/recording/agenda";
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
const agenda = (seat: number) => agendaViewOf(host(seat).runner.node);

function restore(seat: number): void {
  const { identity, signedGenesis } = host(seat).tables;
  host(seat).tables = { ...emptyTables(identity), signedGenesis, forgot: true };
  network.restart(seat);
}

test("P40, P41: a parameter amendment needs requests from a quorum of operators, which survive a restart and can be withdrawn", async () => {
  const hosts = await start(4);
  for (const seat of [0, 1]) expect(host(seat).runner.request(SMALLER)).toBeUndefined();
  await host(0).runner.requestsStored();
  await network.until(() => agenda(3).motions[0]?.seats.length === 2);
  host(1).runner.retract(motionIdOf(SMALLER));
  network.restart(0);
  await advance(hosts);
  host(2).runner.request(SMALLER);
  await advance(hosts);
  expect([agenda(3).motions[0]?.seats, host(3).runner.node.sets.length]).toEqual([[0, 2], 1]);
  host(3).runner.request(SMALLER);
  await network.until(() => hosts.every(({ runner }) => runner.node.table.params.maxBlockTxs === 77));
  network.restart(1);
  await advance(hosts);
  expect([host(1).runner.node.table.params.maxBlockTxs, agenda(0).requests]).toEqual([77, []]);
  expect(hosts.flatMap(({ blamed, stops }) => [...blamed, ...stops])).toEqual([]);
});

test("P41: a final amendment clears only the requests for the same parameter, even at a validator that was down", async () => {
  const hosts = await start(4);
  const setting = (name: string, value: number): Motion => ({
    type: "amend",
    amendment: { values: [{ name, value }], keys: [] },
  });
  const other = setting("maxDriftMs", 5_000);
  for (const motion of [setting("maxBlockTxs", 5), other]) host(3).runner.request(motion);
  await host(3).runner.requestsStored();
  host(3).runner.stop();
  for (const seat of [0, 1, 2]) host(seat).runner.request(SMALLER);
  await network.until(() => host(0).runner.node.sets.length === 2);
  network.restart(3);
  await advance(hosts);
  await host(3).runner.requestsStored();
  network.restart(3);
  expect(agenda(3).requests.map(({ id }) => id)).toEqual([motionIdOf(other)]);
});

test("P41: a faulty validator cannot hold up an amendment by announcing a low level", async () => {
  const hosts = await start(4);
  host(3).alter = (message) => (message.type === "level" ? { ...message, level: 1 } : message);
  for (const seat of [0, 1, 2]) network.restart(seat);
  const honest = hosts.slice(0, 3);
  await advance(hosts);
  for (const seat of [0, 1, 2]) expect(host(seat).runner.request(SMALLER)).toBeUndefined();
  await network.until(() => honest.every(({ runner }) => runner.node.table.params.maxBlockTxs === 77));
  await advance(honest);
});

test("P41: a quorum removes a stopped validator, and the table keeps its amended parameters", async () => {
  const living = (await start(5)).slice(0, 4);
  host(4).runner.stop();
  for (const { runner } of living)
    for (const motion of [SMALLER, { type: "remove", key: keyOf(4) } as const]) runner.request(motion);
  await network.until(() => living.every(({ runner }) => runner.node.sets.length === 3));
  await advance(living);
  expect(host(0).runner.node.table).toMatchObject({ n: 4, params: { maxBlockTxs: 77 } });
});

test.each([
  ["2 of 4 validators have lost their disks", 4, [2, 3], []],
  ["1 of 3 validators has lost its disk", 3, [1], []],
  ["1 of 4 validators has lost its disk, and another has gone offline", 4, [2], [3]],
])("P43: operators revive a stuck table after %s", async (_, seats, lost, absent: number[]) => {
  const hosts = await start(seats);
  const present = hosts.filter(({ seat }) => !absent.includes(seat));
  for (const seat of [...lost, ...absent]) host(seat).runner.stop();
  for (const seat of lost) restore(seat);
  for (const seat of absent) for (const other of present) network.cut(seat, other.seat);
  const tip = () => host(0).runner.node.core.tip;
  const isStuck = ({ seat, runner }: TestHost) => agenda(seat).stuck !== null && runner.node.core.tip.id === tip().id;
  await expect.poll(() => present.every(isStuck)).toBe(true);
  expect(agenda(0).stuck).toEqual({ lost, apart: [], absent, isCertain: absent.length === 0 });
  const request = { type: "revive", tipId: tip().id, without: absent.map(keyOf) } as const;
  for (const { runner } of present) expect(runner.request(request)).toBeUndefined();
  await advance(present);
  expect(present.flatMap(({ blamed, stops, runner }) => [...blamed, ...stops, ...runner.node.accused])).toEqual([]);
  expect([agenda(0).stuck, agenda(0).requests]).toEqual([null, []]);
});

test.each<readonly [string, Partial<RevivalReport>]>([
  ["a round near the maximum", { round: ROUNDS_MAX - 3 }],
  ["a finality vote that it never cast", { vote: { round: 2 ** 32 - 1, blockId: hashOf("none"), hasBlock: true } }],
])("P43: if a validator falsely reports %s, the other validators can revive the table without it", async (_, lie) => {
  const hosts = await start(4);
  const honest = hosts.slice(0, 3);
  host(3).alter = (message) =>
    message.type === "standing" && message.revival !== null
      ? { ...message, revival: { ...message.revival, report: { ...message.revival.report, ...lie } } }
      : message;
  for (const seat of [2, 3]) host(seat).runner.stop();
  for (const seat of [2, 3]) restore(seat);
  const tipId = () => host(0).runner.node.core.tip.id;
  const isStuck = ({ seat, runner }: TestHost) => agenda(seat).stuck !== null && runner.node.core.tip.id === tipId();
  await expect.poll(() => hosts.every(isStuck)).toBe(true);
  for (const { runner } of hosts) runner.request({ type: "revive", tipId: tipId(), without: [] });
  await expect.poll(() => honest.every(({ seat }) => agenda(seat).plan !== null)).toBe(true);
  expect(honest.map(({ runner }) => runner.node.core.revival)).toEqual([undefined, undefined, undefined]);
  for (const { runner } of honest) runner.request({ type: "revive", tipId: tipId(), without: [keyOf(3)] });
  await advance(honest);
  expect(honest.flatMap(({ stops }) => stops)).toEqual([]);
});

test("P23, P41: a node rate-limits a peer that floods it with amendment requests, and keeps its event log small", async () => {
  const { runner, tracer, notes } = present((await start(4))[0], "a host");
  const [liar] = present([...runner.node.peers][0], "a peer");
  const motions = Array.from({ length: MOTIONS_MAX }, (_, motion): Motion => {
    const listed = Array.from({ length: 32 }, (_, at) => hashOf<PublicKey>(`${motion}/${at}`)).sort();
    const keys = listed.map((key) => ({ list: "readers", key, isListed: true }) as const);
    return { type: "amend", amendment: { values: [], keys } };
  });
  const about = { type: "standing", lostUntil: 0, vouched: [], motions, revival: null, bound: null } as const;
  for (let count = 0; count < 200; count++)
    runner.packet(liar, "control", wireOf(network.table).encode({ ...about, release: `1.${count}` }));
  await network.until(() => tracer.events.some(({ type }) => type === "limited"));
  expect(notes.filter(({ type }) => type === "standIns").length).toBeLessThan(200);
  expect(JSON.stringify(tracer.events.filter(({ type }) => type === "agenda")).length).toBeLessThan(1_100_000);
});
