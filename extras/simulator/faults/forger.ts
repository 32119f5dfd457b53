/**
 * P34: the forger is an observer whose disk has a forged chain (forgedChain.ts). It talks only to the host that joins from a
 * checkpoint. It answers late, and mixes its chain with the real one, which is public.
 */

import { type Response, serve } from "@/extras/simulator/hosts/history";
import { indexOfPeer, peerOf, send } from "@/extras/simulator/network/network";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { chance, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Height } from "@/lib/protocol/chain/ids";
import { openTiles } from "@/lib/protocol/merkle/tiles";
import type { Anchor, WireMessage } from "@/lib/protocol/wire/message";
import { lastBefore } from "@/lib/validator/machine/sync/proof";
import type { ServeRange } from "@/lib/validator/runtime/validatorRuntime";
import { blockIn, logIn, tileIn } from "@/lib/validator/storage/tables";
import { injectFault } from "./draws";
import { forgedChange } from "./forgedChain";

/** Just below the time that a peer has for an anchor. */
const DELAY_MS_MAX = 4_900;

/** The forger's validator would halt if it heard of the real chain, so it hears only hellos and requests. */
export const isHeardByForger = ({ type }: WireMessage): boolean => type === "hello" || type.startsWith("want");

/** What the forger sends in place of the response of its own chain, and after which delay; null if it stays silent. */
export function forgedResponse(
  world: World,
  host: Host,
  request: ServeRange,
  own: Response,
): readonly [Response, number] | null {
  const random = streamOf(world, "forger");
  const honest = world.hosts.find((other) => other.node !== null && isCorrect(other) && !other.joinsForProbe);
  if (!honest || !injectFault(world, "forged chain", `${random.counter}`)) return [own, 0];
  const outlineOf = (source: Host) => ("count" in request && own.type === "range" && asOutline(source, request)) || own;
  switch (world.config.forgery?.tactic) {
    case "late anchor":
      if (own.type !== "anchor") return null;
      return [own, own.start === null ? 0 : integer(random, DELAY_MS_MAX - 1_500, DELAY_MS_MAX)];
    case "true outline": {
      if (own.type === "headers") return [serve(world, honest, request), 0];
      const isAboveTip = request.from > (world.hosts[indexOfPeer(request.to)]?.node?.core.tip.height ?? 0);
      // A longer response would reach a block that the host has stored.
      return [isAboveTip || own.type !== "range" ? outlineOf(honest) : { ...own, blocks: own.blocks.slice(0, 1) }, 0];
    }
    case "false change":
      return [withFalseChange(world, own), 0];
    case "mixed": {
      const real = serve(world, honest, request);
      const other = real.type === "anchor" ? withForgedBlock(world, host, random, real) : outlineOf(host);
      const sent = real.type === "headers" && chance(random, 0.9) ? real : pick(random, [own, real, other, other]);
      return [sent, chance(random, 0.2) ? integer(random, 0, DELAY_MS_MAX) : 0];
    }
    default:
      return [own, 0];
  }
}

/** The real chain, except for its last set change and the headers that would expose the forgery. */
function withFalseChange(world: World, real: Response): Response {
  const height = latestSet(world.oracle).from - 1;
  if (real.type === "headers") return { ...real, headers: real.headers.filter((it) => it.height > height + 1) };
  if (real.type !== "anchor") return real;
  const { header, certificate } = forgedChange(world, height);
  const forged = { header, certificate: present(certificate, "a forged certificate") };
  return { ...real, steps: real.steps.map((step) => (step.header.height === height ? { ...step, ...forged } : step)) };
}

/** The real set changes and the real tip, around a forged block. */
function withForgedBlock({ oracle }: World, { disk }: Host, random: Random, real: Anchor): Anchor {
  const forged = disk.blocks.filter(({ header, blockId }) => {
    const final = oracle.chain.get(header.height);
    return final !== undefined && final.blockId !== blockId && header.height <= (real.start?.block.header.height ?? 0);
  });
  if (real.start === null || forged.length === 0) return real;
  const { header, body, certificate } = pick(random, forged.slice(0, 3));
  const edge = openTiles(header.logSize - header.txCount).map(
    ({ tile, bytes }) => tileIn(disk, tile.tier, tile.column)?.slice(0, bytes) ?? new Uint8Array(0),
  );
  return { ...real, start: { ...real.start, block: { header, body: body ?? [], certificate }, edge } };
}

/** An outline may answer any request. A forged one may skip the checkpoint, and a true one ends at the next set change. */
function asOutline({ disk, node }: Host, { from, count }: { from: Height; count: number }): Response | null {
  const last = node && blockIn(disk, Math.min(from + count - 1, disk.blocks.length, lastBefore(node, from)));
  if (last === null || last.header.height < from) return null;
  const { header, body, certificate } = last;
  const skipped = logIn(disk, blockIn(disk, from - 1)?.header.logSize ?? 0, header.logSize - header.txCount);
  return { type: "outline", from, skipped, last: { header, body: body ?? [], certificate } };
}

/** Offers the joining host its next block as the validators would: a finality certificate, and then the contents. */
export function offerNextBlock(world: World, forger: Host, joiner: Host): void {
  const link = forger.links.get(joiner.index);
  const block = blockIn(forger.disk, (joiner.node?.core.tip.height ?? 0) + 1);
  if (link === undefined || !block?.certificate || !block.body) return;
  const { header, txIds, body, certificate } = block;
  const messages: WireMessage[] = [
    { type: "certificate", certificate },
    { type: "block", header, txIds },
    ...(body.length === 0
      ? []
      : [{ type: "transactions", txs: body, after: body.map(() => "unknown" as const) } as const]),
  ];
  for (const message of messages) send(world, forger, peerOf(joiner.index, link.epoch), message);
}
