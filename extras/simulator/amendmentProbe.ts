/** The last phase of a run about amendments: what the operators have agreed on must happen (L15), and peers must learn of it (L17). */
import { drawAmendment } from "@/extras/simulator/faults/motionDraws";
import { dispatch } from "@/extras/simulator/hosts/host";
import { isReliable } from "@/extras/simulator/hosts/people";
import { follows, seatedUntil } from "@/extras/simulator/oracle/access";
import { isDone } from "@/extras/simulator/oracle/motions";
import { paramsAfter } from "@/extras/simulator/oracle/ownAmendment";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { anchorWait, type Demand } from "@/extras/simulator/oracle/progress";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { motionIdOf } from "@/lib/protocol/chain/standing";
import { requestersOf } from "@/lib/validator/machine/requests/motions";

/** Approvals are repeated every five seconds, and each open motion may take its turn first. */
const BOUND = { ms: 15_000, blocks: 48 };
/** A peer may have to wait for the trial of an anchor that no quorum confirms. */
const FOLLOW = { ms: 200_000, blocks: 16 };

export function* probeAmendments(world: World): Generator<Demand> {
  const { oracle, operators, hosts } = world;
  const validators = () => latestSet(oracle).keys.map((key) => hosts[key] as Host);
  const reliable = () => validators().filter((host) => isReliable(world, host));
  // The operators give up the motions that have too few supporters, which also makes room for new ones.
  for (const plan of operators.plans) plan.isOver ||= plan.motion.type === "amend";
  for (const host of reliable())
    for (const [id, { motion }] of [...(host.node?.seating.requests.motions ?? [])])
      if (motion.type === "amend") dispatch(world, host, { type: "retract", id });
  const stale = () => staleMotions(world, reliable());
  yield { invariant: "L15", ms: 0, blocks: 8, isMet: () => stale().length === 0, describe: () => `${stale()}` };
  const motion = drawAmendment(streamOf(world, "probe"), "timing", latestSet(oracle).params, world.table.params);
  operators.plans.push({ motion, supporters: null, isOver: false });
  const open = () => {
    const set = latestSet(oracle);
    const n = set.keys.length;
    return operators.plans.filter(({ motion, isOver }) => {
      if (isOver || isDone(set, motion) || reliable().length < quorumOf(n)) return false;
      if (motion.type === "amend") return paramsAfter(set.params, n, motion.amendment) !== null;
      return (
        n > (set.params.sealedMax ? 4 : 2) && reliable().length > quorumOf(n - 1) - Number(isLeaverUnreliable(world))
      );
    });
  };
  const describe = () => `all operators ask for ${JSON.stringify(open()[0]?.motion)} in vain`;
  const waits = reliable().map((host) => anchorWait(world, host));
  const blocks = BOUND.blocks + (waits.sort((a, b) => a - b)[quorumOf(validators().length) - 1] ?? 0);
  yield { invariant: "L15", ms: BOUND.ms, blocks, isMet: () => open().length === 0, describe };
  const height = oracle.chain.size;
  const behind = () => hosts.filter((host) => (host.node?.core.tip.height ?? height) < owedHeight(world, host, height));
  const names = () => `hosts ${behind().map(({ index }) => index)} lack blocks that they may read`;
  yield { invariant: "L17", ...FOLLOW, isMet: () => behind().length === 0, describe: names };
  if (hosts.some((host) => host.node !== null && host.role === "observer" && !follows(world, host)))
    mark(world, "an observer was shut out");
}

function isLeaverUnreliable(world: World): boolean {
  const leaver = world.hosts[world.config.amendments?.removal?.seat ?? -1];
  return leaver !== undefined && !isReliable(world, leaver);
}

/** What reliable validators believe about each other's motions, although it is not so. */
function staleMotions({ operators }: World, validators: readonly Host[]): string[] {
  return operators.plans.flatMap(({ motion }) => {
    const id = motionIdOf(motion);
    return validators.flatMap(({ node, index }) =>
      validators
        .filter(
          (other) =>
            node && requestersOf(node, id).includes(other.seat ?? -1) !== other.node?.seating.requests.motions.has(id),
        )
        .map((other) => `host ${index} is wrong about whether host ${other.index} has the motion ${id}`),
    );
  });
}

/** A former validator must learn of its removal, unless its peers have pruned the blocks before it. */
function owedHeight(world: World, host: Host, height: number): number {
  if (!isCorrect(host)) return 0;
  if (follows(world, host)) return height;
  const isPruned = world.hosts.some(({ disk }) => disk.kept.height > host.disk.blocks.length + 1);
  return isPruned ? 0 : Math.min(height, seatedUntil(world, host) - 1);
}
