/**
 * A participant of a revival lies in its report (P43). It tells each peer that it has promised that peer's plan, so that its lie can
 * get into an opened plan, and it then votes in that plan's round.
 */
import { peerOf, send } from "@/extras/simulator/network/network";
import type { RevivalLie } from "@/extras/simulator/world/config";
import type { Host, World } from "@/extras/simulator/world/world";
import type { RevivalReport, Standing } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { highestAttested } from "@/lib/protocol/consensus/state";
import { type ImmediateAct, unknownBlock } from "@/lib/validator/faults/behaviour";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";

/** A restless liar changes its report this often, which is more than its allowance lets through. */
const RESTLESS_MS = 200;

const isLying = ({ config, operators }: World, { index }: Host): boolean =>
  operators.hasFailed && config.amendments?.loss?.liar?.seat === index;

/**
 * Withholds the liar's true standings once the stores are lost. Null for any other act. After a partial promise the liar only
 * claims to vote. Withholding its votes would not do, because it would still pass them on in certificates.
 */
export function withFalseReport(world: World, host: Host, act: ImmediateAct): readonly ImmediateAct[] | null {
  if (act.type !== "send" || !isLying(world, host)) return null;
  const { type } = act.message;
  const isSilent = world.config.amendments?.loss?.liar?.lie === "partial promise" && host.node?.core.revival?.isOpen;
  return type === "standing" || (isSilent && type !== "hello" && type !== "level") ? [] : null;
}

/** Called at each click of an operator. */
export function lieInRevival(world: World): void {
  const plan = world.config.amendments?.loss?.liar;
  const liar = world.hosts[plan?.seat ?? -1];
  if (plan === undefined || !liar?.node || !isLying(world, liar)) return;
  for (const [index, { epoch }] of liar.links) {
    const target = world.hosts[index] as Host;
    if (target.node === null || target.seat === null) continue;
    const standing = falseStanding(world, plan.lie, liar.node, target, target.node);
    const known = target.node.peers.get(peerOf(liar.index, epoch))?.standing;
    const isBacklogged = (target.inboxes.get(liar.index)?.waiting.length ?? 0) > 0;
    if (isBacklogged || JSON.stringify(known) === JSON.stringify(standing)) continue;
    if (injectFault(world, "false standing", `${index} at ${world.nowMs}`))
      send(world, liar, peerOf(index, epoch), standing);
  }
  const { core } = liar.node;
  const opened = world.hosts
    .map(({ node }) => node?.core.revival)
    .find((each) => each?.isOpen && each.height === core.current.height && each.round > (core.revival?.round ?? 0));
  if (opened !== undefined) liar.node.core = { ...core, revival: opened };
}

function falseStanding(world: World, lie: RevivalLie, own: NodeState, target: Host, node: NodeState): Standing {
  const theirs = node.seating.requests.revival;
  // One validator gets no promise, and so stays apart while the others open the plan.
  const isDenied = lie === "partial promise" && target.seat === (own.core.seat === 0 ? 1 : 0);
  return {
    type: "standing",
    release: "9.9.9",
    lostUntil: 0,
    vouched: [],
    motions: [],
    revival: theirs && {
      report: {
        ...theirs.report,
        nonce: 1,
        round: 0,
        vote: null,
        isLost: false,
        ...falseParts(world, lie, own, target),
      },
      promised: isDenied ? null : theirs.promised,
    },
    // The table must not look stuck, so the liar claims to vote with the validators that have opened a plan.
    bound: own.core.revival ? { ...own.core.revival, wasLost: false } : null,
  };
}

function falseParts(world: World, lie: RevivalLie, { core }: NodeState, target: Host): Partial<RevivalReport> {
  switch (lie) {
    case "hidden vote":
      return { isLost: world.seed % 2 === 0 };
    case "invented vote": {
      const { round = 0, blockId = unknownBlock(0) } = highestAttested(core.current) ?? {};
      return { vote: { round, blockId, hasBlock: true } };
    }
    case "far round":
      return { round: world.seed % 3 === 0 ? ROUNDS_MAX - 3 : 200 };
    case "two reports":
      return { round: 9 * (target.index % 2) };
    case "restless":
      return { [world.seed % 2 === 0 ? "nonce" : "round"]: Math.floor(world.nowMs / RESTLESS_MS) % 7 };
    case "partial promise":
      return {};
  }
}
