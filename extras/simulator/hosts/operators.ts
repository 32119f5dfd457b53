/**
 * Simulates the operators in a run about amendments (P40 to P43). They agree on motions among themselves, and ask their own
 * validators one after another. They revive the table when their validator says that it is stuck. After healing they finish what
 * they have begun, and begin nothing new.
 */

import { injectFault } from "@/extras/simulator/faults/draws";
import { loseWhenCalm } from "@/extras/simulator/faults/lostStores";
import { drawAmendment } from "@/extras/simulator/faults/motionDraws";
import { lieInStanding, replayApprovals, submitAtLimit } from "@/extras/simulator/faults/motionLies";
import { lieInRevival } from "@/extras/simulator/faults/revivalLies";
import { follows } from "@/extras/simulator/oracle/access";
import { isDone, isRival } from "@/extras/simulator/oracle/motions";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { releasePromises, releaseVoidChanges } from "@/extras/simulator/oracle/pool";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import type { AmendmentConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";
import { stuckOf } from "@/lib/validator/machine/requests/reviving";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { dispatch } from "./host";
import { quit } from "./people";

const CLICK_MS_MAX = 120;
/** Operators run `revive` again if the table is still stuck this long after the last step of a revival. */
const TIMEOUT_MS = 3_000;
/** The share of the clicks before healing that are a withdrawal, a replay, a submission at a limit, or a lie. */
const SHARE = { withdrawal: 0.05, replay: 0.05, limit: 0.03, lie: 0.3 };

export function startOperators(world: World): void {
  const { amendments } = world.config;
  if (amendments === undefined) return;
  if (amendments.rotation !== undefined) (world.hosts[amendments.rotation.seat] as Host).leaving = true;
  put(world.heap, 1, { type: "operate", number: 0 });
}

export function operate(world: World, number: number): void {
  const { amendments } = world.config;
  if (amendments === undefined) return;
  const random = streamOf(world, "operators");
  put(world.heap, world.nowMs + integer(random, 1, CLICK_MS_MAX), { type: "operate", number: number + 1 });
  for (const host of world.hosts)
    if (host.gone || !follows(world, host)) releasePromises(world, host);
    else releaseVoidChanges(world, host);
  loseWhenCalm(world);
  if (!world.healed) agree(world, random, amendments);
  lieInRevival(world);
  if (haveAllAsked(world)) world.operators.askedAtMs ??= world.nowMs;
  const able = world.hosts.filter(({ node, paused, role }) => node && paused === null && role !== "returner");
  const host = able[integer(random, 0, Math.max(0, able.length - 1))];
  if (!host?.node) return;
  if (host.liar && amendments.loss === undefined && chance(random, SHARE.lie))
    return lieInStanding(world, random, host);
  if (!world.healed && chance(random, SHARE.replay)) return replayApprovals(world, random, host, host.node);
  if (!world.healed && chance(random, SHARE.limit)) return submitAtLimit(world, random, host, host.node);
  if (host.seat === null) return;
  if (!world.healed && chance(random, SHARE.withdrawal)) return withdraw(world, random, host, host.node);
  for (const click of [revive, askForMotions, letNewcomersRead]) if (host.node !== null) click(world, host, host.node);
}

/** Adds a motion to the plans, sometimes with one supporter too few. */
function agree(world: World, random: Random, { topics, motionEveryMs, removal }: AmendmentConfig): void {
  const { operators, oracle, hosts } = world;
  const { keys, params } = latestSet(oracle);
  if (removal !== undefined && world.nowMs >= removal.atMs && !operators.plans.some(isRemoval)) {
    if (removal.isDead) quit(world, hosts[removal.seat] as Host);
    const motion = { type: "remove", key: signerOf(removal.seat).publicKey } as const;
    operators.plans.push({ motion, supporters: null, isOver: false });
  }
  if (topics.length === 0 || !chance(random, CLICK_MS_MAX / 2 / motionEveryMs)) return;
  const motion = drawAmendment(random, pick(random, topics), params, world.table.params);
  const supporters = chance(random, 0.2) ? shuffled(random, keys).slice(0, quorumOf(keys.length) - 1) : null;
  // The operators withdraw nothing when they change their minds. Their validators must end the old requests.
  for (const plan of operators.plans) plan.isOver ||= isRival(plan.motion, motion);
  operators.plans.push({ motion, supporters, isOver: false });
}

const isRemoval = ({ motion }: { readonly motion: Motion }): boolean => motion.type === "remove";

function askForMotions(world: World, host: Host, node: NodeState): void {
  for (const plan of world.operators.plans) {
    const { motion, supporters } = plan;
    plan.isOver ||= isDone(latestSet(world.oracle), motion);
    const isWanted = !plan.isOver && (supporters === null || supporters.includes(host.index));
    if (isWanted && host.node === node && !node.seating.requests.motions.has(motionIdOf(motion)))
      dispatch(world, host, { type: "operatorRequest", request: motion });
  }
}

/** A motion with too few supporters goes to another operator, so that a quorum has asked for it, but never at one time. */
function withdraw(world: World, random: Random, host: Host, { seating }: NodeState): void {
  const ids = [...seating.requests.motions.keys(), ...(seating.requests.revival === null ? [] : ["revive"])];
  if (ids.length === 0 || !injectFault(world, "withdrawn request", `${random.counter}`)) return;
  const id = pick(random, ids);
  const plan = world.operators.plans.findLast(({ motion }) => motionIdOf(motion) === id);
  const next = latestSet(world.oracle).keys.find((key) => !plan?.supporters?.includes(key)) ?? host.index;
  if (plan?.supporters) plan.supporters = plan.supporters.map((key) => (key === host.index ? next : key));
  dispatch(world, host, { type: "retract", id });
}

const haveAllAsked = ({ hosts }: World): boolean =>
  hosts.every(({ role, liar, present, node }) => role !== "seat" || liar || !present || node?.seating.requests.revival);

function revive(world: World, host: Host, node: NodeState): void {
  const { operators, config, oracle } = world;
  const loss = config.amendments?.loss;
  const { liar } = loss ?? {};
  const shunned = liar && world.nowMs - (operators.askedAtMs ?? world.nowMs) > liar.timeoutMs ? [liar.seat] : [];
  const without = [...(loss?.absent ?? []).filter((key) => !world.hosts[key]?.present), ...shunned]
    .map((key) => signerOf(key).publicKey)
    .filter((key) => node.table.validators.some(({ signingKey }) => signingKey === key))
    .sort();
  const stuck = stuckOf(node, without);
  if (stuck === null || host.index === liar?.seat) return;
  if (stuck.isCertain) mark(world, "a table said that it was stuck");
  // Without a loss a liar has made the table look stuck, and only one operator believes it.
  if (loss === undefined && host.index !== 0) return;
  // With too few survivors, the operators first connect the observer that has the newest blocks.
  if (loss?.after === "calm" && node.core.tip.height < oracle.chain.size) return;
  const isAsked = node.seating.requests.revival?.report.without.join() === without.join();
  if (isAsked && world.nowMs - operators.revivedAtMs < TIMEOUT_MS) return;
  dispatch(world, host, { type: "operatorRequest", request: { type: "revive", tipId: node.core.tip.id, without } });
}

/** P42: a newcomer that cannot read asks for no seat, so operators vouch for its key first. */
function letNewcomersRead(world: World, host: Host, { table, seating }: NodeState): void {
  if (table.params.readers === undefined || host.liar) return;
  for (const { role, key, liar, gone } of world.hosts) {
    if (role !== "newcomer" || key === null || liar || gone || world.oracle.sets.some(({ keys }) => keys.includes(key)))
      continue;
    const { publicKey } = signerOf(key);
    if (!seating.vouches.has(publicKey)) dispatch(world, host, { type: "vouch", key: publicKey, seat: "handover" });
  }
}
