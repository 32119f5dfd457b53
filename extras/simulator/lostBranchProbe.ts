/** The last phase of a run with a lost branch: its nodes must have stopped (L21), and a real fork must still halt the table (S41). */
import { dispatch } from "@/extras/simulator/hosts/host";
import { received, signedVote } from "@/extras/simulator/hosts/messageVerifier";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import type { Demand } from "@/extras/simulator/oracle/progress";
import { fail } from "@/extras/simulator/oracle/state";
import { copyWorld } from "@/extras/simulator/world/copy";
import { integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { certificateFrom } from "@/lib/protocol/chain/certificate";
import type { BlockId, Height } from "@/lib/protocol/chain/ids";
import type { Vote } from "@/lib/protocol/chain/votes";
import { forkIn } from "@/lib/protocol/consensus/state";

export function* probeLostBranch(world: World): Generator<Demand> {
  const { lostBranch } = world.operators;
  if (lostBranch === undefined) return;
  const returners = world.hosts.filter(({ role }) => role === "returner");
  // Without the block of its own height at some peer, a node has nothing to compare.
  const canLearn = ({ disk }: Host): boolean =>
    world.hosts.some((host) => isCorrect(host) && host.node && host.disk.kept.height <= disk.blocks.length);
  const unaware = () => returners.filter((host) => host.node !== null && isLost(world, host) && canLearn(host));
  const isMet = () => lostBranch.returnsAt.size === 0 && unaware().length === 0;
  const describe = () => `hosts ${unaware().map(({ index }) => index)} still take blocks of a lost branch for final`;
  yield { invariant: "L21", ms: 10_000, blocks: 64, isMet, describe };
  if (returners.some(({ disk }) => disk.fork !== undefined)) mark(world, "a node of a lost branch halted");
  showRealFork(world, lostBranch.from);
}

const isLost = ({ oracle }: World, { disk }: Host): boolean =>
  disk.blocks.at(-1)?.blockId !== oracle.chain.get(disk.blocks.length)?.blockId;

/** In a copy of the world, a quorum signs a second block in the round of a block after the revival. Each host must halt at it. */
function showRealFork(original: World, from: Height): void {
  const copy = copyWorld(original);
  const world: World = { ...copy, oracle: { ...copy.oracle, judging: false } };
  const random = streamOf(world, "real fork");
  for (const host of world.hosts.filter(isCorrect)) {
    const peers = [...(host.node?.peers ?? [])].filter(([, { network }]) => network === "ours");
    const tip = host.disk.blocks.length;
    // The block at `from` may be a kept one, which some hosts know by a certificate from before the revival.
    const lowest = Math.max(from + 1, host.disk.kept.height);
    if (peers.length === 0 || tip < lowest) continue;
    const height = pick(random, [tip, integer(random, lowest, tip)]);
    const round = host.disk.blocks[height - 1]?.certificate?.round;
    if (round === undefined || host.unreadable.has(height)) continue;
    const blockId = "ab".repeat(32) as BlockId;
    const votes = world.hosts
      .slice(0, quorumOf(world.config.seats))
      .map(
        (signer) => signedVote(world, signer, { type: "finality", height, round, seat: signer.index, blockId }) as Vote,
      );
    const certificate = certificateFrom(votes);
    const input = received(world, host, pick(random, peers)[0], { type: "certificate", certificate });
    const node = present(host.node, "a running host");
    if (input !== null) dispatch(world, host, input);
    if (forkIn(node.core) === undefined)
      fail("S41", `host ${host.index} goes on after it has seen a second final block at height ${height}`);
    mark(original, "a real fork after a revival halted a host");
  }
}
