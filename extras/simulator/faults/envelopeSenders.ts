/** Clients that submit envelopes (envelopeMakers.ts), one by one and in floods. */
import { submitTo } from "@/extras/simulator/hosts/load";
import { put } from "@/extras/simulator/world/heap";
import { chance, integer, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, World } from "@/extras/simulator/world/world";
import { injectFault } from "./draws";
import { scheduleJunk } from "./envelopeJunk";
import { malformed, noise, wellFormed } from "./envelopeMakers";
import { MALFORMED_ENVELOPES } from "./faultNames";

/** Other clients use other namespaces, so a flood must not delay them. */
const FLOOD_NAMESPACE = 9;
const NO_SALT = new Uint8Array(0);

export function scheduleEnvelopes(world: World): void {
  const { envelopes, chaosMs } = world.config;
  if (envelopes === undefined) return;
  const random = streamOf(world, "envelope plan");
  const { count, late, absence } = envelopes;
  for (let number = 0; number < count; number++)
    put(world.heap, integer(random, 0, late === undefined ? chaosMs : chaosMs >> 3), { type: "envelope", number });
  if (absence !== undefined) put(world.heap, absence.atMs, { type: "away", host: absence.seat, forMs: absence.forMs });
  scheduleJunk(world, 0);
  if (envelopes.flood > 0) put(world.heap, integer(random, 0, chaosMs), { type: "flood", number: envelopes.flood });
}

/** A client seals a payload for the set that a random host knows, which may be a former set by now. */
export function sendEnvelope(world: World, number: number): void {
  const random = randomStream(world.seed, `envelope ${number}`);
  const host = someHost(world, random);
  if (!host?.node?.table.params.sealedMax) return;
  const kind = pick(random, MALFORMED_ENVELOPES);
  const isMalformed = chance(random, world.config.envelopes?.malformed ?? 0) && injectFault(world, kind, `${number}`);
  const plain = { namespace: integer(random, 0, 2), salt: NO_SALT, payload: noise(random, integer(random, 1, 300)) };
  const tx = isMalformed
    ? malformed(world, random, host.node.table, plain, kind)
    : wellFormed(world, host.node.table, plain, noise(random, 32));
  submitTo(world, host, tx, true);
}

/** A client submits this many malformed envelopes at once. */
export function flood(world: World, size: number, host = someHost(world, streamOf(world, "flood"))): void {
  if (!injectFault(world, "flood of envelopes", `${world.nowMs}`)) return;
  const random = streamOf(world, "flood");
  for (let i = 0; i < size && host?.node; i++) {
    const plain = { namespace: FLOOD_NAMESPACE, salt: NO_SALT, payload: noise(random, 8) };
    submitTo(world, host, malformed(world, random, host.node.table, plain, pick(random, MALFORMED_ENVELOPES)), true);
  }
}

function someHost({ hosts }: World, random: Random): Host | undefined {
  const able = hosts.filter(({ node, paused }) => node !== null && paused === null);
  return able.length === 0 ? undefined : pick(random, able);
}
