/** The Lab's sandwich on the Ethereum chain, and what it rests on: the contracts, the derivation and the replay of a run. */
import { expect, test } from "vitest";
import { openChain } from "@/extras/ethereum/chain/chain";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { loadOpening } from "@/extras/ethereum/chain/opening";
import { tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { createSandbox, perform, poolOf } from "@/extras/sandbox/table";
import { playScenario } from "@/extras/sandbox/testing/playScenario";
import { openInstant, seek } from "@/extras/sandbox/timeline";
import { finalsIn } from "@/extras/simulator/hosts/finals";
import { present } from "@/lib/base/assert";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { formatInstant, parseInstant } from "@/lib/validator/port/sandboxLink";
import { compileSolidity } from "@/tools/testing/solidity";
import BYTECODE from "./bytecode.json" with { type: "json" };
import { loadDapp } from "./dapp";
import { ethereumSandwich } from "./ethereumSandwich";
import { follow, genesisOf } from "./follower";

const plays = new Map<number, ReturnType<typeof playScenario>>();

async function played(seed: number) {
  const result = plays.get(seed) ?? playScenario(ethereumSandwich, seed, [], await loadDapp());
  plays.set(seed, result);
  return result;
}

test.each([1, 2])("the Ethereum sandwich scenario passes with seed %i", async (seed) => {
  const { play } = await played(seed);
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
  expect(play.said.join(" ")).not.toMatch(/undefined|NaN|nobody|no longer|\. seat/);
  expect(play.shown).toHaveLength(3);
});

test("under the first EVM rules, an attacker's decrypted copy of a sealed swap executes, and the lab scenario reports a failure", async () => {
  const { play, sandbox } = playScenario(
    ethereumSandwich,
    1,
    [],
    await loadDapp({ ...defaultEvm(), rules: undefined }),
  );
  expect(play.why).toBe("not seen in time: The chain refuses the copy, and only the proposer pays");
  const replay = poolOf(sandbox, 3)?.entries.findLast(({ sender }) => sender === "visitor");
  expect(replay).toMatchObject({ isSealed: false, outcome: "executed" });
});

test("a sandbox without an Ethereum chain refuses the sandwich scenario, and ignores a swap command", () => {
  expect(playScenario(ethereumSandwich, 1).play.why).toBe("It needs a simulated table with an Ethereum chain.");
  const order = { milliEther: 1, feeCapPercent: 100, sealed: false };
  expect(perform(createSandbox(SETTINGS), { type: "buy", seat: 0, ...order })).toEqual([]);
});

test("the production executor derives the same Ethereum chain from the table's blocks as the sandbox does", async () => {
  const { world } = (await played(1)).sandbox;
  const [host, genesis, engine] = [present(world.hosts[2], "a host"), genesisOf(world), await loadEngine()];
  const [chain, openBlocks] = [openChain(engine, createMemoryStorage(), genesis), await loadOpening()];
  for (const block of finalsIn(host, 1, 10_000, Number.POSITIVE_INFINITY))
    chain.append(openBlocks(tableBlockOf({ ...block, body: block.body ?? [] }, genesis.params, () => world.table)));
  expect(chain.head().number).toBeGreaterThan(8);
  expect(follow(engine, world, host, undefined).chain.head()).toEqual(chain.head());
});

test("a sandbox URL reproduces the sandwich attack, also after a rewind", async () => {
  const { sandbox } = await played(1);
  const { commands, world } = sandbox;
  const instant = { settings: { ...sandbox.settings, ethereum: true }, commands, events: world.events } as const;
  expect(parseInstant(new URLSearchParams(formatInstant(instant) ?? ""))).toEqual({ instant, warnings: [] });
  const timeline = openInstant(instant, await loadDapp());
  const log = present(poolOf(sandbox, 3), "the pool's log");
  expect(poolOf(timeline.sandbox, 3)).toEqual(log);
  // From the sealed swap on, the attacker needs no further command to burn gas and to replay.
  const [sealed, next] = commands.filter(({ command }) => command.type === "buy" && command.sealed).slice(-2);
  const earlier = seek(timeline, present(sealed, "a sealed swap").afterEvents);
  expect(poolOf(earlier.sandbox, 3)?.entries.some(({ isSealed }) => isSealed)).toBe(false);
  const again = present(poolOf(seek(earlier, present(next, "another").afterEvents).sandbox, 3), "a log").entries;
  expect(again.map(({ outcome }) => outcome)).toContain("opened-before");
  expect(again).toEqual(log.entries.slice(0, again.length));
});

test("bytecode.json equals the output of solc for examples/dapp/src", () => {
  const bytecodeOf = (name: string) => compileSolidity(`examples/dapp/src/${name}.sol`)[name]?.bytecode;
  expect(BYTECODE).toEqual({ Token: bytecodeOf("Token"), Pool: bytecodeOf("Pool") });
});
