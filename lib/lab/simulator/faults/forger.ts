/**
 * P34: the forger is an observer whose disk has a forged chain (forgedChain.ts). It talks only to the host that joins from a
 * checkpoint. It answers late, and mixes its chain with the real one, which is public.
 */
import { type Response, serve } from "@/lib/lab/simulator/hosts/history";
import { peerOf, send } from "@/lib/lab/simulator/network/network";
import { chance, integer, pick, type Random } from "@/lib/lab/simulator/world/random";
import { streamOf } from "@/lib/lab/simulator/world/streams";
import { type Host, isCorrect, type World } from "@/lib/lab/simulator/world/world";
import type { Height } from "@/lib/protocol/chain/ids";
import { openTiles } from "@/lib/protocol/merkle/tiles";
import type { Anchor, WireMessage } from "@/lib/protocol/wire/message";
import type { ServeRange } from "@/lib/validator/runtime/validatorRuntime";
import { blockIn, logIn, tileIn } from "@/lib/validator/storage/tables";
import { injectFault } from "./draws";

/** Just below the time that a peer has for an anchor. */
const DELAY_MS_MAX = 4_900;

/** The forger's validator would halt if it heard of the real chain, so it hears only hellos and requests. */
export const isHeardByForger = ({ type }: WireMessage): boolean => type === "hello" || type.startsWith("want");

/** What the forger sends in place of the response of its own chain, and after which delay. */
export function forgedResponse(world: World, host: Host, request: ServeRange, own: Response): [Response, number] {
  const random = streamOf(world, "forger");
  const { forgery } = world.dials;
  const honest = world.hosts.find((other) => other.node !== null && isCorrect(other) && !other.joinsForProbe);
  if (!forgery || !honest || !injectFault(world, "forged chain", `${random.counter}`)) return [own, 0];
  const delayMs = chance(random, forgery.late) ? integer(random, 0, DELAY_MS_MAX) : 0;
  if (!chance(random, forgery.mixed)) return [own, delayMs];
  const real = serve(world, honest, request);
  if (real.type === "anchor") return [withForgedBlock(world, host, random, real), delayMs];
  return [
    ("count" in request && chance(random, 0.5) && own.type === "range" && asOutline(host, request)) || real,
    delayMs,
  ];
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

/** An outline may answer any request, and may try to skip the checkpoint. */
function asOutline({ disk }: Host, { from, count }: { from: Height; count: number }): Response | null {
  const last = blockIn(disk, Math.min(from + count - 1, disk.blocks.length));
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
